// GET, SET, INCR and their kin.

#include <algorithm>
#include <map>

#include "redis/command_table.h"
#include "redis/string_options.h"
#include "types/home/home_slot.h"
#include "types/keys/any_key.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

using types::AnyKey;
using types::String;

void GetString(Words words, Slot& slot, Reply& reply) {
  const std::optional<String> string = String::Open(slot, words[1]);
  string ? ReplyWithItem(reply, string->item()) : reply.Error(kWrongType);
}

void GetStrings(Words words, Slot& slot, Reply& reply) {
  reply.Array(words.size() - 1);
  std::size_t bytes = 0;
  for (const Bytes& key : words.subspan(1)) {
    const std::optional<Item> string = String::Read(slot, key);
    bytes += string ? string->text().size() : 0;
    if (!slot.MayReturn(bytes)) return;
    ReplyWithItem(reply, string);
  }
}

void StringLength(Words words, Slot& slot, Reply& reply) {
  const std::optional<String> string = String::Open(slot, words[1]);
  string ? reply.Count(string->text().size()) : reply.Error(kWrongType);
}

// From the end where it is negative; both ends are part of it.
ByteView RangeOf(ByteView text, std::int64_t first, std::int64_t last) {
  const auto size = static_cast<std::int64_t>(text.size());
  if (first < 0 && last < 0 && first > last) return {};
  if (first < 0) first = std::max<std::int64_t>(first + size, 0);
  if (last < 0) last = std::max<std::int64_t>(last + size, 0);
  last = std::min(last, size - 1);
  if (first > last || size == 0) return {};
  return text.substr(static_cast<std::size_t>(first), static_cast<std::size_t>(last - first + 1));
}

void GetRange(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> first = IntegerIn(words[2]);
  const std::optional<std::int64_t> last = IntegerIn(words[3]);
  if (!first || !last) return reply.Error(kNoInteger);
  const std::optional<String> string = String::Open(slot, words[1]);
  string ? reply.Text(RangeOf(string->text(), *first, *last)) : reply.Error(kWrongType);
}

void GetAndDelete(Words words, Slot& slot, Reply& reply) {
  const std::optional<String> string = String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  ReplyWithItem(reply, string->item());
  AnyKey(slot, words[1]).Delete();
}

// A plain SET reads nothing, so it can do without a majority.
void SetWithOptions(ByteView name, ByteView value, const StringOptions& options, Slot& slot,
                    Reply& reply) {
  if (!options.expiry.error.empty()) return reply.Error(options.expiry.error);
  AnyKey key(slot, name);
  const bool is_met = !(options.only_new && key.Exists()) && !(options.only_old && !key.Exists());
  if (options.returns_before) {
    const std::optional<String> before = String::Open(slot, name);
    if (!before) return reply.Error(kWrongType);
    ReplyWithItem(reply, before->item());
  } else {
    is_met ? reply.Ok() : reply.Null();
  }
  if (!is_met) return;
  if (options.expiry.HasPassed()) {
    key.Delete();
  } else {
    String::Set(slot, name, value,
                options.expiry.keeps ? key.State().expires_in_ms : options.expiry.TtlMs());
    // A deadline has its event even if the key had the same one before.
    if (types::HomeSlot* const home = slot.home(); home != nullptr && options.expiry.in_ms)
      home->Open(name).Expire(types::Kind::kRegister, options.expiry.TtlMs(),
                              types::EndRule::kAlways);
  }
}

void SetString(Words words, Slot& slot, Reply& reply) {
  const auto options = StringOptionsOf(words, slot.now_ms(), OptionsFor::kSet);
  options ? SetWithOptions(words[1], words[2], *options, slot, reply) : reply.Error(kSyntax);
}

void GetAndSet(Words words, Slot& slot, Reply& reply) {
  SetWithOptions(words[1], words[2], {.returns_before = true}, slot, reply);
}

template <ExpiryUnit kUnit>
void SetExpiring(Words words, Slot& slot, Reply& reply) {
  const StringOptions options{.expiry = ExpiryOf(words, 2, kUnit, slot.now_ms())};
  SetWithOptions(words[1], words[3], options, slot, reply);
}

// Of a key that is named twice the last value counts. A home has an event for each pair.
void SetPairs(Words words, Slot& slot) {
  if (slot.home() != nullptr) {
    for (std::size_t i = 1; i < words.size(); i += 2) {
      String::Set(slot, words[i], words[i + 1], 0);
      types::NoteEvent(slot, words[i], "set");
    }
    return;
  }
  std::map<ByteView, ByteView> values;
  for (std::size_t i = 1; i < words.size(); i += 2) values[words[i]] = words[i + 1];
  for (const auto& [key, value] : values) String::Set(slot, key, value, 0);
}

void SetStrings(Words words, Slot& slot, Reply& reply) {
  if (words.size() % 2 == 0) return reply.Error(WrongArityOf(words));
  SetPairs(words, slot);
  reply.Ok();
}

