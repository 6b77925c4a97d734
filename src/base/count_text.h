// Writes a count for people to read, as in "20,000".

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace meridian {

inline std::string FormatCount(std::uint64_t count) {
  std::string text = std::to_string(count);
  for (auto at = static_cast<std::ptrdiff_t>(text.size()) - 3; at > 0; at -= 3) {
    text.insert(static_cast<std::size_t>(at), 1, ',');
  }
  return text;
}

}  // namespace meridian
