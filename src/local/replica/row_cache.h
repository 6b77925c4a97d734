// The rows touched last, decoded: a put or get of a hot row skips RocksDB's memtable and the codec.
//
//     set = hash % sets:  [ (key, row) (key, row) (key, row) (key, row) ]   four ways, oldest goes
//
// The hash is the row's (crdt::RowHash): the members of a set are not all in one place. Rows over
// kRowBytesMax share one place, so the whole is bounded: about 12 MB with 100-byte values.
// Coherent because Replica changes rows in one place only.

#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "crdt/row.h"

namespace meridian::local {

class RowCache {
 public:
  // It has at most 8,192 sets, which take this much when all rows are as large as they may be.
  static constexpr std::size_t kBytesMax = std::size_t{80} << 20;

  explicit RowCache(std::size_t bytes = kBytesMax)
      : sets_(std::bit_floor(std::clamp<std::size_t>(bytes / (kBytesMax / kSets), 1, kSets))) {}

  // Null when it is not here. An absent row may be cached too, as an empty one. Valid until the
  // next Store.
  const crdt::Row* Find(std::uint64_t hash, ByteView storage_key) const {
    const Set& set = SetOf(hash);
    const std::size_t way = set.WayOf(hash, storage_key);
    if (way != kWays) return &set.slots[way].row;
    return large_.storage_key == storage_key ? &large_.row : nullptr;
  }

  void Store(std::uint64_t hash, ByteView storage_key, crdt::Row row) {
    Set& set = SetOf(hash);
    std::size_t way = set.WayOf(hash, storage_key);
    if (SizeOf(row) > kRowBytesMax) {
      // What is cached under this key, if anything, is out of date now.
      if (way != kWays) set.slots[way] = {};
      large_ = {Bytes(storage_key), std::move(row)};
      return;
    }
    if (large_.storage_key == storage_key) large_ = {};
    if (way == kWays) {
      way = set.next++ % kWays;
      set.hashes[way] = hash;
      set.slots[way].storage_key = storage_key;
    }
    set.slots[way].row = std::move(row);
  }

 private:
  static constexpr std::size_t kSets = 8192;
  static constexpr std::size_t kWays = 4;
  static constexpr std::size_t kRowBytesMax = 2048;

  struct Slot {
    Bytes storage_key;  // never empty for a real row
    crdt::Row row;
  };
  struct Set {
    std::array<std::uint64_t, kWays> hashes{};  // side by side: most are looked at in vain
    std::size_t next = 0;
    std::array<Slot, kWays> slots;

    // kWays when it is in none.
    std::size_t WayOf(std::uint64_t hash, ByteView storage_key) const {
      for (std::size_t way = 0; way < kWays; ++way) {
        if (hashes[way] == hash && slots[way].storage_key == storage_key) return way;
      }
      return kWays;
    }
  };
  Set& SetOf(std::uint64_t hash) { return sets_[hash & (sets_.size() - 1)]; }
  const Set& SetOf(std::uint64_t hash) const { return sets_[hash & (sets_.size() - 1)]; }

  static std::size_t SizeOf(const crdt::Row& row) {
    std::size_t bytes = row.context.entries().size() * sizeof(crdt::Dot);
    for (const crdt::Version& version : row.versions) {
      bytes += sizeof(version) + (version.value ? version.value->size() : 0);
    }
    return bytes;
  }

  std::vector<Set> sets_;
  Slot large_;  // A row is looked at twice in a row: in a rehearsal, and in earnest.
};

}  // namespace meridian::local
