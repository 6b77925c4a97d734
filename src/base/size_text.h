// Writes a size for people to read, as in "50.2 MB". Units are decimal, as links and disks are
// sold.

#pragma once

#include <array>
#include <cstdint>
#include <cstdio>
#include <string>

namespace meridian {

inline std::string FormatBytes(std::uint64_t bytes) {
  static constexpr std::array kUnits{"B", "kB", "MB", "GB", "TB", "PB", "EB"};
  auto number = static_cast<double>(bytes);
  std::size_t unit = 0;
  for (; number >= 999.95 && unit + 1 < kUnits.size(); ++unit) number /= 1000;
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.*f %s", unit == 0 ? 0 : 1, number, kUnits.at(unit));
  return text.data();
}

}  // namespace meridian
