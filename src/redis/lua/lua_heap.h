// The memory of one Lua state. A state is made for each script, of thousands of small blocks, so
// those come from one buffer and cost no call of malloc. Any others do.

#pragma once

#include <array>
#include <cstddef>
#include <memory>

namespace meridian::redis {

class LuaHeap {
 public:
  static constexpr std::size_t kBufferBytes = std::size_t{120} << 10;
  static constexpr std::size_t kSmallBytesMax = 256;

  // Does what a lua_Alloc does. Shrinking a block never fails.
  void* Resize(void* block, std::size_t before, std::size_t after);

 private:
  static constexpr std::size_t kGrain = 16;
  struct FreeBlock {
    FreeBlock* next;
  };

  static std::size_t ClassOf(std::size_t bytes) { return (bytes + kGrain - 1) / kGrain; }
  bool Owns(const void* block) const;
  void* Take(std::size_t bytes);

  const std::unique_ptr<std::byte[]> buffer_ =
      std::make_unique_for_overwrite<std::byte[]>(kBufferBytes);
  std::size_t used_ = 0;
  std::array<FreeBlock*, kSmallBytesMax / kGrain + 1> free_{};
};

}  // namespace meridian::redis
