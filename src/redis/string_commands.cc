// GET, SET, INCR and their kin: a register and a counter of one key (redis/lookups).

#include <algorithm>
#include <limits>
#include <utility>

#include "redis/command_table.h"
#include "redis/deleting.h"
#include "redis/expiry.h"
#include "redis/lookups.h"
#include "redis/program.h"
#include "redis/replacing.h"
#include "redis/string_options.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

void GetString(Call& call) {
  ReadString(call, call.words[1], [](Call& read, const std::optional<Bytes>& text) {
    text ? read.reply.Text(*text) : read.reply.Null();
  });
}

void SetUnderCondition(Call& call, api::Condition condition, const Expiry& expiry,
                       bool returns_before) {
  if (SendInOrder(call)) return;
  LookAtOne(call, call.words[1], [=](Call& looked, const KeyState& state) {
    if (returns_before && state.HasOnlyOther(Shape::kString)) return looked.Fail(kWrongType);
    const bool is_met =
        condition != (state.Exists() ? api::Condition::kAbsent : api::Condition::kPresent);
    if (!is_met) return ReplyWithText(looked, returns_before ? state.text : std::nullopt);
    ReplaceStrings(
        looked, {{looked.words[1], looked.words[2]}}, expiry.keeps ? EndOf(state) : expiry,
        [=](Call& done) { returns_before ? ReplyWithText(done, state.text) : done.reply.Ok(); });
  });
}

// Of a key that is named twice the last one. Empty, and the client is told, if a value lacks.
NewStrings PairsOf(Call& call) {
  NewStrings values;
  if (call.words.size() % 2 == 0) {
    call.Fail("ERR wrong number of arguments for '" + Bytes(call.command->name) + "' command");
    return values;
  }
  for (std::size_t i = 1; i < call.words.size(); i += 2) values[call.words[i]] = call.words[i + 1];
  return values;
}

void SetIfAbsent(Call& call) {
  const NewStrings values = PairsOf(call);
  if (values.empty() || SendInOrder(call)) return;
  std::vector<Bytes> keys;
  for (const auto& [key, value] : values) keys.push_back(key);
  LookAt(call, keys, [values](Call& looked, const std::vector<KeyState>& states) {
    if (std::ranges::any_of(states, &KeyState::Exists)) return looked.reply.Integer(0);
    ReplaceStrings(looked, values, {}, [](Call& done) { done.reply.Integer(1); });
  });
}

void GetAndSet(Call& call) {
  SetUnderCondition(call, api::Condition::kAlways, {}, true);
}

void GetAndDelete(Call& call) {
  if (SendInOrder(call)) return;
  ReadString(call, call.words[1], [](Call& read, const std::optional<Bytes>& text) {
    DeleteAll(read, {read.words[1]},
              [text](Call& done, std::int64_t) { ReplyWithText(done, text); });
  });
}

void SetString(Call& call) {
  const std::optional<StringOptions> options = StringOptionsOf(call);
  if (!options) return call.reply.Error(kSyntax);
  const Expiry& expiry = options->expiry;
  if (!expiry.error.empty()) return call.reply.Error(expiry.error);
  if (options->condition != api::Condition::kAlways || options->returns_before || expiry.keeps) {
    return SetUnderCondition(call, options->condition, expiry, options->returns_before);
  }
  ReplaceStrings(call, {{call.words[1], call.words[2]}}, expiry);
}

void SetExpiring(Call& call, ByteView unit) {
  const Expiry expiry = ExpiryOf(call, unit, call.words[2]);
  if (!expiry.error.empty()) return call.reply.Error(expiry.error);
  ReplaceStrings(call, {{call.words[1], call.words[3]}}, expiry);
}
void SetSeconds(Call& call) {
  SetExpiring(call, "ex");
}
void SetMilliseconds(Call& call) {
  SetExpiring(call, "px");
}

void GetStrings(Call& call) {
  ReadStrings(call, {call.words.begin() + 1, call.words.end()}, [](Call& read, const Texts& texts) {
    read.reply.Array(texts.size());
    for (const auto& text : texts) text ? read.reply.Text(*text) : read.reply.Null();
  });
}

