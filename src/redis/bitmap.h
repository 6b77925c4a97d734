// A string as an array of bits. Bit 0 is the highest of the first byte, and zeros follow the end.
//
//     "a" is 01100001      BitsAt("a", 1, 3) == 6      CountOnes("a", {0, 7}) == 3

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"

namespace meridian::redis {

// Reads up to 64 bits as a number, whose highest bit comes first.
std::uint64_t BitsAt(ByteView text, std::uint64_t offset, unsigned width);
// Writes the lowest `width` bits of the number. Requires that the text has these places.
void WriteBits(Bytes& text, std::uint64_t offset, unsigned width, std::uint64_t number);

// Both ends belong to it, and lie within the text.
struct BitSpan {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

// The indexes count units of so many bits, from the end if they are negative. They are clamped to
// the text. Returns nothing if the span is empty.
std::optional<BitSpan> BitSpanOf(ByteView text, std::int64_t first, std::int64_t last,
                                 unsigned unit_bits);
std::uint64_t CountOnes(ByteView text, BitSpan span);
std::optional<std::uint64_t> FindBit(ByteView text, BitSpan span, bool bit);

enum class BitOverflow : std::uint8_t { kWrap, kSaturate, kFail };

// An integer of 1 to 64 bits with a sign, or of 1 to 63 without.
struct BitFieldType {
  // Returns the integer that has the lowest bits of this number.
  std::int64_t Wrap(std::uint64_t number) const;
  // These two return nothing if the result does not fit and the rule is kFail. Without a sign, a
  // negative number is set as the large one that has its bits.
  std::optional<std::int64_t> Set(std::int64_t number, BitOverflow rule) const;
  std::optional<std::int64_t> Add(std::int64_t held, std::int64_t by, BitOverflow rule) const;

  unsigned width = 1;
  bool is_signed = false;
};

}  // namespace meridian::redis
