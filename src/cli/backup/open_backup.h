// The backup that a restore reads, and what all kinds of restore have in common.

#pragma once

#include <cstddef>
#include <vector>

#include "api/restore_plan.h"
#include "cli/backup/backup_folder.h"

namespace meridian::cli {

struct OpenBackup {
  BackupFolder folder;
  Manifest manifest;
  api::SavedRegion saved;
  std::size_t streams;
  bool is_empty = false;  // CheckBackup sets this.
};

std::vector<crdt::PartitionKey> PartitionsToRestore(const Manifest& manifest,
                                                    const api::RestorePlan& plan);

// Tells of the error, and returns the exit code for it.
int RestoreFailed(const Error& error, bool may_have_written);

}  // namespace meridian::cli
