// Notices that a placement's writes keep waiting in vain for other regions.
//
// It goes by the writes themselves, so it finds any cause: a cut in either direction, a pause, a
// backlog, or a region without a quorum.

#pragma once

#include <map>
#include <string>

#include "api/report.h"
#include "topology/topology.h"

namespace meridian::local {

class ConfirmationWatch {
 public:
  void OnConfirmed(PlacementId placement) { failures_.erase(placement); }
  void OnTimedOut(Instant now, PlacementId placement);
  // `level` is what those writes ask for, such as "global_quorum".
  void Describe(Instant now, const topology::Topology& topology, RegionId region,
                const std::string& level, api::Report& report) const;

 private:
  struct Failures {
    Instant first;
    Instant last;
  };

  std::map<PlacementId, Failures> failures_;  // These have come since the last confirmed write.
};

}  // namespace meridian::local
