#include "local/collection/timer_sweeper.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "crdt/types/counter.h"
#include "crdt/types/header.h"
#include "crdt/types/lww_register.h"
#include "local/collection/loser_sweeper.h"
#include "types/counter.h"

namespace meridian::local {
namespace {

constexpr std::size_t kTimedRowsNotedMax = 100'000;
constexpr std::size_t kTimedRowsAtOnce = 200;
constexpr std::size_t kCellsReadAtOnce = 4000;
constexpr std::size_t kCellsDeletedAtOnce = 100;
constexpr Duration kBetweenTimerSweeps = std::chrono::milliseconds(20);

}  // namespace

std::uint64_t EndOfTimedRow(const crdt::Row& row) {
  const crdt::Version* const winner = crdt::LwwRegister::WinnerOf(row);
  if (winner != nullptr) return crdt::OrNoDeadline(crdt::ExpiryOf(row, *winner));
  const std::vector<std::uint64_t> instants = crdt::DueInstantsOf(row);
  return instants.empty() ? crdt::kLongAgo : instants.back();
}

// A field's timers matter to its cells even if it has no value. One without a deadline does not.
std::uint64_t TimerSweeper::EndOf(ByteView element, const crdt::Row& row) {
  if (element.empty()) return EndOfTimedRow(row);
  const crdt::Version* const winner = crdt::LwwRegister::WinnerOf(row);
  std::uint64_t end_ms = winner == nullptr ? crdt::kLongAgo : EndOfTimedRow(row);
  const crdt::Header header = crdt::TimersOf(row);
  for (const crdt::Timer& timer : header.timers)
    end_ms = std::max(end_ms, crdt::OrZero(timer.deadline_ms));
  return end_ms;
}

crdt::PartitionKey TimerSweeper::PartitionOf(const crdt::RowKey& key) const {
  return replica_.ring().PartitionOfToken(key.placement, key.token());
}

bool TimerSweeper::IsSettled(const crdt::RowKey& key, const crdt::Row& row) const {
  const PartitionLog::Settled& settled = replica_.log().SettledOf(PartitionOf(key));
  const auto is_everywhere = [&](const crdt::Version& one) {
    return settled.seen.Contains(one.dot);
  };
  return std::max(EndOf(key.element, row), EpochMilliseconds(row.MaxStamp().wall())) <
             settled.passed_ms &&
         std::ranges::all_of(row.versions, is_everywhere);
}

bool TimerSweeper::OnRow(const Bytes& storage_key, const crdt::Row& row) {
  const ByteView element = crdt::ElementOf(storage_key);
  if (crdt::KindOfLife(element) || !crdt::HasTimers(row)) return false;
  crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const crdt::PartitionKey partition = PartitionOf(key);
  const std::uint64_t passed_ms = replica_.log().PassedMs(partition);
  if (EndOf(element, row) >= passed_ms) return false;
  if (!IsSweeper(replica_.ring(), partition)) return true;
  if (IsSettled(key, row)) {
    if (noted_.size() < kTimedRowsNotedMax) noted_.insert(std::move(key));
  } else if (EpochMilliseconds(row.MaxStamp().wall()) < passed_ms) {
    lines_.WantForExpiry(partition);
  }
  return true;
}

void TimerSweeper::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_ = now.monotonic + kBetweenTimerSweeps;
  if (replica_.IsReadOnly() || coordinator_.IsBusy()) return;
  auto next = noted_.begin();
  std::size_t cells_read = 0;
  for (std::size_t i = 0;
       i < kTimedRowsAtOnce && cells_read < kCellsReadAtOnce && next != noted_.end(); ++i) {
    const auto at = next++;
    std::vector<StoredRow> cells;
    const auto read = [&] {
      replica_.RehearseRead(*at);
      if (at->element.empty()) return;
      replica_.RehearseRead(at->With(crdt::LifeElement(crdt::KindOf(at->element))));
      cells = OpenCellsOf(*at, cells_read);
    };
    if (gate_.Try(replica_.turn(), read)) Sweep(now, noted_.extract(at).value(), cells);
  }
}

