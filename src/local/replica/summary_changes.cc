// The part of KeySummaries that follows the changes of rows, and rehearses the reads for that.

#include <algorithm>

#include "base/fail_stop.h"
#include "crdt/kind_traits.h"
#include "local/replica/counter_sums.h"
#include "local/replica/key_summaries.h"
#include "types/counter.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowsFollowedMax = 1000;
constexpr std::size_t kRowsOfAShortSkim = 8;

int RowsIn(const crdt::Row& row) {
  return row.context.empty() ? 0 : 1;
}

// While a pass is under way, the index has only the rows before `next`.
std::optional<types::ElementRange> OverfullBucket(const std::optional<MemberIndex>& index,
                                                  const Bytes& next, ByteView element) {
  std::optional<types::ElementRange> range = index ? index->OverfullAt(element) : std::nullopt;
  if (range && !next.empty()) range->to = std::min(range->to, next);
  return range;
}

}  // namespace

void KeySummaries::SplitIfOverfull(const Bytes& collection, Kept& kept, ByteView element) {
  const auto range = OverfullBucket(kept.index, kept.next, element);
  if (!range) return;
  types::Tally bucket(kept.tally.view(), KindOfCollection(collection));
  MemberIndex parts(*range, options_.bucket_rows);
  const bool is_readable = Scan(collection, *range, [&](ByteView name, const crdt::Row& row) {
    parts.Append(name, bucket.Add(name, row));
    return true;
  });
  buckets_made_ += parts.buckets() - 1;
  is_readable ? kept.index->Split(std::move(parts)) : kept.index.reset();
}

bool KeySummaries::Follow(const Bytes& collection, Kept& kept, ByteView element,
                          const crdt::Row& before, const crdt::Row& after) {
  Advance(kept);
  if (crdt::KindOfLife(element)) {
    const crdt::PartitionKey partition = PartitionOf(collection);
    if (!log_.Holds(partition) || !kept.tally.SetHeader(after, log_.Seen(partition))) return false;
    if (kept.index && kept.tally.summary().count == 0) kept.index->HideAll();
    return true;
  }
  // A pass may be in the middle of a field. A score and a fold concern all of that field's cells.
  if (!kept.next.empty()) {
    if (element >= kept.next) return true;
    const bool needs_all =
        crdt::HasScores(crdt::KindOf(element)) || crdt::OwnerIn(element) == crdt::kFoldOwner;
    if (needs_all && types::EntryOf(element) == types::EntryOf(kept.next)) return false;
  }
  SplitIfOverfull(collection, kept, element);
  // A list that was lost since the rehearsal leaves rows to be read that may not be in memory.
  const bool is_by_list = kept.tally.summary().has_cells && HasList(collection, element);
  if (!is_by_list && !kept.by_list.empty() &&
      kept.by_list.contains(Bytes(types::EntryOf(element)))) {
    return false;
  }
  bool is_readable = true;
  const auto scan = [&](types::ElementRange range, const types::RowVisitor& visit) {
    if (!kept.next.empty()) range.to = std::min(range.to, kept.next);
    if (range.from >= range.to) return;
    is_readable &= is_by_list ? ScanLive(collection, range, visit) : Scan(collection, range, visit);
  };
  const std::optional<int> change = kept.tally.Replace(element, before, after, scan);
  if (change && kept.index) kept.index->Change(element, RowsIn(after) - RowsIn(before), *change);
  return change && is_readable;
}

// A change of the fold may show any cell again.
bool KeySummaries::HasList(const Bytes& collection, ByteView element) const {
  return crdt::OwnerIn(element) != crdt::kFoldOwner &&
         sums_.LiveCellsOf(RowOfCollection(collection, types::EntryOf(element))) != nullptr;
}

std::size_t KeySummaries::RehearseRows(const Bytes& collection, const types::ElementRange& range) {
  const ReadAhead read{Column::kData, RowOfCollection(collection, range.from),
                       RowOfCollection(collection, range.to), kRowsFollowedMax};
  if (!rehearsed_.empty() && rehearsed_.contains(read.from + read.to)) return 0;
  std::size_t rows = 0;
  OrStop(Skim(turn_, read, [&](const Entry&) { ++rows; }));
  if (rows > kRowsOfAShortSkim && !turn_.HasMissed()) rehearsed_.insert(read.from + read.to);
  return rows;
}

