#include "io/process/heap_trimmer.h"

#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "io/process/processes.h"

namespace meridian::io {
namespace {

constexpr std::chrono::steady_clock::duration kBetweenTrims = std::chrono::seconds(1);
// A trim locks one arena after the other, so it gets only a small share of the time.
constexpr int kRestPerTrimTime = 50;
// A trim leaves the free end of a thread's arena alone, which glibc would let grow to 64 MiB.
// Setting that limit also fixes the size from which blocks are mapped singly, so both are set.
constexpr int kArenaEndBytesMax = 8 << 20;
constexpr int kMappedFromBytes = 4 << 20;

}  // namespace

HeapTrimmer::HeapTrimmer(std::uint64_t budget_bytes)
    : budget_bytes_(budget_bytes), thread_([this] { Run(); }) {
  ::mallopt(M_TRIM_THRESHOLD, kArenaEndBytesMax);
  ::mallopt(M_MMAP_THRESHOLD, kMappedFromBytes);
}

HeapTrimmer::~HeapTrimmer() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  woken_.notify_one();
  thread_.join();
}

void HeapTrimmer::Run() {
  std::unique_lock lock(mutex_);
  for (auto rest = kBetweenTrims; !woken_.wait_for(lock, rest, [this] { return is_stopping_; });) {
    const auto began = std::chrono::steady_clock::now();
    if (ResidentBytesOf(::getpid()).value_or(0) > budget_bytes_) ::malloc_trim(0);
    const auto took = std::chrono::steady_clock::now() - began;
    rest = std::clamp(kRestPerTrimTime * took, kBetweenTrims, 10 * kBetweenTrims);
  }
}

}  // namespace meridian::io
