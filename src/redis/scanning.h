// SCAN and its kin: what there is, piece by piece.
//
//     CursorOf(place, database)      the token at which a list of keys goes on, shifted
//     PlaceOf(cursor, database)      that place again, at any node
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

// A cursor is below 2^53, because some clients keep it in a double. It is 0 only for the end. Until
// the upgrade is finalized it has 63 bits, which the previous release understands.
std::uint64_t CursorOf(ByteView place, const Database& database);
Bytes PlaceOf(std::uint64_t cursor, const Database& database);

}  // namespace meridian::redis
