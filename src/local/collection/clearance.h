// Clears this node once it holds nothing outside its preference lists, and keeps and spreads the
// set of cleared nodes (possible_holders.h).
//
//     each second, while any node is a stray:   ClearedNodes ─> a random peer
//                                                            <─ ClearedNodes, if it knows of more
//
// The set is stored, so a node that has died since stays cleared when all others restart.

#pragma once

#include "base/random.h"
#include "local/collection/possible_holders.h"
#include "local/hints/hint_store.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/transfer/partition_handoff.h"

namespace meridian::local {

class Clearance final : public Part {
 public:
  // All of these must outlive this object.
  Clearance(Turn& turn, const Replica& replica, const HintStore& hints,
            const PartitionHandoff& handoff)
      : ring_(replica.ring()), turn_(turn), replica_(replica), hints_(hints), handoff_(handoff) {}

  // Call this once, before anything else.
  void Load();
  void OnCleared(ProcessId from, const ClearedNodes& told);
  void Tick(Moment now) override;
  void FollowView(Moment now) override { next_ = now.monotonic; }
  Instant NextDeadline() const override { return next_; }
  void Describe(Moment now, api::Report& report) const override;

  const PossibleHolders& holders() const { return holders_; }

 private:
  bool HoldsOnlyListed() const;
  void Learn(const ClearedNodes& told);

  const topology::Ring& ring_;
  Turn& turn_;
  const Replica& replica_;
  const HintStore& hints_;
  const PartitionHandoff& handoff_;
  PossibleHolders holders_{ring_};
  Random random_{ring_.self().number};
  Instant next_{};
};

}  // namespace meridian::local
