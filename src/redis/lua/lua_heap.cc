#include "redis/lua/lua_heap.h"

#include <cstdlib>
#include <cstring>
#include <functional>
#include <new>
#include <utility>

namespace meridian::redis {

bool LuaHeap::Owns(const void* block) const {
  const std::less<const void*> is_below;
  return !is_below(block, buffer_.get()) && is_below(block, buffer_.get() + kBufferBytes);
}

void* LuaHeap::Take(std::size_t bytes) {
  if (bytes > kSmallBytesMax) return std::malloc(bytes);
  FreeBlock*& free = free_[ClassOf(bytes)];
  if (free != nullptr) return std::exchange(free, free->next);
  const std::size_t end = used_ + ClassOf(bytes) * kGrain;
  return end > kBufferBytes ? std::malloc(bytes) : buffer_.get() + std::exchange(used_, end);
}

// A block that has shrunk is later reused as one of its new size.
void* LuaHeap::Resize(void* block, std::size_t before, std::size_t after) {
  if (block == nullptr) return after == 0 ? nullptr : Take(after);
  if (!Owns(block)) {
    if (after != 0) return std::realloc(block, after);
    std::free(block);
    return nullptr;
  }
  if (after != 0 && ClassOf(after) <= ClassOf(before)) return block;
  void* const larger = after == 0 ? nullptr : Take(after);
  if (after != 0 && larger == nullptr) return nullptr;
  if (larger != nullptr) std::memcpy(larger, block, before);
  FreeBlock*& free = free_[ClassOf(before)];
  free = new (block) FreeBlock{free};
  return larger;
}

}  // namespace meridian::redis
