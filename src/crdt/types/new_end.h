// Another end for a value that stays as it is.
//
//     held [ A:3 "milk", ends at 5000 ]     and NewEnd{9000}
//     then [ A:4 "milk", ends at 9000 ]     with the stamp of A:3
//
// This is how format 2 does it; format 3 writes a timer beside the value (crdt/types/header.h).
// The value has a new dot, so that it travels as any write does, and keeps its stamp: a value that
// somebody writes at the same time is shown afterwards if it would have been shown before. Only for
// registers of which the last write is shown (crdt/types/lww_register.h).

#pragma once

#include <cstdint>

#include "crdt/row.h"

namespace meridian::crdt {

// When the new end is taken. What never ends does so later than everything else.
enum class EndRule : std::uint8_t {
  kAlways,
  kIfNone,     // the value has no end
  kIfSome,     // it has one
  kIfLater,    // the new one is later
  kIfEarlier,  // the new one is earlier
  kIfSooner,   // the value has an end, and the new one is earlier
};

struct NewEnd {
  std::uint64_t expires_ms = 0;  // absolute, milliseconds since 1970; 0: never
  EndRule rule = EndRule::kAlways;

  // Whether it is taken in the place of this end.
  bool Follows(std::uint64_t end_ms) const;
};

// The version of a row that its readers are shown. Null: none is.
const Version* LastWriteIn(const Row& row, std::uint64_t now_ms);

}  // namespace meridian::crdt
