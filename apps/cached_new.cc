// Lets the servers allocate through the cache of their loops (io/loop/block_cache.h). The other
// forms of new and delete in the standard library call these.

#include <new>

#include "io/loop/block_cache.h"

void* operator new(std::size_t bytes) {
  void* const block = meridian::io::BlockCache::Allocate(bytes);
  if (block == nullptr) throw std::bad_alloc();
  return block;
}

void operator delete(void* block, std::size_t bytes) noexcept {
  meridian::io::BlockCache::Free(block, bytes);
}

void operator delete(void* block) noexcept {
  std::free(block);
}
