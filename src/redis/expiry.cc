#include "redis/expiry.h"

#include "redis/lookups.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kMsASecond = 1000;

}  // namespace

bool IsExpiry(ByteView word) {
  return IsWord(word, "ex") || IsWord(word, "px") || IsWord(word, "exat") || IsWord(word, "pxat");
}

Expiry ExpiryOf(const Call& call, ByteView unit, ByteView number, bool may_have_ended) {
  const std::optional<std::int64_t> count = IntegerIn(number);
  if (!count) return {.error = Bytes(kNoInteger)};
  const bool is_instant = unit.size() > 2;  // EXAT, PXAT
  const std::int64_t factor = Upper(unit)[0] == 'P' ? 1 : kMsASecond;
  const std::int64_t from =
      is_instant ? static_cast<std::int64_t>(EpochMilliseconds(call.now.wall)) : 0;
  std::int64_t ms = 0;
  if ((*count <= 0 && !may_have_ended) || __builtin_mul_overflow(*count, factor, &ms) ||
      (!is_instant &&
       ms > INT64_MAX - static_cast<std::int64_t>(EpochMilliseconds(call.now.wall)))) {
    return {.error =
                "ERR invalid expire time in '" + std::string(call.command->name) + "' command"};
  }
  // So long ago that it could not be said in milliseconds.
  if (__builtin_sub_overflow(ms, from, &ms)) ms = -1;
  constexpr std::int64_t kTenYearsMs = 315'360'000'000;
  if (ms > kTenYearsMs && !call.HasFormat3())
    return {.error = "ERR a TTL can be at most ten years; omit it to keep the value indefinitely"};
  return {.in_ms = ms};
}

}  // namespace meridian::redis
