#include "redis/bitmap.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace meridian::redis {
namespace {

constexpr unsigned MaskOfBit(std::uint64_t offset) {
  return 0x80U >> (offset % 8);
}

bool IsBitSet(ByteView text, std::uint64_t offset) {
  return offset / 8 < text.size() &&
         (static_cast<std::uint8_t>(text[offset / 8]) & MaskOfBit(offset)) != 0;
}

// Returns the next 64 bits in any order, if they begin at a byte and lie within the span.
std::optional<std::uint64_t> WholeWordAt(ByteView text, std::uint64_t offset, BitSpan span) {
  if (offset % 8 != 0 || span.last - offset < 63) return std::nullopt;
  std::uint64_t word = 0;
  std::memcpy(&word, &text[offset / 8], sizeof word);
  return word;
}

std::optional<std::int64_t> Overflown(BitFieldType type, std::uint64_t bits, bool is_above,
                                      BitOverflow rule) {
  if (rule == BitOverflow::kFail) return std::nullopt;
  if (rule == BitOverflow::kWrap) return type.Wrap(bits);
  const std::uint64_t lowest = type.is_signed ? std::uint64_t{1} << (type.width - 1) : 0;
  return type.Wrap(is_above ? lowest - 1 : lowest);
}

}  // namespace

std::uint64_t BitsAt(ByteView text, std::uint64_t offset, unsigned width) {
  std::uint64_t number = 0;
  for (unsigned i = 0; i < width; ++i) number = number << 1 | (IsBitSet(text, offset + i) ? 1 : 0);
  return number;
}

void WriteBits(Bytes& text, std::uint64_t offset, unsigned width, std::uint64_t number) {
  for (std::uint64_t at = offset + width; at-- > offset; number >>= 1) {
    const unsigned others = static_cast<std::uint8_t>(text[at / 8]) & ~MaskOfBit(at);
    text[at / 8] = static_cast<char>(others | ((number & 1) != 0 ? MaskOfBit(at) : 0));
  }
}

std::optional<BitSpan> BitSpanOf(ByteView text, std::int64_t first, std::int64_t last,
                                 unsigned unit_bits) {
  const auto units = static_cast<std::int64_t>(text.size() * 8 / unit_bits);
  const auto from_start = [&](std::int64_t index) {
    return index < 0 ? std::max<std::int64_t>(index + units, 0) : index;
  };
  first = from_start(first);
  last = std::min(from_start(last), units - 1);
  if (first > last) return std::nullopt;
  return BitSpan{static_cast<std::uint64_t>(first) * unit_bits,
                 static_cast<std::uint64_t>(last + 1) * unit_bits - 1};
}

std::uint64_t CountOnes(ByteView text, BitSpan span) {
  std::uint64_t ones = 0;
  for (std::uint64_t at = span.first; at <= span.last;) {
    const std::optional<std::uint64_t> word = WholeWordAt(text, at, span);
    ones += word ? static_cast<std::uint64_t>(std::popcount(*word)) : BitsAt(text, at, 1);
    at += word ? 64U : 1U;
  }
  return ones;
}

std::optional<std::uint64_t> FindBit(ByteView text, BitSpan span, bool bit) {
  const std::uint64_t without_it = bit ? 0 : ~std::uint64_t{0};
  for (std::uint64_t at = span.first; at <= span.last;) {
    if (IsBitSet(text, at) == bit) return at;
    at += WholeWordAt(text, at, span) == without_it ? 64U : 1U;
  }
  return std::nullopt;
}

std::int64_t BitFieldType::Wrap(std::uint64_t number) const {
  const unsigned unused = 64 - width;
  return is_signed ? static_cast<std::int64_t>(number << unused) >> unused
                   : static_cast<std::int64_t>(number << unused >> unused);
}

std::optional<std::int64_t> BitFieldType::Set(std::int64_t number, BitOverflow rule) const {
  const auto bits = static_cast<std::uint64_t>(number);
  return Wrap(bits) == number ? number : Overflown(*this, bits, !is_signed || number > 0, rule);
}

std::optional<std::int64_t> BitFieldType::Add(std::int64_t held, std::int64_t by,
                                              BitOverflow rule) const {
  std::int64_t sum = 0;
  const bool exceeds_64_bits = __builtin_add_overflow(held, by, &sum);
  const auto bits = static_cast<std::uint64_t>(sum);
  return !exceeds_64_bits && Wrap(bits) == sum ? sum : Overflown(*this, bits, by > 0, rule);
}

}  // namespace meridian::redis
