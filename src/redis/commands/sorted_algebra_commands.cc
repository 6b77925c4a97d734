// ZUNION, ZINTER, ZDIFF and their variants. Each source is read whole, and may be a plain set.

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/double_text.h"
#include "redis/command_table.h"
#include "redis/score_range.h"
#include "types/keys/set_key.h"

namespace meridian::redis {
namespace {

using types::SetOperation;

// What becomes of the combined members.
enum class Yield : std::uint8_t { kReply, kStore, kCount };

class Combination {
 public:
  Combination(SetOperation operation, Yield yield, Slot& slot, Reply& reply)
      : operation_(operation), yield_(yield), slot_(slot), reply_(reply) {}

  // Redis looks at the types of the keys before it reads the options.
  void Run(Words words) {
    const std::size_t first_key = yield_ == Yield::kStore ? 3 : 2;
    const std::optional<std::int64_t> count = IntegerIn(words[first_key - 1]);
    if (!count) return reply_.Error(kNoInteger);
    if (*count < 1)
      return reply_.Error("ERR at least 1 input key is needed for " + QuotedCommandOf(words));
    if (std::cmp_greater(*count, words.size() - first_key)) return reply_.Error(kSyntax);
    for (const Bytes& key : words.subspan(first_key, static_cast<std::size_t>(*count))) {
      Source& source = sources_.emplace_back(Source{types::SortedSet::Open(slot_, key)});
      if (!source.sorted) source.plain = types::Set::Open(slot_, key);
      if (!source.sorted && !source.plain) return reply_.Error(kWrongType);
    }
    const ByteView error = ReadOptions(words.subspan(first_key + sources_.size()));
    if (!error.empty()) return reply_.Error(error);
    for (Source& source : sources_) {
      if (!Read(source))
        return reply_.Error("ERR the sources are too large; go through them with ZSCAN");
    }
    if (!slot_.IsSpoiled()) End(words[1]);
  }

 private:
  using Scores = std::map<Bytes, double>;
  enum class Aggregate : std::uint8_t { kSum, kMin, kMax };

  struct Source {
    std::optional<types::SortedSet> sorted;
    std::optional<types::Set> plain{};
    double weight = 1;
    Scores scores{};
  };

  static constexpr std::size_t kSourceBytesMax = std::size_t{256} << 20;
  static constexpr std::size_t kBytesOfANode = 80;
  static constexpr std::size_t kWorkOfAMember = 4;

  static double OrZeroIfNan(double score) { return std::isnan(score) ? 0 : score; }

  ByteView ReadOptions(Words words) {
    const bool counts = yield_ == Yield::kCount;
    const bool weighs = !counts && operation_ != SetOperation::kDifference;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::size_t left = words.size() - i - 1;
      if (weighs && left >= sources_.size() && IsWord(words[i], "weights")) {
        for (Source& source : sources_) {
          const std::optional<double> weight = DoubleIn(words[++i]);
          if (!weight) return "ERR weight value is not a float";
          source.weight = *weight;
        }
      } else if (weighs && left >= 1 && IsWord(words[i], "aggregate")) {
        const Bytes how = Lower(words[++i]);
        if (how != "sum" && how != "min" && how != "max") return kSyntax;
        aggregate_ = how == "sum"   ? Aggregate::kSum
                     : how == "min" ? Aggregate::kMin
                                    : Aggregate::kMax;
      } else if (counts && left >= 1 && IsWord(words[i], "limit")) {
        limit_ = IntegerIn(words[++i]).value_or(-1);
        if (limit_ < 0) return "ERR LIMIT can't be negative";
      } else if (yield_ == Yield::kReply && IsWord(words[i], "withscores")) {
        with_scores_ = true;
      } else {
        return kSyntax;
      }
    }
    return {};
  }

  // Returns false if the sources have become too large.
  bool Read(Source& source) {
    const std::vector<Item> plain = source.plain ? source.plain->ReadAll() : std::vector<Item>();
    std::vector<ScoredName> members;
    if (source.sorted) {
      const Ranking ranking = source.sorted->Ranks();
      members = source.sorted->Slice(ranking, {0, ranking.size()});
    }
    for (const Item& member : plain) members.push_back({1, member.name});
    if (!slot_.Afford(members.size() * kWorkOfAMember)) return true;
    for (const ScoredName& member : members) {
      bytes_ += kBytesOfANode + member.name.size();
      if (bytes_ > kSourceBytesMax) return false;
      source.scores.emplace(member.name, member.score);
    }
    return true;
  }

