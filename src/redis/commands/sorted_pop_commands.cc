// The commands that pop members from sorted sets. Those that block need a home.

#include <algorithm>
#include <utility>

#include "base/double_text.h"
#include "redis/blocking.h"
#include "redis/command_table.h"
#include "redis/score_range.h"
#include "types/home/home_slot.h"

namespace meridian::redis {
namespace {

// Returns the outermost member first.
std::vector<ScoredName> MembersAtEnd(types::SortedSet& set, std::uint64_t wanted, bool highest) {
  const Ranking ranking = set.Ranks();
  const std::size_t count = std::min<std::size_t>(ranking.size(), wanted);
  std::vector<ScoredName> members =
      set.Slice(ranking, {highest ? ranking.size() - count : 0, count});
  if (highest) std::ranges::reverse(members);
  return members;
}

// A member that is put back keeps any score that it has been given meanwhile.
void RemovePopped(Slot& slot, types::SortedSet& set, const Bytes& key,
                  std::span<const ScoredName> members, bool highest) {
  if (slot.home() != nullptr && !members.empty()) {
    std::vector<Bytes> add{"zadd", key, "nx"};
    for (const ScoredName& member : members) {
      add.push_back(ShortestText(member.score));
      add.emplace_back(member.name);
    }
    slot.home()->Owe(std::move(add));
  }
  set.RemoveMembers(members);
  types::NoteEvent(slot, key, highest ? "zpopmax" : "zpopmin");
}

void ReplyWithPair(Reply& reply, ScoredName member) {
  reply.Array(2);
  reply.Text(member.name);
  reply.Double(member.score);
}

template <bool kHighest>
void PopScored(Words words, Slot& slot, Reply& reply) {
  if (words.size() > 3) return reply.Error(kSyntax);
  const bool has_count = words.size() == 3;
  const std::int64_t count = has_count ? IntegerIn(words[2]).value_or(-1) : 1;
  if (count < 0) return reply.Error("ERR value is out of range, must be positive");
  std::optional<types::SortedSet> set = types::SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const std::vector<ScoredName> members =
      MembersAtEnd(*set, static_cast<std::uint64_t>(count), kHighest);
  has_count || members.empty() ? ReplyWithMembers(reply, members, true)
                               : ReplyWithPair(reply, members.front());
  RemovePopped(slot, *set, words[1], members, kHighest);
}

bool PopFromSortedSet(const Bytes& key, bool highest, std::optional<std::uint64_t> count,
                      Slot& slot, Reply& reply) {
  std::optional<types::SortedSet> set = types::SortedSet::Open(slot, key);
  if (!set && SkipsOtherTypes(slot)) return false;
  if (!set) {
    reply.Error(kWrongType);
    return true;
  }
  const std::vector<ScoredName> members = MembersAtEnd(*set, count.value_or(1), highest);
  if (members.empty()) return false;
  reply.Array(count ? 2 : 3);
  reply.Text(key);
  if (count) {
    reply.Array(members.size());
    for (const ScoredName& member : members) ReplyWithPair(reply, member);
  } else {
    reply.Text(members[0].name);
    reply.Double(members[0].score);
  }
  RemovePopped(slot, *set, key, members, highest);
  return true;
}

constexpr Popping kPoppingOfSortedSets{"min", "max", PopFromSortedSet};

template <bool kHighest>
void AwaitScored(Words words, Slot& slot, Reply& reply) {
  AwaitOneElement(kPoppingOfSortedSets, kHighest, words, slot, reply);
}

template <bool kWaits>
void PopFromAnySet(Words words, Slot& slot, Reply& reply) {
  PopFromAny(kPoppingOfSortedSets, kWaits, words, slot, reply);
}

constexpr ByteView kPopLimit = "up to 10,000 at once; two regions may pop the same one";
constexpr Flags kBlockingPop = kNeedsHome | kBlocks | kPops;

constexpr RedisCommand kSortedPopCommands[] = {
    {"bzmpop", -5, Use::kWrites, 3, 0, 1, PopFromAnySet<true>, "sorted-set",
     "Pops members from the first sorted set that has any, and waits if none has.", "",
     kBlockingPop},
    {"bzpopmax", -3, Use::kWrites, 1, -2, 1, AwaitScored<true>, "sorted-set",
     "Pops the highest member, and waits if there is none.", "", kBlockingPop},
    {"bzpopmin", -3, Use::kWrites, 1, -2, 1, AwaitScored<false>, "sorted-set",
     "Pops the lowest member, and waits if there is none.", "", kBlockingPop},
    {"zmpop", -4, Use::kWrites, 2, 0, 1, PopFromAnySet<false>, "sorted-set",
     "Pops members from the first sorted set that has any.", "as ZPOPMIN, for keys of one slot",
     kOneWinner | kOneStep | kPops},
    {"zpopmax", -2, Use::kWrites, 1, 1, 1, PopScored<true>, "sorted-set",
     "Pops the highest members.", kPopLimit, kOneWinner | kOneStep | kPops},
    {"zpopmin", -2, Use::kWrites, 1, 1, 1, PopScored<false>, "sorted-set",
     "Pops the lowest members.", kPopLimit, kOneWinner | kOneStep | kPops},
};

}  // namespace

std::span<const RedisCommand> SortedPopCommands() {
  return kSortedPopCommands;
}

}  // namespace meridian::redis
