#include "sim/checkers/order_checker.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

namespace meridian::sim {
namespace {

constexpr std::size_t kStepsMost = 300'000;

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

// Looks for an order of one key's operations.
class Search {
 public:
  explicit Search(std::vector<const OrderOp*> ops) : ops_(std::move(ops)), taken_(ops_.size()) {
    for (const OrderOp* op : ops_) left_ += op->fate == OrderFate::kOpen ? 0 : 1;
  }

  bool Finds(const State& state) {
    if (left_ < least_left_) {
      least_left_ = left_;
      stuck_ = state;
      furthest_ = taken_;
    }
    if (left_ == 0) return true;
    if (++steps_ > kStepsMost || !tried_.insert({taken_, state}).second) return false;
    const Instant first_end = FirstEnd();
    for (std::size_t i = 0; i < ops_.size(); ++i) {
      const OrderOp& op = *ops_[i];
      if (op.invoked > first_end) break;  // they are in the order in which they began
      if (taken_[i]) continue;
      const std::optional<State> after = After(op, state);
      if (!after) continue;
      const int counts = op.fate == OrderFate::kOpen ? 0 : 1;
      taken_[i] = true;
      left_ -= counts;
      if (Finds(*after)) return true;
      taken_[i] = false;
      left_ += counts;
    }
    return false;
  }

  bool is_undecided() const { return steps_ > kStepsMost; }
  // What could not be explained, where most could be.
  std::string Complaint() const {
    std::string text = "with " + stuck_.value_or("nothing") + " there";
    int told = 0;
    for (std::size_t i = 0; i < ops_.size() && told < 4; ++i) {
      if (furthest_[i] || ops_[i]->fate == OrderFate::kOpen) continue;
      text += "; " + ToString(*ops_[i]);
      ++told;
    }
    return text;
  }

 private:
  Instant FirstEnd() const {
    Instant first = kNever;
    for (std::size_t i = 0; i < ops_.size(); ++i) {
      if (!taken_[i] && ops_[i]->fate != OrderFate::kOpen) first = std::min(first, ops_[i]->ended);
    }
    return first;
  }

  std::vector<const OrderOp*> ops_;  // by their beginning
  std::vector<bool> taken_;
  int left_ = 0;
  std::set<std::pair<std::vector<bool>, State>> tried_;
  std::size_t steps_ = 0;
  int least_left_ = INT32_MAX;
  std::vector<bool> furthest_;
  State stuck_;
};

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
    Search search(std::move(ops));
    if (search.Finds(std::nullopt)) continue;
    if (search.is_undecided()) {
      ++undecided_;
    } else {
      violations.Add("unordered: no order explains what clients of " + key +
                     " were told: " + search.Complaint());
    }
  }
}

}  // namespace meridian::sim