void SetStrings(Call& call) {
  const NewStrings values = PairsOf(call);
  if (!values.empty()) ReplaceStrings(call, values, {});
}

void StringLength(Call& call) {
  ReadString(call, call.words[1], [](Call& read, const std::optional<Bytes>& text) {
    read.reply.Integer(text ? static_cast<std::int64_t>(text->size()) : 0);
  });
}

// From the end where it is negative; both ends are part of it.
Bytes RangeOf(const Bytes& text, std::int64_t first, std::int64_t last) {
  const auto size = static_cast<std::int64_t>(text.size());
  if (first < 0 && last < 0 && first > last) return {};
  if (first < 0) first = std::max<std::int64_t>(first + size, 0);
  if (last < 0) last = std::max<std::int64_t>(last + size, 0);
  last = std::min(last, size - 1);
  if (first > last || size == 0) return {};
  return text.substr(static_cast<std::size_t>(first), static_cast<std::size_t>(last - first + 1));
}

void GetRange(Call& call) {
  const std::optional<std::int64_t> first = IntegerIn(call.words[2]);
  const std::optional<std::int64_t> last = IntegerIn(call.words[3]);
  if (!first || !last) return call.reply.Error(kNoInteger);
  ReadString(call, call.words[1],
             [first = *first, last = *last](Call& read, const std::optional<Bytes>& text) {
               read.reply.Text(RangeOf(text.value_or(Bytes()), first, last));
             });
}

void SetSum(Call& call, std::int64_t sum) {
  LookAtOne(call, call.words[1], [sum](Call& looked, const KeyState& state) {
    ReplaceStrings(looked, {{looked.words[1], std::to_string(sum)}}, EndOf(state),
                   [sum](Call& written) { written.reply.Integer(sum); });
  });
}

// The register stays as it is, and the counter beside it grows: so no increment is ever lost.
// The first one is done in order, so that one client alone is told that it was the first.
void Increase(Call& call, std::int64_t by, const Bytes& id = {}) {
  const Bytes key = call.words[1];
  AskUnlessOther(
      call, key, Shape::kString, {call.About<api::Get>(key), CounterOf(call, key)},
      [=](Call& read) {
        const api::ClientAnswer& held = read.answers[0];
        const api::ClientAnswer& counted = read.answers[1];
        const Bytes base = held.values.empty() ? "0" : held.values[0];
        if (!IntegerIn(base)) return read.reply.Error(kNoInteger);
        const auto before =
            Sum(base, IsFound(counted) ? IntegerIn(counted.values[0]).value_or(0) : 0);
        const auto sum = before ? Sum(std::to_string(*before), by) : std::nullopt;
        if (!sum) return read.reply.Error(kOverflow);
        const bool lacks_end = held.expires_in_ms != 0 && counted.expires_in_ms == 0;
        constexpr std::uint64_t kSoonMs = 3000;  // by the time it is written it may be the first
        const bool ends_soon = counted.expires_in_ms != 0 && counted.expires_in_ms < kSoonMs;
        if (ends_soon && id.empty() && SendInOrder(read)) return;
        // Where eras do not see to it, the counter is given the TTL.
        std::vector<api::Command> ends;
        if (!read.KnowsSizes() && (!IsFound(counted) || lacks_end)) {
          if (id.empty() && SendInOrder(read)) return;
          if (held.expires_in_ms != counted.expires_in_ms)
            ends.emplace_back(ExpireOf(read, key, api::Kind::kCounter, held.expires_in_ms));
        }
        read.Ask({api::Increment{CounterOf(read, key), by, id, 1, by}}, [=](Call& done) {
          if (done.KnowsSizes() && !ShowsSum(done.answers[0], base, *sum))
            return SetSum(done, *sum);
          ReplyWithSum(done, base);
          done.Ask(ends, [](Call&) {});
        });
      });
}

void IncreaseOnce(Call& call) {
  const std::optional<std::int64_t> by = IntegerIn(call.words[2]);
  if (!by) return call.Fail(kNoInteger);
  if (!IsWord(call.words[3], "id") || call.words[4].empty()) return call.Fail(kSyntax);
  Increase(call, *by, call.words[4]);
}

