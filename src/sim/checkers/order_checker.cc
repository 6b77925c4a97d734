#include "sim/checkers/order_checker.h"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/checkers/linearizability.h"

namespace meridian::sim {
namespace {

using State = std::optional<Bytes>;

bool IsMet(const OrderOp& op, const State& state) {
  switch (op.condition) {
    case api::Condition::kAlways: return true;
    case api::Condition::kAbsent: return !state;
    case api::Condition::kPresent: return state.has_value();
    case api::Condition::kUnchanged: return state == op.expected;
  }
  return false;
}

// What the key holds after the operation if that can have come next; nothing if it cannot.
std::optional<State> After(const OrderOp& op, const State& state) {
  const bool is_met = IsMet(op, state);
  const std::vector<Bytes> shown = state ? std::vector{*state} : std::vector<Bytes>();
  const bool can_be = op.fate == OrderFate::kOpen
                          ? is_met
                          : is_met == (op.fate == OrderFate::kDone) && shown == op.before;
  std::optional<State> after;
  if (can_be) after.emplace(is_met ? op.value : state);
  return after;
}

// Requires operations in the order in which they began.
Linearization<State> OrderOfKey(const std::vector<const OrderOp*>& ops) {
  std::vector<OpInterval> intervals;
  intervals.reserve(ops.size());
  for (const OrderOp* op : ops) {
    intervals.push_back({op->invoked, op->fate == OrderFate::kOpen ? kNever : op->ended});
  }
  return Linearize<State>(
      std::move(intervals), std::nullopt,
      [&](std::size_t op, const State& state) { return After(*ops[op], state); });
}

// An open write whose value nobody was ever shown explains nothing: where it can have been done, an
// order without it is as good. (Only a write that needs some value to be there would miss it.)
bool Explains(const OrderOp& op, const std::set<Bytes>& shown) {
  if (op.fate == OrderFate::kFailed) return false;
  return op.fate != OrderFate::kOpen || !op.value || shown.contains(*op.value);
}

}  // namespace

void OrderChecker::Check(RegionId region, Violations& violations) const {
  std::set<Bytes> shown;
  for (const OrderOp& op : history_) shown.insert(op.before.begin(), op.before.end());
  std::map<Bytes, std::vector<const OrderOp*>> keys;
  for (const OrderOp& op : history_) {
    if (op.region == region && Explains(op, shown)) keys[op.key].push_back(&op);
  }
  for (auto& [key, ops] : keys) {
    std::ranges::stable_sort(ops, {}, &OrderOp::invoked);
    const Linearization<State> order = OrderOfKey(ops);
    if (order.verdict == Linearizable::kUndecided) ++undecided_;
    if (order.verdict != Linearizable::kNo) continue;
    std::string text = "unordered: no order explains what clients of " + key + " were told: with " +
                       order.state.value_or("nothing") + " there";
    for (std::size_t i = 0; i < std::min<std::size_t>(order.unexplained.size(), 4); ++i) {
      text += "; " + ToString(*ops[order.unexplained[i]]);
    }
    violations.Add(text);
  }
}

}  // namespace meridian::sim
