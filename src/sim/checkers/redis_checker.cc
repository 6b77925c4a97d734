#include "sim/checkers/redis_checker.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/linearizability.h"
#include "sim/checkers/redis_model.h"

namespace meridian::sim {
namespace {

constexpr std::size_t kUnexplainedOpsShown = 4;

// The operations that the search must place; both vectors have the same indexes.
struct TagHistory {
  std::vector<const RedisOp*> ops;
  std::vector<OpInterval> intervals;
};

// Returns the history as it stood just before `until`: replies that came later are unknown.
TagHistory HistoryOfTag(const RedisHistory& history, const Bytes& tag, Instant until) {
  TagHistory found;
  std::map<std::size_t, std::size_t> last_of_pipeline;
  for (const RedisOp& op : history.ops) {
    if (op.tag != tag || op.invoked >= until || op.outcome == RedisOutcome::kRefused) continue;
    const bool is_known = op.outcome == RedisOutcome::kDone && op.ended < until;
    if (!is_known && !op.Writes()) continue;
    OpInterval interval{op.invoked, is_known ? op.ended : kNever};
    const auto last = last_of_pipeline.find(op.pipeline);
    if (last != last_of_pipeline.end()) interval.follows = last->second;
    if (is_known) last_of_pipeline[op.pipeline] = found.ops.size();
    found.ops.push_back(&op);
    found.intervals.push_back(interval);
  }
  return found;
}

std::optional<RedisState> StateAfter(const RedisOp& op, bool is_known, RedisState state) {
  std::vector<Bytes> replies;
  replies.reserve(op.commands.size());
  for (const RedisWords& words : op.commands) replies.push_back(RunInModel(words, state));
  if (is_known && replies != op.replies) return std::nullopt;
  return state;
}

}  // namespace

void RedisChecker::Check(RegionId region, Violations& violations) {
  for (const auto& [name, tag] : history_.tags) {
    if (tag.region != region) continue;
    if (history_.is_linearizable && tag.first_fallback != kNever) {
      violations.Add("fell back: a command on {" + name + "} left a linearizable order");
    }
    CheckTag(name, tag.first_fallback, violations);
  }
}

void RedisChecker::CheckTag(const Bytes& tag, Instant until, Violations& violations) {
  const TagHistory of_tag = HistoryOfTag(history_, tag, until);
  if (of_tag.ops.empty()) return;
  const auto result =
      Linearize<RedisState>(of_tag.intervals, {}, [&](std::size_t op, const RedisState& state) {
        return StateAfter(*of_tag.ops[op], of_tag.intervals[op].is_known(), state);
      });
  ++coverage_.histories;
  if (result.verdict == Linearizable::kUndecided) {
    ++coverage_.undecided;
    return;
  }
  coverage_.judged +=
      static_cast<std::size_t>(std::ranges::count_if(of_tag.intervals, &OpInterval::is_known));
  if (result.verdict == Linearizable::kYes) return;
  std::string text = "not linearizable: no order explains the Redis replies for {" + tag +
                     "}; the longest ends with " + ToString(result.state) + ", before";
  for (std::size_t i = 0; i < std::min(result.unexplained.size(), kUnexplainedOpsShown); ++i) {
    text += "\n    " + ToString(*of_tag.ops[result.unexplained[i]]);
  }
  violations.Add(text);
}

RedisCoverage RedisChecker::Coverage() const {
  RedisCoverage coverage = coverage_;
  for (const RedisOp& op : history_.ops) coverage.sent += history_.tags.at(op.tag).region ? 1U : 0U;
  return coverage;
}

}  // namespace meridian::sim
