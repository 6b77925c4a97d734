// What a node knows for /ready/region. The verdict itself is api/readiness.h.
//
// A gateway compares the region with the others after each of its starts, and after the region was
// down, and tells the nodes. A node that has once been told that the region has caught up believes
// it until the node itself starts anew. So a gateway that is replaced sends no client away.

#pragma once

#include "api/readiness.h"
#include "local/messages/view_messages.h"
#include "topology/ring.h"

namespace meridian::node {

class RegionReadiness {
 public:
  void OnStanding(Moment now, ProcessId gateway, const local::RegionStanding& told);
  // An operator has decided that the region need not catch up.
  void Admit() { holds_all_ = true; }
  api::ClientAnswer Answer(Moment now, const topology::Ring& ring, std::size_t without_quorum,
                           std::optional<std::uint64_t> max_lag_ms = std::nullopt,
                           std::size_t without_room = 0) const;

 private:
  bool holds_all_ = false;
  std::optional<std::uint64_t> missing_;
  std::map<ProcessId, std::pair<Instant, local::RegionStanding>> standings_;
};

}  // namespace meridian::node