void IncreaseByOne(Call& call) {
  Increase(call, 1);
}
void DecreaseByOne(Call& call) {
  Increase(call, -1);
}
void IncreaseBy(Call& call) {
  const std::optional<std::int64_t> by = IntegerIn(call.words[2]);
  by ? Increase(call, *by) : call.reply.Error(kNoInteger);
}
void DecreaseBy(Call& call) {
  const std::optional<std::int64_t> by = IntegerIn(call.words[2]);
  if (!by) return call.reply.Error(kNoInteger);
  if (*by == std::numeric_limits<std::int64_t>::min()) {
    return call.reply.Error("ERR decrement would overflow");
  }
  Increase(call, -*by);
}

constexpr ByteView kInOneRegion =
    "increments from all regions add up; two regions may return the same number";

constexpr RedisCommand kStringCommands[] = {
    {"decr", 2, Use::kWrites, 1, 1, 1, DecreaseByOne, "string",
     "Decrements the integer value of a key by one.", kInOneRegion},
    {"decrby", 3, Use::kWrites, 1, 1, 1, DecreaseBy, "string",
     "Decrements a number from the integer value of a key.", kInOneRegion},
    {"get", 2, Use::kReads, 1, 1, 1, GetString, "string", "Returns the string value of a key.", "",
     kMayFallBack},
    {"getdel", 2, Use::kWrites, 1, 1, 1, GetAndDelete, "string",
     "Returns the string value of a key after deleting the key.", kOneWins},
    {"getrange", 4, Use::kReads, 1, 1, 1, GetRange, "string",
     "Returns a substring of the string stored at a key.", "", kMayFallBack},
    {"getset", 3, Use::kWrites, 1, 1, 1, GetAndSet, "string",
     "Returns the previous string value of a key after setting it to a new value.", kOneWins},
    {"incr", 2, Use::kWrites, 1, 1, 1, IncreaseByOne, "string",
     "Increments the integer value of a key by one.", kInOneRegion},
    {"incrby", 3, Use::kWrites, 1, 1, 1, IncreaseBy, "string",
     "Increments the integer value of a key by a number.", kInOneRegion},
    {"meridian.incrby", 5, Use::kWrites, 1, 1, 1, IncreaseOnce, "string",
     "Increments once, however often it is sent.",
     "a Meridian extension: KEY N ID GENERATION.NAME is idempotent", kNoMulti | kUnsequenced},
    {"mget", -2, Use::kReads, 1, -1, 1, GetStrings, "string",
     "Returns the string values of one or more keys.", "",
     kMayFallBack | kSplitsBySlot | kRepliesPerKey},
    {"mset", -3, Use::kWrites, 1, -1, 2, SetStrings, "string",
     "Sets the string values of one or more keys.",
     "atomic per slot: others may see some slots before the rest", kMayFallBack | kSplitsBySlot},
    {"msetnx", -3, Use::kWrites, 1, -1, 2, SetIfAbsent, "string",
     "Sets the string values of keys when none exists.", "keys of one slot"},
    {"psetex", 4, Use::kWrites, 1, 1, 1, SetMilliseconds, "string",
     "Sets the value and expiration time in milliseconds of a key.", "as SET", kMayFallBack},
    {"set", -3, Use::kWrites, 1, 1, 1, SetString, "string", "Sets the string value of a key.",
     "across regions the last writer wins. NX, XX and GET are atomic only within a region",
     kMayFallBack | kTakesConditions},
    {"setex", 4, Use::kWrites, 1, 1, 1, SetSeconds, "string",
     "Sets the value and expiration time of a key.", "as SET", kMayFallBack},
    {"setnx", 3, Use::kWrites, 1, 1, 1, SetIfAbsent, "string",
     "Sets the string value of a key only when the key doesn't exist.", kOneWins},
    {"strlen", 2, Use::kReads, 1, 1, 1, StringLength, "string",
     "Returns the length of a string value.", "", kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> StringCommands() {
  return kStringCommands;
}

}  // namespace meridian::redis
