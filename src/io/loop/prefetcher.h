// Makes the reads of prefetches on threads of its own, so that no turn waits for the disk.
//
// Prefetches take turns, one read each, so a large one does not hold up the small ones behind it.
// Threads are started as they are needed. `done` runs on one of them, and should only post.

#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "base/ports.h"

namespace meridian::io {

class Prefetcher {
 public:
  using Report = std::function<void(std::uint64_t id)>;
  static constexpr std::size_t kUsualThreads = 64;

  // `disk` must outlive this object, and allow reads from several threads.
  Prefetcher(const Storage& disk, Report done, std::size_t threads_max = kUsualThreads)
      : disk_(disk), done_(std::move(done)), threads_max_(threads_max) {}
  // Waits for the reads that have begun, and drops the others.
  ~Prefetcher();
  Prefetcher(const Prefetcher&) = delete;
  Prefetcher& operator=(const Prefetcher&) = delete;

  // Each must have at least one read. Call this from one thread only.
  void Add(std::vector<Prefetch> prefetches);

 private:
  struct Job {
    Prefetch prefetch;
    std::size_t begun = 0;
    std::size_t ended = 0;
  };

  void Run();

  const Storage& disk_;
  const Report done_;
  const std::size_t threads_max_;
  std::vector<std::thread> threads_;
  std::mutex mutex_;  // It guards all below, and the counts of the jobs.
  std::condition_variable wake_;
  std::deque<std::shared_ptr<Job>> queue_;
  std::size_t unfinished_reads_ = 0;
  bool is_stopping_ = false;
};

}  // namespace meridian::io
