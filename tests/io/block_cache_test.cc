#include "io/loop/block_cache.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <cstring>
#include <set>
#include <thread>
#include <vector>

namespace meridian::io {
namespace {

TEST(BlockCacheTest, ABlockOfAnySizeIsLargeEnoughForEachRequestThatGetsIt) {
  BlockCache cache;
  for (std::size_t bytes = 0; bytes <= BlockCache::kBlockBytesMax + 20; ++bytes) {
    void* const block = BlockCache::Allocate(bytes);
    ASSERT_NE(block, nullptr);
    EXPECT_GE(::malloc_usable_size(block), bytes);
    std::memset(block, 1, bytes);
    BlockCache::Free(block, bytes);
  }
}

TEST(BlockCacheTest, ABlockThatWasMadeWithoutACacheServesALargerRequestOfItsClass) {
  void* const block = BlockCache::Allocate(89);
  BlockCache cache;
  BlockCache::Free(block, 89);
  void* const again = BlockCache::Allocate(104);
  EXPECT_EQ(again, block);
  EXPECT_GE(::malloc_usable_size(again), 104U);
  BlockCache::Free(again, 104);
}

TEST(BlockCacheTest, AThreadGetsBackOneFullListOfWhatAnotherHasFreed) {
  static constexpr std::size_t kBytes = 504;
  static constexpr std::size_t kOfAList = BlockCache::kBytesOfAListMax / 512;
  BlockCache cache;
  std::vector<void*> blocks(4 * kOfAList);
  for (void*& block : blocks) block = BlockCache::Allocate(kBytes);
  std::thread([&] {
    BlockCache own;
    for (void* const block : blocks) BlockCache::Free(block, kBytes);
  }).join();
  const std::set<void*> first(blocks.begin(), blocks.begin() + kOfAList);
  std::set<void*> again;
  while (again.size() < kOfAList) again.insert(BlockCache::Allocate(kBytes));
  EXPECT_EQ(again, first);
  for (void* const block : again) BlockCache::Free(block, kBytes);
}

}  // namespace
}  // namespace meridian::io
