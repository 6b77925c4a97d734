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
  if (op.fate == OrderFate::kFailed || op.is_read) return false;
  return op.fate != OrderFate::kOpen || !op.value || shown.contains(*op.value);
}

// A plain read shows the last write that was answered before it began, or one that may be later.
void CheckRead(const OrderHistory& history, const OrderOp& read, Violations& violations) {
  const auto is_write = [&](const OrderOp& op) { return !op.is_read && op.key == read.key; };
  const OrderOp* last = nullptr;
  for (const OrderOp& op : history) {
    const bool is_before = is_write(op) && op.fate == OrderFate::kDone && op.ended <= read.invoked;
    if (is_before && (last == nullptr || op.invoked > last->invoked)) last = &op;
  }
  if (last == nullptr) return;
  const auto explains = [&](const OrderOp& op) {
    const bool may_be_later =
        op.fate == OrderFate::kOpen || (op.fate == OrderFate::kDone && op.ended >= last->invoked);
    const bool is_shown = op.value ? read.before == std::vector{*op.value} : read.before.empty();
    return is_write(op) && may_be_later && is_shown && op.invoked <= read.ended;
  };
  if (std::ranges::any_of(history, explains)) return;
  violations.Add("stale: a quorum read of " + read.key + " showed " +
                 (read.before.empty() ? "nothing" : read.before.front()) + " after " +
                 ToString(*last));
}

}  // namespace

void OrderChecker::Check(RegionId region, Violations& violations) const {
  std::set<Bytes> shown;
  for (const OrderOp& op : history_) {
    if (!op.is_read) shown.insert(op.before.begin(), op.before.end());
    if (op.is_read && op.region == region && op.fate == OrderFate::kDone) {
      CheckRead(history_, op, violations);
    }
  }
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
