#include "redis/blocking.h"

#include <cmath>
#include <cstdlib>

#include "types/home/home_slot.h"

namespace meridian::redis {

std::optional<std::uint64_t> TimeoutIn(ByteView word, const Slot& slot, Reply& reply) {
  const auto refuse = [&](ByteView why) {
    reply.Error(why);
    return std::nullopt;
  };
  const Bytes text(word);
  char* end = nullptr;
  const long double seconds = std::strtold(text.c_str(), &end);
  if (text.empty() || text.front() <= ' ' || end != text.data() + text.size() ||
      std::isnan(seconds))
    return refuse("ERR timeout is not a float or out of range");
  const long double ms = std::ceil(seconds * 1000);
  if (ms < 0) return refuse("ERR timeout is negative");
  if (ms > static_cast<long double>(INT64_MAX - slot.now_ms()))
    return refuse("ERR timeout is out of range");
  return static_cast<std::uint64_t>(ms);
}

bool SkipsOtherTypes(Slot& slot) {
  return slot.home() != nullptr && slot.home()->has_waited();
}

void BlockOn(Words keys, std::uint64_t timeout_ms, Slot& slot, Reply& reply) {
  reply.NullArray();
  slot.home()->Block({{keys.begin(), keys.end()}, timeout_ms});
}

std::optional<PopFromAny> PopFromAnyIn(Words words, ByteView first_end, ByteView second_end,
                                       Reply& reply) {
  const auto refuse = [&](ByteView why) {
    reply.Error(why);
    return std::nullopt;
  };
  const std::int64_t keys = IntegerIn(words[0]).value_or(0);
  if (keys < 1) return refuse("ERR numkeys should be greater than 0");
  if (keys > std::ssize(words) - 2) return refuse(kSyntax);
  const std::size_t end = 1 + static_cast<std::size_t>(keys);
  if (!IsWord(words[end], first_end) && !IsWord(words[end], second_end)) return refuse(kSyntax);
  const bool has_count = words.size() >= end + 3 && IsWord(words[end + 1], "count");
  const std::int64_t count = has_count ? IntegerIn(words[end + 2]).value_or(0) : 1;
  if (count < 1) return refuse("ERR count should be greater than 0");
  if (words.size() != end + (has_count ? 3 : 1)) return refuse(kSyntax);
  return PopFromAny{words.subspan(1, end - 1), IsWord(words[end], second_end),
                    static_cast<std::uint64_t>(count)};
}

}  // namespace meridian::redis
