// Folds the old cells of one counter into one row (crdt/types/fold.h), a step after each line.
//
//     close       no more increments of old generations        line: all of them are here
//     complete    no more deletes into their cells             line: all of those are here
//     fold        their sum                                    line: every reader has it
//     erase       the cells
//
// A step is taken only if the fold is as it was before the line began. So whoever takes over from a
// node that died goes on after one line, and two nodes that both think it their task do no harm.

#pragma once

#include "local/collection/sweep.h"
#include "types/key_view.h"

namespace meridian::local {

struct FoldOptions {
  std::size_t cells_least = 6;                     // fewer are not worth the writes
  std::uint64_t id_seconds = crdt::kIdSecondsMin;  // for which an id works after its generation
};

class FoldSweep final : public Sweep {
 public:
  // `counter`: the element that its rows begin with.
  FoldSweep(Bytes counter, FoldOptions options) : counter_(std::move(counter)), options_(options) {}

  void Begin(Line line, const Held& held) override;
  void OnRow(ByteView element, const crdt::Row& row, Writes& writes) override;
  bool End(const Held& held, Writes& writes) override;
  void Await(const Held& held) override { expected_ = crdt::FoldOf(held.fold); }
  bool MustRest() const override { return pass_.has_future_cells || pass_.is_mixed; }

 private:
  struct Pass {
    bool is_everywhere = false;  // `fold` was here before the line began
    crdt::Fold fold;
    crdt::Fold summed;              // with the complete cells
    std::uint64_t deadline_ms = 0;  // of what was summed
    bool is_mixed = false;          // Its parts do not expire together, so it must wait.
    std::uint64_t passed_s = 0;
    std::size_t open = 0;  // cells that can be closed, now or soon
    std::size_t old = 0;   // now
    bool has_folded_cells = false;
    bool has_future_cells = false;  // of a clock that is ahead
  };
  std::uint64_t ClosableBelow() const;
  crdt::Kind kind() const { return crdt::KindOf(counter_); }
  void AddToSum(crdt::Amount amount, crdt::Stamp stamp, crdt::Lineage lineage);
  crdt::Fold NextStep(const Held& held);

  Bytes counter_;
  FoldOptions options_;
  crdt::Fold expected_;  // as it was before the line began
  types::KeyView view_;  // It is of the instant that every clock has passed.
  types::FieldTimers timers_;
  Pass pass_;
};

}  // namespace meridian::local
