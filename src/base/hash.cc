#include "base/hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/check.h"
#include "base/cluster_slot.h"
#include "base/hasher.h"

namespace meridian {

Token TokenOf(NamespaceId space, ByteView key) {
  return TokenOf(space, key, SlotOf(key));
}

Token TokenOf(NamespaceId space, ByteView key, std::uint16_t slot) {
  return {std::uint64_t{slot} << (64 - kSlotBits) | HashOf(key, space.value) >> kSlotBits};
}

PartitionId PartitionOf(Token token, unsigned partition_bits) {
  MERIDIAN_CHECK(partition_bits <= kSlotBits);
  if (partition_bits == 0) return {0};
  return {static_cast<std::uint16_t>(token.value >> (64 - partition_bits))};
}

// Below -O2, each word that xxHash reads would otherwise take two calls.
[[gnu::flatten]] std::uint64_t HashOf(ByteView bytes, std::uint64_t seed) {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

std::uint64_t HashOfPieces(const std::function<ByteView()>& next_piece) {
  XXH3_state_t state{};
  XXH3_64bits_reset(&state);
  for (ByteView piece = next_piece(); !piece.empty(); piece = next_piece()) {
    XXH3_64bits_update(&state, piece.data(), piece.size());
  }
  return XXH3_64bits_digest(&state);
}

}  // namespace meridian
