// SCAN and its kin: what there is, piece by piece.
//
// What is there from the first page to the last is returned at least once, as Redis has it. A
// cursor is below 2^53, because some clients keep it in a double. That of SCAN is the token at
// which the list of keys goes on, shifted, so it works at any node.

#pragma once

#include "redis/command_table.h"
#include "redis/scan_options.h"

namespace meridian::redis {

// A cursor of SCAN on merged data is this number plus the upper 48 bits of a token.
inline constexpr std::uint64_t kScanCursorBase = std::uint64_t{1} << 52;

void ScanKeys(Call& call);
void KeysMatching(Call& call);
void CountKeys(Call& call);
void CountByListing(Call& call);
void RandomKey(Call& call);
void ScanEntries(Call& call, Shape shape);

// This runs HSCAN, SSCAN or ZSCAN.
template <Shape kShape>
inline constexpr Runner kEntryScan{
    [](Call& call) { ScanEntries(call, kShape); },
    [](Words words, Slot& slot, Reply& reply) { ScanByHashes(words, kShape, slot, reply); }};

}  // namespace meridian::redis
