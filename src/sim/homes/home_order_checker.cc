#include "sim/homes/home_order_checker.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "sim/checkers/redis_intervals.h"
#include "sim/homes/delivery_checker.h"
#include "sim/homes/home_model.h"

namespace meridian::sim {
namespace {

constexpr std::size_t kHomeEventsShown = 4;
constexpr std::size_t kHomeSearchStepsMax = 50'000;

struct HomeEvent {
  enum class Kind : std::uint8_t { kOp, kExpiry, kPutBack };

  bool IsOp() const { return kind == Kind::kOp; }

  Kind kind = Kind::kOp;
  const HomeOp* op = nullptr;
  OpInterval interval;
  bool is_settled = true;                // No later event refers to its operation.
  const RedisWords* expiring = nullptr;  // This command gave the TTL.
};

void AddEventsOf(const HomeOp& op, bool is_settled, std::vector<HomeEvent>& events) {
  const bool is_known = op.outcome == RedisOutcome::kDone;
  if (op.outcome == RedisOutcome::kRefused || (!is_known && !op.WritesInHome())) return;
  events.push_back(
      {HomeEvent::Kind::kOp, &op, {op.invoked, is_known ? op.ended : kNever}, is_settled});
  if (op.IsPop() && !is_settled) events.push_back({HomeEvent::Kind::kPutBack, &op, {op.invoked}});
  for (const RedisWords& words : op.commands) {
    if (const std::optional<OpInterval> end = IntervalOfExpiry(op, words, is_known))
      events.push_back({HomeEvent::Kind::kExpiry, &op, *end, true, &words});
  }
}

std::optional<HomeState> StateAfterExpiry(const RedisWords& words, HomeState state) {
  const auto held = state.keys.find(words[1]);
  if (held != state.keys.end() && held->second.short_ttl_ms == ShortTtlOf(words)) {
    state.keys.erase(held);
  }
  return state;
}

std::optional<HomeState> StateAfterEvent(const HomeEvent& event, const HomeState& state) {
  std::optional<HomeState> after =
      event.kind == HomeEvent::Kind::kOp       ? StateAfter(*event.op, event.is_settled, state)
      : event.kind == HomeEvent::Kind::kExpiry ? StateAfterExpiry(*event.expiring, state)
                                               : StateAfterPutBack(*event.op, state);
  // What need not happen and changes nothing only makes the search longer.
  return !event.interval.is_known() && after == state ? std::nullopt : after;
}

void CheckGroup(const Bytes& tag, std::vector<HomeEvent> events, HomeCoverage& coverage,
                Violations& violations) {
  std::ranges::stable_sort(events, {}, [](const HomeEvent& one) { return one.interval.invoked; });
  const auto step = [&](std::size_t event, const HomeState& state) {
    return StateAfterEvent(events[event], state);
  };
  const auto result =
      Linearize<HomeState>(IntervalsOfEvents(events), {}, step, kHomeSearchStepsMax);
  ++coverage.histories;
  if (result.verdict == Linearizable::kUndecided) return void(++coverage.undecided);
  for (const HomeEvent& event : events) {
    const bool is_own = event.kind == HomeEvent::Kind::kOp && event.op->tag == tag;
    if (is_own && event.interval.is_known()) ++coverage.judged;
  }
  if (result.verdict == Linearizable::kYes) return;
  std::string text = "not linearizable: no order explains the home's replies for " + tag +
                     "; the longest ends with " + ToString(result.state) + ", before";
  for (std::size_t i = 0; i < std::min(result.unexplained.size(), kHomeEventsShown); ++i) {
    const HomeEvent& event = events[result.unexplained[i]];
    text += event.expiring == nullptr ? "\n    " : "\n    the end of the TTL of ";
    text += ToString(*event.op);
  }
  violations.Add(text);
}

}  // namespace

void CheckHomeOrder(const HomeHistory& history, const HomeOutages& outages, HomeCoverage& coverage,
                    Violations& violations) {
  std::set<std::size_t> unsettled = PopsThatCameBack(history, outages);
  std::map<Bytes, HomeTopic> groups;
  for (const HomeOp& op : history) {
    if (op.watch) unsettled.insert(*op.watch);
    if (op.outcome == RedisOutcome::kUnknown) unsettled.insert(op.id);
    if (op.topic != HomeTopic::kCounter && op.topic != HomeTopic::kMessages) {
      groups.emplace(op.tag, op.topic);
    }
  }
  for (const auto& [tag, topic] : groups) {
    std::vector<HomeEvent> events;
    for (const HomeOp& op : history) {
      const bool is_flush = op.topic == topic && op.commands[0][0] == "FLUSHDB";
      if (op.tag == tag || is_flush) AddEventsOf(op, !unsettled.contains(op.id), events);
    }
    CheckGroup(tag, std::move(events), coverage, violations);
  }
}

}  // namespace meridian::sim
