#include "local/collection/type_sweeper.h"

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/types/counter.h"
#include "local/collection/life_sweep.h"
#include "local/collection/loser_sweeper.h"

namespace meridian::local {
namespace {

// The storage keys of all that a counter or a life is about: from the first, before the second.
std::pair<Bytes, Bytes> SweptRange(const crdt::RowKey& key) {
  if (const std::optional<crdt::Kind> kind = crdt::KindOfLife(key.element)) {
    return {StorageKey(key.With(crdt::FirstOf(*kind))), StorageKey(key.With(crdt::EndOf(*kind)))};
  }
  return {StorageKey(key) + '\0', StorageKey(key) + '\xff'};
}

}  // namespace

TypeSweeper::TypeSweeper(Turn& turn, Replica& replica, Coordinator& coordinator, Lines& lines,
                         TypeSweeperOptions options)
    : turn_(turn), replica_(replica), coordinator_(coordinator), lines_(lines), options_(options) {
  lines_.Watch([this](crdt::PartitionKey key, Line line) { OnLine(key, line); });
  replica_.WatchNewRows([this](const Bytes& storage_key) { OnCell(storage_key); });
}

crdt::PartitionKey TypeSweeper::PartitionOf(ByteView storage_key) const {
  return replica_.ring().PartitionOfToken({ReadBigEndian<std::uint16_t>(storage_key)},
                                          {ReadBigEndian<std::uint64_t>(storage_key.substr(2))});
}

bool TypeSweeper::MayNote(const Bytes& storage_key) const {
  return waiting() < options_.noted_most && IsSweeper(replica_.ring(), PartitionOf(storage_key)) &&
         !noted_.contains(storage_key) && !resting_.contains(storage_key);
}

void TypeSweeper::OnCell(const Bytes& storage_key) {
  const std::optional<crdt::Element> name = crdt::ParseElement(crdt::ElementOf(storage_key));
  if (!name || crdt::GenerationOf(name->owner) == 0) return;
  Bytes counter = storage_key.substr(0, storage_key.size() - name->owner.size());
  if (MayNote(counter)) counters_.insert(std::move(counter));
}

void TypeSweeper::OnLife(Moment now, const Bytes& storage_key, const crdt::Row& row) {
  const std::optional<crdt::Kind> kind = crdt::KindOfLife(crdt::ElementOf(storage_key));
  if (now.monotonic >= rest_ends_) resting_.clear();
  if (!kind || !MayNote(storage_key)) return;
  if (std::ranges::none_of(row.versions, [](const auto& one) { return one.value.has_value(); }))
    return;
  const crdt::Life life = crdt::LifeOf(row);
  if (life.ended_ms.empty() && life.EndAt(EpochMilliseconds(now.wall)) != 0) return;
  Await({OrStop(crdt::ParseStorageKey(storage_key)), std::make_unique<LifeSweep>(*kind)});
}

// Most counters have few cells, and cost no line.
void TypeSweeper::LookAtCounter(const Bytes& storage_key) {
  constexpr std::size_t kRowsLookedAt = 100;  // of more, a pass finds out
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const crdt::Fold fold =
      crdt::FoldOf(replica_.Read(key.With(key.element + Bytes(crdt::kFoldOwner)), key.token()));
  std::size_t rows = 0;
  std::size_t foldable = 0;
  bool is_due = false;
  OrStop(
      turn_.Scan(Column::kData, storage_key + '\0', storage_key + '\xff', [&](const Entry& entry) {
        const std::uint64_t generation = crdt::GenerationOf(entry.key.substr(storage_key.size()));
        const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
        const bool counts = generation != 0 && row && crdt::CellOf(*row).n != 0;
        is_due = ++rows == kRowsLookedAt ||
                 (counts && (fold.Refuses(generation) || ++foldable >= options_.folds.cells_least));
        return !is_due;
      }));
  if (is_due && MayNote(storage_key))
    Await({key, std::make_unique<FoldSweep>(key.element, options_.folds)});
}

std::optional<Sweep::Held> TypeSweeper::HeldOf(const Task& task) {
  const crdt::RowKey& key = task.key;
  const crdt::Kind kind = crdt::KindOfLife(key.element).value_or(crdt::KindOf(key.element));
  const auto life = replica_.TryRead(key.With(crdt::LifeElement(kind)), key.token());
  const auto fold = replica_.TryRead(key.With(key.element + Bytes(crdt::kFoldOwner)), key.token());
  if (!life || !fold) return std::nullopt;
  return Sweep::Held{*life, crdt::FoldOf(*fold)};
}

void TypeSweeper::Await(Task task) {
  const std::optional<Sweep::Held> held = HeldOf(task);
  if (!held) return;
  task.sweep->Await(*held);
  task.after = lines_.begun();
  const crdt::PartitionKey partition = PartitionOf(*noted_.insert(StorageKey(task.key)).first);
  lines_.Want(partition);
  awaiting_[partition].push_back(std::move(task));
}

void TypeSweeper::OnLine(crdt::PartitionKey key, Line line) {
  std::deque<Task>& tasks = awaiting_[key];
  for (; !tasks.empty() && tasks.front().after < line.number; tasks.pop_front()) {
    tasks.front().line = line;
    ready_.push_back(std::move(tasks.front()));
  }
}

void TypeSweeper::FollowView(Moment) {
  std::erase_if(awaiting_, [&](const auto& one) {
    if (IsSweeper(replica_.ring(), one.first)) return false;
    for (const Task& task : one.second) noted_.erase(StorageKey(task.key));
    return true;
  });
}

void TypeSweeper::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_ = now.monotonic + options_.interval;
  for (std::size_t i = 0; i < options_.rows_at_once && !counters_.empty(); ++i) {
    LookAtCounter(counters_.extract(counters_.begin()).value());
  }
  constexpr std::size_t kBusy = 1000;  // requests in flight: those of clients come first
  if (replica_.IsReadOnly() || coordinator_.in_flight() > kBusy) return;
  for (std::size_t budget = options_.rows_at_once; budget > 1 && !ready_.empty();) {
    Task task = std::move(ready_.front());
    ready_.pop_front();
    Step(now, std::move(task), --budget);
  }
}

