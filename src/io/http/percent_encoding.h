// Writes any bytes as a part of a URL.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"

namespace meridian::io {

// Only the unreserved characters of RFC 3986 and those in `kept` stay as they are. The hex digits
// are in upper case, as the signatures of S3 require.
inline std::string PercentEncoded(ByteView bytes, std::string_view kept = {}) {
  static constexpr std::string_view kHex = "0123456789ABCDEF";
  static constexpr std::string_view kPlain = "-._~";
  std::string encoded;
  for (const char letter : bytes) {
    const auto byte = static_cast<std::uint8_t>(letter);
    if ((letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
        (letter >= '0' && letter <= '9') || kPlain.find(letter) != std::string_view::npos ||
        kept.find(letter) != std::string_view::npos) {
      encoded.push_back(letter);
    } else {
      encoded.append({'%', kHex[byte >> 4U], kHex[byte & 15U]});
    }
  }
  return encoded;
}

}  // namespace meridian::io
