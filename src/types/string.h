// Strings, fields and members as a reader sees them. A string or a field is a register and a
// counter that are read as one value.
//
//     register "10", counter 5     "15"
//     no register, counter 5       "5"
//     register "1.5", counter 0.25 "1.75"
//     register "ten", counter 5    "ten"

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "crdt/types/amount.h"

namespace meridian::types {

// Accepts a number only as Redis would write it, so not "012" or "+1".
std::optional<std::int64_t> IntegerIn(ByteView text);
// Accepts "1.50" and "5.0e3" too, if they fit. Decimals beyond those of an amount are dropped.
std::optional<crdt::Amount> AmountIn(ByteView text);
// Writes no exponent, and no zeros after the last decimal.
Bytes TextOfAmount(crdt::Amount amount);
// Returns nothing if `text` is no number, or if the sum is no integer of 64 bits.
std::optional<std::int64_t> Sum(ByteView text, crdt::Amount by);

// Whether a counter beside this register value would change the string.
inline bool AddsCounter(std::optional<ByteView> value) {
  return !value || AmountIn(*value);
}

// A string, or an entry of a collection. It points into its key, and is valid until that key is
// written.
struct Item {
  // Returns nothing if there is neither a value nor a count.
  static std::optional<Item> Of(std::optional<ByteView> value, std::optional<crdt::Amount> count,
                                std::uint64_t ttl_ms = 0);
  static Item OfScore(double score);

  // A set's member has the empty text, and a sorted set's its score.
  ByteView text() const {
    return computed.empty() ? value.value_or(ByteView()) : ByteView(computed);
  }
  // Whether the text includes increments.
  bool IsSum() const { return count && !computed.empty(); }
  // Returns what the counter is added to.
  ByteView base() const {
    return value || count || computed.empty() ? value.value_or("0") : text();
  }

  Bytes name{};  // This is set only where the reader has not named the entry itself.
  std::optional<ByteView> value{};
  std::optional<crdt::Amount> count{};
  Bytes computed{};  // A sum, a score or a merged value is shown instead of the stored one.
  double score = 0;
  std::uint64_t ttl_ms = 0;  // This is the field's or member's own TTL.
};

}  // namespace meridian::types
