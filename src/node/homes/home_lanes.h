// The lanes in which one node writes to one database of a home. The home has a receipt for each.
//
//     free ── Take ──> in use ──┬── its receipt needs nothing ──────────────────> free
//                               └── it may owe pops ──> unsettled ── Take ──> in use
//
// Any request settles the receipt before it, so unsettled lanes are taken first. If none comes in
// time, an empty one is sent.

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/time.h"

namespace meridian::node {

class HomeLanes {
 public:
  std::uint32_t Take() {
    if (!unsettled_.empty()) return unsettled_.extract(unsettled_.begin()).value().second;
    if (!free_.empty()) return free_.extract(free_.begin()).value();
    delivered_.push_back(0);
    return static_cast<std::uint32_t>(delivered_.size() - 1);
  }
  void Free(std::uint32_t lane) { free_.insert(lane); }
  void SettleBy(std::uint32_t lane, Instant due) { unsettled_.emplace(due, lane); }
  // From then on, Take returns a lane that has waited long enough for a request.
  Instant NextDue() const { return unsettled_.empty() ? kNever : unsettled_.begin()->first; }
  std::size_t unsettled() const { return unsettled_.size(); }

  // This is the number of the lane's last request whose pops have reached their client.
  std::uint64_t& delivered(std::uint32_t lane) { return delivered_.at(lane); }

 private:
  std::vector<std::uint64_t> delivered_;
  std::set<std::uint32_t> free_;
  std::set<std::pair<Instant, std::uint32_t>> unsettled_;
};

}  // namespace meridian::node
