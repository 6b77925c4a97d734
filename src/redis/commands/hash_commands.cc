// HSET, HGET and their kin.

#include <map>

#include "redis/command_table.h"
#include "redis/jobs/scans.h"
#include "types/keys/hash_key.h"

namespace meridian::redis {
namespace {

using types::Hash;

// Of a field that is named twice the last value counts.
template <bool kCountsNew>
void SetFields(Words words, Slot& slot, Reply& reply) {
  if (words.size() % 2 != 0) return reply.Error(WrongArityOf(words));
  std::optional<Hash> hash = Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  // The last value of a field wins, and is the only one that is written.
  std::map<ByteView, ByteView> earlier;
  const ByteView last = words[words.size() - 2];
  for (std::size_t i = 2; i + 2 < words.size(); i += 2) {
    if (words[i] != last) earlier[words[i]] = words[i + 1];
  }
  std::uint64_t added = 0;
  for (const auto& [field, value] : earlier) {
    if (hash->Set(field, value)) ++added;
  }
  if (hash->Set(last, words.back())) ++added;
  kCountsNew ? reply.Count(added) : reply.Ok();
}

void GetField(Words words, Slot& slot, Reply& reply) {
  std::optional<Hash> hash = Hash::Open(slot, words[1]);
  hash ? ReplyWithItem(reply, hash->Find(words[2])) : reply.Error(kWrongType);
}

void GetSomeFields(Words words, Slot& slot, Reply& reply) {
  std::optional<Hash> hash = Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  reply.Array(words.size() - 2);
  std::size_t bytes = 0;
  for (const Bytes& name : words.subspan(2)) {
    const std::optional<Item> field = hash->Find(name);
    bytes += field ? field->text().size() : 0;
    if (!slot.MayReturn(bytes)) return;
    ReplyWithItem(reply, field);
  }
}

void FieldLength(Words words, Slot& slot, Reply& reply) {
  std::optional<Hash> hash = Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  reply.Count(hash->Find(words[2]).value_or(Item{}).text().size());
}

enum class Part : std::uint8_t { kNames, kValues, kBoth };

template <Part kPart>
void ListFields(Words words, Slot& slot, Reply& reply) {
  std::optional<Hash> hash = Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  const std::vector<Item> fields = hash->ReadAll();
  kPart == Part::kBoth ? reply.Map(fields.size()) : reply.Array(fields.size());
  for (const Item& field : fields) {
    if (kPart != Part::kValues) reply.Text(field.name);
    if (kPart != Part::kNames) reply.Text(field.text());
  }
}

void IncreaseField(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> by = IntegerIn(words[3]);
  if (!by) return reply.Error(kNoInteger);
  std::optional<Hash> hash = Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  ReplyWithSum(reply, hash->Increase(words[2], *by), "ERR hash value is not an integer");
}

constexpr ByteView kFieldByField =
    "regions merge field by field; an update wins over a concurrent delete";

constexpr RedisCommand kHashCommands[] = {
    {"hdel", -3, Use::kWrites, 1, 1, 1, RemoveEntries<Shape::kHash>, "hash",
     "Deletes one or more fields.", "a concurrent write in another region survives",
     kDeletesItems | kHasItems},
    {"hexists", 3, Use::kReads, 1, 1, 1, HasEntry<Shape::kHash>, "hash",
     "Determines whether a field exists.", "", kMayFallBack},
    {"hget", 3, Use::kReads, 1, 1, 1, GetField, "hash", "Returns the value of a field.", "",
     kMayFallBack},
    {"hgetall", 2, Use::kReads, 1, 1, 1, ListFields<Part::kBoth>, "hash",
     "Returns all fields and values.", "up to 64 MiB; sorted bytewise", kMayFallBack},
    {"hincrby", 4, Use::kWrites, 1, 1, 1, IncreaseField, "hash",
     "Increments the integer value of a field by a number.", "increments from all regions add up"},
    {"hkeys", 2, Use::kReads, 1, 1, 1, ListFields<Part::kNames>, "hash", "Returns all fields.",
     "up to 64 MiB", kMayFallBack},
    {"hlen", 2, Use::kReads, 1, 1, 1, CountEntries<Shape::kHash>, "hash",
     "Returns the number of fields.", "", kMayFallBack},
    {"hmget", -3, Use::kReads, 1, 1, 1, GetSomeFields, "hash", "Returns the values of fields.", "",
     kMayFallBack | kHasItems},
    {"hmset", -4, Use::kWrites, 1, 1, 1, SetFields<false>, "hash", "Sets the values of fields.",
     kFieldByField, kHasItems},
    {"hscan", -3, Use::kReads, 1, 1, 1, kEntryScan<Shape::kHash>, "hash",
     "Iterates over fields and values.", kCursorOfANode, kUnsequenced},
    {"hset", -4, Use::kWrites, 1, 1, 1, SetFields<true>, "hash", "Sets the values of fields.",
     kFieldByField, kHasItems},
    {"hstrlen", 3, Use::kReads, 1, 1, 1, FieldLength, "hash", "Returns the length of a value.", "",
     kMayFallBack},
    {"hvals", 2, Use::kReads, 1, 1, 1, ListFields<Part::kValues>, "hash", "Returns all values.",
     "up to 64 MiB", kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> HashCommands() {
  return kHashCommands;
}

}  // namespace meridian::redis
