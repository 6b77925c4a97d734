// EXPIRE, PERSIST, GETEX and their kin: another end for a string that stays as it is.
//
// The node that has it gives it the new end at once (api::Expire), so what another client sets at
// the same time is not undone. What is a counter, a hash or a set has no end yet: each of its parts
// would have one of its own, and what is added later none.

#include <utility>

#include "io/redis/command_table.h"
#include "io/redis/deleting.h"
#include "io/redis/expiry.h"
#include "io/redis/lookups.h"
#include "io/redis/text.h"

namespace meridian::io::redis {
namespace {

constexpr ByteView kOnlyStrings =
    "ERR only strings can be given an end so far: what is added to a hash or a set later would "
    "stay";

struct Ending {
  std::int64_t in_ms = 0;  // 0 with kIfSome: never
  api::EndRule rule = api::EndRule::kAlways;
};

using ThenEnd = std::function<void(Call&, const api::ClientAnswer&)>;

void ChangeEnd(Call& call, const Bytes& key, std::uint64_t in_ms, api::EndRule rule, ThenEnd then) {
  api::Expire expire = call.About<api::Expire>(key);
  expire.expires_in_ms = in_ms;
  expire.rule = rule;
  call.Ask({std::move(expire)},
           [then = std::move(then)](Call& asked) { then(asked, asked.answers[0]); });
}

// Unless the key has something that cannot end.
void GiveEnd(Call& call, const Bytes& key, std::uint64_t in_ms, api::EndRule rule, ThenEnd then) {
  call.Ask({CounterOf(call, key), FirstElementOf(call, key, api::Kind::kMap),
            FirstElementOf(call, key, api::Kind::kSet)},
           [=, then = std::move(then)](Call& looked) {
             if (IsFound(looked.answers[0])) return looked.reply.Error(kCounterStays);
             const bool has_elements =
                 HasElements(looked.answers[1]) || HasElements(looked.answers[2]);
             ChangeEnd(looked, key, in_ms, rule, [=](Call& done, const api::ClientAnswer& answer) {
               const bool is_string = answer.status != api::Status::kNotFound;
               if (has_elements && !is_string) return done.reply.Error(kOnlyStrings);
               then(done, answer);
             });
           });
}

// Whether a key that ends at once is to do so.
bool IsSooner(const KeyState& key, api::EndRule rule) {
  switch (rule) {
    case api::EndRule::kAlways: return true;
    case api::EndRule::kIfNone: return key.expires_in_ms == 0;
    case api::EndRule::kIfSooner:
    case api::EndRule::kIfSome: return key.expires_in_ms != 0;
    case api::EndRule::kIfLater: return false;
    case api::EndRule::kIfEarlier: return true;
  }
  return false;
}

// Whatever it is: an end that has passed is a delete.
void EndNow(Call& call, const Bytes& key, api::EndRule rule) {
  LookAt(call, {key}, [key, rule](Call& looked, const std::vector<KeyState>& states) {
    if (!states[0].Exists() || !IsSooner(states[0], rule)) return looked.reply.Integer(0);
    DeleteAll(looked, {key}, [](Call& done, std::int64_t) { done.reply.Integer(1); });
  });
}

// The words behind the time. Nothing, and the client is told, when they are not right.
std::optional<api::EndRule> RuleOf(Call& call) {
  bool if_none = false, if_some = false, if_later = false, if_earlier = false;
  for (std::size_t i = 3; i < call.words.size(); ++i) {
    const Bytes& word = call.words[i];
    bool* const wanted = IsWord(word, "nx")   ? &if_none
                         : IsWord(word, "xx") ? &if_some
                         : IsWord(word, "gt") ? &if_later
                         : IsWord(word, "lt") ? &if_earlier
                                              : nullptr;
    if (wanted == nullptr) {
      call.reply.Error("ERR Unsupported option " + word);
      return std::nullopt;
    }
    *wanted = true;
  }
  if (if_none && (if_some || if_later || if_earlier)) {
    call.reply.Error("ERR NX and XX, GT or LT options at the same time are not compatible");
    return std::nullopt;
  }
  if (if_later && if_earlier) {
    call.reply.Error("ERR GT and LT options at the same time are not compatible");
    return std::nullopt;
  }
  if (if_some && if_earlier) return api::EndRule::kIfSooner;
  return if_none      ? api::EndRule::kIfNone
         : if_later   ? api::EndRule::kIfLater  // what never ends does so later than all: XX or not
         : if_earlier ? api::EndRule::kIfEarlier
         : if_some    ? api::EndRule::kIfSome
                      : api::EndRule::kAlways;
}

void ExpireKey(Call& call, ByteView unit) {
  const Expiry expiry = ExpiryOf(call, unit, call.words[2], true);
  if (!expiry.error.empty()) return call.reply.Error(expiry.error);
  const std::optional<api::EndRule> rule = RuleOf(call);
  if (!rule) return;
  const Bytes key = call.words[1];
  if (*expiry.in_ms <= 0) return EndNow(call, key, *rule);
  GiveEnd(call, key, static_cast<std::uint64_t>(*expiry.in_ms), *rule,
          [](Call& done, const api::ClientAnswer& answer) {
            done.reply.Integer(answer.values.empty() ? 0 : 1);
          });
}

void KeepForGood(Call& call) {
  ChangeEnd(call, call.words[1], 0, api::EndRule::kIfSome,
            [](Call& done, const api::ClientAnswer& answer) {
              done.reply.Integer(answer.values.empty() ? 0 : 1);
            });
}

void ReplyWithValue(Call& call, const api::ClientAnswer& answer) {
  answer.values.empty() ? call.reply.Null() : call.reply.Text(answer.values[0]);
}

void ReadAndDelete(Call& call, const Bytes& key) {
  ReadString(call, key, [key](Call& read, const std::optional<Bytes>& text) {
    if (!text) return read.reply.Null();
    DeleteAll(read, {key}, [text = *text](Call& done, std::int64_t) { done.reply.Text(text); });
  });
}

void GetAndExpire(Call& call) {
  const Bytes key = call.words[1];
  const std::size_t words = call.words.size();
  if (words == 2) {
    return ReadString(call, key, [](Call& read, const std::optional<Bytes>& text) {
      text ? read.reply.Text(*text) : read.reply.Null();
    });
  }
  const bool persists = words == 3 && IsWord(call.words[2], "persist");
  if (!persists && (words != 4 || !IsExpiry(call.words[2]))) return call.reply.Error(kSyntax);
  const Expiry expiry =
      persists ? Expiry{.in_ms = 0} : ExpiryOf(call, call.words[2], call.words[3]);
  if (!expiry.error.empty()) return call.reply.Error(expiry.error);
  if (!persists && *expiry.in_ms <= 0) return ReadAndDelete(call, key);
  const auto in_ms = static_cast<std::uint64_t>(*expiry.in_ms);
  AskUnlessOther(call, key, Shape::kString, {CounterOf(call, key)}, [=](Call& looked) {
    if (!IsFound(looked.answers[0])) {
      return ChangeEnd(looked, key, in_ms, api::EndRule::kAlways, ReplyWithValue);
    }
    if (!persists) return looked.reply.Error(kCounterStays);
    ReadString(looked, key, [](Call& read, const std::optional<Bytes>& text) {
      text ? read.reply.Text(*text) : read.reply.Null();
    });
  });
}

constexpr ByteView kStrings =
    "strings only, and not what was incremented; within ten years; what is deleted at the same "
    "time "
    "in another region stays until then";

constexpr RedisCommand kExpiryCommands[] = {
    {"expire", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "ex"); }, "generic",
     "Sets the expiration time of a key in seconds.", kStrings},
    {"expireat", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "exat"); }, "generic",
     "Sets the expiration time of a key to a Unix timestamp.", kStrings},
    {"getex", -2, Use::kWrites, 1, 1, 1, GetAndExpire, "string",
     "Returns the string value of a key after setting its expiration time.", kStrings},
    {"persist", 2, Use::kWrites, 1, 1, 1, KeepForGood, "generic",
     "Removes the expiration time of a key.", ""},
    {"pexpire", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "px"); }, "generic",
     "Sets the expiration time of a key in milliseconds.", kStrings},
    {"pexpireat", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "pxat"); }, "generic",
     "Sets the expiration time of a key to a Unix milliseconds timestamp.", kStrings},
};

}  // namespace

std::span<const RedisCommand> ExpiryCommands() {
  return kExpiryCommands;
}

}  // namespace meridian::io::redis
