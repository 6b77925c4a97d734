// Gives freed memory back to the system while the process is larger than its budget.
//
// glibc keeps what is freed in the arena of the thread that allocated it. Cached blocks come from
// dozens of threads, so without this each arena would stay as large as it has ever been.

#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

namespace meridian::io {

class HeapTrimmer {
 public:
  // Looks once a second, on a thread of its own.
  explicit HeapTrimmer(std::uint64_t budget_bytes);
  ~HeapTrimmer();
  HeapTrimmer(const HeapTrimmer&) = delete;
  HeapTrimmer& operator=(const HeapTrimmer&) = delete;

 private:
  void Run();

  const std::uint64_t budget_bytes_;
  std::mutex mutex_;
  std::condition_variable woken_;
  bool is_stopping_ = false;  // This is guarded by the mutex.
  std::thread thread_;
};

}  // namespace meridian::io
