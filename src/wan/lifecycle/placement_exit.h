// Finds out when this region may erase a placement that it is giving up.
//
//     1  every node reports in this view, where it mints nothing more, and keeps no hints
//     2  every other holder has known the epoch for five seconds
//     3  every node reports again: what they have now is the goal
//     4  every other holder has the goal by quorum ──> the deciding region is told, each second
//
// A hint may be handed to a primary just after that has reported, which is why step 3 asks again.
// After step 2, no global_quorum write is under way that counts on this region's copy. Later writes
// of the others are no part of the goal, so it is reached under load. A node that is down may have
// the only copy of a write, so it is waited for. Gateways keep nothing: a new one begins again.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "wan/messages/messages.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

struct ExitFigures {
  PlacementId placement;
  std::vector<std::string> awaited;          // names of nodes here, and of other regions
  std::optional<std::uint64_t> missing = 0;  // mutations, once all other holders have answered

  bool IsDone() const { return awaited.empty(); }
};

class PlacementExit {
 public:
  using Ask = std::function<void(RegionId, const WanMessage&)>;

  // Both must outlive this object.
  PlacementExit(const topology::Ring& ring, const ReplicaProgress& replicas)
      : ring_(ring), replicas_(replicas) {}

  void OnHoldings(Moment now, RegionId from, const HoldingsAnswer& answer);
  // Once a second.
  void Beat(Moment now, const Ask& ask);
  void FollowView();

  // One for each placement that this region is giving up, as of the last beat.
  const std::vector<ExitFigures>& figures() const { return figures_; }

 private:
  using Dots = std::map<crdt::PartitionKey, crdt::SeenVector>;
  struct Told {
    Instant first;  // when it first answered at this epoch
    Instant last;
    bool is_joining = false;
    Dots held;
  };
  struct Progress {
    std::optional<Instant> settled_at;  // when steps 1 and 2 were over
    std::optional<Dots> goal;
  };
  ExitFigures Measure(Moment now, const topology::Placement& placement);
  bool HasTold(Moment now, RegionId region) const;
  Dots OnNodes(PlacementId placement) const;
  Dots Owed(const topology::Placement& placement, const Dots& goal) const;

  const topology::Ring& ring_;
  const ReplicaProgress& replicas_;
  std::map<RegionId, Told> told_;
  std::map<PlacementId, Progress> progress_;
  std::vector<ExitFigures> figures_;
};

}  // namespace meridian::wan
