// Where a key stands on the ring: its token, the slot of base/cluster_slot.h (14 bits) and then the
// first 50 bits of XXH3-64 of the key, seeded with the namespace's number.
// Fixed for ever (tests/golden/tokens.txt): rows are stored, shipped and compared by token, so a
// change here would orphan all of them. A partition is a range of slots.

#pragma once

#include "base/bytes.h"
#include "base/ids.h"

namespace meridian {

Token TokenOf(NamespaceId space, ByteView key);
// The same for a caller that knows the key's slot.
Token TokenOf(NamespaceId space, ByteView key, std::uint16_t slot);

// The partition of a token: its top `partition_bits` bits. Requires partition_bits in 0..14.
PartitionId PartitionOf(Token token, unsigned partition_bits);

// XXH3-64 of any bytes, for sums and digests.
std::uint64_t HashOf(ByteView bytes, std::uint64_t seed = 0);

}  // namespace meridian