void SetIfAbsent(Words words, Slot& slot, Reply& reply) {
  if (words.size() % 2 == 0) return reply.Error(WrongArityOf(words));
  for (std::size_t i = 1; i < words.size(); i += 2) {
    if (AnyKey(slot, words[i]).Exists()) return reply.Integer(0);
  }
  SetPairs(words, slot);
  reply.Integer(1);
}

void Increase(ByteView name, std::int64_t by, ByteView id, Slot& slot, Reply& reply) {
  std::optional<String> string = String::Open(slot, name);
  string ? ReplyWithSum(reply, string->Increase(by, id), kNoInteger) : reply.Error(kWrongType);
}

template <int kSign>
void IncreaseByOne(Words words, Slot& slot, Reply& reply) {
  Increase(words[1], kSign, {}, slot, reply);
}

template <int kSign>
void IncreaseBy(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> by = IntegerIn(words[2]);
  if (!by) return reply.Error(kNoInteger);
  if (kSign < 0 && *by == INT64_MIN) return reply.Error("ERR decrement would overflow");
  Increase(words[1], kSign * *by, {}, slot, reply);
}

// It looks at all of the key first, so that one round of requests can read it.
void IncreaseOnce(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> by = IntegerIn(words[2]);
  if (!by) return reply.Error(kNoInteger);
  if (!IsWord(words[3], "id") || words[4].empty()) return reply.Error(kSyntax);
  AnyKey(slot, words[1]).Exists();
  Increase(words[1], *by, words[4], slot, reply);
}

constexpr ByteView kInOneRegion =
    "increments from all regions add up; two regions may return the same number";

constexpr RedisCommand kStringCommands[] = {
    {"decr", 2, Use::kWrites, 1, 1, 1, IncreaseByOne<-1>, "string",
     "Decrements the integer value of a key by one.", kInOneRegion},
    {"decrby", 3, Use::kWrites, 1, 1, 1, IncreaseBy<-1>, "string",
     "Decrements a number from the integer value of a key.", kInOneRegion},
    {"get", 2, Use::kReads, 1, 1, 1, GetString, "string", "Returns the string value of a key.", "",
     kMayFallBack | kReadsValues},
    {"getdel", 2, Use::kWrites, 1, 1, 1, GetAndDelete, "string",
     "Returns the string value of a key after deleting the key.", kOneWins, kOneWinner | kOneStep},
    {"getrange", 4, Use::kReads, 1, 1, 1, GetRange, "string",
     "Returns a substring of the string stored at a key.", "", kMayFallBack | kReadsValues},
    {"getset", 3, Use::kWrites, 1, 1, 1, GetAndSet, "string",
     "Returns the previous string value of a key after setting it to a new value.", kOneWins,
     kOneWinner | kOneStep},
    {"incr", 2, Use::kWrites, 1, 1, 1, IncreaseByOne<1>, "string",
     "Increments the integer value of a key by one.", kInOneRegion},
    {"incrby", 3, Use::kWrites, 1, 1, 1, IncreaseBy<1>, "string",
     "Increments the integer value of a key by a number.", kInOneRegion},
    {"meridian.incrby", 5, Use::kWrites, 1, 1, 1, IncreaseOnce, "string",
     "Increments once, however often it is sent.",
     "a Meridian extension: KEY N ID GENERATION.NAME is idempotent", kNoMulti | kUnsequenced},
    {"mget", -2, Use::kReads, 1, -1, 1, GetStrings, "string",
     "Returns the string values of one or more keys.", "",
     kMayFallBack | kSplitsBySlot | kRepliesPerKey | kReadsValues},
    {"mset", -3, Use::kWrites, 1, -1, 2, SetStrings, "string",
     "Sets the string values of one or more keys.",
     "atomic per slot: others may see some slots before the rest", kSplitsBySlot},
    {"msetnx", -3, Use::kWrites, 1, -1, 2, SetIfAbsent, "string",
     "Sets the string values of keys when none exists.", "keys of one slot", kOneWinner | kOneStep},
    {"psetex", 4, Use::kWrites, 1, 1, 1, SetExpiring<ExpiryUnit::kMilliseconds>, "string",
     "Sets the value and expiration time in milliseconds of a key.", "as SET"},
    {"set", -3, Use::kWrites, 1, 1, 1, SetString, "string", "Sets the string value of a key.",
     "across regions the last writer wins. NX, XX and GET are atomic only within a region",
     kTakesConditions},
    {"setex", 4, Use::kWrites, 1, 1, 1, SetExpiring<ExpiryUnit::kSeconds>, "string",
     "Sets the value and expiration time of a key.", "as SET"},
    {"setnx", 3, Use::kWrites, 1, 1, 1, SetIfAbsent, "string",
     "Sets the string value of a key only when the key doesn't exist.", kOneWins,
     kOneWinner | kOneStep},
    {"strlen", 2, Use::kReads, 1, 1, 1, StringLength, "string",
     "Returns the length of a string value.", "", kMayFallBack | kReadsValues},
};

}  // namespace

std::span<const RedisCommand> StringCommands() {
  return kStringCommands;
}

}  // namespace meridian::redis
