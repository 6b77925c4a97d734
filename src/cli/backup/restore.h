// `meridian restore`: checks a backup, or brings back a region, a home, a namespace or a key from
// it.
//
// api/restore_plan.h decides what goes where. This reads the backup, carries the plan out and
// reports. It exits 0 only if all that was asked for has been restored.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/backup/backup_place.h"
#include "cli/backup/partition_walk.h"
#include "cli/data/session.h"
#include "cli/home.h"

namespace meridian::cli {

struct RestoreOptions : KeyOptions {
  // All keys that match begin so.
  Bytes PrefixOfPattern() const { return pattern.substr(0, pattern.find_first_of("*?[\\")); }

  BackupPlace place;
  std::uint64_t number = 0;    // 0: the latest
  std::string saved_topology;  // The file, for a backup that has none.
  std::string home;
  Bytes pattern;  // If it is empty, all keys match.
  std::vector<std::string> without;
  std::vector<std::string> renames;
  std::size_t streams = kDefaultStreams;
  bool only_checks = false;
  bool shows_topology = false;
  bool is_of_keys = false;
  bool undeletes = false;
  bool is_exact = false;
  bool is_dry_run = false;
  bool yes = false;
  bool replaces = false;
  bool forces = false;
};

// Returns the exit code.
int RestoreFromBackup(const CommonOptions& common, RestoreOptions options);

}  // namespace meridian::cli
