// EXPIRE, PERSIST, GETEX and their kin: another end for a key that stays as it is.
//
// It is one write (api::Expire), so what another client sets at the same time is not undone. A
// string that is a register and a counter gets its two in one ordered step.

#include <utility>

#include "redis/command_table.h"
#include "redis/deleting.h"
#include "redis/expiry.h"
#include "redis/lookups.h"
#include "redis/program.h"
#include "redis/string_options.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// `then` is told whether the rule allowed it.
void GiveEnd(Call& call, const KeyState& state, std::uint64_t in_ms, api::EndRule rule,
             std::function<void(Call&, bool)> then) {
  if (state.kinds.size() > 1 && SendInOrder(call)) return;
  std::vector<api::Command> ends;
  for (const api::Kind kind : state.kinds) {
    ends.emplace_back(api::Expire{call.About<api::OnKey>(call.words[1]), in_ms, rule, kind});
  }
  call.Ask(std::move(ends),
           [then](Call& done) { then(done, std::ranges::any_of(done.answers, IsFound)); });
}

void ChangeEnd(Call& call, std::uint64_t in_ms, api::EndRule rule) {
  LookAtOne(call, call.words[1], [=](Call& looked, const KeyState& state) {
    GiveEnd(looked, state, in_ms, rule,
            [](Call& done, bool is_taken) { done.reply.Integer(is_taken ? 1 : 0); });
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
  const std::optional<api::EndRule> rule = RuleOf(call);
  if (!rule) return;
  const Expiry expiry = ExpiryOf(call, unit, call.words[2], true);
  if (!expiry.error.empty()) return call.reply.Error(expiry.error);
  const Bytes key = call.words[1];
  if (*expiry.in_ms <= 0) return EndNow(call, key, *rule);
  // An instant is exact only by the clock of the node that writes it.
  if (unit.ends_with("at") && SendInOrder(call)) return;
  ChangeEnd(call, static_cast<std::uint64_t>(*expiry.in_ms), *rule);
}

void KeepForGood(Call& call) {
  ChangeEnd(call, 0, api::EndRule::kIfSome);
}

void ReadAndDelete(Call& call, const Bytes& key) {
  ReadString(call, key, [key](Call& read, const std::optional<Bytes>& text) {
    if (!text) return read.reply.Null();
    DeleteAll(read, {key}, [text = *text](Call& done, std::int64_t) { done.reply.Text(text); });
  });
}

void GetAndExpire(Call& call) {
  const Bytes key = call.words[1];
  const std::optional<StringOptions> options = StringOptionsOf(call);
  if (!options) return call.reply.Error(kSyntax);
  const Expiry& expiry = options->expiry;
  if (!expiry.in_ms && !options->persists) {
    return ReadString(call, key, [error = expiry.error](Call& read, const auto& text) {
      text && !error.empty() ? read.reply.Error(error) : ReplyWithText(read, text);
    });
  }
  if (expiry.in_ms && *expiry.in_ms <= 0) return ReadAndDelete(call, key);
  const auto in_ms = static_cast<std::uint64_t>(expiry.in_ms.value_or(0));
  LookAtOne(call, key, [in_ms](Call& looked, const KeyState& state) {
    if (state.HasOnlyOther(Shape::kString)) return looked.Fail(kWrongType);
    GiveEnd(looked, state, in_ms, api::EndRule::kAlways,
            [text = state.text](Call& done, bool) { ReplyWithText(done, text); });
  });
}

constexpr ByteView kLongerTtlWins = "if regions set it concurrently, the latest expiry wins";

constexpr RedisCommand kExpiryCommands[] = {
    {"expire", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "ex"); }, "generic",
     "Sets the expiration time of a key in seconds.", kLongerTtlWins},
    {"expireat", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "exat"); }, "generic",
     "Sets the expiration time of a key to a Unix timestamp.", kLongerTtlWins},
    {"getex", -2, Use::kWrites, 1, 1, 1, GetAndExpire, "string",
     "Returns the string value of a key after setting its expiration time.", kLongerTtlWins},
    {"persist", 2, Use::kWrites, 1, 1, 1, KeepForGood, "generic",
     "Removes the expiration time of a key.", ""},
    {"pexpire", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "px"); }, "generic",
     "Sets the expiration time of a key in milliseconds.", kLongerTtlWins},
    {"pexpireat", -3, Use::kWrites, 1, 1, 1, [](Call& call) { ExpireKey(call, "pxat"); }, "generic",
     "Sets the expiration time of a key to a Unix milliseconds timestamp.", kLongerTtlWins},
};

}  // namespace

std::span<const RedisCommand> ExpiryCommands() {
  return kExpiryCommands;
}

}  // namespace meridian::redis
