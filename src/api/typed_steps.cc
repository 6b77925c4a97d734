#include "api/typed_steps.h"

#include <algorithm>
#include <charconv>

#include "api/program.h"
#include "base/double_text.h"

namespace meridian::api {
namespace {

Transact TypedStep(const OnKey& on, bool writes, std::vector<std::vector<Bytes>> commands) {
  Transact step{{on.space, on.key, on.options}, {}, {}, writes};
  step.Carry(ProgramOf({.commands = std::move(commands)}));
  if (on.options.timeout_ms == 0) step.options.timeout_ms = kStepTimeoutMs;
  return step;
}

// Takes the values of a step's replies in their order. After a failure they mean nothing.
class StepValues {
 public:
  StepValues(const ClientAnswer& answer, std::size_t commands) {
    const std::vector<Bytes> replies = ResultIn(answer).replies;
    if (replies.size() != commands) failure_.emplace();
    for (const Bytes& reply : replies) {
      if (!failure_ && reply.starts_with('-')) failure_ = FailureOf(reply);
      all_ += reply;
    }
    rest_ = all_;
  }
  StepValues(const StepValues&) = delete;
  StepValues& operator=(const StepValues&) = delete;

  bool HasFailed() const { return failure_.has_value(); }
  // A null counts as 0.
  std::int64_t Number() {
    return rest_.starts_with('$') ? std::max<std::int64_t>(Line('$'), 0) : Line(':');
  }
  std::int64_t ArraySize() { return Line('*'); }
  std::optional<ByteView> Text() {
    const std::int64_t size = Line('$');
    if (size < 0 || failure_) return std::nullopt;
    const ByteView text = rest_.substr(0, static_cast<std::size_t>(size));
    rest_.remove_prefix(text.size());
    EndLine();
    return text;
  }
  void Skip() { rest_.starts_with('$') ? void(Text()) : void(Number()); }
  std::optional<double> Score() {
    const std::optional<ByteView> text = Text();
    return text ? DoubleIn(*text) : std::nullopt;
  }

  template <class Value>
  StepResult<Value> Finish(Value value) const {
    if (failure_) return *failure_;
    return rest_.empty() ? StepResult<Value>(std::move(value)) : StepFailure{};
  }

 private:
  static StepFailure FailureOf(ByteView error) {
    if (error.starts_with("-WRONGTYPE")) return {StepFailure::Cause::kWrongType};
    error = error.substr(0, error.find('\r'));
    return {StepFailure::Cause::kRefused, std::string(error.substr(error.find(' ') + 1))};
  }

  std::int64_t Line(char kind) {
    std::int64_t number = 0;
    if (!failure_ && !rest_.starts_with(kind)) failure_.emplace();
    if (failure_) return number;
    const auto parsed = std::from_chars(rest_.data() + 1, rest_.data() + rest_.size(), number);
    if (parsed.ec != std::errc()) failure_.emplace();
    rest_.remove_prefix(static_cast<std::size_t>(parsed.ptr - rest_.data()));
    EndLine();
    return number;
  }

  void EndLine() { rest_.starts_with("\r\n") ? rest_.remove_prefix(2) : void(failure_.emplace()); }

  Bytes all_;
  ByteView rest_;
  std::optional<StepFailure> failure_;
};

}  // namespace

Transact ReadRankingStep(const OnKey& on, const ScoreWindow& window) {
  const bool is_reversed = window.is_reversed;
  return TypedStep(
      on, false,
      {{is_reversed ? "zrevrangebyscore" : "zrangebyscore", on.key,
        is_reversed ? window.max : window.min, is_reversed ? window.min : window.max, "withscores",
        "limit", std::to_string(window.offset), std::to_string(window.limit)},
       {"zcard", on.key},
       {"pttl", on.key}});
}

StepResult<RankedMembers> RankedMembersIn(const ClientAnswer& answer) {
  StepValues values(answer, 3);
  RankedMembers ranked;
  for (std::int64_t left = values.ArraySize(); left > 0 && !values.HasFailed(); left -= 2) {
    const ByteView name = values.Text().value_or(ByteView());
    ranked.members.emplace_back(name, values.Score().value_or(0));
  }
  ranked.size = values.Number();
  ranked.ttl_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(values.Number(), 0));
  return values.Finish(std::move(ranked));
}

Transact ReadScoreStep(const OnKey& on, const Bytes& member) {
  return TypedStep(
      on, false,
      {{"zrank", on.key, member}, {"zrevrank", on.key, member}, {"zscore", on.key, member}});
}

Transact SetScoreStep(const OnKey& on, const Bytes& member, const Bytes& score) {
  return TypedStep(on, true, {{"zadd", on.key, score, member}, {"zscore", on.key, member}});
}

Transact AddToScoreStep(const OnKey& on, const Bytes& member, const Bytes& by) {
  return TypedStep(on, true, {{"zincrby", on.key, by, member}, {"zscore", on.key, member}});
}

StepResult<Standing> StandingIn(const ClientAnswer& answer, bool writes) {
  StepValues values(answer, writes ? 2 : 3);
  Standing standing;
  if (writes) {
    values.Skip();
  } else {
    standing.rank = values.Number();
    standing.reverse_rank = values.Number();
  }
  standing.score = values.Score();
  return values.Finish(standing);
}

Transact RemoveScoreStep(const OnKey& on, const Bytes& member) {
  return TypedStep(on, true, {{"zrem", on.key, member}});
}

Transact LargeIncrementStep(const Increment& increment) {
  const Bytes by = std::to_string(increment.by);
  if (increment.element == CounterElement())
    return TypedStep(increment, true, {{"incrby", increment.key, by}});
  const Bytes field = crdt::ParseElement(increment.element).value_or(crdt::Element{}).name;
  return TypedStep(increment, true, {{"hincrby", increment.key, field, by}});
}

StepResult<std::int64_t> NumberOfStep(const ClientAnswer& answer) {
  StepValues values(answer, 1);
  const std::int64_t number = values.Number();
  return values.Finish(number);
}

}  // namespace meridian::api