void TypeSweeper::Step(Moment now, Task task, std::size_t& budget) {
  auto noted = noted_.extract(StorageKey(task.key));
  if (!IsSweeper(replica_.ring(), PartitionOf(noted.value())) || !coordinator_.MayRun(task.key))
    return;
  const std::optional<Sweep::Held> held = HeldOf(task);
  if (!held) return;
  if (task.from.empty()) task.sweep->Begin(task.line, *held);
  Sweep::Writes writes;
  if (!ReadOn(task, budget, writes)) return;
  const bool wants_line = task.from.empty() && task.sweep->End(*held, writes);
  Write(now, task, std::move(writes));
  if (wants_line) return Await(std::move(task));
  if (!task.from.empty()) {
    noted_.insert(std::move(noted));
    ready_.push_back(std::move(task));
  } else if (task.sweep->MustRest() && resting_.size() < options_.noted_most) {
    if (resting_.empty()) rest_ends_ = now.monotonic + options_.rest;
    resting_.insert(std::move(noted));
  }
}

bool TypeSweeper::ReadOn(Task& task, std::size_t& budget, Sweep::Writes& writes) {
  const auto [first, end] = SweptRange(task.key);
  const Bytes from = std::max(first, std::exchange(task.from, {}));
  bool is_readable = true;
  OrStop(turn_.Scan(Column::kData, from, end, [&](const Entry& entry) {
    if (budget == 0) {
      task.from = entry.key;
      return false;
    }
    --budget;
    const std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
    if (row) task.sweep->OnRow(crdt::ElementOf(entry.key), *row, writes);
    return is_readable = row.has_value();
  }));
  return is_readable;
}

// Nobody waits for them: the next pass sees what is left to do.
void TypeSweeper::Write(Moment now, const Task& task, Sweep::Writes writes) {
  for (PutOrder& order : writes) {
    order.key = task.key.With(std::move(order.key.element));
    order.w = replica_.ring().ListOf(PartitionOf(StorageKey(task.key)))->primaries / 2 + 1;
    order.timeout = std::chrono::seconds(5);
    order.sloppy = false;
    if (!order.only.empty()) ++erased_;
    coordinator_.Put(now, std::move(order));
  }
}

void TypeSweeper::Describe(Moment, api::Report& report) const {
  report.Show({"lines", "sweeps_waiting"}, waiting());
  report.Show({"lines", "rows_swept"}, erased_);
  report.Gauge("sweeps_waiting",
               "Counters to be folded, and sets, maps and counters that have ended.", waiting());
  report.Counter("rows_swept_total",
                 "Rows that were deleted because they were folded or had ended.", erased_);
}

}  // namespace meridian::local
