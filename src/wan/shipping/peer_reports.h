// What the other regions last reported about themselves (RegionReport).
//
// It decides whether a write has its global quorum, and gives the nodes what they need to know of
// the other regions for /ready/region and for the disk budget.

#pragma once

#include <map>

#include "api/global_quorum.h"
#include "local/messages/view_messages.h"
#include "topology/ring.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

class PeerReports {
 public:
  // The ring must outlive this object.
  explicit PeerReports(const topology::Ring& ring) : ring_(ring) {}

  void OnReport(Moment now, RegionId from, const RegionReport& report);
  // Whether this region, and the others for which `holds` is true, are a majority for a write. A
  // region counts only once it has said whether it is joining the placement.
  bool IsMajority(PlacementId placement, const api::RegionTest& holds) const;
  // Adds what recent reports say.
  void AddTo(Moment now, local::RegionStanding& standing) const;
  // Returns the regions that have said lately that they invite clients, and talk with another.
  std::vector<RegionId> ServingWithOthers(Moment now) const;

 private:
  struct Told {
    Instant at;
    RegionReport report;
  };

  const topology::Ring& ring_;
  std::map<RegionId, Told> told_;
};

// A report of the ring's region with only its placements filled in.
RegionReport PlacementsReport(const topology::Ring& ring);

}  // namespace meridian::wan
