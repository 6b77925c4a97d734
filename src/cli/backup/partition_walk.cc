#include "cli/backup/partition_walk.h"

#include <future>
#include <mutex>
#include <utility>

#include "cli/exit_codes.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {

Result<Done> ForPartitions(const std::string& label,
                           const std::vector<crdt::PartitionKey>& partitions, std::size_t streams,
                           const PartitionStep& step) {
  Progress progress(label, partitions.size());
  std::mutex mutex;
  std::size_t begun = 0;
  std::size_t ended = 0;
  Result<Done> outcome = Done{};
  const auto run = [&](std::size_t stream) {
    std::unique_lock lock(mutex);
    while (outcome && begun < partitions.size()) {
      progress.Update(io::Now().monotonic, ended);
      const crdt::PartitionKey partition = partitions[begun++];
      lock.unlock();
      Result<Done> stepped = step(partition, stream);
      lock.lock();
      ++ended;
      if (outcome) outcome = std::move(stepped);
    }
  };
  std::vector<std::future<void>> others;
  for (std::size_t i = 1; i < streams; ++i)
    others.push_back(std::async(std::launch::async, run, i));
  run(0);
  for (std::future<void>& other : others) other.get();
  if (outcome) progress.Finish(io::Now().monotonic, partitions.size());
  return outcome;
}

int BackupFailed(const Error& error) {
  Complain(error.message);
  return error.code == ErrorCode::kInvalidArgument ? kExitUsage
         : error.code == ErrorCode::kCorrupt       ? kExitNo
                                                   : kExitUnavailable;
}

}  // namespace meridian::cli
