// Removes old backups, and of their files all that no kept backup builds on.
//
// Manifests go first, so whenever this is interrupted, every backup that is listed is whole. It
// touches no directory after that of the latest backup, and no file that a backup would not write.

#pragma once

#include <cstdint>

#include "base/time.h"
#include "cli/backup/backup_folder.h"

namespace meridian::cli {

// A backup stays if either rule keeps it. The latest always does, and so does the latest that holds
// each home.
struct Retention {
  std::uint32_t count = 0;  // So many of the latest stay.
  std::uint32_t days = 0;   // Each stays that was the latest at some time in so many days.

  bool IsSet() const { return count != 0 || days != 0; }
};

struct Pruned {
  std::uint64_t backups = 0;
  std::uint64_t bytes = 0;
};

// It removes nothing unless it can read the manifests of all backups that stay.
Result<Pruned> PruneBackups(const BackupFolder& folder, const Retention& retention, WallTime now);

// Removes what a run has written that ends without a manifest. Its claim stays.
Result<Done> AbandonBackup(const BackupFolder& folder, std::uint64_t number);

}  // namespace meridian::cli
