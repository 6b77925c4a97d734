// Runs the orders of one batch, one after the other, on an overlay of the sequencer's copy.
//
//     BatchRun run(replica, turn, clock, partition);
//     run.Add(now, increment)    done, 1.2.8:41
//     run.Add(now, increment)    done, 1.2.8:42, which has seen the first
//     run.TakeRows()             one row, which shows :42 and lists :41
//
// Nothing reaches the disk from here.

#pragma once

#include <map>
#include <vector>

#include "crdt/hybrid_clock.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/local_rows.h"
#include "local/replica/replica.h"

namespace meridian::local {

class BatchRun {
 public:
  // All of these must outlive this object.
  BatchRun(Replica& replica, Turn& turn, crdt::HybridClock& clock, crdt::PartitionKey partition)
      : replica_(replica), rows_(replica, turn), clock_(clock), partition_(partition) {}

  // If the order may write, requires that ordered dots may be minted. Leaves the outcome in
  // `pending`. It is kNotReady if the order met a damaged row, or one that claims this node's next
  // dot. Returns false if the order has to wait: for its gate, or else until a large key is
  // counted.
  bool Add(Moment now, PendingOrder& pending);
  // Whether the batch has done enough for one turn and one vote.
  bool IsFull() const;
  // Returns the time that its programs have computed.
  Duration spent() const { return spent_; }
  std::vector<crdt::RowUpdate> TakeRows() { return rows_.TakeWritten(); }

 private:
  void RehearseWrites(Moment now, const BatchOrder& order, const RangeDecision& decided);
  bool MayMintOver(const RangeDecision& decided);
  void Mint(Moment now, const BatchOrder& order, RangeDecision& decided, BatchOutcome& outcome);
  types::KeyView ViewOf(Moment now, const crdt::RowKey& field);
  void JoinEra(Moment now, const crdt::RowKey& field, const crdt::Row& before, BatchWrite& write);

  Replica& replica_;
  LocalRows rows_;
  crdt::HybridClock& clock_;
  const crdt::PartitionKey partition_;
  std::size_t bytes_ = 0;  // written and returned
  Duration spent_{};
  bool has_minted_ = false;
};

}  // namespace meridian::local
