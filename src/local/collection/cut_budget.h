// Bounds what a region may cost this disk by holding up the stable cut.
//
//     eu-west is silent            log rows gather above the cut; /status says how many
//     half of the budget           a warning in the log
//     all of it                    the next epoch calls eu-west away, and the cut moves on
//     eu-west has caught up        the next epoch counts it again
//
// The budget is `limits.held_percent` of the disk, or `limits.held_bytes`. Every node measures and
// warns; epochs are proposed in the region that decides. A region that misses most of the others is
// more likely cut off itself, and calls nobody away. Nor is a region called away for the sake of
// one node: it leaves that node out instead (dead_nodes.h).

#pragma once

#include "base/disk_room.h"
#include "local/collection/stable_cut.h"
#include "local/membership/view_change.h"
#include "local/messages/view_messages.h"

namespace meridian::local {

// In bytes; 0: there is no bound, or the size of the disk is unknown.
std::uint64_t BudgetOf(const topology::Limits& limits, DiskSpace disk);
// Which of these regions is to be called away next; null when none may be.
const topology::Region* NextAway(const topology::Topology& topology,
                                 const std::set<RegionId>& in_the_way);

class CutBudget final : public Part {
 public:
  // All of these must outlive this object. The gauge may be null.
  CutBudget(const Replica& replica, const StableCut& cut, ViewChange& views, const DiskGauge* gauge,
            Log& log)
      : replica_(replica), cut_(cut), views_(views), gauge_(gauge), log_(log) {}

  void OnCaughtUp(Moment now, const CaughtUp& word);
  void OnStanding(Moment now, const RegionStanding& standing);
  // Whether the log rows above the cut take all of the budget.
  bool IsUsed() const;

  // It needs no deadline of its own: a node ticks at least once a second.
  void Tick(Moment now) override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  const topology::Topology& InForce() const { return replica_.ring().topology(); }
  std::uint64_t Budget() const;
  void Propose(Moment now, const topology::Region& region, bool away);

  const Replica& replica_;
  const StableCut& cut_;
  ViewChange& views_;
  const DiskGauge* gauge_;
  Log& log_;
  std::map<RegionId, Instant> excused_until_;
  bool has_warned_ = false;
  Instant next_{};
};

}  // namespace meridian::local
