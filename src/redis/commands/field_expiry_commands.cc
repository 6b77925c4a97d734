// HEXPIRE, HTTL, HGETEX and their kin: TTLs of single fields.
//
// Only a timer is written (types/field_timers.h), so what another region sets or deletes at the
// same time is not undone.

#include <utility>

#include "redis/command_table.h"
#include "redis/expiry.h"
#include "redis/keyspace_events.h"
#include "types/key_view.h"
#include "types/keys/hash_key.h"

namespace meridian::redis {
namespace {

using types::EndRule;

constexpr std::int64_t kFieldDeadlineMsMax = (std::int64_t{1} << 48) - 1;

// Commands reply with one of these for each field.
constexpr std::int64_t kNoSuchField = -2;
constexpr std::int64_t kFieldHasNoTtl = -1;
constexpr std::int64_t kRuleKeepsTtl = 0;
constexpr std::int64_t kTtlIsChanged = 1;
constexpr std::int64_t kFieldIsDeleted = 2;

// Reads "FIELDS 2 a b" at this place, where each field has `step` words. Replies if it is wrong.
std::optional<Words> FieldsAt(Words words, std::size_t place, std::size_t step, Reply& reply) {
  const bool has_count = place + 1 < words.size() && IsWord(words[place], "fields");
  const std::int64_t count = has_count ? IntegerIn(words[place + 1]).value_or(0) : 0;
  const Words fields = has_count ? words.subspan(place + 2) : Words();
  if (!has_count) {
    reply.Error("ERR Mandatory argument FIELDS is missing or not at the right position");
  } else if (count <= 0) {
    reply.Error("ERR Number of fields must be a positive integer");
  } else if (fields.size() % step != 0 || std::cmp_not_equal(fields.size() / step, count)) {
    reply.Error("ERR The `numfields` parameter must match the number of arguments");
  } else {
    return fields;
  }
  return std::nullopt;
}

Expiry FieldExpiryOf(Words words, std::size_t place, ExpiryUnit unit, std::uint64_t now_ms) {
  if (IntegerIn(words[place]).value_or(0) < 0)
    return {.error = "ERR invalid expire time, must be >= 0"};
  Expiry expiry = ExpiryOf(words, place, unit, now_ms, true);
  if (expiry.in_ms.value_or(0) > kFieldDeadlineMsMax - static_cast<std::int64_t>(now_ms))
    expiry.error = "ERR invalid expire time in " + QuotedCommandOf(words);
  return expiry;
}

std::optional<EndRule> FieldRuleIn(ByteView word) {
  if (IsWord(word, "nx")) return EndRule::kIfNone;
  if (IsWord(word, "xx")) return EndRule::kIfSome;
  if (IsWord(word, "gt")) return EndRule::kIfLater;
  if (IsWord(word, "lt")) return EndRule::kIfEarlier;
  return std::nullopt;
}

std::int64_t ExpireField(types::Hash& hash, const Bytes& name, const Expiry& expiry, EndRule rule,
                         std::uint64_t now_ms) {
  const std::optional<Item> field = hash.Find(name);
  if (!field) return kNoSuchField;
  const crdt::NewEnd end{
      expiry.HasPassed() ? crdt::kLongAgo : types::DeadlineAfter(now_ms, expiry.TtlMs()), rule};
  if (!end.Follows(types::DeadlineAfter(now_ms, field->ttl_ms))) return kRuleKeepsTtl;
  if (expiry.HasPassed()) {
    hash.Remove({name});
    return kFieldIsDeleted;
  }
  if (field->ttl_ms != expiry.TtlMs()) hash.Expire(name, expiry.TtlMs());
  return kTtlIsChanged;
}

ByteView EventOfFieldExpiry(const Expiry& expiry) {
  return expiry.HasPassed() ? "hdel" : expiry.in_ms ? "hexpire" : "hpersist";
}

template <ExpiryUnit kUnit>
void ExpireFields(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  const Expiry expiry = FieldExpiryOf(words, 2, kUnit, slot.now_ms());
  if (!expiry.error.empty()) return reply.Error(expiry.error);
  const std::optional<EndRule> rule = FieldRuleIn(words[3]);
  const std::optional<Words> names = FieldsAt(words, rule ? 4 : 3, 1, reply);
  if (!names) return;
  reply.Array(names->size());
  bool has_event = false;
  for (const Bytes& name : *names) {
    const std::int64_t done =
        ExpireField(*hash, name, expiry, rule.value_or(EndRule::kAlways), slot.now_ms());
    has_event |= done >= kTtlIsChanged;
    reply.Integer(done);
  }
  if (has_event) NoteEventEvenIfUnchanged(slot, words[1], EventOfFieldExpiry(expiry));
}

// Serves "COMMAND key FIELDS 2 a b" with the number that `number_of` returns for each field.
template <class NumberOf>
void ReplyForEachField(Words words, Slot& slot, Reply& reply, const NumberOf& number_of) {
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  const std::optional<Words> names = FieldsAt(words, 2, 1, reply);
  if (!names) return;
  reply.Array(names->size());
  for (const Bytes& name : *names) reply.Integer(number_of(*hash, name));
}

void PersistFields(Words words, Slot& slot, Reply& reply) {
  ReplyForEachField(words, slot, reply, [&](types::Hash& hash, const Bytes& name) {
    const std::int64_t done = ExpireField(hash, name, {}, EndRule::kIfSome, slot.now_ms());
    return done == kRuleKeepsTtl ? kFieldHasNoTtl : done;
  });
}

// Seconds are rounded up.
template <std::uint64_t kUnitMs, bool kIsInstant>
void TellFieldTtls(Words words, Slot& slot, Reply& reply) {
  ReplyForEachField(words, slot, reply, [&](types::Hash& hash, const Bytes& name) {
    const std::optional<Item> field = hash.Find(name);
    if (!field || field->ttl_ms == 0) return field ? kFieldHasNoTtl : kNoSuchField;
    const std::uint64_t ms = (kIsInstant ? slot.now_ms() : 0) + field->ttl_ms;
    return static_cast<std::int64_t>((ms + kUnitMs - 1) / kUnitMs);
  });
}

// Replies with each field, and then calls `after` with its name.
template <class After>
void ReplyWithFields(types::Hash& hash, Words names, Slot& slot, Reply& reply, const After& after) {
  reply.Array(names.size());
  std::size_t bytes = 0;
  for (const Bytes& name : names) {
    const std::optional<Item> field = hash.Find(name);
    bytes += field ? field->text().size() : 0;
    if (!slot.MayReturn(bytes)) return;
    ReplyWithItem(reply, field);
    if (field) after(name);
  }
}

void GetAndDeleteFields(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  if (const std::optional<Words> names = FieldsAt(words, 2, 1, reply))
    ReplyWithFields(*hash, *names, slot, reply, [&](const Bytes& name) { hash->Remove({name}); });
}

void GetAndExpireFields(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  const std::optional<ExpiryUnit> unit = ExpiryUnitIn(words[2]);
  const bool persists = IsWord(words[2], "persist");
  const std::optional<Words> names = FieldsAt(words, unit ? 4 : persists ? 3 : 2, 1, reply);
  if (!names) return;
  const Expiry expiry = unit ? FieldExpiryOf(words, 3, *unit, slot.now_ms()) : Expiry{};
  if (!expiry.error.empty()) return reply.Error(expiry.error);
  const EndRule rule = persists ? EndRule::kIfSome : EndRule::kAlways;
  bool has_event = false;
  ReplyWithFields(*hash, *names, slot, reply, [&](const Bytes& name) {
    if (unit || persists)
      has_event |= ExpireField(*hash, name, expiry, rule, slot.now_ms()) >= kTtlIsChanged;
  });
  if (has_event) NoteEventEvenIfUnchanged(slot, words[1], EventOfFieldExpiry(expiry));
}

struct SetFieldsOptions {
  std::optional<bool> needs_fields{};  // FXX needs all of them, and FNX none.
  Expiry expiry{};
  std::size_t end = 2;
};

SetFieldsOptions SetFieldsOptionsOf(Words words, std::uint64_t now_ms) {
  SetFieldsOptions options;
  Expiry& expiry = options.expiry;
  for (std::size_t& at = options.end; at + 1 < words.size() && expiry.error.empty(); ++at) {
    const Bytes& word = words[at];
    const std::optional<ExpiryUnit> unit = ExpiryUnitIn(word);
    if (IsWord(word, "fields")) break;
    if (IsWord(word, "fnx") || IsWord(word, "fxx")) {
      if (options.needs_fields)
        expiry.error = "ERR Only one of FXX or FNX arguments can be specified";
      options.needs_fields = IsWord(word, "fxx");
    } else if (!unit && !IsWord(word, "keepttl")) {
      expiry.error = "ERR unknown argument: " + word;
    } else if (expiry.in_ms || expiry.keeps) {
      expiry.error = "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified";
    } else {
      expiry = unit ? FieldExpiryOf(words, ++at, *unit, now_ms) : Expiry{.keeps = true};
    }
  }
  return options;
}

void SetAndExpireFields(Words words, Slot& slot, Reply& reply) {
  const auto [needs_fields, expiry, end] = SetFieldsOptionsOf(words, slot.now_ms());
  if (!expiry.error.empty()) return reply.Error(expiry.error);
  const std::optional<Words> pairs = FieldsAt(words, end, 2, reply);
  if (!pairs) return;
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  for (std::size_t i = 0; needs_fields && i < pairs->size(); i += 2) {
    if (hash->Find((*pairs)[i]).has_value() != *needs_fields) return reply.Flag(false);
  }
  for (std::size_t i = 0; i < pairs->size(); i += 2) {
    const Bytes& name = (*pairs)[i];
    if (expiry.HasPassed()) {
      hash->Remove({name});
    } else {
      expiry.keeps ? hash->Edit(name, (*pairs)[i + 1])
                   : void(hash->Set(name, (*pairs)[i + 1], expiry.TtlMs()));
    }
  }
  types::NoteEvent(slot, words[1], "hset");
  if (expiry.in_ms) types::NoteEvent(slot, words[1], EventOfFieldExpiry(expiry));
  reply.Flag(true);
}

constexpr ByteView kWritesTheField = "see Expiry";

constexpr RedisCommand kFieldExpiryCommands[] = {
    {"hexpire", -6, Use::kWrites, 1, 1, 1, ExpireFields<ExpiryUnit::kSeconds>, "hash",
     "Sets the TTL of fields in seconds.", kWritesTheField, kTakesConditions | kOneStep},
    {"hexpireat", -6, Use::kWrites, 1, 1, 1, ExpireFields<ExpiryUnit::kUnixSeconds>, "hash",
     "Sets the deadline of fields in seconds since 1970.", kWritesTheField,
     kTakesConditions | kOneStep},
    {"hexpiretime", -5, Use::kReads, 1, 1, 1, TellFieldTtls<1000, true>, "hash",
     "Returns the deadline of fields in seconds since 1970.", "", kOneStep},
    {"hgetdel", -5, Use::kWrites, 1, 1, 1, GetAndDeleteFields, "hash",
     "Returns fields and deletes them.", kOneWins, kOneWinner | kOneStep},
    {"hgetex", -5, Use::kWrites, 1, 1, 1, GetAndExpireFields, "hash",
     "Returns fields, and may set their TTL.", kWritesTheField, kOneStep},
    {"hpersist", -5, Use::kWrites, 1, 1, 1, PersistFields, "hash", "Removes the TTL of fields.",
     kWritesTheField, kOneStep},
    {"hpexpire", -6, Use::kWrites, 1, 1, 1, ExpireFields<ExpiryUnit::kMilliseconds>, "hash",
     "Sets the TTL of fields in milliseconds.", kWritesTheField, kTakesConditions | kOneStep},
    {"hpexpireat", -6, Use::kWrites, 1, 1, 1, ExpireFields<ExpiryUnit::kUnixMilliseconds>, "hash",
     "Sets the deadline of fields in milliseconds since 1970.", kWritesTheField,
     kTakesConditions | kOneStep},
    {"hpexpiretime", -5, Use::kReads, 1, 1, 1, TellFieldTtls<1, true>, "hash",
     "Returns the deadline of fields in milliseconds since 1970.", "", kOneStep},
    {"hpttl", -5, Use::kReads, 1, 1, 1, TellFieldTtls<1, false>, "hash",
     "Returns the TTL of fields in milliseconds.", "", kMayFallBack},
    {"hsetex", -6, Use::kWrites, 1, 1, 1, SetAndExpireFields, "hash",
     "Sets fields, and may set their TTL.", kWritesTheField, kTakesConditions | kOneStep},
    {"httl", -5, Use::kReads, 1, 1, 1, TellFieldTtls<1000, false>, "hash",
     "Returns the TTL of fields in seconds.", "", kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> FieldExpiryCommands() {
  return kFieldExpiryCommands;
}

}  // namespace meridian::redis