void KeySummaries::RehearseByList(const Bytes& collection, ByteView entry) {
  const Bytes cells = RowOfCollection(collection, types::CellsOf(entry).from);
  if (rehearsed_.contains(cells)) return;
  std::size_t rows = 0;
  ScanLive(collection, types::RowsOf(KindOfCollection(collection), entry),
           [&](ByteView, const crdt::Row&) { return rows++ <= kRowsFollowedMax; });
  if (!turn_.HasMissed()) rehearsed_.insert(cells);
}

void KeySummaries::RehearseChange(ByteView storage_key) {
  if (!has_stored_ && kept_.empty()) return;
  const Bytes collection = CollectionOf(storage_key);
  const auto at = collection.empty() ? kept_.end() : Find(collection);
  const ByteView element = crdt::ElementOf(storage_key);
  if (at == kept_.end() || crdt::KindOfLife(element)) return;
  Kept& kept = at->second;
  if (const auto range = OverfullBucket(kept.index, kept.next, element))
    RehearseRows(collection, *range);
  const ByteView entry = types::EntryOf(element);
  if (entry == element && !kept.tally.summary().has_cells) return;
  if (HasList(collection, element)) {
    kept.by_list.emplace(entry);
    return RehearseByList(collection, entry);
  }
  const bool was_by_list = kept.by_list.erase(Bytes(entry)) != 0;
  const crdt::Kind kind = KindOfCollection(collection);
  // A tally reads no further than another visible cell. A second change in the turn may delete
  // that.
  bool has_other_cell = false;
  if (!crdt::HasScores(kind) && crdt::OwnerIn(element) != crdt::kFoldOwner &&
      rehearsed_.insert(RowOfCollection(collection, entry)).second) {
    types::KeyView view = kept.tally.view();
    view.SetNow(NowMs());
    std::size_t rows = 0;
    Scan(collection, types::RowsOf(kind, entry), [&](ByteView name, const crdt::Row& row) {
      has_other_cell = view.Add(name, row) && name != element && name != entry;
      return !has_other_cell && ++rows < kRowsOfAShortSkim;
    });
  }
  if (has_other_cell && !was_by_list) return;
  const std::size_t rows = RehearseRows(collection, types::RowsOf(kind, entry));
  // Counting the field's cells also lists the live ones, which spares later changes this read.
  if (rows > options_.small_rows && entry != element && types::CounterTally::Suits(kind)) {
    sums_.Count(RowOfCollection(collection, entry));
  }
}

void KeySummaries::OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after) {
  if (!has_stored_ && kept_.empty()) return;
  const Bytes collection = CollectionOf(storage_key);
  const auto at = collection.empty() ? kept_.end() : Find(collection);
  if (at == kept_.end()) return;
  Kept& kept = at->second;
  if (!Follow(collection, kept, crdt::ElementOf(storage_key), before, after))
    return Drop(collection);
  IndexScores(kept);
  if (!kept.next.empty()) return;
  if (kept.tally.summary().rows <= options_.small_rows / 2) return Drop(collection);
  dirty_.insert(collection);
}

void KeySummaries::OnErase(const Bytes& storage_key) {
  if (!has_stored_ && kept_.empty()) return;
  const Bytes collection = CollectionOf(storage_key);
  if (collection.empty() || Find(collection) == kept_.end()) return;
  const auto stored = OrStop(turn_.Get(Column::kData, storage_key));
  const Result<crdt::Row> row = stored ? crdt::DecodeRow(*stored) : crdt::Row{};
  const auto has_value = [](const crdt::Version& version) { return version.value.has_value(); };
  if (!row || std::ranges::any_of(row->versions, has_value)) return Drop(collection);
  OnChange(storage_key, *row, {});
}

void KeySummaries::OnRepair(ByteView storage_key) {
  const Bytes collection = CollectionOf(storage_key);
  if (!collection.empty() && Find(collection) != kept_.end()) Drop(collection);
}

}  // namespace meridian::local
