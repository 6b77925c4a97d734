// Runs the orders of one batch, one after the other, on an overlay of the sequencer's copy.
//
//     BatchRun run(replica, turn, clock);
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
#include "local/replica/replica.h"

namespace meridian::local {

class BatchRun final : private LocalRows {
 public:
  // All of these must outlive this object.
  BatchRun(Replica& replica, Turn& turn, crdt::HybridClock& clock)
      : replica_(replica), turn_(turn), clock_(clock) {}

  // If the order may write, requires that ordered dots may be minted. The outcome is kNotReady if
  // it met a damaged row.
  BatchOutcome Add(Moment now, const BatchOrder& order);
  // Whether the batch has done enough for one turn and one vote.
  bool IsFull() const;
  std::vector<crdt::RowUpdate> TakeRows();

 private:
  crdt::Row Find(const crdt::RowKey& key) override;
  Bytes Read(const OrderRange& range, std::map<Bytes, crdt::Row>& rows) override;
  RangeDecision Decide(Moment now, const BatchOrder& order);
  const crdt::Row& Write(const crdt::RowKey& key, crdt::Row row);

  Replica& replica_;
  Turn& turn_;
  crdt::HybridClock& clock_;
  std::map<Bytes, crdt::RowUpdate> written_;  // by storage key
  bool has_met_damage_ = false;
  std::size_t rows_ = 0;   // read and written
  std::size_t bytes_ = 0;  // written and returned
  Duration spent_{};
};

}  // namespace meridian::local
