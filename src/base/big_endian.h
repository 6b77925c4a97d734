// Integers as big-endian bytes, for storage keys: their byte order is their numeric order.

#pragma once

#include <array>
#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "base/bytes.h"
#include "base/check.h"

namespace meridian {

// Requires room for the number, and returns where that ends.
template <std::unsigned_integral Number>
char* WriteBigEndian(char* out, Number number) {
  std::uint64_t bytes = std::uint64_t{number} << (64 - 8 * sizeof(Number));
  if constexpr (std::endian::native == std::endian::little) bytes = __builtin_bswap64(bytes);
  std::memcpy(out, &bytes, sizeof(Number));
  return out + sizeof(Number);
}

// The bytes of these numbers, one after the other.
template <std::unsigned_integral... Numbers>
class BigEndian {
 public:
  explicit BigEndian(Numbers... numbers) {
    char* end = bytes_.data();
    ((end = WriteBigEndian(end, numbers)), ...);
  }
  explicit operator ByteView() const { return {bytes_.data(), bytes_.size()}; }

 private:
  std::array<char, (sizeof(Numbers) + ...)> bytes_{};
};

template <std::unsigned_integral... Numbers>
void AppendBigEndian(Bytes& out, Numbers... numbers) {
  out.append(ByteView(BigEndian(numbers...)));
}

// Reads from the front. Requires bytes.size() >= sizeof(Number).
template <std::unsigned_integral Number>
Number ReadBigEndian(ByteView bytes) {
  MERIDIAN_CHECK(bytes.size() >= sizeof(Number));
  std::uint64_t number = 0;
#pragma GCC unroll 8
  for (std::size_t i = 0; i < sizeof(Number); ++i) {
    number = (number << 8) | static_cast<std::uint8_t>(bytes[i]);
  }
  return static_cast<Number>(number);
}

}  // namespace meridian
