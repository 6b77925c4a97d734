// `meridian backup`: saves a region, or lists or prunes its backups.

#pragma once

#include <cstddef>
#include <string>

#include "cli/backup/backup_place.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/retention.h"
#include "cli/home.h"

namespace meridian::cli {

struct BackupOptions {
  BackupPlace place;
  std::string region;
  bool is_full = false;
  bool omits_homes = false;
  bool accepts_loss = false;
  bool is_unencrypted = false;
  bool only_lists = false;
  bool only_prunes = false;
  Retention retention;
  std::size_t streams = kDefaultStreams;
};

// Returns the exit code.
int RunBackupCommand(const CommonOptions& common, const BackupOptions& options);

}  // namespace meridian::cli
