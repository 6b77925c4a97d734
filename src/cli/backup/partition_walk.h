// Goes through the partitions of a backup with a progress bar, several side by side.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "crdt/partition_key.h"

namespace meridian::cli {

inline constexpr std::size_t kDefaultStreams = 4;
inline constexpr std::size_t kStreamsMax = 16;  // A node keeps the places of 32 readers.

// `stream` counts from 0. Steps of the same stream run one after the other.
using PartitionStep = std::function<Result<Done>(crdt::PartitionKey, std::size_t stream)>;

// Begins no further step after a failure, and returns the first one once all steps have ended.
Result<Done> ForPartitions(const std::string& label,
                           const std::vector<crdt::PartitionKey>& partitions, std::size_t streams,
                           const PartitionStep& step);

// Tells of the error, and returns the exit code for it.
int BackupFailed(const Error& error);

}  // namespace meridian::cli
