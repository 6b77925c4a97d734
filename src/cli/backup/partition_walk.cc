#include "cli/backup/partition_walk.h"

#include <utility>

#include "cli/exit_codes.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {

Result<Done> ForPartitions(const std::string& label, const BackupFolder& folder,
                           const Manifest& manifest,
                           const std::vector<crdt::PartitionKey>& partitions,
                           const PartitionStep& step) {
  Progress progress(label, partitions.size());
  for (std::uint64_t done = 0; const crdt::PartitionKey partition : partitions) {
    progress.Update(io::Now().monotonic, done++);
    Result<PartitionCopy> copy = folder.Read(manifest, partition);
    if (!copy) return copy.failure();
    if (auto stepped = step(partition, std::move(*copy)); !stepped) return stepped;
  }
  progress.Finish(io::Now().monotonic, partitions.size());
  return Done{};
}

int BackupFailed(const Error& error) {
  Complain(error.message);
  return error.code == ErrorCode::kInvalidArgument ? kExitUsage
         : error.code == ErrorCode::kCorrupt       ? kExitNo
                                                   : kExitUnavailable;
}

}  // namespace meridian::cli
