// Where the keys of an open turn are among its writes.
//
//     writes   [ row a ] [ log ] [ row b ] [ log ]        FindOrAdd("b") is 2
//     slots    [ . ] [ a: 0 ] [ . ] [ . ] [ b: 2 ] [ . ] [ . ] [ . ]    by the key's hash
//
// A turn stages some dozen rows and asks for each first. A tree with a copy of each key costs two
// allocations a row, this none: keys stay in the writes, and slots are kept from turn to turn. Only
// a scan puts keys in order, and each of them once.

#pragma once

#include <cstdint>
#include <iterator>
#include <optional>
#include <set>
#include <vector>

#include "base/overlaid_scan.h"
#include "base/ports.h"

namespace meridian {

class Staging {
  struct ByKey {
    using is_transparent = void;  // NOLINT(readability-identifier-naming)
    ByteView KeyOf(std::uint32_t place) const { return (*writes)[place].key; }
    static ByteView KeyOf(ByteView key) { return key; }
    bool operator()(auto one, auto other) const { return KeyOf(one) < KeyOf(other); }

    const std::vector<Write>* writes;
  };
  using Sorted = std::set<std::uint32_t, ByKey>;

 public:
  // The writes to a range of keys, in the order of a scan. It costs only what is taken from it, and
  // is its own iterator.
  class Range {
   public:
    Range(const Staging& staging, ByteView from, ByteView to, Direction direction);

    Range begin() const { return *this; }
    static std::default_sentinel_t end() { return {}; }
    bool operator==(std::default_sentinel_t) const { return at_ == staging_->sorted_.end(); }
    OverlaidWrite operator*() const;
    Range& operator++();

   private:
    void StepBack();
    void EndIfOutside();

    const Staging* staging_;
    ByteView from_;
    ByteView to_;
    Direction direction_;
    Sorted::const_iterator at_;
  };

  // Places are those in `writes`, which must outlive this object.
  explicit Staging(const std::vector<Write>& writes) : writes_(writes), sorted_(ByKey{&writes}) {}

  // The place of what is written to `key`, if anything.
  std::optional<std::size_t> Find(ByteView key) const;
  // The same; where nothing is, the next write is to be it.
  std::size_t FindOrAdd(ByteView key);
  void Clear();

  bool empty() const { return used_.empty(); }
  // The keys from `from` on and before `to`; both must outlive the result. `to` empty: no end.
  Range Between(ByteView from, ByteView to, Direction direction) const;

 private:
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t place = 0;  // and one; 0: free
  };
  // Where the key is, or the free slot where it would be. Requires that there is one.
  std::size_t SlotOf(ByteView key, std::uint32_t hash) const;
  std::size_t FirstSlot(std::uint32_t hash) const { return hash & (slots_.size() - 1); }
  std::size_t Next(std::size_t slot) const { return (slot + 1) & (slots_.size() - 1); }
  void Put(Slot filled);
  void Grow();

  const std::vector<Write>& writes_;
  std::vector<Slot> slots_;          // at least half of them free; their number is a power of two
  std::vector<std::uint32_t> used_;  // slots
  mutable Sorted sorted_;
  mutable std::vector<std::uint32_t> unsorted_;  // These places were added since the last scan.
};

}  // namespace meridian
