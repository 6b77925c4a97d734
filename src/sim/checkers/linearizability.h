// Searches for a linearization: an order of concurrent operations that a sequential model accepts,
// in which each operation takes effect between its invocation and its response.
//
//     Linearization<State> result = Linearize<State>(intervals, initial, step);
//
// An operation with an unknown outcome may take effect at any time after its invocation, or never.
// The search is depth-first and remembers the configurations that it has visited. It gives up after
// a fixed number of steps, because the problem is NP-complete.
//
// Sources: Wing and Gong, "Testing and verifying concurrent objects", 1993; Lowe, "Testing for
// linearizability", 2017.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/time.h"

namespace meridian::sim {

struct OpInterval {
  Instant invoked;
  Instant ended = kNever;  // It is kNever if the outcome is unknown.
  // The index of an operation with a known outcome that must take effect before this one.
  std::optional<std::size_t> follows{};

  bool is_known() const { return ended != kNever; }
};

enum class Linearizable : std::uint8_t { kYes, kNo, kUndecided };

template <class State>
struct Linearization {
  Linearizable verdict = Linearizable::kNo;
  // These describe the longest order that was found: its last state, and the operations with known
  // outcomes that it lacks.
  State state{};
  std::vector<std::size_t> unexplained{};
};

// Returns the state after an operation, or nothing if its response is impossible in this state.
template <class State>
using ModelStep = std::function<std::optional<State>(std::size_t op, const State&)>;

template <class State>
class LinearizationSearch {
 public:
  LinearizationSearch(std::vector<OpInterval> ops, ModelStep<State> step, std::size_t steps_max)
      : ops_(std::move(ops)), step_(std::move(step)), steps_max_(steps_max) {
    for (std::size_t op = 0; op < ops_.size(); ++op) {
      (ops_[op].is_known() ? pending_ : unused_).insert(op);
    }
  }

  Linearization<State> Run(const State& initial) && {
    result_.state = initial;
    result_.unexplained.assign(pending_.begin(), pending_.end());
    if (Extend(initial)) {
      result_.verdict = Linearizable::kYes;
    } else if (steps_ > steps_max_) {
      result_.verdict = Linearizable::kUndecided;
    }
    return std::move(result_);
  }

 private:
  using Indexes = std::vector<std::size_t>;

  bool Extend(const State& state) {
    if (pending_.size() < result_.unexplained.size()) {
      result_.state = state;
      result_.unexplained.assign(pending_.begin(), pending_.end());
    }
    if (pending_.empty()) return true;
    if (++steps_ > steps_max_ || !Visit(state)) return false;
    Instant first_end = kNever;
    for (const std::size_t op : pending_) first_end = std::min(first_end, ops_[op].ended);
    // Most unknown operations never took effect, so they are tried last.
    return ExtendFrom(pending_, first_end, state) || ExtendFrom(unused_, first_end, state);
  }

  bool ExtendFrom(std::set<std::size_t>& candidates, Instant first_end, const State& state) {
    for (auto at = candidates.begin(); at != candidates.end(); ++at) {
      const std::size_t op = *at;
      if (ops_[op].invoked > first_end) break;
      if (ops_[op].follows && pending_.contains(*ops_[op].follows)) continue;
      const std::optional<State> after = step_(op, state);
      if (!after) continue;
      candidates.erase(at);
      if (Extend(*after)) return true;
      at = candidates.insert(op).first;
    }
    return false;
  }

  // Returns false if the search has been here with at least these unknown operations to spare.
  bool Visit(const State& state) {
    std::vector<bool> pending(ops_.size());
    for (const std::size_t op : pending_) pending[op] = true;
    std::vector<Indexes>& visits = visited_[{std::move(pending), state}];
    const auto covers = [&](const Indexes& spare) { return std::ranges::includes(spare, unused_); };
    if (std::ranges::any_of(visits, covers)) return false;
    visits.emplace_back(unused_.begin(), unused_.end());
    return true;
  }

  std::vector<OpInterval> ops_;
  ModelStep<State> step_;
  std::size_t steps_max_;
  std::set<std::size_t> pending_;  // These have known outcomes and are not in the order yet.
  std::set<std::size_t> unused_;   // These have unknown outcomes and are not in the order.
  std::map<std::pair<std::vector<bool>, State>, std::vector<Indexes>> visited_;
  std::size_t steps_ = 0;
  Linearization<State> result_;
};

// Requires that `ops` is sorted by invocation, and that State has an operator<.
template <class State>
Linearization<State> Linearize(std::vector<OpInterval> ops, const State& initial,
                               ModelStep<State> step, std::size_t steps_max = 300'000) {
  return LinearizationSearch<State>(std::move(ops), std::move(step), steps_max).Run(initial);
}

}  // namespace meridian::sim
