// Strings, fields and members as a reader sees them. A string or a field is a register and a
// counter that are read as one value.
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
inline bool AddsCounter(std::optional<ByteView> value) {
  return !value || IntegerIn(*value);
}

// A string, or an entry of a collection. It points into its key, and is valid until that key is
// written.
struct Item {
  // Returns nothing if there is neither a value nor a count.
  static std::optional<Item> Of(std::optional<ByteView> value, std::optional<std::int64_t> count,
                                std::uint64_t ttl_ms = 0);
  static Item OfScore(double score);

  // A set's member has the empty text, and a sorted set's its score.
  ByteView text() const {
    return computed.empty() ? value.value_or(ByteView()) : ByteView(computed);
  }
  // Returns what the counter is added to.
  ByteView base() const {
    return value || count || computed.empty() ? value.value_or("0") : text();
  }

  Bytes name{};  // This is set only where the reader has not named the entry itself.
  std::optional<ByteView> value{};
  std::optional<std::int64_t> count{};
  Bytes computed{};  // A sum, a score or a merged value is shown instead of the stored one.
  double score = 0;
  std::uint64_t ttl_ms = 0;  // This is the value's own TTL.
};

}  // namespace meridian::types
