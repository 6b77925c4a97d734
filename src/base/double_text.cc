#include "base/double_text.h"

#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>

namespace meridian {

std::optional<double> DoubleIn(ByteView text) {
  if (text.empty() || std::isspace(static_cast<unsigned char>(text.front())) != 0) return {};
  double number = 0;
  const auto parsed = std::from_chars(text.begin(), text.end(), number);
  if (parsed.ec != std::errc() || parsed.ptr != text.end()) {
    // Only strtod takes a plus sign and hexadecimal digits.
    const Bytes terminated(text);
    char* end = nullptr;
    errno = 0;
    number = std::strtod(terminated.c_str(), &end);
    const bool is_out_of_range = errno == ERANGE && (number == 0 || std::isinf(number));
    if (is_out_of_range || end != terminated.c_str() + terminated.size()) return std::nullopt;
  }
  return std::isnan(number) ? std::nullopt : std::optional(number);
}

Bytes ShortestText(double number) {
  std::array<char, 32> digits{};
  return {digits.begin(), std::to_chars(digits.begin(), digits.end(), number).ptr};
}

Bytes FullText(double number) {
  static constexpr int kDigits = 17;
  std::array<char, 32> digits{};
  const auto written =
      std::to_chars(digits.begin(), digits.end(), number, std::chars_format::general, kDigits);
  return std::isnan(number) ? "nan" : Bytes(digits.begin(), written.ptr);
}

}  // namespace meridian
