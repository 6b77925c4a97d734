// EXPIRE, PERSIST, GETEX and their kin: another end for a key that stays as it is.
//
// Only a timer is written, so what another region sets at the same time is not undone.

#include "redis/command_table.h"
#include "redis/string_options.h"
#include "types/keys/any_key.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

using types::EndRule;

// The words behind the time. Nothing, and the client is told, when they are not right.
std::optional<EndRule> RuleOf(Words words, Reply& reply) {
  bool if_none = false, if_some = false, if_later = false, if_earlier = false;
  for (std::size_t i = 3; i < words.size(); ++i) {
    const Bytes& word = words[i];
    bool* const wanted = IsWord(word, "nx")   ? &if_none
                         : IsWord(word, "xx") ? &if_some
                         : IsWord(word, "gt") ? &if_later
                         : IsWord(word, "lt") ? &if_earlier
                                              : nullptr;
    if (wanted == nullptr) {
      reply.Error("ERR Unsupported option " + word);
      return std::nullopt;
    }
    *wanted = true;
  }
  if (if_none && (if_some || if_later || if_earlier)) {
    reply.Error("ERR NX and XX, GT or LT options at the same time are not compatible");
    return std::nullopt;
  }
  if (if_later && if_earlier) {
    reply.Error("ERR GT and LT options at the same time are not compatible");
    return std::nullopt;
  }
  if (if_some && if_earlier) return EndRule::kIfSooner;
  return if_none      ? EndRule::kIfNone
         : if_later   ? EndRule::kIfLater  // what never ends does so later than all: XX or not
         : if_earlier ? EndRule::kIfEarlier
         : if_some    ? EndRule::kIfSome
                      : EndRule::kAlways;
}

template <ExpiryUnit kUnit>
void ExpireKey(Words words, Slot& slot, Reply& reply) {
  const std::optional<EndRule> rule = RuleOf(words, reply);
  if (!rule) return;
  const Expiry expiry = ExpiryOf(words, 2, kUnit, slot.now_ms(), true);
  if (!expiry.error.empty()) return reply.Error(expiry.error);
  types::AnyKey key(slot, words[1]);
  reply.Flag(expiry.HasPassed() ? key.ExpireNow(*rule) : key.Expire(expiry.TtlMs(), *rule));
}

void KeepForGood(Words words, Slot& slot, Reply& reply) {
  reply.Flag(types::AnyKey(slot, words[1]).Expire(0, EndRule::kIfSome));
}

void GetAndExpire(Words words, Slot& slot, Reply& reply) {
  const auto options = StringOptionsOf(words, slot.now_ms(), OptionsFor::kGet);
  if (!options) return reply.Error(kSyntax);
  const std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  if (!string->item()) return reply.Null();
  const Expiry& expiry = options->expiry;
  if (!expiry.error.empty()) return reply.Error(expiry.error);
  reply.Text(string->text());
  types::AnyKey key(slot, words[1]);
  if (expiry.HasPassed()) {
    key.Delete();
  } else if (expiry.in_ms || options->persists) {
    key.Expire(expiry.TtlMs(), EndRule::kAlways);
  }
}

constexpr ByteView kLongerTtlWins = "if regions set it concurrently, the latest expiry wins";

// An instant is exact only by the clock of the node that writes it, so it takes one step.
constexpr RedisCommand kExpiryCommands[] = {
    {"expire", -3, Use::kWrites, 1, 1, 1, ExpireKey<ExpiryUnit::kSeconds>, "generic",
     "Sets the expiration time of a key in seconds.", kLongerTtlWins, kTakesConditions},
    {"expireat", -3, Use::kWrites, 1, 1, 1, ExpireKey<ExpiryUnit::kUnixSeconds>, "generic",
     "Sets the expiration time of a key to a Unix timestamp.", kLongerTtlWins,
     kTakesConditions | kOneStep},
    {"getex", -2, Use::kWrites, 1, 1, 1, GetAndExpire, "string",
     "Returns the string value of a key after setting its expiration time.", kLongerTtlWins},
    {"persist", 2, Use::kWrites, 1, 1, 1, KeepForGood, "generic",
     "Removes the expiration time of a key.", ""},
    {"pexpire", -3, Use::kWrites, 1, 1, 1, ExpireKey<ExpiryUnit::kMilliseconds>, "generic",
     "Sets the expiration time of a key in milliseconds.", kLongerTtlWins, kTakesConditions},
    {"pexpireat", -3, Use::kWrites, 1, 1, 1, ExpireKey<ExpiryUnit::kUnixMilliseconds>, "generic",
     "Sets the expiration time of a key to a Unix milliseconds timestamp.", kLongerTtlWins,
     kTakesConditions | kOneStep},
};

}  // namespace

std::span<const RedisCommand> ExpiryCommands() {
  return kExpiryCommands;
}

}  // namespace meridian::redis
