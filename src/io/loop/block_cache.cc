#include "io/loop/block_cache.h"

#include <utility>

namespace meridian::io {

BlockCache::BlockCache() : outer_(std::exchange(of_thread, this)) {
  for (std::size_t size_class = 0; size_class < lists_.size(); ++size_class)
    lists_[size_class].room = RoomOf(size_class);
}

BlockCache::~BlockCache() {
  of_thread = outer_;
  for (List& list : lists_) {
    while (list.first != nullptr) std::free(list.Pop());
  }
}

void* BlockCache::AllocateAnew(std::size_t size_class) {
  std::atomic<FreeBlock*>& spare = spare_lists[size_class];
  FreeBlock* const full = spare.load(std::memory_order_relaxed) ? spare.exchange(nullptr) : nullptr;
  if (full == nullptr) return std::malloc(BytesOf(size_class));
  lists_[size_class] = {full, 0};
  return lists_[size_class].Pop();
}

void BlockCache::FreeBeyondRoom(void* block, std::size_t size_class) {
  std::atomic<FreeBlock*>& spare = spare_lists[size_class];
  List& list = lists_[size_class];
  FreeBlock* none = nullptr;
  if (spare.load(std::memory_order_relaxed) || !spare.compare_exchange_strong(none, list.first))
    return std::free(block);
  list = {nullptr, RoomOf(size_class)};
  list.Push(block);
}

}  // namespace meridian::io
