// The commands on one sorted set (types/sorted_set.h).

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "base/double_text.h"
#include "redis/command_table.h"
#include "redis/program.h"
#include "redis/scanning.h"
#include "redis/score_range.h"
#include "redis/sorted_sets.h"
#include "redis/text.h"
#include "types/sorted_set.h"

namespace meridian::redis {
namespace {

constexpr api::Kind kSorted = api::Kind::kSortedSet;

constexpr RangeForm kByRank{RangeBy::kRank};
constexpr RangeForm kByScore{RangeBy::kScore};
constexpr RangeForm kByName{RangeBy::kName};
constexpr RangeForm kByRankDescending{RangeBy::kRank, true};
constexpr RangeForm kByScoreDescending{RangeBy::kScore, true};
constexpr RangeForm kByNameDescending{RangeBy::kName, true};
constexpr RangeForm kByOptions{.takes_order = true};

enum class FromEnd : std::uint8_t { kLowest, kHighest };

struct AddFlags {
  // Whether the member is to get this score.
  bool Allows(std::optional<double> before, double after) const {
    if (!before) return !only_old;
    return !only_new && (!only_greater || after > *before) && (!only_less || after < *before);
  }

  bool only_new = false;
  bool only_old = false;
  bool only_greater = false;
  bool only_less = false;
  bool counts_changed = false;
  bool increments = false;
  std::size_t first_pair = 2;
};

AddFlags AddFlagsOf(const Call& call, bool increments) {
  AddFlags flags{.increments = increments};
  for (; flags.first_pair < call.words.size(); ++flags.first_pair) {
    const Bytes& word = call.words[flags.first_pair];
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

ByteView ObjectionToAdd(const Call& call, const AddFlags& flags) {
  const std::size_t words = call.words.size() - flags.first_pair;
  if (words == 0 || words % 2 != 0) return kSyntax;
  if (flags.only_new && flags.only_old) {
    return "ERR XX and NX options at the same time are not compatible";
  }
  if (flags.only_new + flags.only_greater + flags.only_less > 1) {
    return "ERR GT, LT, and/or NX options at the same time are not compatible";
  }
  if (flags.increments && words > 2)
    return "ERR INCR option supports a single increment-element pair";
  for (std::size_t i = flags.first_pair; i < call.words.size(); i += 2) {
    if (!DoubleIn(call.words[i])) return "ERR value is not a valid float";
  }
  return {};
}

std::optional<double> ScoreIn(const api::ClientAnswer& answer) {
  const std::optional<api::ListedElement> member = OnlyElementIn(answer);
  return member ? std::optional(ScoreOf(*member)) : std::nullopt;
}

api::Clear RemovalOf(const Call& call, const Bytes& key, ByteView member) {
  return ClearOf(call, key, kSorted, api::ElementOfName(kSorted, member));
}

// The answers are the members' scores. An unchanged score is written too, because the add must win
// over a concurrent remove. Only at a sequencer does a put delete the member's increments.
void SetScores(Call& call, const AddFlags& flags) {
  const Bytes& key = call.words[1];
  std::map<ByteView, double> scores;
  std::vector<api::Clear> clears;
  std::int64_t count = 0;
  for (std::size_t i = 0; i < call.answers.size(); ++i) {
    const Bytes& name = call.words[flags.first_pair + 2 * i + 1];
    const double score = DoubleIn(call.words[flags.first_pair + 2 * i]).value_or(0);
    const std::optional<api::ListedElement> held = OnlyElementIn(call.answers[i]);
    std::optional<double> before = held ? std::optional(ScoreOf(*held)) : std::nullopt;
    const bool is_repeated = scores.contains(name);
    if (is_repeated) before = scores[name];
    if (!flags.Allows(before, score)) continue;
    if (!before || (flags.counts_changed && before != score)) ++count;
    scores[name] = before == score ? *before : score;
    if (held && held->count && !is_repeated && !call.KnowsSizes()) {
      clears.push_back(RemovalOf(call, key, name));
    }
  }
  const auto puts = std::make_shared<std::vector<api::Command>>();
  for (const auto& [name, score] : scores) puts->emplace_back(PutOfScore(call, key, {score, name}));
  ClearAll(call, std::move(clears), [puts, count](Call& cleared, const auto&) {
    cleared.Ask(std::move(*puts), [count](Call& done) { done.reply.Integer(count); });
  });
}

void SetOwnScore(Call& call, double score) {
  call.Ask({PutOfScore(call, call.words[1], {score, call.words.back()})},
           [score](Call& done) { done.reply.Double(score); });
}

void AddToScore(Call& call, double by, std::function<void(Call&, double)> then) {
  const Bytes& key = call.words[1];
  const Bytes& name = call.words.back();
  const api::Increment increment{call.About<api::OnKey>(key, api::ElementOfName(kSorted, name)),
                                 types::AmountOfScore(by)};
  call.Ask({increment, FieldIn(call, key, name, kSorted)}, [then = std::move(then)](Call& done) {
    then(done, ScoreIn(done.answers[1]).value_or(0));
  });
}

// Redis rounds after each increment, and a score here is rounded as a sum of sums. A second
// increment makes up the difference. A result that increments cannot reach is set instead.
void IncreaseScore(Call& call, const AddFlags& flags) {
  static constexpr double kRelativeErrorMax = 1e-6;
  const std::optional<double> before = ScoreIn(call.answers[0]);
  const double by = DoubleIn(call.words[flags.first_pair]).value_or(0);
  const double wanted = before ? *before + by : by;
  if (std::isnan(wanted) && !flags.only_new) {
    return call.Fail("ERR resulting score is not a number (NaN)");
  }
  if (!flags.Allows(before, wanted)) return call.reply.Null();
  if (std::isinf(wanted)) return SetOwnScore(call, wanted);
  const auto end = [wanted, by](Call& done, double score) {
    const bool is_close = std::abs(wanted - score) <= std::abs(by) * kRelativeErrorMax;
    is_close ? done.reply.Double(score) : SetOwnScore(done, wanted);
  };
  AddToScore(call, by, [wanted, end](Call& done, double score) {
    const double missing = wanted - score;
    missing == 0 || std::isinf(missing) ? end(done, score) : AddToScore(done, missing, end);
  });
}

void WriteScored(Call& call, const AddFlags& flags) {
  if (const ByteView why = ObjectionToAdd(call, flags); !why.empty()) return call.Fail(why);
  if (flags.increments && SendInOrder(call)) return;
  std::vector<api::Command> reads;
  for (std::size_t i = flags.first_pair + 1; i < call.words.size(); i += 2) {
    reads.emplace_back(FieldIn(call, call.words[1], call.words[i], kSorted));
  }
  AskUnlessOther(call, call.words[1], Shape::kSortedSet, std::move(reads), [flags](Call& read) {
    flags.increments ? IncreaseScore(read, flags) : SetScores(read, flags);
  });
}

void AddScored(Call& call) {
  WriteScored(call, AddFlagsOf(call, false));
}

void IncrementScored(Call& call) {
  WriteScored(call, AddFlagsOf(call, true));
}

void RemoveScored(Call& call) {
  std::vector<api::Clear> clears;
  for (const ByteView name : std::set<ByteView>(call.words.begin() + 2, call.words.end())) {
    clears.push_back(RemovalOf(call, call.words[1], name));
  }
  ClearAll(call, std::move(clears), [](Call& done, const auto& removed) {
    ReplyWithRemoved(done, done.words[1], Shape::kSortedSet, removed);
  });
}

void ReplyWithScores(Call& call, const Texts& scores) {
  for (const std::optional<Bytes>& score : scores) {
    score ? call.reply.Double(DoubleIn(*score).value_or(0)) : call.reply.Null();
  }
}

void ShowScore(Call& call) {
  ReadFields(call, call.words[1], {call.words[2]}, ReplyWithScores, Shape::kSortedSet);
}

void ShowScores(Call& call) {
  const auto reply = [](Call& read, const Texts& scores) {
    read.reply.Array(scores.size());
    ReplyWithScores(read, scores);
  };
  ReadFields(call, call.words[1], {call.words.begin() + 2, call.words.end()}, reply,
             Shape::kSortedSet);
}

void CountScored(Call& call) {
  CountPages(call, call.words[1], Shape::kSortedSet);
}

void ScanScored(Call& call) {
  ScanElements(call, Shape::kSortedSet);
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
void ShowRank(Call& call) {
  const bool with_score = call.words.size() == 4 && IsWord(call.words[3], "withscore");
  if (call.words.size() > 3 && !with_score) return call.Fail(kSyntax);
  const auto reply_null = [with_score](Call& read) {
    with_score ? read.reply.NullArray() : read.reply.Null();
  };
  const auto find = [=](Call& read, const Texts& scores) {
    if (!scores[0]) return reply_null(read);
    const double score = DoubleIn(*scores[0]).value_or(0);
    ReadRanking(read, read.words[1], [=](Call& ranked, const Ranking& ranking) {
      const std::optional<ScoredName> member = FindIn(ranking, {score, ranked.words[2]});
      if (!member) return reply_null(ranked);
      const std::size_t rank = ranking.RankOf(*member);
      const bool is_reversed = kEnd == FromEnd::kHighest;
      if (with_score) ranked.reply.Array(2);
      ranked.reply.Integer(
          static_cast<std::int64_t>(is_reversed ? ranking.size() - 1 - rank : rank));
      if (with_score) ranked.reply.Double(member->score);
    });
  };
  ReadFields(call, call.words[1], {call.words[2]}, find, Shape::kSortedSet);
}

template <RangeForm kForm>
void CountRange(Call& call) {
  const std::optional<ScoreRange> range = ScoreRangeOf(call, 2, kForm);
  if (!range) return;
  ReadRanking(call, call.words[1], [range = *range](Call& read, const Ranking& ranking) {
    read.reply.Integer(static_cast<std::int64_t>(range.RanksIn(ranking).count));
  });
}

template <RangeForm kForm>
void ShowOrStoreRange(Call& call) {
  const bool stores = call.command->Has(kStores);
  const std::optional<ScoreRange> range = ScoreRangeOf(call, stores ? 3 : 2, kForm);
  if (!range) return;
  ReadRanking(call, call.words[stores ? 2 : 1],
              [stores, range = *range](Call& read, const Ranking& ranking) {
                const RankSpan ranks = range.RanksIn(ranking);
                auto members = SliceOf(read, ranking, ranks.first, ranks.count);
                if (!members) return;
                if (stores) return StoreMembers(read, read.words[1], *members);
                if (range.is_reversed) std::ranges::reverse(*members);
                ReplyWithMembers(read, *members, range.with_scores);
              });
}

void ClearScored(Call& call, const Bytes& key, std::vector<api::Clear> clears) {
  ClearAll(call, std::move(clears), [key](Call& done, const auto&) {
    ForgetEndIfEmpty(done, key, Shape::kSortedSet, [](Call&) {});
  });
}

void RemoveAll(Call& call, const Bytes& key, std::span<const ScoredName> members) {
  static constexpr std::size_t kWorkOfARemoval = 16;
  if (!Affords(call, members.size() * kWorkOfARemoval)) return;
  std::vector<api::Clear> clears;
  for (const ScoredName& member : members) clears.push_back(RemovalOf(call, key, member.name));
  ClearScored(call, key, std::move(clears));
}

template <RangeForm kForm>
void RemoveRange(Call& call) {
  const std::optional<ScoreRange> range = ScoreRangeOf(call, 2, kForm);
  if (!range) return;
  ReadRanking(call, call.words[1], [range = *range](Call& read, const Ranking& ranking) {
    static constexpr std::size_t kMembersWorthAMark = 1000;
    const Bytes& key = read.words[1];
    const RankSpan ranks = range.RanksIn(ranking);
    read.reply.Integer(static_cast<std::int64_t>(ranks.count));
    if (read.KnowsSizes() && ranks.count == ranking.size() && ranks.count >= kMembersWorthAMark) {
      return ClearScored(read, key, {ClearOf(read, key, kSorted)});
    }
    const auto members = SliceOf(read, ranking, ranks.first, ranks.count);
    if (members) RemoveAll(read, key, *members);
  });
}

std::optional<std::vector<ScoredName>> MembersAtEnd(Call& call, const Ranking& ranking,
                                                    std::int64_t wanted, bool highest) {
  const std::size_t count = std::min(ranking.size(), static_cast<std::size_t>(wanted));
  auto members = SliceOf(call, ranking, highest ? ranking.size() - count : 0, count);
  if (members && highest) std::ranges::reverse(*members);
  return members;
}

template <FromEnd kEnd>
void PopScored(Call& call) {
  if (call.words.size() > 3) return call.Fail(kSyntax);
  const bool has_count = call.words.size() == 3;
  const std::int64_t count = has_count ? IntegerIn(call.words[2]).value_or(-1) : 1;
  if (count < 0) return call.Fail("ERR value is out of range, must be positive");
  if (SendInOrder(call)) return;
  ReadRanking(call, call.words[1], [=](Call& read, const Ranking& ranking) {
    const auto members = MembersAtEnd(read, ranking, count, kEnd == FromEnd::kHighest);
    if (!members) return;
    if (has_count || members->empty()) {
      ReplyWithMembers(read, *members, true);
    } else {
      read.reply.Array(2);
      read.reply.Text(members->front().name);
      read.reply.Double(members->front().score);
    }
    RemoveAll(read, read.words[1], *members);
  });
}

// The keys are the words from `word` on and before `end`, where MIN or MAX stands.
void PopFromFirst(Call& call, std::size_t word, std::size_t end, std::int64_t count) {
  if (word == end) return call.reply.NullArray();
  ReadRanking(call, call.words[word], [=](Call& read, const Ranking& ranking) {
    const auto members = MembersAtEnd(read, ranking, count, IsWord(read.words[end], "max"));
    if (!members) return;
    if (members->empty()) return PopFromFirst(read, word + 1, end, count);
    read.reply.Array(2);
    read.reply.Text(read.words[word]);
    read.reply.Array(members->size());
    for (const ScoredName& member : *members) {
      read.reply.Array(2);
      read.reply.Text(member.name);
      read.reply.Double(member.score);
    }
    RemoveAll(read, read.words[word], *members);
  });
}

void PopFromAny(Call& call) {
  const std::vector<Bytes>& words = call.words;
  const std::int64_t keys = IntegerIn(words[1]).value_or(0);
  if (keys < 1) return call.Fail("ERR numkeys should be greater than 0");
  if (keys > std::ssize(words) - 3) return call.Fail(kSyntax);
  const std::size_t end = 2 + static_cast<std::size_t>(keys);
  if (!IsWord(words[end], "min") && !IsWord(words[end], "max")) return call.Fail(kSyntax);
  const bool has_count = words.size() >= end + 3 && IsWord(words[end + 1], "count");
  const std::int64_t count = has_count ? IntegerIn(words[end + 2]).value_or(0) : 1;
  if (count < 1) return call.Fail("ERR count should be greater than 0");
  if (words.size() != end + (has_count ? 3 : 1)) return call.Fail(kSyntax);
  if (!SendInOrder(call)) PopFromFirst(call, 2, end, count);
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

void DrawScored(Call& call) {
  static constexpr std::int64_t kRepeatsMax = 1'000'000;
  static constexpr std::size_t kWorkOfADraw = 16;
  const std::optional<std::int64_t> count = call.words.size() == 2 ? 1 : IntegerIn(call.words[2]);
  if (!count) return call.Fail(kNoInteger);
  const bool with_scores = call.words.size() == 4 && IsWord(call.words[3], "withscores");
  if (call.words.size() > 3 && !with_scores) return call.Fail(kSyntax);
  if (*count < -kRepeatsMax) return call.Fail("ERR value is out of range");
  ReadRanking(
      call, call.words[1], [with_scores, count = *count](Call& read, const Ranking& ranking) {
        const auto wanted = static_cast<std::size_t>(std::abs(count));
        if (!Affords(read, kWorkOfADraw * (count < 0 ? wanted : std::min(wanted, ranking.size()))))
          return;
        std::vector<ScoredName> members;
        for (const std::size_t rank : DrawRanks(read.Dice(), ranking.size(), count)) {
          members.push_back(ranking.Slice(rank, 1).at(0));
        }
        if (read.words.size() > 2) return ReplyWithMembers(read, members, with_scores);
        members.empty() ? read.reply.Null() : read.reply.Text(members.front().name);
      });
}

template <void (*kRun)(Call&)>
constexpr RedisCommand OnSortedSet(ByteView name, int arity, Use use, ByteView summary,
                                   ByteView differs = "", Flags flags = 0) {
  return {name, arity, use, 1, 1, 1, IfFinalized<kRun>, "sorted-set", summary, differs, flags};
}

constexpr ByteView kRangeLimit = "up to 64 MiB";
constexpr ByteView kRemoveLoses = "a concurrent add or increment in another region survives";
constexpr ByteView kPopLimit = "up to 10,000 at once; two regions may pop the same one";

// Only reads of single scores fall back. Without its sequencer, each read of a ranking would sort
// the whole set, and that for all readers at once while a new sequencer builds its index.
constexpr RedisCommand kSortedSetCommands[] = {
    OnSortedSet<AddScored>("zadd", -4, Use::kWrites, "Adds members, or sets their scores.",
                           "across regions the last writer wins, even with NX, GT or LT"),
    OnSortedSet<CountScored>("zcard", 2, Use::kReads, "Returns the number of members."),
    OnSortedSet<CountRange<kByScore>>("zcount", 4, Use::kReads,
                                      "Counts the members in a range of scores."),
    OnSortedSet<IncrementScored>("zincrby", 4, Use::kWrites, "Increments the score of a member.",
                                 "regions add up their increments; the last digits may differ"),
    OnSortedSet<CountRange<kByName>>("zlexcount", 4, Use::kReads,
                                     "Counts the members in a range of names."),
    {"zmpop", -4, Use::kWrites, 2, 0, 1, IfFinalized<PopFromAny>, "sorted-set",
     "Pops members from the first sorted set that has any.", "as ZPOPMIN, for keys of one slot"},
    OnSortedSet<ShowScores>("zmscore", -3, Use::kReads, "Returns the scores of members.", "",
                            kMayFallBack),
    OnSortedSet<PopScored<FromEnd::kHighest>>("zpopmax", -2, Use::kWrites,
                                              "Pops the highest members.", kPopLimit),
    OnSortedSet<PopScored<FromEnd::kLowest>>("zpopmin", -2, Use::kWrites,
                                             "Pops the lowest members.", kPopLimit),
    OnSortedSet<DrawScored>("zrandmember", -2, Use::kReads, "Returns random members.",
                            "up to 1,000,000 repeats"),
    OnSortedSet<ShowOrStoreRange<kByOptions>>("zrange", -4, Use::kReads, "Returns a range.",
                                              kRangeLimit),
    OnSortedSet<ShowOrStoreRange<kByName>>("zrangebylex", -4, Use::kReads,
                                           "Returns a range of names.", kRangeLimit),
    OnSortedSet<ShowOrStoreRange<kByScore>>("zrangebyscore", -4, Use::kReads,
                                            "Returns a range of scores.", kRangeLimit),
    {"zrangestore", -5, Use::kWrites, 1, 2, 1, IfFinalized<ShowOrStoreRange<kByOptions>>,
     "sorted-set", "Stores a range in another key.", kStepByStep, kStores},
    OnSortedSet<ShowRank<FromEnd::kLowest>>("zrank", -3, Use::kReads,
                                            "Returns the rank of a member."),
    OnSortedSet<RemoveScored>("zrem", -3, Use::kWrites, "Removes members.", kRemoveLoses),
    OnSortedSet<RemoveRange<kByName>>("zremrangebylex", 4, Use::kWrites,
                                      "Removes a range of names.", kRemoveLoses),
    OnSortedSet<RemoveRange<kByRank>>("zremrangebyrank", 4, Use::kWrites,
                                      "Removes a range of ranks.", kRemoveLoses),
    OnSortedSet<RemoveRange<kByScore>>("zremrangebyscore", 4, Use::kWrites,
                                       "Removes a range of scores.", kRemoveLoses),
    OnSortedSet<ShowOrStoreRange<kByRankDescending>>(
        "zrevrange", -4, Use::kReads, "Returns a range of ranks, descending.", kRangeLimit),
    OnSortedSet<ShowOrStoreRange<kByNameDescending>>(
        "zrevrangebylex", -4, Use::kReads, "Returns a range of names, descending.", kRangeLimit),
    OnSortedSet<ShowOrStoreRange<kByScoreDescending>>(
        "zrevrangebyscore", -4, Use::kReads, "Returns a range of scores, descending.", kRangeLimit),
    OnSortedSet<ShowRank<FromEnd::kHighest>>("zrevrank", -3, Use::kReads,
                                             "Returns the rank of a member from the top."),
    OnSortedSet<ScanScored>(
        "zscan", -3, Use::kReads, "Iterates over members and scores.",
        "a cursor works on another node only for clients with write access to all namespaces",
        kUnsequenced),
    OnSortedSet<ShowScore>("zscore", 3, Use::kReads, "Returns the score of a member.", "",
                           kMayFallBack),
};

}  // namespace

std::span<const RedisCommand> SortedSetCommands() {
  return kSortedSetCommands;
}

}  // namespace meridian::redis
