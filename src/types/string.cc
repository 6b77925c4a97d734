#include "types/string.h"

#include <charconv>
#include <string>

#include "base/double_text.h"

namespace meridian::types {

std::optional<std::int64_t> IntegerIn(ByteView text) {
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (text.empty() || parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  const ByteView digits = text.substr(text[0] == '-' ? 1 : 0);
  if (digits[0] == '0' && text != "0") return std::nullopt;
  return number;
}

std::optional<std::int64_t> Sum(ByteView text, std::int64_t by) {
  const std::optional<std::int64_t> number = IntegerIn(text);
  std::int64_t sum = 0;
  if (!number || __builtin_add_overflow(*number, by, &sum)) return std::nullopt;
  return sum;
}

std::optional<Item> Item::Of(std::optional<ByteView> value, std::optional<std::int64_t> count,
                             std::uint64_t ttl_ms) {
  if (!value && !count) return std::nullopt;
  Item item{.value = value, .count = count, .ttl_ms = ttl_ms};
  const std::optional<std::int64_t> sum = count ? Sum(item.base(), *count) : std::nullopt;
  if (sum) item.computed = std::to_string(*sum);
  return item;
}

Item Item::OfScore(double score) {
  return {.computed = ShortestText(score), .score = score};
}

}  // namespace meridian::types
