// Another end for a value that stays as it is.
//
// It is stored as a timer beside the value (crdt/types/header.h). Only for registers of which the
// last write is shown (crdt/types/lww_register.h).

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
