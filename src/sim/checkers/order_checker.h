// Judges whether writes under conditions were in order: whether the clients of each key could have
// been told what they were told if its writes had been done one after the other, each between its
// beginning and its answer.
//
//     create "a": done       swap "b" for "a": done       swap "c" for "a": done     never
//
// What is not known may have been done at any time since it began, or never. The search is that of
// linearizability.h. It knows no dots and no clocks of nodes.
//
// A plain read must not show what an answered write has replaced.

#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/checkers/order_history.h"
#include "sim/checkers/violations.h"

namespace meridian::sim {

class OrderChecker {
 public:
  // `history` outlives this.
  explicit OrderChecker(const OrderHistory& history) : history_(history) {}

  // All keys of a region.
  void Check(RegionId region, Violations& violations) const;

  // Keys for which neither an order was found nor that there is none: that would take too long.
  std::size_t undecided() const { return undecided_; }

 private:
  const OrderHistory& history_;
  mutable std::size_t undecided_ = 0;
};

}  // namespace meridian::sim
