#include "node/transactions/transaction_tallies.h"

#include <algorithm>
#include <utility>

#include "types/counter.h"
#include "types/writes.h"

namespace meridian::node {
namespace {

// The first read of a key brings about so many rows, so these cost nothing more.
constexpr std::size_t kRowsAtHand = 6;
// A delete looks for counters in a map that is up to so many times as large as a small one.
constexpr std::size_t kSmallKeysSearched = 8;
// A key of few rows is large all the same if a run could not read so many like it.
constexpr std::size_t kSmallKeysInARun = 4;
constexpr std::size_t kDrawsMax = 1000;
constexpr std::size_t kDrawsBeforeDoubt = 16;

std::uint64_t PrintOfSummary(const types::Summary& summary) {
  return summary.print + summary.count + summary.latest.packed;
}

}  // namespace

bool TransactionTallies::ReadInto(types::Tally& tally, Kind kind, std::size_t rows_max,
                                  bool until_visible) {
  const std::size_t bytes_max =
      rows_max == SIZE_MAX ? SIZE_MAX : run_.usage.limits.word_bytes() / kSmallKeysInARun;
  std::size_t bytes = 0;
  bool is_complete = true;
  rows_.Scan(crdt::FirstOf(kind), crdt::EndOf(kind), [&](ByteView element, const crdt::Row& row) {
    const types::Summary& so_far = tally.summary();
    for (const crdt::Version& one : row.versions) bytes += one.value ? one.value->size() : 0;
    is_complete =
        so_far.rows < rows_max && bytes <= bytes_max && !(until_visible && so_far.count != 0);
    if (is_complete) tally.Add(element, row);
    return is_complete;
  });
  return is_complete;
}

// A summary can follow this run's writes only if it is fetched before the first of them.
TransactionTallies::Known& TransactionTallies::Open(Kind kind) {
  const auto [at, is_new] = known_.try_emplace(kind);
  Known& known = at->second;
  if (!is_new) return known;
  const auto read = [&](std::size_t rows_max) {
    types::Tally& tally = known.tally.emplace(rows_.ViewOf(kind), kind);
    known.is_read = ReadInto(tally, kind, rows_max, false);
    if (!known.is_read) known.tally.reset();
  };
  read(std::min(kRowsAtHand, SmallRows()));
  if (!known.tally) known.tally = run_.copy.TallyOf(rows_.key(), kind, local::SummaryNeed::kAny);
  if (!known.tally) read(SmallRows());
  if (known.tally) known.tally->AdvanceTo(run_.now_ms());
  return known;
}

TransactionTallies::Glanced TransactionTallies::Glance(Kind kind) {
  if (kind == Kind::kRegister) return {types::ExtentOfValue(rows_.Find({}), run_.now_ms()), true};
  if (kind == Kind::kCounter) return {ExtentOfCounter(), true};
  const Known* const known = &Open(kind);
  if (IsCurrent(*known)) return {known->tally->summary().ExtentOf(), true};
  types::Tally first(rows_.ViewOf(kind), kind);
  const bool is_complete = ReadInto(first, kind, SmallRows(), true);
  types::Extent extent = first.summary().ExtentOf();
  if (is_complete) return {extent, true};
  if (!extent.exists) {
    const types::Tally* const exact = Exact(kind);
    return {exact == nullptr ? extent : exact->summary().ExtentOf(), true};
  }
  if (!known->tally || !known->tally->KeepsExtentAt(run_.now_ms())) return {extent, false};
  extent.Merge(known->tally->summary().ExtentOf());
  return {extent, true};
}

types::Extent TransactionTallies::ExtentOfCounter() {
  types::Tally read(rows_.ViewOf(Kind::kCounter), Kind::kCounter);
  const auto sum = ScanOrSum(crdt::CounterElement(), [&](ByteView element, const crdt::Row& row) {
    read.Add(element, row);
    return true;
  });
  return sum ? sum->ExtentOf() : read.summary().ExtentOf();
}

const types::CounterTally* TransactionTallies::CountCells(const Bytes& counter) {
  if (!types::CounterTally::Suits(crdt::KindOf(counter))) return nullptr;
  local::CounterSums& sums = run_.copy.stored_sums();
  const Bytes name = StorageKey(rows_.key().With(counter));
  for (std::size_t rows = 1; rows != 0 && !run_.usage.IsOverworked();) {
    rows = sums.Count(name);
    run_.usage.work += rows;
    run_.copy.CountRows(rows);
  }
  return sums.Find(name);
}

std::optional<types::CounterTally> TransactionTallies::SumOf(const Bytes& counter) {
  const Kind kind = crdt::KindOf(counter);
  if (rows_.ViewOf(kind).TimersOfField(kind, rows_.Find(counter)).HasAnyPassed(run_.now_ms()))
    return std::nullopt;
  const types::CounterTally* const stored = CountCells(counter);
  if (stored == nullptr) return std::nullopt;
  const std::set<Bytes> written = WrittenElements(crdt::KindOf(counter), types::CellsOf(counter));
  std::optional<types::CounterTally> sum = *stored;
  if (!BringUpToDate(*sum, crdt::KindOf(counter), written)) sum = SumOfLiveCells(counter, written);
  return sum && sum->HasValue() ? std::move(sum) : std::nullopt;
}

bool TransactionTallies::BringUpToDate(types::CounterTally& sum, Kind kind,
                                       const std::set<Bytes>& written) {
  const auto follows = [&](const Bytes& element) {
    const crdt::Row before = run_.copy.FindStored(rows_.key().With(element));
    return sum.Replace(element, before, rows_.Find(element));
  };
  return sum.AdvanceTo(run_.now_ms()) && sum.SetHeader(rows_.Find(crdt::LifeElement(kind))) &&
         std::ranges::all_of(written, follows);
}

std::optional<types::CounterTally> TransactionTallies::SumOfLiveCells(
    const Bytes& counter, const std::set<Bytes>& written) {
  const local::LiveCells* const live =
      run_.copy.stored_sums().LiveCellsOf(StorageKey(rows_.key().With(counter)));
  if (live == nullptr) return std::nullopt;
  const Kind kind = crdt::KindOf(counter);
  types::CounterTally sum(rows_.ViewOf(kind), kind);
  rows_.ScanLive(types::CellsOf(counter), [&](ByteView element, const crdt::Row& row) {
    sum.Add(element, row);
    return true;
  });
  crdt::Stamp latest = live->latest();
  for (const Bytes& element : written) latest = std::max(latest, rows_.Find(element).MaxStamp());
  sum.SetTotals(live->rows(), latest);
  return sum;
}

template <class Stops>
bool TransactionTallies::ScanUntil(ByteView from, ByteView to, RowVisit visit, ByteView& entry,
                                   const Stops& stops) {
  bool has_stopped = false;
  std::size_t cells = 0;
  rows_.Scan(from, to, [&](ByteView element, const crdt::Row& row) {
    if (!visit(element, row)) return false;
    const ByteView own = types::EntryOf(element);
    if (own == element) return true;
    if (std::exchange(entry, own) != own) cells = 0;
    has_stopped = cells++ == SmallRows() && stops(entry);
    return !has_stopped;
  });
  return has_stopped;
}

std::optional<types::CounterTally> TransactionTallies::ScanUntilSum(ByteView from, ByteView to,
                                                                    RowVisit visit,
                                                                    ByteView& entry) {
  std::optional<types::CounterTally> sum;
  ScanUntil(from, to, visit, entry,
            [&](ByteView counter) { return (sum = SumOf(Bytes(counter))).has_value(); });
  return sum;
}

std::optional<types::CounterTally> TransactionTallies::ScanOrSum(ByteView entry, RowVisit visit) {
  const Kind kind = crdt::KindOf(entry);
  const Bytes end = types::IsWhole(kind, entry) ? crdt::EndOf(kind) : crdt::EndOfElement(entry);
  ByteView summed;
  return ScanUntilSum(entry, end, visit, summed);
}

// The live cells of a counter are learned together with its sum.
void TransactionTallies::ScanLive(const types::ElementRange& range, RowVisit visit) {
  ByteView last;
  const auto note = [&](ByteView element, const crdt::Row& row) {
    last = element;
    return visit(element, row);
  };
  ByteView entry;
  if (!ScanUntil(range.from, range.to, note, entry, [](ByteView) { return true; })) return;
  CountCells(Bytes(entry));
  rows_.ScanLive({Bytes(last) + '\0', range.to}, visit);
}

void TransactionTallies::ScanEntries(Bytes from, ByteView to, RowVisit visit,
                                     const SumVisit& take_sum) {
  for (ByteView entry; from < to; from = crdt::EndOfElement(entry)) {
    const std::optional<types::CounterTally> sum = ScanUntilSum(from, to, visit, entry);
    if (!sum) return;
    take_sum(*sum);
  }
}

const types::Tally* TransactionTallies::Exact(Kind kind) {
  Known& known = Open(kind);
  if (IsCurrent(known) || (known.tally && run_.has_waited)) return &*known.tally;
  if (known.is_spoiled) {
    ReadInto(known.tally.emplace(rows_.ViewOf(kind), kind), kind, SIZE_MAX, false);
    return &*known.tally;
  }
  std::optional<types::Tally> counted =
      run_.copy.TallyOf(rows_.key(), kind, local::SummaryNeed::kCurrent);
  if (!counted || known.has_written) {
    run_.waits = true;
    return nullptr;
  }
  return &known.tally.emplace(*std::move(counted));
}

types::Extent TransactionTallies::ExtentOf(Kind kind) {
  const Glanced glanced = Glance(kind);
  const types::Tally* const exact = glanced.is_complete ? nullptr : Exact(kind);
  return exact == nullptr ? glanced.extent : exact->summary().ExtentOf();
}

std::uint64_t TransactionTallies::SizeOf(Kind kind) {
  const types::Tally* const exact = Exact(kind);
  return exact == nullptr ? 0 : exact->summary().count;
}

std::optional<std::uint64_t> TransactionTallies::PrintOfLarge(Kind kind) {
  const types::Tally* const exact = Exact(kind);
  if (exact == nullptr) return 0;
  const types::Summary& summary = exact->summary();
  if (summary.rows <= SmallRows()) return std::nullopt;
  return summary.count == 0 ? 0 : PrintOfSummary(summary);
}

// The result is the same whether or not the sum is kept. A counter has no mark that would tell of
// its delete, so the latest write counts even if nothing is visible.
std::optional<std::uint64_t> TransactionTallies::PrintOfLargeCounter() {
  types::Tally read(rows_.ViewOf(Kind::kCounter), Kind::kCounter);
  const auto sum = ScanOrSum(crdt::CounterElement(), [&](ByteView element, const crdt::Row& row) {
    read.Add(element, row);
    return true;
  });
  if (read.summary().rows <= SmallRows()) return std::nullopt;
  return PrintOfSummary(sum ? sum->summary() : read.summary());
}

const local::MemberIndex* TransactionTallies::IndexOf(Kind kind) {
  local::KeySummaries& stored = run_.copy.stored();
  const Bytes collection = local::CollectionOf(rows_.key(), kind);
  if (stored.IndexOf(collection) == nullptr) {
    run_.copy.TallyOf(rows_.key(), kind, local::SummaryNeed::kIndexed);
  }
  const local::MemberIndex* const index = stored.IndexOf(collection);
  run_.waits = run_.waits || index == nullptr;
  return index;
}

// The tally has the writes of the batch and of this run, relative to the index of the stored rows.
Ranking TransactionTallies::RankingOf() {
  static constexpr Kind kRanked = types::kRankedKind;
  const types::Tally* const tally = Exact(kRanked);
  if (tally == nullptr) return {};
  if (tally->scores().is_whole) return Ranking(tally->scores().added);
  local::KeySummaries& stored = run_.copy.stored();
  const Bytes collection = local::CollectionOf(rows_.key(), kRanked);
  if (stored.ScoresOf(collection) == nullptr) {
    run_.copy.TallyOf(rows_.key(), kRanked, local::SummaryNeed::kRanked);
    run_.waits = run_.waits || !IsCurrent(Open(kRanked));  // A new index is of the present.
  }
  const ScoreIndex* const index = stored.ScoresOf(collection);
  run_.waits = run_.waits || index == nullptr;
  return run_.waits ? Ranking() : Ranking(*index, tally->scores());
}

std::set<Bytes> TransactionTallies::WrittenElements(Kind kind,
                                                    const types::ElementRange& range) const {
  std::set<Bytes> elements;
  const std::vector<Bytes> own = rows_.WrittenOf(kind);
  for (const Bytes& element : own) {
    if (range.from <= element && element < range.to) elements.insert(element);
  }
  const crdt::RowKey& key = rows_.key();
  for (const Bytes& storage_key :
       run_.copy.WrittenIn(StorageKey(key.With(range.from)), StorageKey(key.With(range.to)))) {
    elements.emplace(crdt::ElementOf(storage_key));
  }
  run_.usage.work += std::max(own.size(), elements.size()) / 16;
  return elements;
}

std::set<Bytes> TransactionTallies::WrittenEntries(Kind kind) const {
  std::set<Bytes> entries;
  for (const Bytes& element : WrittenElements(kind, types::AllOf(kind))) {
    entries.emplace(types::EntryOf(element));
  }
  return entries;
}

bool TransactionTallies::IsVisible(Kind kind, const Bytes& entry) {
  types::KeyView view = rows_.ViewOf(kind);
  bool shows = false;
  ScanLive(types::RowsOf(kind, entry), [&](ByteView element, const crdt::Row& row) {
    shows = view.Add(element, row);
    return !shows;
  });
  return shows;
}

std::optional<Bytes> TransactionTallies::EntryAt(Kind kind, std::uint64_t rank) {
  types::Tally tally(rows_.ViewOf(kind), kind);
  std::optional<Bytes> entry;
  rows_.Scan(crdt::FirstOf(kind), crdt::EndOf(kind), [&](ByteView element, const crdt::Row& row) {
    if (tally.Add(element, row) && tally.summary().count > rank) entry = types::EntryOf(element);
    return !entry;
  });
  return entry;
}

// The index knows the stored rows only. Entries that were written since are candidates of their
// own, and a candidate that is not visible is drawn again.
std::optional<Bytes> TransactionTallies::Draw(Kind kind, Random& random) {
  const std::uint64_t size = SizeOf(kind);
  if (size == 0) return std::nullopt;
  if (Open(kind).tally->summary().rows <= SmallRows()) return EntryAt(kind, random.Below(size));
  const local::MemberIndex* const index = IndexOf(kind);
  if (index == nullptr) return std::nullopt;
  local::KeySummaries& stored = run_.copy.stored();
  const std::set<Bytes> written = WrittenEntries(kind);
  std::vector<Bytes> candidates(written.begin(), written.end());
  std::uint64_t ranks = index->visible();
  for (std::size_t draws = 0; draws < kDrawsMax && !run_.usage.IsTooLarge(); ++draws) {
    if (draws == kDrawsBeforeDoubt) {
      std::erase_if(candidates, [&](const Bytes& entry) { return !IsVisible(kind, entry); });
      if (candidates.size() >= size) ranks = 0;  // A mark has deleted all that is stored.
    }
    if (ranks + candidates.size() == 0) break;
    const std::uint64_t rank = random.Below(ranks + candidates.size());
    std::optional<Bytes> entry = rank >= ranks
                                     ? candidates[rank - ranks]
                                     : stored.EntryAt(local::CollectionOf(rows_.key(), kind), rank);
    run_.copy.CountRows(stored.options().bucket_rows / 2);
    if (!entry || (rank < ranks && written.contains(*entry))) continue;
    if (IsVisible(kind, *entry)) return entry;
  }
  return std::nullopt;
}

void TransactionTallies::ScanVisible(Kind kind, RowVisit visit, const SumVisit& take_sum) {
  types::KeyView view = rows_.ViewOf(kind);
  const Bytes end = crdt::EndOf(kind);
  std::size_t dead = 0;
  Bytes last_entry;
  Bytes rest;  // The index takes over from here on.
  const auto visit_first = [&](ByteView element, const crdt::Row& row) {
    const ByteView entry = types::EntryOf(element);
    if (dead > SmallRows() && entry != last_entry) {
      rest = entry;
      return false;
    }
    if (!view.Add(element, row)) {
      ++dead;
      last_entry = entry;
    } else {
      dead = 0;
    }
    return visit(element, row);
  };
  ScanEntries(crdt::FirstOf(kind), end, visit_first, take_sum);
  const std::uint64_t size = rest.empty() ? 0 : SizeOf(kind);
  if (size == 0) return;
  const local::MemberIndex* const index = IndexOf(kind);
  if (index == nullptr) return;
  const std::set<Bytes> written = WrittenEntries(kind);
  // The index does not know of a mark that has just deleted all that is stored.
  const auto is_visible = [&](const Bytes& entry) { return IsVisible(kind, entry); };
  const bool is_all_written =
      written.size() >= size && std::cmp_equal(std::ranges::count_if(written, is_visible), size);
  for (bool goes_on = true; goes_on && !run_.usage.IsTooLarge();) {
    std::optional<types::ElementRange> next;
    if (!is_all_written) next = index->NextVisible(rest);
    const auto own = written.lower_bound(rest);
    if (own != written.end() && (!next || *own < next->from)) next = types::RowsOf(kind, *own);
    if (!next || next->from >= end) return;
    const auto visit_next = [&](ByteView element, const crdt::Row& row) {
      return goes_on = visit(element, row);
    };
    ScanEntries(std::move(next->from), std::min(next->to, end), visit_next, take_sum);
    rest = std::move(next->to);
  }
}

void TransactionTallies::Write(ByteView element, crdt::Version version) {
  const std::optional<Kind> of_life = crdt::KindOfLife(element);
  const Kind kind = of_life.value_or(crdt::KindOf(element));
  Known* const known = crdt::IsCollection(kind) ? &Open(kind) : nullptr;
  if (known != nullptr) known->has_written = true;
  if (known != nullptr && known->tally) {
    crdt::Row after;
    after.versions.push_back(std::move(version));
    if (after.versions.front().is_header && !of_life) {
      std::ranges::copy_if(rows_.Find(element).versions, std::back_inserter(after.versions),
                           &crdt::Version::HasClientValue);
    }
    const auto scan = [&](const types::ElementRange& range, const types::RowVisitor& visit) {
      rows_.ScanLive(range, visit);
    };
    const bool follows =
        of_life ? known->tally->SetHeader(after, {})
                : known->tally->Replace(element, rows_.Find(element), after, scan).has_value();
    if (!follows) *known = {std::nullopt, true, true};
    return rows_.Write(element, std::move(after.versions.front()));
  }
  rows_.Write(element, std::move(version));
}

bool TransactionTallies::CanReadAll(Kind kind, std::size_t rows_max) {
  if (Open(kind).is_read) return true;
  types::Tally read(rows_.ViewOf(kind), kind);
  return ReadInto(read, kind, rows_max, false);
}

std::optional<crdt::SeenVector> TransactionTallies::MarkFor(Kind kind) {
  if (!crdt::IsCollection(kind)) return std::nullopt;
  const Known& known = Open(kind);
  const types::Tally* const tally = known.tally ? &*known.tally : Exact(kind);
  if (tally == nullptr) return crdt::SeenVector{};
  if (tally->summary().rows <= SmallRows() && CanReadAll(kind, SmallRows())) return std::nullopt;
  return tally->DotsIn(run_.copy.SeenFor(rows_.key()));
}

bool TransactionTallies::IsWorthSearchingForCells(Kind kind) {
  const std::optional<types::Tally>& tally = Open(kind).tally;
  return tally && tally->summary().has_cells &&
         tally->summary().rows <= kSmallKeysSearched * SmallRows() &&
         CanReadAll(kind, kSmallKeysSearched * SmallRows());
}

bool TransactionTallies::MayHaveCells(Kind kind) {
  const std::optional<types::Tally>& tally = Open(kind).tally;
  return !tally || tally->summary().has_cells;
}

void TransactionTallies::WriteMark(Kind kind, crdt::Version version) {
  for (const Bytes& element : rows_.WrittenOf(kind)) {
    if (run_.IsSpoiled() || types::EntryOf(element) != element) continue;
    types::KeyView view = rows_.ViewOf(kind);
    MERIDIAN_CHECK(!view.Add(element, rows_.Find(element)));
  }
  Known& known = Open(kind);
  known.has_written = true;
  if (known.tally) {
    known.tally->SetDeleted({{}, {version}});
    known.tally->AdvanceTo(run_.now_ms());
  }
  rows_.Write(crdt::LifeElement(kind), std::move(version));
}

}  // namespace meridian::node
