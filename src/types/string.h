// Redis strings and hash values: a register and a counter that are read as one value.
//
//     register "10", counter 5     "15"
//     no register, counter 5       "5"
//     register "ten", counter 5    "ten"

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"

namespace meridian::types {

// Accepts a number only as Redis would write it, so not "012" or "+1".
std::optional<std::int64_t> IntegerIn(ByteView text);
// Returns nothing if `text` is no integer, or if the sum needs more than 64 bits.
std::optional<std::int64_t> Sum(ByteView text, std::int64_t by);

// Whether a counter beside this register value would change the string.
inline bool AddsCounter(const std::optional<Bytes>& text) {
  return !text || IntegerIn(*text);
}
std::optional<Bytes> StringOf(const std::optional<Bytes>& text, std::optional<std::int64_t> count);

}  // namespace meridian::types
