#include "local/collection/fold_sweep.h"

#include <tuple>

#include "crdt/element.h"
#include "crdt/types/counter.h"
#include "types/sorted_set.h"

namespace meridian::local {
namespace {

bool IsSameStep(const crdt::Fold& a, const crdt::Fold& b) {
  return std::tie(a.closed, a.complete, a.folded) == std::tie(b.closed, b.complete, b.folded);
}

}  // namespace

void FoldSweep::Begin(Line line, const Held& held) {
  view_ = {{}, line.passed_ms};
  view_.SetHeader(kind(), held.life);
  timers_ = view_.TimersOfField(kind(), held.field);
  const crdt::Fold fold = view_.ReadFold(kind(), held.fold);
  pass_ = {.is_everywhere = IsSameStep(fold, expected_),
           .fold = fold,
           .summed = fold,
           .passed_s = line.passed_ms / 1000};
  pass_.summed.folded = fold.complete;
  pass_.summed.sum = 0;
  pass_.summed.last_ms = 0;
  pass_.summed.lineage = {};
  if (view_.ShowsSum(kind(), fold, timers_)) AddToSum(fold.sum, {fold.last_ms << 16}, fold.lineage);
}

// Everybody holds all the parts by now, so each later timer reaches all of them, whatever their
// eras.
void FoldSweep::AddToSum(crdt::Amount amount, crdt::Stamp stamp, crdt::Lineage lineage) {
  const std::uint64_t deadline_ms = view_.HeaderOf(kind()).DeadlineOf(stamp, lineage);
  pass_.is_mixed |= pass_.deadline_ms != 0 && pass_.deadline_ms != deadline_ms;
  pass_.deadline_ms = deadline_ms;
  crdt::Fold& summed = pass_.summed;
  summed.sum = types::AddAmounts(kind(), summed.sum, amount);
  summed.last_ms = std::max(summed.last_ms, EpochMilliseconds(stamp.wall()));
  if (lineage.era == crdt::Stamp{} && lineage.deadline_ms == 0) return;
  summed.lineage = {std::max(summed.lineage.era, lineage.era), crdt::OrZero(deadline_ms)};
}

std::uint64_t FoldSweep::ClosableBelow() const {
  return pass_.passed_s - std::min(pass_.passed_s, options_.id_seconds);
}

void FoldSweep::OnRow(ByteView element, const crdt::Row& row, Writes& writes) {
  const std::uint64_t generation = crdt::GenerationOf(element.substr(counter_.size()));
  if (generation == 0) return;
  const types::CellState state = view_.ReadCell(kind(), row, timers_);
  if (state.cell.n == 0) return;  // it was erased
  if (generation < pass_.fold.folded) {
    pass_.has_folded_cells = true;
    if (pass_.is_everywhere) Erase(element, row, Any, writes);
  } else if (generation >= pass_.fold.complete) {
    const bool is_future = generation > pass_.passed_s + options_.id_seconds;
    pass_.has_future_cells |= is_future;
    if (!is_future) ++pass_.open;
    if (generation < ClosableBelow()) ++pass_.old;
  } else if (state.is_visible && !pass_.fold.Hides(generation)) {
    AddToSum(types::AmountOfCell(kind(), state.cell), state.top->stamp, state.top->lineage);
  }
}

crdt::Fold FoldSweep::NextStep(const Held& held) {
  const crdt::Header header = crdt::HeaderOf(held.life);
  const bool has_same_mark = header.deleted == view_.HeaderOf(kind()).deleted;
  view_.SetHeader(kind(), header);
  crdt::Fold next = view_.ReadFold(kind(), held.fold);
  if (!pass_.is_everywhere || !IsSameStep(next, pass_.fold) || !has_same_mark) return next;
  if (next.complete > next.folded) {
    // A sum expires as a whole, so it must have the deadline of each of its parts.
    const crdt::Fold& summed = pass_.summed;
    const bool expires_alike =
        summed.last_ms == 0 ||
        header.DeadlineOf({summed.last_ms << 16}, summed.lineage) == pass_.deadline_ms;
    if (expires_alike && !pass_.is_mixed) next.Merge(summed);
  } else if (next.closed > next.complete) {
    next.complete = next.closed;
  } else if (pass_.old >= options_.cells_least &&
             ClosableBelow() >= next.closed + options_.id_seconds) {
    next.closed = ClosableBelow();
  }
  return next;
}

bool FoldSweep::End(const Held& held, Writes& writes) {
  const crdt::Fold next = NextStep(held);
  const bool changes = next != crdt::FoldOf(held.fold);
  if (changes) {
    PutOrder& order = writes.emplace_back();
    order.key.element = counter_ + Bytes(crdt::kFoldOwner);
    order.edit = next;
  }
  if (pass_.is_mixed && !changes) return false;
  return changes || next.closed > next.folded || pass_.has_folded_cells ||
         pass_.open >= options_.cells_least;
}

}  // namespace meridian::local
