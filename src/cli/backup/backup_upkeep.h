// `meridian backup --list` and `--prune`. Neither needs a running system.
//
// All of these return the exit code.

#pragma once

#include "cli/backup/backup_folder.h"
#include "cli/backup/retention.h"

namespace meridian::cli {

int ListBackups(const BackupFolder& folder);
// Prunes nothing unless the latest backup is intact and has rows.
int OnlyPrune(const BackupFolder& folder, const Retention& retention, std::size_t streams);
// Requires the store's lock.
int PruneAndReport(const BackupFolder& folder, const Retention& retention);

// Tells that the place has no backup.
int NoBackupIn(const BackupFolder& folder);
// Tells why a backup cannot be read.
int UnreadableBackup(const BackupFolder& folder, const Error& error);

}  // namespace meridian::cli
