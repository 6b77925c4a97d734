#include "local/collection/life_sweep.h"

#include <algorithm>

#include "crdt/types/counter.h"

namespace meridian::local {

void LifeSweep::Begin(Line line, const Held& held) {
  before_ = now_ = {{}, line.passed_ms};
  before_.SetHeader(kind_, expected_);
  now_.SetHeader(kind_, held.life);
  pass_ = {};
}

// A delete in a cell must outlast the increments that its owner made before it knew of that delete.
bool LifeSweep::IsSettled(const crdt::Row& row) const {
  return std::ranges::all_of(row.versions, is_everywhere_, &crdt::Version::dot);
}

// A pending timer also stays for the stand-ins, whose writes carry no deadline.
void LifeSweep::NoteKept(crdt::Stamp stamp, crdt::Lineage lineage) {
  const crdt::Header& header = now_.HeaderOf(kind_);
  const auto is_pending_for_it = [&](const crdt::Timer& timer) {
    return timer.deadline_ms > now_.now_ms() && timer.deadline_ms != crdt::kNoDeadline &&
           timer.ReachOf().Has(lineage.era, stamp);
  };
  pass_.is_needed |= header.DeadlineOf(stamp, lineage) != crdt::OrNoDeadline(lineage.deadline_ms) ||
                     std::ranges::any_of(header.timers, is_pending_for_it);
}

bool LifeSweep::IsGarbage(const crdt::Version& version) {
  if (now_.Hides(kind_, version)) {
    // A new timer can still reach what is stamped ahead of its writer's clock.
    const bool is_ahead =
        EpochMilliseconds(version.stamp.wall()) >= now_.now_ms() && !now_.IsMarked(kind_, version);
    const bool was_hidden = before_.Hides(kind_, version);
    if (was_hidden && !is_ahead) return true;
    (was_hidden ? pass_.must_rest : pass_.is_unsettled) = true;
    pass_.is_needed = true;
  }
  NoteKept(version.stamp, version.lineage);
  return false;
}

void LifeSweep::OnRow(ByteView element, const crdt::Row& row, Writes& writes) {
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return;
  if (name->owner == crdt::kFoldOwner) return OnFold(element, row, writes);
  if (name->IsCell()) return OnCell(element, name->owner, row, writes);
  const auto is_garbage = [&](const crdt::Version& version) { return IsGarbage(version); };
  pass_.has_written |= Erase(element, row, is_garbage, writes);
}

void LifeSweep::OnFold(ByteView element, const crdt::Row& row, Writes& writes) {
  const crdt::Fold fold = now_.ReadFold(kind_, row);
  std::uint64_t deleted = fold.deleted;
  if (fold.HasSum() && IsGarbage({{}, {fold.last_ms << 16}, {}, 0, fold.lineage})) {
    deleted = fold.folded;
  }
  if (deleted == crdt::FoldOf(row).deleted) return;
  PutOrder& order = writes.emplace_back();
  order.key.element = element;
  order.edit = crdt::Fold{.deleted = deleted};
  pass_.has_written = true;
}

void LifeSweep::Cover(ByteView element, const crdt::Cell& covered, Writes& writes) {
  PutOrder& order = writes.emplace_back();
  order.key.element = element;
  order.edit = CellEdit{{0, {covered.n0, covered.sum0}, true}, CellEdit::Target::kExact};
  pass_.has_written = true;
}

// What only the header covers of a cell that stays is written into the cell, so the header can go.
void LifeSweep::OnCell(ByteView element, ByteView owner, const crdt::Row& row, Writes& writes) {
  const crdt::Cell stored = crdt::CellOf(row);
  if (stored.n == 0) return;
  const std::uint64_t generation = crdt::GenerationOf(owner);
  const bool is_id = crdt::IsContributor(owner);
  const bool is_in_use = is_id && generation + crdt::kIdSecondsMax >= now_.now_ms() / 1000;
  const types::CellState state = now_.ReadCell(kind_, row);
  bool may_go = false;
  if (state.top != nullptr) {
    may_go = IsGarbage(*state.top);
    if (may_go && is_in_use) {
      NoteKept(state.top->stamp, state.top->lineage);
      pass_.must_rest = true;
    }
  } else if (before_.ReadCell(kind_, row).top == nullptr && IsSettled(row)) {
    // An id without a generation works until its counter expires, and a delete does not end that.
    const auto has_expired = [&](const crdt::Version& version) {
      return !version.value || now_.HasExpired(kind_, version.stamp, version.lineage);
    };
    may_go = !is_id || generation != 0 || std::ranges::all_of(row.versions, has_expired);
  } else {
    pass_.is_unsettled = true;
  }
  if (may_go && !is_in_use) {
    pass_.has_written |= Erase(element, row, Any, writes);
    return;
  }
  if (state.cell.n0 == stored.n0) return;
  const bool is_covered_for_good = before_.ReadCell(kind_, row).cell.n0 == state.cell.n0;
  if (is_covered_for_good) return Cover(element, state.cell, writes);
  pass_.is_needed = pass_.is_unsettled = true;
}

bool LifeSweep::End(const Held& held, Writes& writes) {
  const bool has_pending_life = now_.HeaderOf(kind_).life.EndAt(now_.now_ms()) != 0;
  const bool is_unneeded = !pass_.is_needed && !has_pending_life;
  const bool was_unneeded = std::exchange(was_unneeded_, is_unneeded);
  if (pass_.has_written || pass_.is_unsettled) return true;
  const auto has_value = [](const crdt::Version& version) { return version.value.has_value(); };
  if (!is_unneeded || std::ranges::none_of(held.life.versions, has_value)) return false;
  if (!was_unneeded || held.life.versions != expected_.versions) return true;
  Erase(crdt::LifeElement(kind_), held.life, Any, writes);
  return false;
}

}  // namespace meridian::local
