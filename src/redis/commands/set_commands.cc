// SADD, SREM and their kin.

#include "redis/command_table.h"
#include "redis/jobs/scans.h"
#include "types/keys/set_key.h"

namespace meridian::redis {
namespace {

void AddMembers(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Set> set = types::Set::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  std::uint64_t added = 0;
  for (const ByteView member : types::Distinct<ByteView>({words.begin() + 2, words.end()})) {
    if (!set->Find(member)) ++added;
    set->Add(member);
  }
  reply.Count(added);
}

void HasMembers(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Set> set = types::Set::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  reply.Array(words.size() - 2);
  for (const Bytes& member : words.subspan(2)) reply.Flag(set->Find(member).has_value());
}

void AllMembers(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Set> set = types::Set::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const std::vector<Item> members = set->ReadAll();
  reply.Set(members.size());
  for (const Item& member : members) reply.Text(member.name);
}

constexpr RedisCommand kSetCommands[] = {
    {"sadd", -3, Use::kWrites, 1, 1, 1, AddMembers, "set", "Adds one or more members to a set.",
     "an add wins over a concurrent remove in another region", kHasItems},
    {"scard", 2, Use::kReads, 1, 1, 1, CountEntries<Shape::kSet>, "set",
     "Returns the number of members.", "", kMayFallBack},
    {"sismember", 3, Use::kReads, 1, 1, 1, HasEntry<Shape::kSet>, "set",
     "Determines whether a member belongs to a set.", "", kMayFallBack},
    {"smembers", 2, Use::kReads, 1, 1, 1, AllMembers, "set", "Returns all members of a set.",
     "up to 64 MiB; sorted bytewise", kMayFallBack},
    {"smismember", -3, Use::kReads, 1, 1, 1, HasMembers, "set",
     "Determines whether members belong to a set.", "", kMayFallBack | kHasItems},
    {"srem", -3, Use::kWrites, 1, 1, 1, RemoveEntries<Shape::kSet>, "set",
     "Removes one or more members from a set.", "a concurrent write in another region survives",
     kHasItems},
    {"sscan", -3, Use::kReads, 1, 1, 1, kEntryScan<Shape::kSet>, "set",
     "Iterates over members of a set.", kCursorOfANode, kUnsequenced},
};

}  // namespace

std::span<const RedisCommand> SetCommands() {
  return kSetCommands;
}

}  // namespace meridian::redis
