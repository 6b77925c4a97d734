// Which gateways of its region a node has heard lately.

#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "base/time.h"
#include "topology/ring.h"

namespace meridian::node {

class GatewayChoice {
 public:
  // A gateway sends each node an order every second.
  static constexpr Duration kSilentAfter = std::chrono::milliseconds(2500);

  // `ring` must outlive this object.
  explicit GatewayChoice(const topology::Ring& ring) : ring_(ring) {}

  void Heard(Instant now, ProcessId gateway) { heard_[gateway] = now; }
  // Returns those that are not silent by ascending id, or all if all are.
  std::vector<ProcessId> Candidates(Instant now) const {
    std::vector<ProcessId> all;
    for (const topology::Gateway& gateway : ring_.region().gateways) {
      all.push_back({ring_.self().region, Role::kGateway, gateway.id});
    }
    const auto is_silent = [&](ProcessId gateway) {
      const auto heard = heard_.find(gateway);
      return heard == heard_.end() || now - heard->second >= kSilentAfter;
    };
    if (!std::ranges::all_of(all, is_silent)) std::erase_if(all, is_silent);
    return all;
  }

 private:
  const topology::Ring& ring_;
  std::map<ProcessId, Instant> heard_;
};

}  // namespace meridian::node
