#include "types/writes.h"

#include <algorithm>

#include "types/sorted_set.h"

namespace meridian::types {
namespace {

// A header keeps so many timers that reach nothing visible. Garbage collection takes the rest.
constexpr std::size_t kIdleTimersKept = 4;
constexpr char kSecondCellSuffix = '+';

bool ReachesVisible(const crdt::TimerReach& reach, const Extent& extent) {
  return extent.exists && reach.Has(extent.lowest_era, extent.lowest_stamp);
}

// Timers keep their `since`, or they would begin after a deadline that they have replaced.
void SetTimers(crdt::Header& header, const Extent& extent, const crdt::Timer& wanted) {
  const crdt::Stamp lowest_era = extent.exists ? extent.lowest_era : header.deleted_at;
  const std::uint64_t now_ms = wanted.since_ms;
  std::vector<crdt::Timer> rewritten;
  for (const crdt::Timer& timer : header.timers) {
    if (timer.deadline_ms <= now_ms || timer.era < lowest_era) continue;
    rewritten.push_back({timer.since_ms, timer.era, wanted.deadline_ms, wanted.stamp});
  }
  const bool is_covered = std::ranges::any_of(rewritten, [&](const crdt::Timer& timer) {
    return timer.era >= wanted.era && timer.since_ms <= now_ms;
  });
  if (!is_covered) rewritten.push_back(wanted);
  std::erase_if(header.timers, [&](const crdt::Timer& old) {
    return std::ranges::any_of(rewritten, [&](const crdt::Timer& timer) {
      return timer.era == old.era && timer.since_ms == old.since_ms;
    });
  });
  header.timers.insert(header.timers.end(), rewritten.begin(), rewritten.end());
  header.SortTimers();
}

// A key that is created again and again would otherwise collect timers while a node is down. What a
// dropped timer has expired stays expired.
void DropIdleTimers(crdt::Header& header, const Extent& extent, crdt::Stamp written,
                    std::uint64_t now_ms) {
  const auto is_idle = [&](const crdt::Timer& timer) {
    return timer.stamp != written && timer.deadline_ms != crdt::kLongAgo &&
           !ReachesVisible(timer.ReachOf(), extent);
  };
  auto idle = static_cast<std::size_t>(std::ranges::count_if(header.timers, is_idle));
  std::vector<crdt::Timer> kept;
  for (const crdt::Timer& timer : header.timers) {
    crdt::TimerReach expired = header.expired;
    if (timer.deadline_ms <= now_ms) {
      expired = {std::max(expired.era, timer.era),
                 std::max(expired.before, timer.ReachOf().before)};
    }
    if (idle <= kIdleTimersKept || !is_idle(timer) || ReachesVisible(expired, extent)) {
      kept.push_back(timer);
      continue;
    }
    header.expired = expired;
    --idle;
  }
  header.timers = std::move(kept);
}

}  // namespace

Extent ExtentOfValue(const crdt::Row& row, std::uint64_t now_ms) {
  Extent extent{.holds_any = std::ranges::any_of(row.versions, &crdt::Version::HasClientValue),
                .latest = row.MaxStamp()};
  if (const crdt::Version* const shown = crdt::LastWriteIn(row, now_ms)) {
    extent.Merge({true, shown->stamp, shown->stamp, shown->stamp,
                  crdt::OrNoDeadline(crdt::ExpiryOf(row, *shown))});
  }
  return extent;
}

crdt::Lineage WriteRules::Inherit(const Extent& extent, crdt::Stamp stamp, Writer writer) const {
  if (extent.exists) return {extent.highest_era, crdt::OrZero(extent.deadline_ms)};
  if (writer == Writer::kSequencer) return {stamp};
  const crdt::Stamp era = header().deleted_at;
  return {era, crdt::OrZero(header().DeadlineOf(stamp, {era}))};
}

std::uint64_t WriteRules::BeginningOf(const Extent& extent, crdt::Lineage lineage) const {
  if (!extent.exists || lineage.deadline_ms != 0 || timers_.HasAnyPassed(view_.now_ms())) return 0;
  lineage.began_ms = EpochMilliseconds(extent.lowest_stamp.wall());
  return header().LateDeadlineOf(lineage) == crdt::kNoDeadline ? lineage.began_ms : 0;
}

Bytes WriteRules::OwnCellOf(Bytes element,
                            const std::function<const crdt::Row&(const Bytes&)>& find) const {
  const crdt::Row& first_row = find(element);
  const CellState first = view_.ReadCell(kind_, first_row, timers_);
  if (first.is_visible) return element;
  Bytes other = element + kSecondCellSuffix;
  const crdt::Row& second_row = find(other);
  const CellState second = view_.ReadCell(kind_, second_row, timers_);
  if (second.is_visible) return other;
  if (first.top == nullptr) return element;
  return second.top == nullptr || second.top->stamp < first.top->stamp ? other : element;
}

crdt::Version WriteRules::CellAfter(const crdt::Row& held, crdt::CellWrite write, crdt::Stamp stamp,
                                    crdt::Lineage lineage) const {
  const CellState state = view_.ReadCell(kind_, held, timers_);
  crdt::Cell cell = state.cell;
  if (write.is_delete) {
    cell.Merge({write.reached.n, write.reached.sum, write.reached.n, write.reached.sum});
  } else if (write.reached.n != 0) {
    if (!state.is_visible && write.reached.n > cell.n) cell.Merge({0, 0, cell.n, cell.sum});
    cell.Merge(write.reached);
  } else {
    // The row may have been erased. A late delete of what it held must not cover the new count.
    const std::uint64_t start = std::max(cell.n, stamp.packed);
    if (!state.is_visible) cell = {start, 0, start, 0};
    ++cell.n;
    cell.sum = AddAmounts(kind_, cell.sum, write.by);
  }
  if (!cell.IsLive()) return {{}, stamp, crdt::EncodeCell(cell)};
  // A retry or a partial delete adds nothing, so the cell expires as it would have.
  if (state.top != nullptr && cell.n == state.cell.n) {
    return {{}, state.top->stamp, crdt::EncodeCell(cell), 0, state.top->lineage};
  }
  return {{}, stamp, crdt::EncodeCell(cell), 0, lineage};
}

ExpiryChange WriteRules::JudgeExpiry(const Extent& extent, const crdt::NewEnd& end,
                                     bool if_empty) const {
  if (extent.exists == if_empty) return ExpiryChange::kNoKey;
  const std::uint64_t deadline_ms = extent.exists
                                        ? crdt::OrZero(extent.deadline_ms)
                                        : DeadlineAfter(view_.now_ms(), view_.TtlMsOfEmpty(kind_));
  return end.Follows(deadline_ms) ? ExpiryChange::kChanged : ExpiryChange::kRuleNotMet;
}

crdt::Version WriteRules::HeaderAfter(const HeaderEdit& edit, crdt::Stamp stamp) const {
  crdt::Header next = header();
  if (edit.deletes) {
    next.deleted_at = stamp;
    next.deleted.Merge(edit.deleted);
  } else {
    const crdt::Stamp era = std::max(edit.extent.highest_era, next.deleted_at);
    SetTimers(next, edit.extent,
              {view_.now_ms(), era, crdt::OrNoDeadline(edit.deadline_ms), stamp});
    DropIdleTimers(next, edit.extent, stamp, view_.now_ms());
  }
  return {{}, stamp, Encode(next), 0, {}, true};
}

std::optional<crdt::CellWrite> MissingCover(const KeyView& view, const crdt::Row& before,
                                            const crdt::Row& after) {
  crdt::Row marked = before;
  std::erase_if(marked.versions, [&](const auto& one) { return !view.IsMarked(Kind::kMap, one); });
  const crdt::Cell observed = crdt::CellOf(marked);
  const CellState left = view.ReadCell(Kind::kMap, after);
  if (left.top == nullptr || left.cell.n0 >= observed.n) return std::nullopt;
  return crdt::CellWrite{0, observed, true};
}

std::optional<crdt::Fold> MissingFoldDelete(const KeyView& view, const crdt::Row& before,
                                            const crdt::Row& after) {
  const std::uint64_t deleted = view.ReadFold(Kind::kMap, before).deleted;
  if (view.ReadFold(Kind::kMap, after).deleted >= deleted) return std::nullopt;
  return crdt::Fold{.deleted = deleted};
}

}  // namespace meridian::types
