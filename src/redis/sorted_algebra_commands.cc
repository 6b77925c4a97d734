// ZUNION, ZINTER, ZDIFF and their variants. Each source is read whole, and may be a plain set.

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <utility>

#include "base/double_text.h"
#include "redis/command_table.h"
#include "redis/set_operation.h"
#include "redis/sorted_sets.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// What becomes of the combined members.
enum class Yield : std::uint8_t { kReply, kStore, kCount };

class Combination : public std::enable_shared_from_this<Combination> {
 public:
  Combination(SetOperation operation, Yield yield)
      : operation_(operation), yield_(yield), first_key_(yield == Yield::kStore ? 3 : 2) {}

  // Redis looks at the types of the keys before it reads the options.
  void Start(Call& call) {
    const std::optional<std::int64_t> count = IntegerIn(call.words[first_key_ - 1]);
    if (!count) return call.Fail(kNoInteger);
    if (*count < 1) {
      return call.Fail("ERR at least 1 input key is needed for '" + Bytes(call.command->name) +
                       "' command");
    }
    if (std::cmp_greater(*count, call.words.size() - first_key_)) return call.Fail(kSyntax);
    sources_.resize(static_cast<std::size_t>(*count));
    const auto keys = std::span(call.words).subspan(first_key_, sources_.size());
    LookAt(call, {keys.begin(), keys.end()},
           [self = shared_from_this()](Call& looked, const std::vector<KeyState>& states) {
             self->OnTypes(looked, states);
           });
  }

 private:
  using Scores = std::map<Bytes, double>;
  enum class Aggregate : std::uint8_t { kSum, kMin, kMax };

  struct Source {
    bool is_plain_set = false;
    double weight = 1;
    Scores scores{};
  };

  static constexpr std::size_t kSourceBytesMax = std::size_t{256} << 20;
  static constexpr std::size_t kBytesOfANode = 80;
  static constexpr std::size_t kWorkOfAMember = 4;

  static double OrZeroIfNan(double score) { return std::isnan(score) ? 0 : score; }

  void OnTypes(Call& call, const std::vector<KeyState>& states) {
    for (std::size_t i = 0; i < states.size(); ++i) {
      sources_[i].is_plain_set = states[i].HasOnlyOther(Shape::kSortedSet);
      if (sources_[i].is_plain_set && !states[i].Has(Shape::kSet)) return call.Fail(kWrongType);
    }
    const ByteView error = ReadOptions(std::span(call.words).subspan(first_key_ + sources_.size()));
    error.empty() ? ReadSource(call, 0) : call.Fail(error);
  }

  ByteView ReadOptions(std::span<const Bytes> words) {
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

  void ReadSource(Call& call, std::size_t place) {
    if (place == sources_.size()) return End(call);
    const Bytes& key = call.words[first_key_ + place];
    const auto self = shared_from_this();
    if (sources_[place].is_plain_set) {
      return CollectPages(call, key, Shape::kSet, [self, place](Call& read, const Elements& all) {
        std::vector<ScoredName> members;
        for (const api::ListedElement& member : all) members.push_back({1, member.name});
        self->TakeSource(read, place, members);
      });
    }
    ReadRanking(call, key, [self, place](Call& read, const Ranking& ranking) {
      const auto members = SliceOf(read, ranking, 0, ranking.size());
      if (members) self->TakeSource(read, place, *members);
    });
  }

  void TakeSource(Call& call, std::size_t place, std::span<const ScoredName> members) {
    if (!Affords(call, members.size() * kWorkOfAMember)) return;
    for (const ScoredName& member : members) {
      bytes_ += kBytesOfANode + member.name.size();
      if (bytes_ > kSourceBytesMax)
        return call.Fail("ERR the sources are too large; go through them with ZSCAN");
      sources_[place].scores.emplace(member.name, member.score);
    }
    ReadSource(call, place + 1);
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
  void End(Call& call) {
    if (operation_ != SetOperation::kDifference) {
      std::ranges::stable_sort(sources_, {}, [](const Source& one) { return one.scores.size(); });
    }
    Scores result = std::move(sources_.front().scores);
    for (auto& [name, score] : result) score = OrZeroIfNan(score * sources_.front().weight);
    for (const Source& source : std::span(sources_).subspan(1)) Combine(result, source);
    if (yield_ == Yield::kCount) {
      return call.reply.Integer(std::min(std::ssize(result), limit_ == 0 ? INT64_MAX : limit_));
    }
    std::vector<ScoredName> members;
    for (const auto& [name, score] : result) members.push_back({score, name});
    if (yield_ == Yield::kStore) return StoreMembers(call, call.words[1], members);
    std::ranges::sort(members, std::less<>());
    ReplyWithMembers(call, members, with_scores_);
  }

  const SetOperation operation_;
  const Yield yield_;
  const std::size_t first_key_;
  std::vector<Source> sources_;
  Aggregate aggregate_ = Aggregate::kSum;
  bool with_scores_ = false;
  std::int64_t limit_ = 0;
  std::size_t bytes_ = 0;
};

template <SetOperation kOperation, Yield kYield>
void CombineScored(Call& call) {
  std::make_shared<Combination>(kOperation, kYield)->Start(call);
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
          IfFinalized<CombineScored<kOperation, kYield>>,
          "sorted-set",
          summary,
          stores ? kStepByStep : "reads each set whole, up to 64 MiB",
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
