// Finds data that a region has lost between two backups, as when it runs on empty disks and was
// never restored. Deleting keys is no loss, because the region remembers having seen them.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/backup/partition_files.h"

namespace meridian::cli {

enum class SavedWrites : std::uint8_t {
  kNone,  // The earlier backup has no writes of the partition, or cannot tell.
  kKept,  // The region has seen at least one of them.
  kLost,
};

using SavedWritesByPartition = std::map<crdt::PartitionKey, SavedWrites>;

// Compares the earlier backup of a partition with what its region has seen now.
Result<SavedWrites> FateOfSavedWrites(FetchedFiles& files, const SavedPartition& earlier,
                                      const crdt::SeenVector& seen);

// Returns the names of the namespaces that have lost a partition or a home's database since
// `earlier`. It requires that `later` has a description.
std::vector<std::string> NamespacesLostSince(const Manifest& earlier, const Manifest& later,
                                             const SavedWritesByPartition& partitions);

}  // namespace meridian::cli
