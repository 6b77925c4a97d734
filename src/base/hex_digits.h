// Numbers as 16 lower-case hex digits, which sort as the numbers do.

#pragma once

#include <cstdint>
#include <string>

namespace meridian {

inline constexpr std::size_t kHexDigitsOfWord = 16;

inline std::string HexDigitsOf(std::uint64_t number) {
  std::string digits(kHexDigitsOfWord, '0');
  for (std::size_t i = digits.size(); i-- > 0; number >>= 4) {
    digits[i] = "0123456789abcdef"[number & 15];
  }
  return digits;
}

}  // namespace meridian
