#include "io/loop/prefetcher.h"

#include <algorithm>

#include "base/check.h"
#include "base/prefetches.h"

namespace meridian::io {

Prefetcher::~Prefetcher() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  wake_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void Prefetcher::Add(std::vector<Prefetch> prefetches) {
  std::size_t added = 0;
  std::size_t wanted = 0;
  {
    const std::scoped_lock lock(mutex_);
    for (Prefetch& prefetch : prefetches) {
      MERIDIAN_CHECK(!prefetch.reads.empty());
      added += prefetch.reads.size();
      queue_.push_back(std::make_shared<Job>(Job{std::move(prefetch)}));
    }
    unfinished_reads_ += added;
    wanted = std::min(unfinished_reads_, threads_max_);
  }
  for (std::size_t i = 0; i < std::min(added, threads_.size()); ++i) wake_.notify_one();
  while (threads_.size() < wanted) threads_.emplace_back([this] { Run(); });
}

void Prefetcher::Run() {
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
    if (is_stopping_) return;
    const std::shared_ptr<Job> job = std::move(queue_.front());
    queue_.pop_front();
    const std::vector<ReadAhead>& reads = job->prefetch.reads;
    const ReadAhead& read = reads[job->begun++];
    if (job->begun < reads.size()) queue_.push_back(job);
    lock.unlock();
    // The machine meets an error itself, when it has given up on the cache.
    [[maybe_unused]] const Result<Done> skimmed =
        read.rows_max == 0 ? disk_.GetAhead(read.column, read.from) : Skim(disk_, read);
    lock.lock();
    --unfinished_reads_;
    if (++job->ended < reads.size()) continue;
    lock.unlock();
    done_(job->prefetch.id);
    lock.lock();
  }
}

}  // namespace meridian::io
