#include "redis/expiry.h"

namespace meridian::redis {

std::optional<ExpiryUnit> ExpiryUnitIn(ByteView word) {
  if (IsWord(word, "ex")) return ExpiryUnit::kSeconds;
  if (IsWord(word, "px")) return ExpiryUnit::kMilliseconds;
  if (IsWord(word, "exat")) return ExpiryUnit::kUnixSeconds;
  if (IsWord(word, "pxat")) return ExpiryUnit::kUnixMilliseconds;
  return std::nullopt;
}

Expiry ExpiryOf(Words words, std::size_t place, ExpiryUnit unit, std::uint64_t now_ms,
                bool may_have_ended) {
  const std::optional<std::int64_t> count = IntegerIn(words[place]);
  if (!count) return {.error = Bytes(kNoInteger)};
  const bool is_instant = unit == ExpiryUnit::kUnixSeconds || unit == ExpiryUnit::kUnixMilliseconds;
  const bool is_in_seconds = unit == ExpiryUnit::kSeconds || unit == ExpiryUnit::kUnixSeconds;
  const auto now = static_cast<std::int64_t>(now_ms);
  std::int64_t ms = 0;
  if ((*count <= 0 && !may_have_ended) ||
      __builtin_mul_overflow(*count, is_in_seconds ? 1000 : 1, &ms) ||
      (!is_instant && ms > INT64_MAX - now)) {
    return {.error = "ERR invalid expire time in " + QuotedCommandOf(words)};
  }
  // So long ago that it could not be said in milliseconds.
  if (is_instant && __builtin_sub_overflow(ms, now, &ms)) ms = -1;
  return {.in_ms = ms};
}

}  // namespace meridian::redis
