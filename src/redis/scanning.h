// SCAN and its kin: what there is, piece by piece.
//
//     CursorOf(place)            the token at which a list of keys goes on, shifted: "31415926"
//     PlaceOf(31415926, 1)       that place again, at any node
//
// What is there from the first page to the last is returned at least once, as Redis has it.

#pragma once

#include <cstdint>

#include "redis/lookups.h"

namespace meridian::redis {

void ScanKeys(Call& call);
void KeysMatching(Call& call);
void CountKeys(Call& call);
void AnyKey(Call& call);
void ScanElements(Call& call, Shape shape);

// Below 2^63, for many clients read no larger ones; 0 only for the end.
std::uint64_t CursorOf(ByteView place);
Bytes PlaceOf(std::uint64_t cursor, std::uint16_t placement);

}  // namespace meridian::redis
