#include "redis/score_range.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <utility>

namespace meridian::redis {
namespace {

// Unlike a score, a bound may be empty or out of range.
std::optional<RangeBound> ScoreBoundIn(const Bytes& word) {
  RangeBound bound{.is_exclusive = word.starts_with('(')};
  char* end = nullptr;
  bound.score = std::strtod(word.c_str() + (bound.is_exclusive ? 1 : 0), &end);
  return *end != '\0' || std::isnan(bound.score) ? std::nullopt : std::optional(bound);
}

std::optional<RangeBound> BoundIn(RangeBy by, const Bytes& word) {
  if (by == RangeBy::kScore) return ScoreBoundIn(word);
  if (by == RangeBy::kRank) {
    const std::optional<std::int64_t> rank = IntegerIn(word);
    return rank ? std::optional(RangeBound{.rank = *rank}) : std::nullopt;
  }
  if (word == "-" || word == "+") return RangeBound{.name_infinity = word == "-" ? -1 : 1};
  if (!word.starts_with('[') && !word.starts_with('(')) return std::nullopt;
  return RangeBound{.name = word.substr(1), .is_exclusive = word.starts_with('(')};
}

// Returns how many members lie below the bound, or if `counts_equal`, at or below it.
std::size_t CountBelow(const Ranking& ranking, RangeBy by, const RangeBound& bound,
                       bool counts_equal) {
  if (by == RangeBy::kScore) {
    if (!counts_equal) return ranking.RankOf({bound.score, {}});
    if (bound.score == HUGE_VAL) return ranking.size();
    return ranking.RankOf({std::nextafter(bound.score, HUGE_VAL), {}});
  }
  if (bound.name_infinity != 0) return bound.name_infinity < 0 ? 0 : ranking.size();
  return FirstFailing(ranking.size(), [&](std::size_t rank) {
    const ByteView name = ranking.Slice(rank, 1).at(0).name;
    return counts_equal ? name <= bound.name : name < bound.name;
  });
}

// Returns an error, or nothing.
ByteView ReadRangeOptions(Words words, std::size_t place, RangeForm form, ScoreRange& range) {
  const bool chooses = form.takes_order;
  for (; place < words.size(); ++place) {
    const Bytes& word = words[place];
    if (!form.stores && IsWord(word, "withscores")) {
      range.with_scores = true;
    } else if (IsWord(word, "limit") && place + 2 < words.size()) {
      const std::optional<std::int64_t> offset = IntegerIn(words[++place]);
      const std::optional<std::int64_t> limit = IntegerIn(words[++place]);
      if (!offset || !limit) return kNoInteger;
      range.offset = *offset;
      range.limit = *limit;
    } else if (chooses && !range.is_reversed && IsWord(word, "rev")) {
      range.is_reversed = true;
    } else if (chooses && range.by == RangeBy::kRank && IsWord(word, "byscore")) {
      range.by = RangeBy::kScore;
    } else if (chooses && range.by == RangeBy::kRank && IsWord(word, "bylex")) {
      range.by = RangeBy::kName;
    } else {
      return kSyntax;
    }
  }
  if (range.by == RangeBy::kRank && range.limit != -1) {
    return "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX";
  }
  if (range.by == RangeBy::kName && range.with_scores) {
    return "ERR syntax error, WITHSCORES not supported in combination with BYLEX";
  }
  return {};
}

}  // namespace

types::RankSpan ScoreRange::RanksIn(const Ranking& ranking) const {
  if (by == RangeBy::kRank) {
    const auto size = static_cast<std::int64_t>(ranking.size());
    const std::int64_t first = low.rank < 0 ? std::max<std::int64_t>(low.rank + size, 0) : low.rank;
    const std::int64_t last = high.rank < 0 ? high.rank + size : std::min(high.rank, size - 1);
    if (first > last) return {};
    return {static_cast<std::size_t>(is_reversed ? size - 1 - last : first),
            static_cast<std::size_t>(last - first + 1)};
  }
  const std::size_t begin = CountBelow(ranking, by, low, low.is_exclusive);
  const std::size_t end = CountBelow(ranking, by, high, !high.is_exclusive);
  if (begin >= end || offset < 0 || std::cmp_greater_equal(offset, end - begin)) return {};
  const auto skipped = static_cast<std::size_t>(offset);
  const std::size_t left = end - begin - skipped;
  const std::size_t count = limit < 0 ? left : std::min(left, static_cast<std::size_t>(limit));
  return {is_reversed ? end - skipped - count : begin + skipped, count};
}

std::optional<ScoreRange> ScoreRangeOf(Words words, RangeForm form, Reply& reply) {
  const std::size_t place = form.stores ? 3 : 2;
  ScoreRange range{.by = form.by, .is_reversed = form.is_reversed};
  const ByteView error = ReadRangeOptions(words, place + 2, form, range);
  if (!error.empty()) {
    reply.Error(error);
    return std::nullopt;
  }
  std::optional<RangeBound> low = BoundIn(range.by, words[place]);
  std::optional<RangeBound> high = BoundIn(range.by, words[place + 1]);
  if (!low || !high) {
    reply.Error(range.by == RangeBy::kRank    ? kNoInteger
                : range.by == RangeBy::kScore ? "ERR min or max is not a float"
                                              : "ERR min or max not valid string range item");
    return std::nullopt;
  }
  range.low = *std::move(low);
  range.high = *std::move(high);
  if (range.is_reversed && range.by != RangeBy::kRank) std::swap(range.low, range.high);
  return range;
}

void ReplyWithMembers(Reply& reply, std::span<const ScoredName> members, bool with_scores) {
  static constexpr std::size_t kReplyBytesMax = std::size_t{128} << 20;
  const bool has_pairs = with_scores && reply.resp() == Resp::k3;
  reply.Array(members.size() * (with_scores && !has_pairs ? 2 : 1));
  for (const ScoredName& member : members) {
    if (has_pairs) reply.Array(2);
    reply.Text(member.name);
    if (with_scores) reply.Double(member.score);
    if (reply.bytes().size() > kReplyBytesMax)
      return reply.Fail(OverLimit("ERR this reply has more than 128 MiB; ask for less at once"));
  }
}

}  // namespace meridian::redis
