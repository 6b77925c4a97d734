#include "io/process/memory_governor.h"

#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "io/process/processes.h"

namespace meridian::io {
namespace {

constexpr std::chrono::nanoseconds kBetweenLooks = std::chrono::milliseconds(100);
constexpr std::chrono::nanoseconds kBetweenLooksMax = std::chrono::seconds(10);
// A trim locks one arena after the other, so it gets only a small share of the time.
constexpr int kRestPerTrimTime = 20;
// A trim leaves the free end of a thread's arena alone, which glibc would let grow to 64 MiB.
// Setting that limit also fixes the size from which blocks are mapped singly, so both are set.
constexpr int kArenaEndBytesMax = 8 << 20;
constexpr int kMappedFromBytes = 4 << 20;
// An arena saves its threads from waiting for others, and costs the gaps that only they can fill.
constexpr std::uint64_t kBudgetBytesOfAnArena = std::uint64_t{128} << 20;
constexpr std::uint64_t kArenasOfACoreMax = 8;  // This is glibc's own limit.
// The cache always keeps this much, or an eighth of its plan, for indexes and filters.
constexpr std::uint64_t kCacheBytesLeast = std::uint64_t{16} << 20;

std::uint64_t OwnResidentBytes() {
  return ResidentBytesOf(::getpid()).value_or(0);
}

std::chrono::nanoseconds CpuTimeOfThread() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

std::uint64_t CacheShare::After(std::uint64_t capacity, std::uint64_t resident_bytes,
                                std::uint64_t cached_bytes) const {
  // A burst of requests comes faster than the cache can yield, so an eighth is never lent.
  const std::uint64_t lent_below = budget_bytes - budget_bytes / 8;
  if (capacity >= planned_bytes && resident_bytes < lent_below) {
    return std::max(planned_bytes, cached_bytes + (lent_below - resident_bytes) / 4);
  }
  if (capacity > planned_bytes) {
    const std::uint64_t excess = resident_bytes - lent_below;
    return capacity - (excess < budget_bytes / 32 ? 0 : std::min(excess, capacity - planned_bytes));
  }
  if (resident_bytes <= budget_bytes) {
    return std::min(planned_bytes, capacity + (budget_bytes - resident_bytes) / 16);
  }
  const std::uint64_t least =
      std::min(planned_bytes, std::max(kCacheBytesLeast, planned_bytes / 8));
  return std::max(least, capacity - std::min(capacity, resident_bytes - budget_bytes));
}

void FitAllocatorTo(std::uint64_t budget_bytes, unsigned cores) {
  const auto arenas = std::clamp<std::uint64_t>(budget_bytes / kBudgetBytesOfAnArena, 1,
                                                kArenasOfACoreMax * std::max(cores, 1U));
  ::mallopt(M_ARENA_MAX, static_cast<int>(arenas));
  ::mallopt(M_TRIM_THRESHOLD, kArenaEndBytesMax);
  ::mallopt(M_MMAP_THRESHOLD, kMappedFromBytes);
}

MemoryGovernor::MemoryGovernor(CacheShare share, Cache cache)
    : share_(share), cache_(std::move(cache)), thread_([this] { Run(); }) {}

MemoryGovernor::~MemoryGovernor() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  woken_.notify_one();
  thread_.join();
}

void MemoryGovernor::Run() {
  const Heap heap{OwnResidentBytes, [] { ::malloc_trim(0); }};
  std::uint64_t capacity = share_.planned_bytes;
  std::unique_lock lock(mutex_);
  for (auto rest = kBetweenLooks; !woken_.wait_for(lock, rest, [this] { return is_stopping_; });) {
    const std::chrono::nanoseconds began = CpuTimeOfThread();
    capacity = Look(share_, capacity, cache_, heap);
    const std::chrono::nanoseconds took = CpuTimeOfThread() - began;
    rest = std::clamp(kRestPerTrimTime * took, kBetweenLooks, kBetweenLooksMax);
  }
}

std::uint64_t MemoryGovernor::Look(const CacheShare& share, std::uint64_t capacity,
                                   const Cache& cache, const Heap& heap) {
  const std::uint64_t cached = cache.used_bytes();
  const std::uint64_t resident = heap.resident_bytes();
  std::uint64_t next = share.After(capacity, resident, cached);
  const auto evicts = [&] { return next < std::min(capacity, cached); };
  if (resident > share.budget_bytes || evicts()) {
    heap.trim();
    next = share.After(capacity, heap.resident_bytes(), cached);
  }
  if (next != capacity) cache.resize(next);
  if (evicts()) heap.trim();
  return next;
}

}  // namespace meridian::io
