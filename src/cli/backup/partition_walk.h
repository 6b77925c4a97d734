// Goes through the partitions of a backup with a progress bar, one in memory at a time.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/backup/backup_folder.h"

namespace meridian::cli {

using PartitionStep = std::function<Result<Done>(crdt::PartitionKey, PartitionCopy)>;

// Hands `step` what the backup has of each partition, and stops at the first failure.
Result<Done> ForPartitions(const std::string& label, const BackupFolder& folder,
                           const Manifest& manifest,
                           const std::vector<crdt::PartitionKey>& partitions,
                           const PartitionStep& step);

// Tells of the error, and returns the exit code for it.
int BackupFailed(const Error& error);

}  // namespace meridian::cli
