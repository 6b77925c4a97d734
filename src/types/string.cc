#include "types/string.h"

#include <charconv>
#include <string>

#include "base/double_text.h"

namespace meridian::types {
namespace {

constexpr std::size_t kNumberBytesMax = 64;
constexpr std::size_t kExponentDigitsMax = 3;

ByteView TakeDigits(ByteView& text) {
  const ByteView digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

// Takes what follows the digits of a number. If that is nothing, the exponent is 0.
std::optional<int> ExponentIn(ByteView text) {
  if (text.empty()) return 0;
  if (text[0] != 'e' && text[0] != 'E') return std::nullopt;
  text.remove_prefix(1);
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  const ByteView digits = TakeDigits(text);
  if (digits.empty() || digits.size() > kExponentDigitsMax || !text.empty()) return std::nullopt;
  int exponent = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), exponent);
  return is_negative ? -exponent : exponent;
}

// `point` is how many digits are before the point. It may lie outside of them.
std::optional<crdt::Amount> AmountOfDigits(ByteView digits, int point) {
  const auto digit = [&](int place) {
    const auto at = static_cast<std::size_t>(place);
    return at < digits.size() ? digits[at] - '0' : 0;
  };
  crdt::Amount amount;
  for (int place = 0; place < point; ++place) {
    if (__builtin_mul_overflow(amount.whole, 10, &amount.whole) ||
        __builtin_add_overflow(amount.whole, digit(place), &amount.whole)) {
      return std::nullopt;
    }
  }
  for (int place = point; place < point + crdt::Amount::kDecimals; ++place)
    amount.fraction = 10 * amount.fraction + static_cast<std::uint64_t>(digit(place));
  return amount;
}

std::optional<crdt::Amount> ExactSum(ByteView text, crdt::Amount by) {
  const std::optional<crdt::Amount> number = AmountIn(text);
  if (!number) return std::nullopt;
  const crdt::BoundedAmount sum = crdt::Plus(*number, by);
  return sum.is_exact ? std::optional(sum.amount) : std::nullopt;
}

}  // namespace

std::optional<std::int64_t> IntegerIn(ByteView text) {
  const ByteView digits = text.substr(text.starts_with('-') ? 1 : 0);
  if (digits.empty() || (digits[0] == '0' && text.size() != 1)) return std::nullopt;
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(number) : std::nullopt;
}

std::optional<crdt::Amount> AmountIn(ByteView text) {
  if (text.size() > kNumberBytesMax) return std::nullopt;
  if (const std::optional<std::int64_t> integer = IntegerIn(text)) return *integer;
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative ? 1 : 0);
  const ByteView before = TakeDigits(text);
  const bool has_point = text.starts_with('.');
  text.remove_prefix(has_point ? 1 : 0);
  const ByteView after = TakeDigits(text);
  const std::optional<int> exponent = ExponentIn(text);
  const bool has_leading_zero = before.size() > 1 && before[0] == '0';
  if (!exponent || has_leading_zero || (before.empty() && after.empty())) return std::nullopt;
  const std::optional<crdt::Amount> magnitude =
      AmountOfDigits(Bytes(before) + Bytes(after), static_cast<int>(before.size()) + *exponent);
  return magnitude && is_negative ? crdt::Minus(0, *magnitude).amount : magnitude;
}

Bytes TextOfAmount(crdt::Amount amount) {
  if (amount.fraction == 0) return std::to_string(amount.whole);
  const bool is_negative = amount.whole < 0;
  if (is_negative) amount = crdt::Minus(0, amount).amount;
  Bytes decimals = std::to_string(crdt::Amount::kOne + amount.fraction);
  decimals.front() = '.';
  decimals.erase(decimals.find_last_not_of('0') + 1);
  return (is_negative ? "-" : "") + std::to_string(amount.whole) + decimals;
}

std::optional<std::int64_t> Sum(ByteView text, crdt::Amount by) {
  const std::optional<crdt::Amount> sum = ExactSum(text, by);
  return sum && sum->fraction == 0 ? std::optional(sum->whole) : std::nullopt;
}

std::optional<Item> Item::Of(std::optional<ByteView> value, std::optional<crdt::Amount> count,
                             std::uint64_t ttl_ms) {
  std::optional<Item> item;
  if (!value && !count) return item;
  item.emplace();
  item->value = value;
  item->count = count;
  item->ttl_ms = ttl_ms;
  const std::optional<crdt::Amount> sum = count ? ExactSum(item->base(), *count) : std::nullopt;
  if (sum) item->computed = TextOfAmount(*sum);
  return item;
}

Item Item::OfScore(double score) {
  return {.computed = ShortestText(score), .score = score};
}

}  // namespace meridian::types
