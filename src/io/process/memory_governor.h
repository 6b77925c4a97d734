// Holds the process to its memory budget: while it is larger, the block cache gives way and freed
// memory goes back to the system. So buffers, summaries and connections all come out of one budget,
// and the cache has what they leave.
//
// glibc keeps what is freed in the arena of the thread that allocated it. Cached blocks come from
// dozens of threads, so without a trim each arena would stay as large as it has ever been. Gaps
// that are smaller than a page survive a trim, so a small budget also gets few arenas.

#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>

namespace meridian::io {

struct CacheShare {
  std::uint64_t budget_bytes = 0;
  std::uint64_t planned_bytes = 0;  // The cache has more only while others leave theirs unused.

  // Returns the capacity that follows `capacity` in a process of this size. It falls by the whole
  // excess at once, and rises slowly. Beyond the plan it stays close to what is cached.
  std::uint64_t After(std::uint64_t capacity, std::uint64_t resident_bytes,
                      std::uint64_t cached_bytes = 0) const;
};

// Sets how many arenas the allocator has, and how much each keeps at its end. Call it before the
// process starts any thread.
void FitAllocatorTo(std::uint64_t budget_bytes, unsigned cores);

class MemoryGovernor {
 public:
  struct Cache {
    std::function<std::uint64_t()> used_bytes;
    std::function<void(std::uint64_t capacity)> resize;
  };

  struct Heap {
    std::function<std::uint64_t()> resident_bytes;
    std::function<void()> trim;  // Gives the free pages back to the system.
  };

  // Looks once, and returns the cache's new capacity. The cache pays only for what a trim does not
  // give back.
  static std::uint64_t Look(const CacheShare& share, std::uint64_t capacity, const Cache& cache,
                            const Heap& heap);

  // Looks ten times a second, on a thread of its own.
  MemoryGovernor(CacheShare share, Cache cache);
  ~MemoryGovernor();
  MemoryGovernor(const MemoryGovernor&) = delete;
  MemoryGovernor& operator=(const MemoryGovernor&) = delete;

 private:
  void Run();

  const CacheShare share_;
  const Cache cache_;
  std::mutex mutex_;
  std::condition_variable woken_;
  bool is_stopping_ = false;  // This is guarded by the mutex.
  std::thread thread_;
};

}  // namespace meridian::io
