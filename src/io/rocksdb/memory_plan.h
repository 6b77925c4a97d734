// Divides a node's memory budget among its caches, write buffers and queues.
//
//     1 GiB   memtables 228 MiB at most, decoded rows 176, reserve 176, block cache 444
//
// The reserve is for the program itself, Merkle trees, requests in flight and the allocator's
// waste. What outgrows it is taken from the block cache, and what the others leave unused is
// lent to it (io/process/memory_governor.h).

#pragma once

#include <cstddef>
#include <cstdint>

namespace meridian::io {

struct MemoryPlan {
  // Each column has up to three memtables, and that of `data` is up to a quarter larger than said.
  std::size_t MemtableBytesMax() const {
    return 3 * (data_buffer_bytes * 5 / 4 + data_buffer_bytes / 2 + 5 * small_buffer_bytes);
  }

  std::size_t data_buffer_bytes = 0;
  std::size_t small_buffer_bytes = 0;
  std::size_t row_cache_bytes = 0;
  std::size_t block_cache_bytes = 0;
  // Every queue of requests, messages or answers is limited to a small multiple of this.
  std::size_t queue_bytes = 0;
};

// Requires a budget of at least kMemoryBudgetMin (io/process/machine_size.h). The buffers and
// caches are those of each shard, and the queues those of the node.
MemoryPlan PlanMemory(std::uint64_t budget_bytes, unsigned shards = 1);

}  // namespace meridian::io
