#include "local/collection/fold_sweep.h"

#include <tuple>

#include "crdt/element.h"
#include "crdt/types/counter.h"

namespace meridian::local {
namespace {

bool IsSameStep(const crdt::Fold& a, const crdt::Fold& b) {
  return std::tie(a.closed, a.complete, a.folded) == std::tie(b.closed, b.complete, b.folded);
}

}  // namespace

void FoldSweep::Begin(Line line, const Held& held) {
  pass_ = {IsSameStep(held.fold, expected_), held.fold, held.fold,
           crdt::LifeOf(held.life).HorizonAt(line.passed_ms), line.passed_ms / 1000};
  pass_.summed.folded = held.fold.complete;
  if (held.fold.IsLive(pass_.horizon_ms)) return;
  pass_.summed.sum = 0;
  pass_.summed.last_ms = 0;
}

std::uint64_t FoldSweep::ClosableBelow() const {
  return pass_.passed_s - std::min(pass_.passed_s, options_.id_seconds);
}

void FoldSweep::OnRow(ByteView element, const crdt::Row& row, Writes& writes) {
  const std::uint64_t generation = crdt::GenerationOf(element.substr(counter_.size()));
  if (generation == 0) return;
  const crdt::Cell cell = crdt::CellOf(row, pass_.horizon_ms);
  if (cell.n == 0) return;  // it was erased
  if (generation < pass_.fold.folded) {
    pass_.has_folded_cells = true;
    if (pass_.is_everywhere) Erase(element, row, Any, writes);
  } else if (generation >= pass_.fold.complete) {
    const bool is_future = generation > pass_.passed_s + options_.id_seconds;
    pass_.has_future_cells |= is_future;
    if (!is_future) ++pass_.open;
    if (generation < ClosableBelow()) ++pass_.old;
  } else if (cell.IsLive() && !pass_.fold.Hides(generation)) {
    pass_.summed.sum = crdt::AddWithinBounds(pass_.summed.sum, cell.Value());
    pass_.summed.last_ms = std::max(pass_.summed.last_ms, EpochMilliseconds(row.MaxStamp().wall()));
  }
}

crdt::Fold FoldSweep::NextStep(const Held& held) const {
  crdt::Fold next = held.fold;
  if (!pass_.is_everywhere || !IsSameStep(held.fold, pass_.fold)) return next;
  if (next.complete > next.folded) {
    // A sum ends as a whole, so no end that may still be put off must lie among its parts.
    const std::uint64_t last_ms = std::max(pass_.summed.last_ms, pass_.horizon_ms);
    if (crdt::LifeOf(held.life).HorizonAt(last_ms) == pass_.horizon_ms) next.Merge(pass_.summed);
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
  if (next != held.fold) {
    PutOrder& order = writes.emplace_back();
    order.key.element = counter_ + Bytes(crdt::kFoldOwner);
    order.fold = next;
  }
  return next != held.fold || next.closed > next.folded || pass_.has_folded_cells ||
         pass_.open >= options_.cells_least;
}

}  // namespace meridian::local
