// The rows that were used lately, decoded: a hot row skips RocksDB and the codec.
//
//     the row's hash chooses a set:  [ (key, row) (key, row) (key, row) (key, row) ]
//
// It has a budget of bytes. A row that was found again since it was stored gets a second chance,
// in its set and against the hand that makes room (the CLOCK algorithm). Rows over kRowBytesMax
// share one place. It is coherent because Replica stores every change of a row here.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/bytes.h"
#include "crdt/row.h"

namespace meridian::local {

class RowCache {
 public:
  static constexpr std::size_t kUsualBytes = std::size_t{16} << 20;
  static constexpr std::size_t kElementsMax = 8;
  static constexpr std::size_t kElementBytesMax = 128;

  // However small the budget is, it has room for one set.
  explicit RowCache(std::size_t bytes = kUsualBytes);

  // Returns null if the row is not here. An absent row may be cached too, as an empty one. The
  // result is valid until the next Store.
  const crdt::Row* Find(ByteView storage_key) const;
  // The same for a row that is not large, but the result stays as it is for as long as it is kept.
  std::shared_ptr<const crdt::Row> Share(ByteView storage_key) const;
  void Store(ByteView storage_key, crdt::Row row);
  // Call this for a row that is written and not stored here.
  void Forget(ByteView storage_key);

  // These two are about all the elements of a small key, which the row of its value names. The list
  // follows the key's changes while that row is cached, and until the key grows beyond
  // kElementsMax.
  void NoteElements(ByteView value_key, std::vector<Bytes> ascending);
  // Returns null if they are not known. The result is valid until the next Store.
  const std::vector<Bytes>* ElementsOf(ByteView value_key) const;

  // This is about what the rows take on the heap.
  std::size_t bytes() const { return bytes_; }

 private:
  static constexpr std::size_t kWays = 4;

  struct Cached {
    Bytes storage_key;
    crdt::Row row;
    std::uint32_t bytes = 0;
    bool was_found = false;
    bool knows_elements = false;
    std::vector<Bytes> elements{};
  };
  using Slot = std::shared_ptr<Cached>;
  struct Set {
    std::array<std::uint64_t, kWays> hashes{};  // Most are compared in vain, and need no row.
    std::array<Slot, kWays> slots;

    // Returns kWays if the row is in none.
    std::size_t WayOf(std::uint64_t hash, ByteView storage_key) const;
    std::size_t WayToReplace(std::size_t first);
  };

  std::size_t PlaceOf(std::uint64_t hash) const;
  // Returns an empty slot if the row is not here.
  const Slot& SlotWith(ByteView storage_key) const;
  Cached* Lookup(ByteView storage_key) const { return SlotWith(storage_key).get(); }
  void FollowElement(ByteView storage_key, bool exists);
  // Call this after the entry has changed.
  void Recount(Cached& cached);
  void Evict(Slot& slot);
  void MakeRoom(const Cached* kept);

  Slot no_slot_;
  std::vector<Set> sets_;
  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::size_t hand_ = 0;  // It counts the slots of all sets.
  std::size_t replaced_ = 0;
  Cached large_;  // A row is looked at twice in a row: in a rehearsal, and in earnest.
};

}  // namespace meridian::local
