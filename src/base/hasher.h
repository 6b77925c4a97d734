// HashOf (base/hash.h) for bytes that come in pieces.

#pragma once

#include <cstdint>
#include <functional>

#include "base/bytes.h"

namespace meridian {

// Calls `next_piece` until it returns no bytes, and returns the hash of all pieces in a row.
std::uint64_t HashOfPieces(const std::function<ByteView()>& next_piece);

}  // namespace meridian