std::vector<StoredRow> TimerSweeper::OpenCellsOf(const crdt::RowKey& field,
                                                 std::size_t& cells_read) {
  if (!replica_.log().Holds(PartitionOf(field))) return {};
  const SeenSnapshot& settled = replica_.log().SettledOf(PartitionOf(field)).seen;
  const auto is_everywhere = [&](const crdt::Version& one) { return settled.Contains(one.dot); };
  const types::ElementRange range = types::CellsOf(field.element);
  std::vector<StoredRow> cells;
  std::size_t rows = 0;
  const auto take = [&](const Entry& entry) {
    const ByteView element = crdt::ElementOf(entry.key);
    const std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
    if (!row || ++rows > kCellsReadAtOnce) {
      cells.push_back({});  // It stands for the cells that are not known.
      return false;
    }
    const bool is_fold = crdt::OwnerIn(element) == crdt::kFoldOwner;
    if (is_fold || crdt::CellOf(*row).IsLive() ||
        !std::ranges::all_of(row->versions, is_everywhere))
      cells.push_back({Bytes(element), *row});
    return true;
  };
  replica_.ScanRows(StorageKey(field.With(range.from)), StorageKey(field.With(range.to)), take);
  cells_read += rows;
  return cells;
}

bool TimerSweeper::SweepCells(Moment now, const crdt::RowKey& field, const crdt::Row& row,
                              const std::vector<StoredRow>& cells) {
  const PartitionLog::Settled& settled = replica_.log().SettledOf(PartitionOf(field));
  const auto is_everywhere = [&](const crdt::Version& one) {
    return settled.seen.Contains(one.dot);
  };
  types::KeyView view(crdt::Policy::kLww, settled.passed_ms);
  const crdt::Kind kind = crdt::KindOf(field.element);
  view.SetHeader(kind, replica_.Read(field.With(crdt::LifeElement(kind)), field.token()));
  view.Add(field.element, row);
  bool is_needed = false;
  std::size_t deleted = 0;
  for (const auto& [element, cell] : cells) {
    if (element.empty() || deleted == kCellsDeletedAtOnce) return true;
    view.Add(element, cell);
    if (view.contents().empty()) {
      is_needed |= !std::ranges::all_of(cell.versions, is_everywhere);
      continue;
    }
    if (crdt::OrNoDeadline(view.contents().front().own_expiry_ms) > view.now_ms()) continue;
    PutOrder order;
    order.key = field.With(element);
    if (crdt::OwnerIn(element) == crdt::kFoldOwner) {
      order.edit = crdt::Fold{.deleted = crdt::FoldOf(cell).folded};
    } else {
      order.edit = CellEdit{{0, crdt::CellOf(cell), true}, CellEdit::Target::kExact};
    }
    Write(now, std::move(order));
    ++deleted;
  }
  return is_needed || deleted != 0;
}

void TimerSweeper::Sweep(Moment now, const crdt::RowKey& key, const std::vector<StoredRow>& cells) {
  const crdt::PartitionKey partition = PartitionOf(key);
  if (!IsSweeper(replica_.ring(), partition) || !replica_.log().Holds(partition)) return;
  const crdt::Row row = replica_.Read(key, key.token());
  if (!coordinator_.MayRun(key) || !crdt::HasTimers(row) || !IsSettled(key, row)) return;
  if (!cells.empty() && SweepCells(now, key, row, cells)) return lines_.WantForExpiry(partition);
  PutOrder order;
  order.key = key;
  for (const crdt::Version& version : row.versions) order.only.push_back(version.dot);
  Write(now, std::move(order));
}

void TimerSweeper::Write(Moment now, PutOrder order) {
  order.w = replica_.ring().ListOf(PartitionOf(order.key))->primaries / 2 + 1;
  order.timeout = std::chrono::seconds(5);
  order.sloppy = false;
  coordinator_.Put(now, std::move(order));
}

}  // namespace meridian::local
