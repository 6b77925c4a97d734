#include "sim/checkers/redis_checker.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/redis_intervals.h"
#include "sim/checkers/redis_model.h"

namespace meridian::sim {
namespace {

constexpr std::size_t kUnexplainedOpsShown = 4;

// An operation, or the end of the short TTL that one of its commands gave.
struct TagEvent {
  bool IsOp() const { return expiring == nullptr; }

  const RedisOp* op = nullptr;
  const RedisWords* expiring = nullptr;
  OpInterval interval;
};

// Returns the events as they stood just before `until`: what ended later is unknown. They are
// sorted by their beginning, and do not name what they follow.
std::vector<TagEvent> EventsOfTag(const RedisHistory& history, const Bytes& tag, Instant until) {
  std::vector<TagEvent> events;
  for (const RedisOp& op : history.ops) {
    if (op.tag != tag || op.invoked >= until || op.outcome == RedisOutcome::kRefused) continue;
    const bool is_known = op.outcome == RedisOutcome::kDone && op.ended < until;
    if (!is_known && !op.Writes()) continue;
    events.push_back({&op, nullptr, {op.invoked, is_known ? op.ended : kNever}});
    for (const RedisWords& words : op.commands) {
      std::optional<OpInterval> end = IntervalOfExpiry(op, words, is_known);
      if (!end) continue;
      if (end->ended >= until) end->ended = kNever;
      events.push_back({&op, &words, *end});
    }
  }
  std::ranges::stable_sort(events, {}, [](const TagEvent& one) { return one.interval.invoked; });
  return events;
}

std::optional<RedisState> StateAfter(const TagEvent& event, RedisState state) {
  const bool is_known = event.interval.is_known();
  if (event.expiring != nullptr) {
    const auto held = state.find(event.expiring->at(1));
    if (held != state.end() && held->second.short_ttl_ms == ShortTtlOf(*event.expiring)) {
      state.erase(held);
    } else if (!is_known) {
      return std::nullopt;  // It need not happen, and the search is shorter without it.
    }
    return state;
  }
  const RedisOp& op = *event.op;
  std::vector<Bytes> replies;
  replies.reserve(op.commands.size());
  for (const RedisWords& words : op.commands) replies.push_back(RunInModel(words, state));
  if (is_known && replies != op.replies) return std::nullopt;
  return state;
}

// This is the manual's list, for the commands that RedisMix draws.
bool PromisesOneWinner(const RedisWords& words) {
  const Bytes& name = words[0];
  if (name == "SET") return words.back() == "NX" || words.back() == "XX" || words.back() == "GET";
  return name == "APPEND" || name == "GETDEL" || name == "SETBIT" || name == "ZPOPMIN" ||
         name == "EVAL";
}

// The script returns before its first write if its key has another type.
bool HasRunAsWinner(const RedisOp& op) {
  for (std::size_t i = 0; i < std::min(op.commands.size(), op.replies.size()); ++i) {
    const bool has_only_read =
        op.commands[i][0] == "EVAL" && op.replies[i].starts_with("-WRONGTYPE");
    if (PromisesOneWinner(op.commands[i]) && !has_only_read) return true;
  }
  return false;
}

// No two commands have the same text, which is an r and a number.
void CheckTextsAreUnread(const RedisOp& refused, const RedisHistory& history,
                         Violations& violations) {
  for (const RedisWords& words : refused.commands) {
    for (const Bytes& word : words) {
      if (!word.starts_with('r')) continue;
      const auto shows = [text = word + "\r\n"](const Bytes& reply) {
        return reply.find(text) != Bytes::npos;
      };
      for (const RedisOp& op : history.ops) {
        if (std::ranges::none_of(op.replies, shows)) continue;
        return violations.Add("refused and done: " + ToString(op) + " shows " + ToString(refused));
      }
    }
  }
}

}  // namespace

std::size_t CheckStrictRefusals(const RedisHistory& history, bool is_strict,
                                Violations& violations) {
  std::size_t refusals = 0;
  for (const RedisOp& op : history.ops) {
    if (!is_strict || std::ranges::none_of(op.commands, PromisesOneWinner)) {
      if (op.error.find("merge: strict") != Bytes::npos)
        violations.Add("refused without cause: " + ToString(op));
    } else if (HasRunAsWinner(op)) {
      violations.Add("a winner in each region: `merge: strict` has run " + ToString(op));
    } else if (op.outcome == RedisOutcome::kRefused) {
      ++refusals;
      CheckTextsAreUnread(op, history, violations);
    }
  }
  return refusals;
}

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
  const std::vector<TagEvent> events = EventsOfTag(history_, tag, until);
  if (events.empty()) return;
  const auto result = Linearize<RedisState>(
      IntervalsOfEvents(events), {},
      [&](std::size_t event, const RedisState& state) { return StateAfter(events[event], state); });
  ++coverage_.histories;
  if (result.verdict == Linearizable::kUndecided) {
    ++coverage_.undecided;
    return;
  }
  for (const TagEvent& event : events) {
    if (!event.interval.is_known()) continue;
    ++(event.expiring == nullptr ? coverage_.judged : coverage_.expiries);
  }
  if (result.verdict == Linearizable::kYes) return;
  std::string text = "not linearizable: no order explains the Redis replies for {" + tag +
                     "}; the longest ends with " + ToString(result.state) + ", before";
  for (std::size_t i = 0; i < std::min(result.unexplained.size(), kUnexplainedOpsShown); ++i) {
    const TagEvent& event = events[result.unexplained[i]];
    text += event.expiring == nullptr ? "\n    " : "\n    the end of the TTL of ";
    text += ToString(*event.op);
  }
  violations.Add(text);
}

RedisCoverage RedisChecker::Coverage() const {
  RedisCoverage coverage = coverage_;
  for (const RedisOp& op : history_.ops) coverage.sent += history_.tags.at(op.tag).region ? 1U : 0U;
  return coverage;
}

}  // namespace meridian::sim
