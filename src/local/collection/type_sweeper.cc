#include "local/collection/type_sweeper.h"

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/types/counter.h"
#include "local/collection/life_sweep.h"
#include "local/collection/loser_sweeper.h"

namespace meridian::local {
namespace {

constexpr std::size_t kCellsLookedAt = 100;  // of more, a pass finds out

// The storage keys of all that a counter or a life is about: from the first, before the second.
std::pair<Bytes, Bytes> SweptRange(const crdt::RowKey& key) {
  if (const std::optional<crdt::Kind> kind = crdt::KindOfLife(key.element)) {
    return {StorageKey(key.With(crdt::FirstOf(*kind))), StorageKey(key.With(crdt::EndOf(*kind)))};
  }
  return {StorageKey(key) + '\0', StorageKey(key) + '\xff'};
}

// A move would have to copy what a sweep writes, and would hold its clients meanwhile.
bool IsHeldForMove(const topology::Ring& ring, const crdt::RowKey& key) {
  const DatabaseRouting* const routing = ring.routing().Of(key.space);
  return routing != nullptr && routing->is_held && routing->IsMoving(key.key);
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
         !noted_.contains(storage_key);
}

void TypeSweeper::OnCell(const Bytes& storage_key) {
  const std::optional<crdt::Element> name = crdt::ParseElement(crdt::ElementOf(storage_key));
  if (!name || crdt::GenerationOf(name->owner) == 0) return;
  Bytes counter = storage_key.substr(0, storage_key.size() - name->owner.size());
  if (MayNote(counter) && !resting_.contains(counter)) counters_.insert(std::move(counter));
}

void TypeSweeper::EndRest(Moment now) {
  if (now.monotonic < rest_ends_) return;
  resting_.clear();
  swept_until_.clear();
}

bool TypeSweeper::SweepFor(const crdt::RowKey& life, std::uint64_t due_ms) {
  const Bytes storage_key = StorageKey(life);
  const auto swept = swept_until_.find(storage_key);
  if (swept != swept_until_.end() && swept->second >= due_ms) return false;
  if (!MayNote(storage_key)) return true;
  const auto is_everywhere = [this, partition = PartitionOf(storage_key)](const crdt::Dot& dot) {
    return replica_.log().SettledOf(partition).seen.Contains(dot);
  };
  Await({life, std::make_unique<LifeSweep>(*crdt::KindOfLife(life.element), is_everywhere)});
  return true;
}

std::uint64_t TypeSweeper::ExpiredIn(const crdt::RowKey& key, const crdt::Row& row,
                                     std::uint64_t by_ms) {
  const auto carries_past = [&](const crdt::Version& version) {
    return crdt::OrNoDeadline(version.lineage.deadline_ms) <= by_ms;
  };
  if (std::ranges::none_of(row.versions, carries_past)) return 0;
  const crdt::Header header = crdt::HeaderOf(
      replica_.Read(key.With(crdt::LifeElement(crdt::KindOf(key.element))), key.token()));
  std::uint64_t last_ms = 0;
  for (const crdt::Version& version : row.versions) {
    const std::uint64_t deadline_ms = header.DeadlineOf(version.stamp, version.lineage);
    if (version.value && deadline_ms <= by_ms) last_ms = std::max(last_ms, deadline_ms);
  }
  return last_ms;
}

void TypeSweeper::OnRow(Moment now, const Bytes& storage_key, const crdt::Row& row) {
  EndRest(now);
  if (crdt::ElementOf(storage_key).empty() || !IsSweeper(replica_.ring(), PartitionOf(storage_key)))
    return;
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const std::uint64_t now_ms = EpochMilliseconds(now.wall);
  if (!crdt::KindOfLife(key.element)) {
    const std::uint64_t due_ms = ExpiredIn(key, row, now_ms);
    if (due_ms != 0) SweepIfOverdue(key.With(crdt::LifeElement(crdt::KindOf(key.element))), due_ms);
    return;
  }
  std::uint64_t due_ms = 0;
  for (const std::uint64_t instant : crdt::DueInstantsOf(row)) {
    if (instant <= now_ms) due_ms = instant;
  }
  for (const crdt::Version& version : row.versions) {
    if (!version.HasClientValue()) continue;  // The rest are lives of format 2.
    due_ms = std::max(due_ms, crdt::LifeOf(row).HorizonAt(now_ms));
    if (version.HasExpired(now_ms)) due_ms = std::max(due_ms, version.expires_ms);
  }
  if (due_ms != 0) SweepIfOverdue(key, due_ms);
}

// This node's clock may be ahead. A second pass is in vain until the slowest clock is there too.
void TypeSweeper::SweepIfOverdue(const crdt::RowKey& life, std::uint64_t due_ms) {
  const Bytes storage_key = StorageKey(life);
  const bool is_early = replica_.log().PassedMs(PartitionOf(storage_key)) < due_ms;
  if (!is_early || !swept_until_.contains(storage_key)) SweepFor(life, due_ms);
}

// Only the sweeper keeps such notes. If another node becomes it, the scrubber finds what is
// overdue.
bool TypeSweeper::OnDue(Moment now, const Bytes& storage_key, const crdt::Row& row,
                        std::uint64_t due_ms) {
  if (!IsSweeper(replica_.ring(), PartitionOf(storage_key))) return true;
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  EndRest(now);
  if (crdt::KindOfLife(key.element)) {
    if (!std::ranges::binary_search(crdt::DueInstantsOf(row), due_ms)) return true;
    return !SweepFor(key, due_ms) && !resting_.contains(storage_key);
  }
  const crdt::RowKey life = key.With(crdt::LifeElement(crdt::KindOf(key.element)));
  return ExpiredIn(key, row, due_ms) == 0 || !SweepFor(life, due_ms);
}

// Most counters have few cells, and cost no line.
void TypeSweeper::LookAtCounter(const Bytes& storage_key) {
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
        is_due = ++rows == kCellsLookedAt ||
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
  const auto fold =
      crdt::KindOfLife(key.element)
          ? crdt::Row{}
          : replica_.TryRead(key.With(key.element + Bytes(crdt::kFoldOwner)), key.token());
  const auto field =
      crdt::HasValues(crdt::KindOf(key.element)) ? replica_.TryRead(key, key.token()) : crdt::Row{};
  if (!life || !fold || !field) return std::nullopt;
  return Sweep::Held{*life, *fold, *field};
}

void TypeSweeper::Await(Task task) {
  const std::optional<Sweep::Held> held = HeldOf(task);
  if (!held) return;
  task.sweep->Await(*held);
  task.after = lines_.begun();
  const crdt::PartitionKey partition = PartitionOf(*noted_.insert(StorageKey(task.key)).first);
  task.line.passed_ms = replica_.log().PassedMs(partition);  // The line should prove as much.
  lines_.Want(partition);
  awaiting_[partition].push_back(std::move(task));
}

void TypeSweeper::OnLine(crdt::PartitionKey key, Line line) {
  std::deque<Task>& tasks = awaiting_[key];
  for (; !tasks.empty() && tasks.front().after < line.number; tasks.pop_front()) {
    Task& task = tasks.front();
    // A clock has stepped back. What is due by the cut would be swept in vain until it is there
    // again, so the key rests after this pass.
    if (line.passed_ms < task.line.passed_ms && crdt::KindOfLife(task.key.element) &&
        resting_.size() < options_.noted_most) {
      if (resting_.empty() && swept_until_.empty()) rest_ends_ = next_ + options_.rest;
      resting_.insert(StorageKey(task.key));
      swept_until_[StorageKey(task.key)] = task.line.passed_ms;
    }
    task.line = line;
    ready_.push_back(std::move(task));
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
  auto counter = counters_.begin();
  for (std::size_t i = 0; i < options_.rows_at_once && counter != counters_.end(); ++i) {
    const auto at = counter++;
    if (IsInMemory(OrStop(crdt::ParseStorageKey(*at)), {}, kCellsLookedAt)) {
      LookAtCounter(counters_.extract(at).value());
    }
  }
  if (replica_.IsReadOnly() || coordinator_.IsBusy()) return;
  std::deque<Task> cold;
  for (std::size_t budget = options_.rows_at_once; budget > 1 && !ready_.empty();) {
    Task task = std::move(ready_.front());
    ready_.pop_front();
    --budget;
    if (IsHeldForMove(replica_.ring(), task.key)) {
      ready_.push_back(std::move(task));
    } else if (IsInMemory(task.key, task.from, budget)) {
      Step(now, std::move(task), budget);
    } else {
      cold.push_front(std::move(task));
    }
  }
  for (Task& task : cold) ready_.push_front(std::move(task));
}

bool TypeSweeper::IsInMemory(const crdt::RowKey& key, const Bytes& from, std::size_t rows) {
  const auto skim = [&] {
    const auto [first, end] = SweptRange(key);
    replica_.RehearseHeader(StorageKey(key));
    if (!crdt::KindOfLife(key.element)) {
      replica_.RehearseRead(key.With(key.element + Bytes(crdt::kFoldOwner)));
      if (crdt::HasValues(crdt::KindOf(key.element))) replica_.RehearseRead(key);
    }
    OrStop(Skim(turn_, {Column::kData, std::max(first, from), end, rows}));
  };
  return gate_.Try(turn_, skim, rows + 1);
}

void TypeSweeper::Step(Moment now, Task task, std::size_t& budget) {
  auto noted = noted_.extract(StorageKey(task.key));
  if (!IsSweeper(replica_.ring(), PartitionOf(noted.value())) || !coordinator_.MayRun(task.key))
    return;
  const std::optional<Sweep::Held> held = HeldOf(task);
  if (!held) return;
  task.from.empty() ? task.sweep->Begin(task.line, *held) : task.sweep->Resume(*held);
  Sweep::Writes writes;
  if (!ReadOn(task, budget, writes)) return;
  const bool wants_line = task.from.empty() && task.sweep->End(*held, writes);
  Write(now, task, std::move(writes));
  if (wants_line) return Await(std::move(task));
  if (!task.from.empty()) {
    noted_.insert(std::move(noted));
    ready_.push_back(std::move(task));
    return;
  }
  if (resting_.empty() && swept_until_.empty()) rest_ends_ = now.monotonic + options_.rest;
  if (task.sweep->MustRest() && resting_.size() < options_.noted_most)
    resting_.insert(noted.value());
  if (!crdt::KindOfLife(task.key.element)) return;
  if (swept_until_.size() >= options_.noted_most) swept_until_.clear();
  std::uint64_t& swept_ms = swept_until_[std::move(noted.value())];
  swept_ms = std::max(swept_ms, task.line.passed_ms);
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
    if (!order.only.empty()) ++erased_;
    Put(now, std::move(order));
  }
}

void TypeSweeper::Put(Moment now, PutOrder order) {
  order.w = replica_.ring().ListOf(PartitionOf(StorageKey(order.key)))->primaries / 2 + 1;
  order.timeout = std::chrono::seconds(5);
  order.sloppy = false;
  coordinator_.Put(now, std::move(order));
}

void TypeSweeper::Describe(Moment, api::Report& report) const {
  report.Show({"lines", "sweeps_waiting"}, waiting());
  report.Show({"lines", "rows_swept"}, erased_);
  report.Gauge("sweeps_waiting",
               "Counters that await compaction, and expired sets, maps and counters.", waiting());
  report.Counter("rows_swept_total", "Rows deleted by counter compaction or expiry.", erased_);
}

}  // namespace meridian::local
