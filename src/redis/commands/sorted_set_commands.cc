// The commands on one sorted set.

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/double_text.h"
#include "redis/command_table.h"
#include "redis/jobs/scans.h"
#include "redis/score_range.h"
#include "types/home/home_slot.h"

namespace meridian::redis {
namespace {

using types::SortedSet;

constexpr RangeForm kByRank{RangeBy::kRank};
constexpr RangeForm kByScore{RangeBy::kScore};
constexpr RangeForm kByName{RangeBy::kName};
constexpr RangeForm kByRankDescending{RangeBy::kRank, true};
constexpr RangeForm kByScoreDescending{RangeBy::kScore, true};
constexpr RangeForm kByNameDescending{RangeBy::kName, true};
constexpr RangeForm kByOptions{.takes_order = true};
constexpr RangeForm kStoredByOptions{.takes_order = true, .stores = true};

enum class FromEnd : std::uint8_t { kLowest, kHighest };

struct AddFlags {
  // Whether the member is to get this score.
  bool Allows(std::optional<double> before, double after) const {
    if (!before) return !only_old;
    return !only_new && (!only_greater || after > *before) && (!only_less || after < *before);
  }

  types::ScoreRule Rule() const {
    if (only_greater) return types::ScoreRule::kLower;
    return only_less ? types::ScoreRule::kHigher : types::ScoreRule::kAny;
  }