  double Aggregated(double so_far, double score) const {
    if (aggregate_ == Aggregate::kSum) return OrZeroIfNan(so_far + score);
    return aggregate_ == Aggregate::kMin ? std::min(so_far, score) : std::max(so_far, score);
  }

  void Combine(Scores& result, const Source& source) const {
    if (operation_ == SetOperation::kUnion) {
      for (const auto& [name, score] : source.scores) {
        const double weighted = OrZeroIfNan(score * source.weight);
        const auto [at, is_new] = result.try_emplace(name, weighted);
        if (!is_new) at->second = Aggregated(at->second, weighted);
      }
    } else if (operation_ == SetOperation::kDifference) {
      for (const auto& [name, score] : source.scores) result.erase(name);
    } else {
      std::erase_if(result, [&](const auto& one) { return !source.scores.contains(one.first); });
      for (auto& [name, score] : result) {
        score = Aggregated(score, source.scores.at(name) * source.weight);
      }
    }
  }

  // The smallest source comes first, as in Redis, so that sums are rounded alike.
  void End(ByteView destination) {
    if (operation_ != SetOperation::kDifference) {
      std::ranges::stable_sort(sources_, {}, [](const Source& one) { return one.scores.size(); });
    }
    Scores result = std::move(sources_.front().scores);
    for (auto& [name, score] : result) score = OrZeroIfNan(score * sources_.front().weight);
    for (const Source& source : std::span(sources_).subspan(1)) Combine(result, source);
    if (yield_ == Yield::kCount) {
      return reply_.Integer(std::min(std::ssize(result), limit_ == 0 ? INT64_MAX : limit_));
    }
    std::vector<ScoredName> members;
    for (const auto& [name, score] : result) members.push_back({score, name});
    if (yield_ == Yield::kStore) {
      types::SortedSet::Store(slot_, destination, members);
      return reply_.Count(members.size());
    }
    std::ranges::sort(members, std::less<>());
    ReplyWithMembers(reply_, members, with_scores_);
  }

  const SetOperation operation_;
  const Yield yield_;
  Slot& slot_;
  Reply& reply_;
  std::vector<Source> sources_;
  Aggregate aggregate_ = Aggregate::kSum;
  bool with_scores_ = false;
  std::int64_t limit_ = 0;
  std::size_t bytes_ = 0;
};

template <SetOperation kOperation, Yield kYield>
void CombineScored(Words words, Slot& slot, Reply& reply) {
  Combination(kOperation, kYield, slot, reply).Run(words);
}

template <SetOperation kOperation, Yield kYield = Yield::kReply>
constexpr RedisCommand Combining(ByteView name, ByteView summary) {
  const bool stores = kYield == Yield::kStore;
  return {name,
          stores ? -4 : -3,
          stores ? Use::kWrites : Use::kReads,
          stores ? 3 : 2,
          0,
          1,
          CombineScored<kOperation, kYield>,
          "sorted-set",
          summary,
          stores ? kKeysOfOneSlot : "reads each set whole, up to 64 MiB",
          stores ? kStores : Flags{}};
}

constexpr RedisCommand kSortedAlgebraCommands[] = {
    Combining<SetOperation::kDifference>("zdiff", "Returns the difference of sorted sets."),
    Combining<SetOperation::kDifference, Yield::kStore>("zdiffstore",
                                                        "Stores the difference of sorted sets."),
    Combining<SetOperation::kIntersection>("zinter", "Returns the intersection of sorted sets."),
    Combining<SetOperation::kIntersection, Yield::kCount>(
        "zintercard", "Returns the size of the intersection of sorted sets."),
    Combining<SetOperation::kIntersection, Yield::kStore>(
        "zinterstore", "Stores the intersection of sorted sets."),
    Combining<SetOperation::kUnion>("zunion", "Returns the union of sorted sets."),
    Combining<SetOperation::kUnion, Yield::kStore>("zunionstore",
                                                   "Stores the union of sorted sets."),
};

}  // namespace

std::span<const RedisCommand> SortedAlgebraCommands() {
  return kSortedAlgebraCommands;
}

}  // namespace meridian::redis
