#include "redis/lua/lua_heap.h"

#include <gtest/gtest.h>

#include <cstring>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"

namespace meridian::redis {
namespace {

TEST(LuaHeapTest, BlocksKeepTheirBytesThroughAnyResizing) {
  LuaHeap heap;
  Random random(3);
  std::vector<std::pair<void*, Bytes>> blocks(2000);
  for (int step = 0; step < 30'000; ++step) {
    auto& [block, bytes] = blocks[random.Below(blocks.size())];
    const std::size_t size = random.OneIn(4) ? 0 : random.Below(LuaHeap::kSmallBytesMax + 50);
    block = heap.Resize(block, bytes.size(), size);
    ASSERT_EQ(block == nullptr, size == 0);
    bytes.resize(std::min(size, bytes.size()));
    ASSERT_EQ(ByteView(static_cast<const char*>(block), bytes.size()), bytes);
    bytes.assign(size, static_cast<char>(step));
    if (size != 0) std::memcpy(block, bytes.data(), size);
  }
  for (const auto& [block, bytes] : blocks) heap.Resize(block, bytes.size(), 0);
}

}  // namespace
}  // namespace meridian::redis
