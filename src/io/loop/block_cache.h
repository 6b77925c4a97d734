// Keeps the small blocks that a loop's thread frees, for the next ones that it allocates.
//
//     BlockCache cache;                      while this lives, it serves its thread
//     BlockCache::Free(block, 100);          the block joins the list of those with 104 bytes
//     BlockCache::Allocate(97)               that block
//
// A turn frees hundreds of blocks of a size, and the next one needs them again. The cache of glibc
// holds a few, and takes several times the instructions. A thread that frees what another one has
// allocated, as with replies, hands full lists back. All blocks are still those of malloc, so the
// heap can be trimmed (docs/adr/0013-a-put-for-less.md).

#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdlib>
#include <new>
#include <utility>

namespace meridian::io {

class BlockCache {
 public:
  static constexpr std::size_t kBlockBytesMax = 520;
  static constexpr std::size_t kBytesOfAListMax = std::size_t{32} << 10;

  BlockCache();
  ~BlockCache();
  BlockCache(const BlockCache&) = delete;
  BlockCache& operator=(const BlockCache&) = delete;

  // Returns null if there is no memory.
  static void* Allocate(std::size_t bytes) {
    if (bytes > kBlockBytesMax) return std::malloc(bytes);
    const std::size_t size_class = SizeClassOf(bytes);
    if (of_thread == nullptr) return std::malloc(BytesOf(size_class));
    List& list = of_thread->lists_[size_class];
    return list.first != nullptr ? list.Pop() : of_thread->AllocateAnew(size_class);
  }

  // `bytes` is what Allocate was asked for. Whoever does not know that calls std::free.
  static void Free(void* block, std::size_t bytes) {
    if (bytes > kBlockBytesMax || of_thread == nullptr || block == nullptr) return std::free(block);
    List& list = of_thread->lists_[SizeClassOf(bytes)];
    list.room != 0 ? list.Push(block) : of_thread->FreeBeyondRoom(block, SizeClassOf(bytes));
  }

 private:
  struct FreeBlock {
    FreeBlock* next;
  };
  struct List {
    void Push(void* block) {
      --room;
      first = new (block) FreeBlock{first};
    }
    void* Pop() {
      ++room;
      return std::exchange(first, first->next);
    }

    FreeBlock* first = nullptr;
    std::size_t room = 0;  // So many more blocks may join.
  };

  // These are the sizes that malloc hands out anyway.
  static constexpr std::size_t kStep = 16;
  static constexpr std::size_t SizeClassOf(std::size_t bytes) { return (bytes + 7) / kStep; }
  static constexpr std::size_t BytesOf(std::size_t size_class) { return size_class * kStep + 8; }
  static constexpr std::size_t RoomOf(std::size_t size_class) {
    return kBytesOfAListMax / (BytesOf(size_class) + 8);
  }
  static constexpr std::size_t kSizeClasses = (kBlockBytesMax + 7) / kStep + 1;

  void* AllocateAnew(std::size_t size_class);
  void FreeBeyondRoom(void* block, std::size_t size_class);

  static constinit inline thread_local BlockCache* of_thread = nullptr;
  // Each is null, or a full list that any thread may take.
  static constinit inline std::array<std::atomic<FreeBlock*>, kSizeClasses> spare_lists{};

  BlockCache* outer_;
  std::array<List, kSizeClasses> lists_{};
};

}  // namespace meridian::io
