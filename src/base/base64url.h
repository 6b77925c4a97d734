// Base64 (RFC 4648) in its two forms.
//
//     ToBase64("\xff\xfe")      "//4="     for values that are not text, inside JSON
//     ToBase64Url("\xff\xfe")   "__4"      for tokens, contexts and cursors
//
// Decoding is strict. It returns nothing for a character outside the alphabet, white space too, and
// for spare bits that are not zero.

#pragma once

#include <optional>

#include "base/bytes.h"

namespace meridian {

Bytes ToBase64(ByteView bytes);
Bytes ToBase64Url(ByteView bytes);

// The padding may be left out.
std::optional<Bytes> FromBase64(ByteView text);
// There must be no padding, so any bytes have one encoding.
std::optional<Bytes> FromBase64Url(ByteView text);

}  // namespace meridian
