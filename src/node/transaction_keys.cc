#include "node/transaction_keys.h"

#include <algorithm>
#include <utility>

#include "types/writes.h"

namespace meridian::node {
namespace {

// The first read of a key brings about so many rows, so these cost nothing more.
constexpr std::size_t kRowsAtHand = 6;
// A delete looks for counters in a map that is up to so many times as large as a small one.
constexpr std::size_t kSmallKeysSearched = 8;
constexpr std::size_t kDrawsMax = 1000;
constexpr std::size_t kDrawsBeforeDoubt = 16;

}  // namespace

types::KeyView TransactionKeys::ViewOf(const crdt::RowKey& key, Kind kind) {
  types::KeyView view(policy_, now_ms_);
  const bool is_value = kind == Kind::kRegister;
  const Bytes element = is_value ? Bytes() : crdt::LifeElement(kind);
  rows_.Scan(key.With(element), element + '\0', [&](ByteView, const crdt::Row& row) {
    view.SetHeader(kind, is_value ? crdt::TimersOf(row) : crdt::HeaderOf(row));
    return false;
  });
  return view;
}

bool TransactionKeys::HasElements(const crdt::RowKey& key) {
  bool has = false;
  rows_.Scan(key.With(Bytes(1, '\0')), "\xff", [&](ByteView, const crdt::Row&) {
    has = true;
    return false;
  });
  return has;
}

std::size_t TransactionKeys::SmallRows() const {
  return rows_.copy() == nullptr ? SIZE_MAX : rows_.copy()->stored().options().small_rows;
}

bool TransactionKeys::ReadInto(types::Tally& tally, const crdt::RowKey& key, Kind kind,
                               std::size_t rows_max, bool until_visible) {
  bool is_complete = true;
  rows_.Scan(key.With(crdt::FirstOf(kind)), crdt::EndOf(kind),
             [&](ByteView element, const crdt::Row& row) {
               const types::Summary& so_far = tally.summary();
               is_complete = so_far.rows < rows_max && !(until_visible && so_far.count != 0);
               if (is_complete) tally.Add(element, row);
               return is_complete;
             });
  return is_complete;
}

// A summary can follow this run's writes only if it is fetched before the first of them.
TransactionKeys::Known& TransactionKeys::Open(const crdt::RowKey& key, Kind kind) {
  const auto [at, is_new] = known_.try_emplace({key.key, kind});
  Known& known = at->second;
  if (!is_new || rows_.copy() == nullptr) return known;
  const auto read = [&](std::size_t rows_max) {
    types::Tally tally(ViewOf(key, kind), kind);
    if (ReadInto(tally, key, kind, rows_max, false)) known.tally = std::move(tally);
  };
  read(std::min(kRowsAtHand, SmallRows()));
  if (!known.tally) known.tally = rows_.copy()->TallyOf(key, kind, local::SummaryNeed::kAny);
  if (!known.tally) read(SmallRows());
  if (known.tally) known.tally->AdvanceTo(now_ms_);
  return known;
}

TransactionKeys::Glanced TransactionKeys::Glance(const crdt::RowKey& key, Kind kind) {
  if (kind == Kind::kRegister)
    return {types::ExtentOfValue(rows_.Find(key.With({})), now_ms_), true};
  const Known* const known = crdt::IsCollection(kind) ? &Open(key, kind) : nullptr;
  if (known != nullptr && IsCurrent(*known)) return {known->tally->summary().ExtentOf(), true};
  types::Tally first(ViewOf(key, kind), kind);
  const bool is_complete =
      ReadInto(first, key, kind, known == nullptr ? SIZE_MAX : SmallRows(), known != nullptr);
  types::Extent extent = first.summary().ExtentOf();
  if (is_complete) return {extent, true};
  if (!extent.exists) {
    const types::Tally* const exact = Exact(key, kind);
    return {exact == nullptr ? extent : exact->summary().ExtentOf(), true};
  }
  if (!known->tally || !known->tally->KeepsExtentAt(now_ms_)) return {extent, false};
  extent.Merge(known->tally->summary().ExtentOf());
  return {extent, true};
}

const types::Tally* TransactionKeys::Exact(const crdt::RowKey& key, Kind kind) {
  Known& known = Open(key, kind);
  if (IsCurrent(known) || (known.tally && has_waited_)) return &*known.tally;
  if (rows_.copy() == nullptr || known.is_spoiled) {
    ReadInto(known.tally.emplace(ViewOf(key, kind), kind), key, kind, SIZE_MAX, false);
    return &*known.tally;
  }
  std::optional<types::Tally> counted =
      rows_.copy()->TallyOf(key, kind, local::SummaryNeed::kCurrent);
  if (!counted || known.has_written) {
    waits_ = true;
    return nullptr;
  }
  return &known.tally.emplace(*std::move(counted));
}

types::Extent TransactionKeys::ExtentOf(const crdt::RowKey& key, Kind kind) {
  const Glanced glanced = Glance(key, kind);
  const types::Tally* const exact = glanced.is_complete ? nullptr : Exact(key, kind);
  return exact == nullptr ? glanced.extent : exact->summary().ExtentOf();
}

std::uint64_t TransactionKeys::SizeOf(const crdt::RowKey& key, Kind kind) {
  const types::Tally* const exact = Exact(key, kind);
  return exact == nullptr ? 0 : exact->summary().count;
}

std::optional<std::uint64_t> TransactionKeys::PrintOfLarge(const crdt::RowKey& key, Kind kind) {
  if (rows_.copy() == nullptr) return std::nullopt;
  const types::Tally* const exact = Exact(key, kind);
  if (exact == nullptr) return 0;
  const types::Summary& summary = exact->summary();
  if (summary.rows <= SmallRows()) return std::nullopt;
  return summary.count == 0 ? 0 : summary.print + summary.count + summary.latest.packed;
}

const local::MemberIndex* TransactionKeys::IndexOf(const crdt::RowKey& key, Kind kind) {
  local::KeySummaries& stored = rows_.copy()->stored();
  const Bytes collection = local::CollectionOf(key, kind);
  if (stored.IndexOf(collection) == nullptr) {
    rows_.copy()->TallyOf(key, kind, local::SummaryNeed::kIndexed);
  }
  const local::MemberIndex* const index = stored.IndexOf(collection);
  waits_ = waits_ || index == nullptr;
  return index;
}

// The tally has the writes of the batch and of this run, relative to the index of the stored rows.
Ranking TransactionKeys::RankingOf(const crdt::RowKey& key) {
  const types::Tally* const tally = Exact(key, Kind::kSortedSet);
  if (tally == nullptr) return {};
  if (tally->scores().is_whole) return Ranking(tally->scores().added);
  local::KeySummaries& stored = rows_.copy()->stored();
  const Bytes collection = local::CollectionOf(key, Kind::kSortedSet);
  if (stored.ScoresOf(collection) == nullptr) {
    rows_.copy()->TallyOf(key, Kind::kSortedSet, local::SummaryNeed::kRanked);
    waits_ = waits_ || !IsCurrent(Open(key, Kind::kSortedSet));  // A new index is of the present.
  }
  const ScoreIndex* const index = stored.ScoresOf(collection);
  waits_ = waits_ || index == nullptr;
  return waits_ ? Ranking() : Ranking(*index, tally->scores());
}

std::set<Bytes> TransactionKeys::WrittenEntries(const crdt::RowKey& key, Kind kind) const {
  const crdt::RowKey first = key.With(crdt::FirstOf(kind));
  std::set<Bytes> entries;
  for (const Bytes& element : rows_.WrittenIn(first, crdt::EndOf(kind))) {
    entries.emplace(types::EntryOf(element));
  }
  for (const Bytes& storage_key :
       rows_.copy()->WrittenIn(StorageKey(first), StorageKey(key.With(crdt::EndOf(kind))))) {
    entries.emplace(types::EntryOf(crdt::ElementOf(storage_key)));
  }
  rows_.CountWork(entries.size() / 16);
  return entries;
}

bool TransactionKeys::IsVisible(const crdt::RowKey& key, Kind kind, const Bytes& entry) {
  types::KeyView view = ViewOf(key, kind);
  bool shows = false;
  rows_.Scan(key.With(entry), crdt::EndOfElement(entry),
             [&](ByteView element, const crdt::Row& row) {
               shows = view.Add(element, row);
               return !shows;
             });
  return shows;
}

std::optional<Bytes> TransactionKeys::EntryAt(const crdt::RowKey& key, Kind kind,
                                              std::uint64_t rank) {
  types::Tally tally(ViewOf(key, kind), kind);
  std::optional<Bytes> entry;
  rows_.Scan(key.With(crdt::FirstOf(kind)), crdt::EndOf(kind),
             [&](ByteView element, const crdt::Row& row) {
               if (tally.Add(element, row) && tally.summary().count > rank)
                 entry = types::EntryOf(element);
               return !entry;
             });
  return entry;
}

// The index knows the stored rows only. Entries that were written since are candidates of their
// own, and a candidate that is not visible is drawn again.
std::optional<Bytes> TransactionKeys::Draw(const crdt::RowKey& key, Kind kind, Random& random) {
  const std::uint64_t size = SizeOf(key, kind);
  if (size == 0) return std::nullopt;
  if (Open(key, kind).tally->summary().rows <= SmallRows())
    return EntryAt(key, kind, random.Below(size));
  const local::MemberIndex* const index = IndexOf(key, kind);
  if (index == nullptr) return std::nullopt;
  local::KeySummaries& stored = rows_.copy()->stored();
  const std::set<Bytes> written = WrittenEntries(key, kind);
  std::vector<Bytes> candidates(written.begin(), written.end());
  std::uint64_t ranks = index->visible();
  for (std::size_t draws = 0; draws < kDrawsMax && !rows_.IsTooLarge(); ++draws) {
    if (draws == kDrawsBeforeDoubt) {
      std::erase_if(candidates, [&](const Bytes& entry) { return !IsVisible(key, kind, entry); });
      if (candidates.size() >= size) ranks = 0;  // A mark has deleted all that is stored.
    }
    if (ranks + candidates.size() == 0) break;
    const std::uint64_t rank = random.Below(ranks + candidates.size());
    std::optional<Bytes> entry = rank >= ranks
                                     ? candidates[rank - ranks]
                                     : stored.EntryAt(local::CollectionOf(key, kind), rank);
    rows_.copy()->CountRows(stored.options().bucket_rows / 2);
    if (!entry || (rank < ranks && written.contains(*entry))) continue;
    if (IsVisible(key, kind, *entry)) return entry;
  }
  return std::nullopt;
}

void TransactionKeys::ScanVisible(const crdt::RowKey& key, Kind kind, types::ElementRange range,
                                  const types::RowVisitor& visit) {
  types::KeyView view = ViewOf(key, kind);
  std::size_t dead = 0;
  Bytes last_entry;
  rows_.Scan(key.With(std::exchange(range.from, {})), range.to,
             [&](ByteView element, const crdt::Row& row) {
               const ByteView entry = types::EntryOf(element);
               if (dead > SmallRows() && entry != last_entry) {
                 range.from = entry;
                 return false;
               }
               if (!view.Add(element, row)) {
                 ++dead;
                 last_entry = entry;
               } else {
                 dead = 0;
               }
               return visit(element, row);
             });
  const std::uint64_t size = range.from.empty() ? 0 : SizeOf(key, kind);
  if (size == 0) return;
  const local::MemberIndex* const index = IndexOf(key, kind);
  if (index == nullptr) return;
  const std::set<Bytes> written = WrittenEntries(key, kind);
  // The index does not know of a mark that has just deleted all that is stored.
  const auto is_visible = [&](const Bytes& entry) { return IsVisible(key, kind, entry); };
  const bool is_all_written =
      written.size() >= size && std::cmp_equal(std::ranges::count_if(written, is_visible), size);
  for (bool goes_on = true; goes_on && !rows_.IsTooLarge();) {
    std::optional<types::ElementRange> next;
    if (!is_all_written) next = index->NextVisible(range.from);
    const auto own = written.lower_bound(range.from);
    if (own != written.end() && (!next || *own < next->from)) next = types::RowsOf(kind, *own);
    if (!next || next->from >= range.to) return;
    rows_.Scan(
        key.With(next->from), std::min(next->to, range.to),
        [&](ByteView element, const crdt::Row& row) { return goes_on = visit(element, row); });
    range.from = std::move(next->to);
  }
}

void TransactionKeys::Write(const crdt::RowKey& key, crdt::Version version) {
  const std::optional<Kind> of_life = crdt::KindOfLife(key.element);
  const Kind kind = of_life.value_or(crdt::KindOf(key.element));
  Known* const known = crdt::IsCollection(kind) ? &Open(key, kind) : nullptr;
  if (known != nullptr) known->has_written = true;
  if (known != nullptr && known->tally) {
    const crdt::Row after{{}, {version}};
    const auto scan = [&](const types::ElementRange& range, const types::RowVisitor& visit) {
      rows_.Scan(key.With(range.from), range.to, visit);
    };
    const bool follows =
        of_life ? known->tally->SetHeader(after, {})
                : known->tally->Replace(key.element, rows_.Find(key), after, scan).has_value();
    if (!follows) *known = {std::nullopt, true, true};
  }
  rows_.Write(key, std::move(version));
}

std::optional<crdt::SeenVector> TransactionKeys::MarkFor(const crdt::RowKey& key, Kind kind) {
  if (rows_.copy() == nullptr || !crdt::IsCollection(kind)) return std::nullopt;
  const Known& known = Open(key, kind);
  const types::Tally* const tally = known.tally ? &*known.tally : Exact(key, kind);
  if (tally == nullptr) return crdt::SeenVector{};
  if (tally->summary().rows <= SmallRows()) return std::nullopt;
  return tally->DotsIn(rows_.copy()->SeenFor(key));
}

bool TransactionKeys::IsWorthSearchingForCells(const crdt::RowKey& key, Kind kind) {
  const std::optional<types::Tally>& tally = Open(key, kind).tally;
  return tally && tally->summary().has_cells &&
         tally->summary().rows <= kSmallKeysSearched * SmallRows();
}

void TransactionKeys::WriteMark(const crdt::RowKey& life, crdt::Version version) {
  Known& known = Open(life, *crdt::KindOfLife(life.element));
  known.has_written = true;
  if (known.tally) {
    known.tally->SetDeleted({{}, {version}});
    known.tally->AdvanceTo(now_ms_);
  }
  rows_.Write(life, std::move(version));
}

}  // namespace meridian::node
