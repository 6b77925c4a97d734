// SINTER, SUNION, SDIFF and their kin. The sets are read whole, one after the other.

#include <algorithm>

#include "redis/command_table.h"
#include "types/keys/set_key.h"

namespace meridian::redis {
namespace {

using types::SetOperation;

// Returns nothing after it has replied with an error.
std::optional<Words> CombineSets(SetOperation operation, Words keys, Slot& slot, Reply& reply) {
  const types::Set::Combined combined = types::Set::Combine(slot, operation, keys);
  if (const auto* const members = std::get_if<Words>(&combined)) return *members;
  reply.Error(std::get<types::Set::Failure>(combined) == types::Set::Failure::kWrongType
                  ? kWrongType
                  : "ERR the result is too large; go through the sets with SSCAN");
  return std::nullopt;
}

template <SetOperation kOperation>
void ShowCombined(Words words, Slot& slot, Reply& reply) {
  const auto members = CombineSets(kOperation, words.subspan(1), slot, reply);
  if (!members) return;
  reply.Set(members->size());
  for (const Bytes& member : *members) reply.Text(member);
}

template <SetOperation kOperation>
void StoreCombined(Words words, Slot& slot, Reply& reply) {
  const auto members = CombineSets(kOperation, words.subspan(2), slot, reply);
  if (!members || slot.IsSpoiled()) return;
  types::Set stored = types::Set::Create(slot, words[1]);
  for (const Bytes& member : *members) stored.Add(member);
  reply.Count(members->size());
}

void CountCommon(Words words, Slot& slot, Reply& reply) {
  const std::int64_t count = IntegerIn(words[1]).value_or(0);
  if (count < 1) return reply.Error("ERR numkeys should be greater than 0");
  if (count > std::ssize(words) - 2)
    return reply.Error("ERR Number of keys can't be greater than number of args");
  const Words keys = words.subspan(2, static_cast<std::size_t>(count));
  std::int64_t limit = 0;
  for (std::size_t i = 2 + keys.size(); i < words.size(); i += 2) {
    if (i + 1 == words.size() || !IsWord(words[i], "limit")) return reply.Error(kSyntax);
    limit = IntegerIn(words[i + 1]).value_or(-1);
    if (limit < 0) return reply.Error("ERR LIMIT can't be negative");
  }
  const auto members = CombineSets(SetOperation::kIntersection, keys, slot, reply);
  if (members) reply.Integer(std::min(std::ssize(*members), limit == 0 ? INT64_MAX : limit));
}

constexpr ByteView kReadsWhole = "reads each set whole, up to 64 MiB";

constexpr RedisCommand kSetAlgebraCommands[] = {
    {"sdiff", -2, Use::kReads, 1, -1, 1, ShowCombined<SetOperation::kDifference>, "set",
     "Returns the difference of sets.", kReadsWhole, kMayFallBack},
    {"sdiffstore", -3, Use::kWrites, 1, -1, 1, StoreCombined<SetOperation::kDifference>, "set",
     "Stores the difference of sets.", kKeysOfOneSlot, kStores},
    {"sinter", -2, Use::kReads, 1, -1, 1, ShowCombined<SetOperation::kIntersection>, "set",
     "Returns the intersection of sets.", kReadsWhole, kMayFallBack},
    {"sintercard", -3, Use::kReads, 2, 0, 1, CountCommon, "set",
     "Returns the size of the intersection of sets.", kReadsWhole, kMayFallBack},
    {"sinterstore", -3, Use::kWrites, 1, -1, 1, StoreCombined<SetOperation::kIntersection>, "set",
     "Stores the intersection of sets.", kKeysOfOneSlot, kStores},
    {"sunion", -2, Use::kReads, 1, -1, 1, ShowCombined<SetOperation::kUnion>, "set",
     "Returns the union of sets.", kReadsWhole, kMayFallBack},
    {"sunionstore", -3, Use::kWrites, 1, -1, 1, StoreCombined<SetOperation::kUnion>, "set",
     "Stores the union of sets.", kKeysOfOneSlot, kStores},
};

}  // namespace

std::span<const RedisCommand> SetAlgebraCommands() {
  return kSetAlgebraCommands;
}

}  // namespace meridian::redis
