#include "io/process/heap_trimmer.h"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace meridian::io {
namespace {

// A heap with gaps: every other one of some blocks has been written to, and freed.
class HeapWithGaps {
 public:
  HeapWithGaps() {
    for (std::size_t i = 0; i < kBlocks; ++i) blocks_.emplace_back(kBlockBytes, 'x');
    middles_.reserve(kBlocks);
    for (std::size_t i = 0; i < kBlocks; i += 2) {
      middles_.push_back(reinterpret_cast<std::uintptr_t>(blocks_[i].data()) + kBlockBytes / 2);
      std::string().swap(blocks_[i]);
    }
  }

  // Returns the share of the gaps whose middle page is in memory.
  double ResidentShare() const {
    return static_cast<double>(std::ranges::count_if(middles_, IsResident)) /
           static_cast<double>(middles_.size());
  }

 private:
  static constexpr std::size_t kBlocks = 200;
  static constexpr std::size_t kBlockBytes = 64 << 10;  // glibc maps only larger blocks singly.

  static bool IsResident(std::uintptr_t address) {
    const auto page_bytes = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
    // NOLINTNEXTLINE(performance-no-int-to-ptr): The page is asked about, and never read.
    void* page = reinterpret_cast<void*>(address - address % page_bytes);
    unsigned char state = 0;
    return ::mincore(page, 1, &state) == 0 && (state & 1) != 0;
  }

  std::vector<std::string> blocks_;
  std::vector<std::uintptr_t> middles_;
};

TEST(HeapTrimmerTest, GapsBetweenLiveBlocksGoBackToTheSystemAtEachInterval) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "A sanitizer has its own allocator.";
#endif
  boost::asio::io_context loop;
  const HeapTrimmer trimmer(loop, std::chrono::milliseconds(1));
  for (int interval = 0; interval < 2; ++interval) {
    const HeapWithGaps heap;
    ASSERT_GT(heap.ResidentShare(), 0.5);
    ASSERT_EQ(loop.run_one(), 1U);
    EXPECT_LT(heap.ResidentShare(), 0.5);
  }
}

}  // namespace
}  // namespace meridian::io
