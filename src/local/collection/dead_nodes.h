// Keeps one dead node from holding up garbage collection for ever (docs/adr/0034-dead-nodes.md).
//
//     a node is down, and the disk budget is used    the next view leaves it out of the stable cut
//     it confirms that view                          the next view waits for it again
//
// The node that was left out marks its partitions as incomplete, like one with an old disk. It then
// counts in no read and no vote until it has pulled them. It keeps its rows and hints.
//
// A node that the topology no longer has is left out whatever the budget: it may be off for good.

#pragma once

#include <map>

#include "local/collection/cut_budget.h"
#include "local/membership/liveness.h"
#include "local/membership/view_change.h"
#include "local/part.h"
#include "topology/ring.h"

namespace meridian::local {

struct DeadNodeOptions {
  Duration down_for = std::chrono::seconds(10);  // A restart takes less.
  bool waits_for_budget = true;
};

// Whether every partition of the node has a quorum among its other primaries that are up.
bool CanSpare(const topology::Ring& ring, const Liveness& liveness, NodeId node);

class DeadNodes final : public Part {
 public:
  // The references must outlive this object.
  DeadNodes(const topology::Ring& ring, const Liveness& liveness, const CutBudget& budget,
            ViewChange& views, Log& log, DeadNodeOptions options)
      : ring_(ring),
        liveness_(liveness),
        budget_(budget),
        views_(views),
        log_(log),
        options_(options) {}

  // It needs no deadline of its own, because a node ticks at least once a second.
  void Tick(Moment now) override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  bool IsDue(Moment now, NodeId node);

  const topology::Ring& ring_;
  const Liveness& liveness_;
  const CutBudget& budget_;
  ViewChange& views_;
  Log& log_;
  DeadNodeOptions options_;
  std::map<NodeId, Instant> down_since_;
  Instant next_;
};

}  // namespace meridian::local
