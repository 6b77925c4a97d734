#include "redis/blocking.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "types/home/home_slot.h"

namespace meridian::redis {
namespace {

struct PopOrder {
  Words keys{};
  bool is_second_end = false;
  std::optional<std::uint64_t> count{};
};

// Reads the words from the number of keys on. Returns nothing after it has replied with an error.
std::optional<PopOrder> PopOrderIn(Words words, const Popping& popping, Reply& reply) {
  const auto refuse = [&](ByteView why) {
    reply.Error(why);
    return std::nullopt;
  };
  const std::int64_t keys = IntegerIn(words[0]).value_or(0);
  if (keys < 1) return refuse("ERR numkeys should be greater than 0");
  if (keys > std::ssize(words) - 2) return refuse(kSyntax);
  const std::size_t end = 1 + static_cast<std::size_t>(keys);
  if (!IsWord(words[end], popping.first_end) && !IsWord(words[end], popping.second_end))
    return refuse(kSyntax);
  const bool has_count = words.size() >= end + 3 && IsWord(words[end + 1], "count");
  const std::int64_t count = has_count ? IntegerIn(words[end + 2]).value_or(0) : 1;
  if (count < 1) return refuse("ERR count should be greater than 0");
  if (words.size() != end + (has_count ? 3 : 1)) return refuse(kSyntax);
  return PopOrder{words.subspan(1, end - 1), IsWord(words[end], popping.second_end),
                  static_cast<std::uint64_t>(count)};
}

bool PopFromFirst(const Popping& popping, const PopOrder& order, Slot& slot, Reply& reply) {
  return std::ranges::any_of(order.keys, [&](const Bytes& key) {
    return popping.pop(key, order.is_second_end, order.count, slot, reply);
  });
}

}  // namespace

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

void AwaitOneElement(const Popping& popping, bool is_second_end, Words words, Slot& slot,
                     Reply& reply) {
  const std::optional<std::uint64_t> timeout_ms = TimeoutIn(words.back(), slot, reply);
  const PopOrder order{words.subspan(1, words.size() - 2), is_second_end};
  if (timeout_ms && !PopFromFirst(popping, order, slot, reply))
    BlockOn(order.keys, *timeout_ms, slot, reply);
}

void PopFromAny(const Popping& popping, bool waits, Words words, Slot& slot, Reply& reply) {
  const std::optional<PopOrder> order = PopOrderIn(words.subspan(waits ? 2 : 1), popping, reply);
  const std::optional<std::uint64_t> timeout_ms =
      order && waits ? TimeoutIn(words[1], slot, reply) : 0;
  if (!order || !timeout_ms || PopFromFirst(popping, *order, slot, reply)) return;
  waits ? BlockOn(order->keys, *timeout_ms, slot, reply) : reply.NullArray();
}

}  // namespace meridian::redis
