// The keys under which a home stores its rows, all of which are plain values (docs/storage.md).
//
//     slots of its partition   first          next, up to the middle     second half
//                              control rows   pages of trees             the clients' keys
//                              and receipts   and the log
//
// Each stored key begins with a hash tag of two bytes that leads to its slot. So the rows spread
// over all Merkle leaves of the partition, and a scan of the keys meets no other rows.

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/ids.h"

namespace meridian::types {

// Positions are the upper 48 bits of tokens, so they fit into a cursor of SCAN.
struct PositionRange {
  static constexpr unsigned kShift = 16;

  std::uint64_t from = 0;
  std::uint64_t to = 0;  // This end is exclusive.
};

class HomeLayout {
 public:
  // Requires at most 12 bits, which leave a partition four slots.
  HomeLayout(PartitionId partition, unsigned partition_bits);

  Bytes ControlRow() const { return Tagged(0, "c"); }
  Bytes GarbageRow() const { return Tagged(0, "g"); }
  Bytes RestoreRow() const { return Tagged(0, "b"); }
  Bytes ReceiptRow(ProcessId sender, std::uint32_t lane) const;
  Bytes PageRow(std::uint64_t page) const;
  Bytes KeyRow(ByteView name) const;
  // These are stored under the namespace 0 (homelog/copy.h).
  Bytes LogRow(ByteView name) const;
  // Returns the key that a database's row of the other layout has in this one, if it is such a row.
  std::optional<Bytes> RowFrom(const HomeLayout& other, ByteView row) const;
  bool IsInFirstSlot(ByteView row) const;

  PositionRange Receipts() const { return Between(0, 1); }
  PositionRange Keys() const { return Between(slots_ / 2, slots_); }
  // Requires a stored key within Receipts().
  static bool IsReceipt(ByteView row) { return NameIn(row).starts_with('r'); }
  static ByteView NameIn(ByteView row) { return row.substr(std::min(row.size(), kTagBytes)); }

 private:
  static constexpr std::size_t kTagBytes = 4;

  // These two count slots from the partition's first.
  Bytes Tagged(std::uint64_t slot, ByteView name) const;
  PositionRange Between(std::uint64_t from, std::uint64_t to) const;

  std::uint64_t slots_;
  std::uint64_t first_slot_;
};

}  // namespace meridian::types
