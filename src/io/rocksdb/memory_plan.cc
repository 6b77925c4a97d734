#include "io/rocksdb/memory_plan.h"

#include <algorithm>

#include "base/check.h"
#include "io/process/machine_size.h"

namespace meridian::io {
namespace {

// Larger memtables save no CPU, and lengthen what a start replays.
constexpr std::size_t kDataBufferBytesMax = std::size_t{32} << 20;
constexpr std::size_t kRowCacheBytesMax = std::size_t{512} << 20;
constexpr std::size_t kFixedReserveBytes = std::size_t{48} << 20;
// The largest request must fit, with some others beside it.
constexpr std::size_t kQueueBytesLeast = std::size_t{12} << 20;
constexpr std::size_t kQueueBytesMax = std::size_t{64} << 20;

}  // namespace

MemoryPlan PlanMemory(std::uint64_t budget_bytes, unsigned shards) {
  MERIDIAN_CHECK(budget_bytes >= kMemoryBudgetMin);
  MemoryPlan plan;
  plan.data_buffer_bytes = std::min(kDataBufferBytesMax, budget_bytes / 32 / shards);
  plan.small_buffer_bytes = plan.data_buffer_bytes / 8;
  // A hot row takes much less room than its block. But the smallest budget needs its block cache
  // for indexes and filters.
  plan.row_cache_bytes = std::min(
      kRowCacheBytesMax, (budget_bytes / 16 + (budget_bytes - kMemoryBudgetMin) / 8) / shards);
  const std::size_t reserve = kFixedReserveBytes + budget_bytes / 8;
  plan.block_cache_bytes =
      (budget_bytes - reserve) / shards - plan.MemtableBytesMax() - plan.row_cache_bytes;
  plan.queue_bytes = std::clamp(budget_bytes / 16, kQueueBytesLeast, kQueueBytesMax);
  return plan;
}

}  // namespace meridian::io