  bool only_new = false;
  bool only_old = false;
  bool only_greater = false;
  bool only_less = false;
  bool counts_changed = false;
  bool increments = false;
  std::size_t first_pair = 2;
};

AddFlags AddFlagsOf(Words words, bool increments) {
  AddFlags flags{.increments = increments};
  for (; flags.first_pair < words.size(); ++flags.first_pair) {
    const Bytes& word = words[flags.first_pair];
    bool* const flag = IsWord(word, "nx")     ? &flags.only_new
                       : IsWord(word, "xx")   ? &flags.only_old
                       : IsWord(word, "gt")   ? &flags.only_greater
                       : IsWord(word, "lt")   ? &flags.only_less
                       : IsWord(word, "ch")   ? &flags.counts_changed
                       : IsWord(word, "incr") ? &flags.increments
                                              : nullptr;
    if (flag == nullptr) break;
    *flag = true;
  }
  return flags;
}

ByteView ObjectionToAdd(Words words, const AddFlags& flags) {
  const std::size_t left = words.size() - flags.first_pair;
  if (left == 0 || left % 2 != 0) return kSyntax;
  if (flags.only_new && flags.only_old) {
    return "ERR XX and NX options at the same time are not compatible";
  }
  if (flags.only_new + flags.only_greater + flags.only_less > 1) {
    return "ERR GT, LT, and/or NX options at the same time are not compatible";
  }
  if (flags.increments && left > 2)
    return "ERR INCR option supports a single increment-element pair";
  for (std::size_t i = flags.first_pair; i < words.size(); i += 2) {
    if (!DoubleIn(words[i])) return kNoFloat;
  }
  return {};
}

// An unchanged score is written too, because the add must win over a concurrent remove.
void SetScores(Words pairs, const AddFlags& flags, SortedSet& set, Reply& reply) {
  std::map<ByteView, double> scores;
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < pairs.size(); i += 2) {
    const double score = DoubleIn(pairs[i]).value_or(0);
    const Bytes& name = pairs[i + 1];
    const auto repeated = scores.find(name);
    const std::optional<double> before =
        repeated == scores.end() ? set.ScoreOf(name) : repeated->second;
    if (!flags.Allows(before, score)) continue;
    if (!before || (flags.counts_changed && before != score)) ++count;
    // The earlier score is written too, so that a pair which restores the old one is a change.
    if (repeated != scores.end() && before != score) set.SetScore(name, repeated->second);
    scores[name] = before == score ? *before : score;
  }
  for (const auto& [name, score] : scores) set.SetScore(name, score, flags.Rule());
  reply.Count(count);
}

void IncreaseScore(Words pair, const AddFlags& flags, SortedSet& set, Reply& reply) {
  const double by = DoubleIn(pair[0]).value_or(0);
  const std::optional<double> before = set.ScoreOf(pair[1]);
  const double wanted = before ? *before + by : by;
  if (std::isnan(wanted) && !flags.only_new)
    return reply.Error("ERR resulting score is not a number (NaN)");
  flags.Allows(before, wanted) ? reply.Double(set.Increase(pair[1], by, wanted)) : reply.Null();
}

template <bool kIncrements>
void AddScored(Words words, Slot& slot, Reply& reply) {
  const AddFlags flags = AddFlagsOf(words, kIncrements);
  if (const ByteView why = ObjectionToAdd(words, flags); !why.empty()) return reply.Error(why);
  std::optional<SortedSet> set = SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  (flags.increments ? IncreaseScore : SetScores)(words.subspan(flags.first_pair), flags, *set,
                                                 reply);
  if (flags.increments) types::NoteEvent(slot, words[1], "zincr");
}

template <bool kIsList>
void ShowScores(Words words, Slot& slot, Reply& reply) {
  std::optional<SortedSet> set = SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  if (kIsList) reply.Array(words.size() - 2);
  for (const Bytes& member : words.subspan(2)) {
    const std::optional<double> score = set->ScoreOf(member);
    score ? reply.Double(*score) : reply.Null();
  }
}

// Outside of a transaction the score may change between the two reads, so the ranking has the last
// word.
std::optional<ScoredName> FindIn(const Ranking& ranking, ScoredName member) {
  const auto is_it = [&](const ScoredName& one) { return one.name == member.name; };
  std::vector<ScoredName> found = ranking.Slice(ranking.RankOf(member), 1);
  if (std::ranges::none_of(found, is_it)) found = ranking.Slice(0, ranking.size());
  const auto at = std::ranges::find_if(found, is_it);
  return at == found.end() ? std::nullopt : std::optional(*at);
}

template <FromEnd kEnd>
void ShowRank(Words words, Slot& slot, Reply& reply) {
  const bool with_score = words.size() == 4 && IsWord(words[3], "withscore");
  if (words.size() > 3 && !with_score) return reply.Error(kSyntax);
  std::optional<SortedSet> set = SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const std::optional<double> score = set->ScoreOf(words[2]);
  const Ranking ranking = score ? set->Ranks() : Ranking();
  const std::optional<ScoredName> member = FindIn(ranking, {score.value_or(0), words[2]});
  if (!member) return with_score ? reply.NullArray() : reply.Null();
  const std::size_t rank = ranking.RankOf(*member);
  if (with_score) reply.Array(2);
  reply.Count(kEnd == FromEnd::kHighest ? ranking.size() - 1 - rank : rank);
  if (with_score) reply.Double(member->score);
}

template <RangeForm kForm>
void CountRange(Words words, Slot& slot, Reply& reply) {
  const std::optional<ScoreRange> range = ScoreRangeOf(words, kForm, reply);
  if (!range) return;
  std::optional<SortedSet> set = SortedSet::Open(slot, words[1]);
  set ? reply.Count(range->RanksIn(set->Ranks()).count) : reply.Error(kWrongType);
}

void ShowOrStore(Words words, RangeForm form, Slot& slot, Reply& reply) {
  const std::optional<ScoreRange> range = ScoreRangeOf(words, form, reply);
  if (!range) return;
  std::optional<SortedSet> set = SortedSet::Open(slot, words[form.stores ? 2 : 1]);
  if (!set) return reply.Error(kWrongType);
  const Ranking ranking = set->Ranks();
  std::vector<ScoredName> members = set->Slice(ranking, range->RanksIn(ranking));
  if (form.stores) {
    SortedSet::Store(slot, words[1], members);
    return reply.Count(members.size());
  }
  if (range->is_reversed) std::ranges::reverse(members);
  ReplyWithMembers(reply, members, range->with_scores);
}

template <RangeForm kForm>
void ShowOrStoreRange(Words words, Slot& slot, Reply& reply) {
  ShowOrStore(words, kForm, slot, reply);
}

template <RangeForm kForm>
void RemoveRange(Words words, Slot& slot, Reply& reply) {
  const std::optional<ScoreRange> range = ScoreRangeOf(words, kForm, reply);
  if (!range) return;
  std::optional<SortedSet> set = SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const Ranking ranking = set->Ranks();
  const types::RankSpan ranks = range->RanksIn(ranking);
  set->RemoveRanks(ranking, ranks);
  reply.Count(ranks.count);
}

// A negative count allows repeats. Distinct ranks come from a shuffle that is stopped early.
std::vector<std::size_t> DrawRanks(Random dice, std::size_t size, std::int64_t count) {
  std::vector<std::size_t> ranks;
  std::map<std::size_t, std::size_t> swapped;
  const auto at = [&](std::size_t place) { return swapped.try_emplace(place, place).first; };
  for (std::size_t i = 0; std::cmp_less(i, std::abs(count)) && (count < 0 ? size > 0 : i < size);
       ++i) {
    if (count < 0) {
      ranks.push_back(dice.Below(size));
    } else {
      ranks.push_back(std::exchange(at(i + dice.Below(size - i))->second, at(i)->second));
    }
  }
  return ranks;
}

void DrawScored(Words words, Slot& slot, Reply& reply) {
  static constexpr std::int64_t kRepeatsMax = 1'000'000;
  static constexpr std::size_t kWorkOfADraw = 16;
  const std::optional<std::int64_t> count = words.size() == 2 ? 1 : IntegerIn(words[2]);
  if (!count) return reply.Error(kNoInteger);
  const bool with_scores = words.size() == 4 && IsWord(words[3], "withscores");
  if (words.size() > 3 && !with_scores) return reply.Error(kSyntax);
  if (*count < -kRepeatsMax) return reply.Error("ERR value is out of range");
  std::optional<SortedSet> set = SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const Ranking ranking = set->Ranks();
  const auto wanted = static_cast<std::size_t>(std::abs(*count));
  if (!slot.Afford(kWorkOfADraw * (*count < 0 ? wanted : std::min(wanted, ranking.size())))) return;
  std::vector<ScoredName> members;
  for (const std::size_t rank : DrawRanks(slot.Dice(), ranking.size(), *count)) {
    members.push_back(ranking.Slice(rank, 1).at(0));
  }
  if (words.size() > 2) return ReplyWithMembers(reply, members, with_scores);
  members.empty() ? reply.Null() : reply.Text(members.front().name);
}

constexpr RedisCommand OnSortedSet(ByteView name, int arity, Use use, Runner run, ByteView summary,
                                   ByteView differs = "", Flags flags = 0) {
  return {name, arity, use, 1, 1, 1, run, "sorted-set", summary, differs, flags};
}

constexpr ByteView kRangeLimit = "up to 64 MiB";
constexpr ByteView kRemoveLoses = "a concurrent write in another region survives";

// Only reads of single scores fall back. Without its sequencer, each read of a ranking would sort
// the whole set, and that for all readers at once while a new sequencer builds its index.
constexpr RedisCommand kSortedSetCommands[] = {
    OnSortedSet("zadd", -4, Use::kWrites, AddScored<false>, "Adds members, or sets their scores.",
                "across regions the last writer wins, but GT and LT keep the best score",
                kTakesConditions | kHasItems | kOptionsBeforeNumber),
    OnSortedSet("zcard", 2, Use::kReads, CountEntries<Shape::kSortedSet>,
                "Returns the number of members."),
    OnSortedSet("zcount", 4, Use::kReads, CountRange<kByScore>,
                "Counts the members in a range of scores."),
    OnSortedSet(
        "zincrby", 4, Use::kWrites, AddScored<true>, "Increments the score of a member.",
        "regions add up their increments; the last digits may differ from those of one Redis",
        kOneStep),
    OnSortedSet("zlexcount", 4, Use::kReads, CountRange<kByName>,
                "Counts the members in a range of names."),
    OnSortedSet("zmscore", -3, Use::kReads, ShowScores<true>, "Returns the scores of members.", "",
                kMayFallBack | kHasItems),
    OnSortedSet("zrandmember", -2, Use::kReads, DrawScored, "Returns random members.",
                "up to 1,000,000 repeats"),
    OnSortedSet("zrange", -4, Use::kReads, ShowOrStoreRange<kByOptions>, "Returns a range.",
                kRangeLimit),
    OnSortedSet("zrangebylex", -4, Use::kReads, ShowOrStoreRange<kByName>,
                "Returns a range of names.", kRangeLimit),
    OnSortedSet("zrangebyscore", -4, Use::kReads, ShowOrStoreRange<kByScore>,
                "Returns a range of scores.", kRangeLimit),
    {"zrangestore", -5, Use::kWrites, 1, 2, 1, ShowOrStoreRange<kStoredByOptions>, "sorted-set",
     "Stores a range in another key.", kKeysOfOneSlot, kStores},
    OnSortedSet("zrank", -3, Use::kReads, ShowRank<FromEnd::kLowest>,
                "Returns the rank of a member."),
    OnSortedSet("zrem", -3, Use::kWrites, RemoveEntries<Shape::kSortedSet>, "Removes members.",
                kRemoveLoses, kHasItems),
    OnSortedSet("zremrangebylex", 4, Use::kWrites, RemoveRange<kByName>,
                "Removes a range of names.", kRemoveLoses, kRemovesRange),
    OnSortedSet("zremrangebyrank", 4, Use::kWrites, RemoveRange<kByRank>,
                "Removes a range of ranks.", kRemoveLoses, kRemovesRange),
    OnSortedSet("zremrangebyscore", 4, Use::kWrites, RemoveRange<kByScore>,
                "Removes a range of scores.", kRemoveLoses, kRemovesRange),
    OnSortedSet("zrevrange", -4, Use::kReads, ShowOrStoreRange<kByRankDescending>,
                "Returns a range of ranks, descending.", kRangeLimit),
    OnSortedSet("zrevrangebylex", -4, Use::kReads, ShowOrStoreRange<kByNameDescending>,
                "Returns a range of names, descending.", kRangeLimit),
    OnSortedSet("zrevrangebyscore", -4, Use::kReads, ShowOrStoreRange<kByScoreDescending>,
                "Returns a range of scores, descending.", kRangeLimit),
    OnSortedSet("zrevrank", -3, Use::kReads, ShowRank<FromEnd::kHighest>,
                "Returns the rank of a member from the top."),
    OnSortedSet("zscan", -3, Use::kReads, kEntryScan<Shape::kSortedSet>,
                "Iterates over members and scores.", kCursorOfANode, kUnsequenced),
    OnSortedSet("zscore", 3, Use::kReads, ShowScores<false>, "Returns the score of a member.", "",
                kMayFallBack),
};

}  // namespace

std::span<const RedisCommand> SortedSetCommands() {
  return kSortedSetCommands;
}

}  // namespace meridian::redis
