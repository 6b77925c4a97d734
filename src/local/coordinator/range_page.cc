#include "local/coordinator/range_page.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/element.h"
#include "local/replica/partition_range.h"

namespace meridian::local {
namespace {

constexpr std::size_t kPageBytesMax = 1 << 20;
constexpr std::size_t kRowsOfAListedKey = 128;
constexpr std::size_t kForeignRowsLeast = 128;  // A page may step over so many of other namespaces.
constexpr std::size_t kPlaceBytes = sizeof(PlacementId) + sizeof(Token);

bool AddLife(Replica& replica, const Bytes& storage_key, RangePage& page) {
  if (!crdt::KindOfLife(crdt::ElementOf(storage_key))) return false;
  const Token token{ReadBigEndian<std::uint64_t>(ByteView(storage_key).substr(2))};
  crdt::Row scratch;
  const crdt::Row* const life = replica.Look(storage_key, scratch);
  if (life == nullptr) return false;
  page.read.life = *life;
  page.after = replica.DurabilityOf(crdt::RowHash(storage_key, token));
  return true;
}

bool ShowsHere(const topology::Ring& ring, Replica& replica, const Bytes& storage_key,
               const crdt::Row& row) {
  const Result<crdt::RowKey> key = crdt::ParseStorageKey(storage_key);
  const topology::Namespace* const space =
      key ? ring.topology().FindNamespace(key->space) : nullptr;
  if (space == nullptr) return true;
  const crdt::Kind kind = crdt::KindOf(key->element);
  types::KeyView view(space->policy, replica.summaries().NowMs());
  view.SetHeader(kind, replica.Read(key->With(crdt::LifeElement(kind)), key->token()));
  return view.Add(key->element, row);
}

// If the row is a cell of its key's own counter, returns what all of those begin with.
Bytes OwnCounterOf(ByteView storage_key) {
  const ByteView element = crdt::ElementOf(storage_key);
  if (crdt::KindOf(element) != crdt::Kind::kCounter) return {};
  return Bytes(storage_key.substr(0, storage_key.size() - element.size())) + crdt::CounterElement();
}

// A listing of keys can step over the many dead cells of a counter as over those of a map.
void AddSum(const Turn& turn, CounterSums& sums, const Bytes& counter, RangePage& page) {
  sums.Count(counter);
  const types::CounterTally* const sum = sums.Find(counter);
  if (sum == nullptr) return;
  const crdt::Header& header = sum->view().HeaderOf(crdt::Kind::kCounter);
  page.read.summary = {counter, {HashOf(Encode(header))}, sum->ExtentOf()};
  page.read.summary.count = sum->summary().count;
  page.after = turn.Barrier();
}

// `last` is the storage key of the page's last row.
void AddSummary(const topology::Ring& ring, const Turn& turn, Replica& replica, SummaryWish wish,
                const Bytes& last, RangePage& page) {
  const Bytes counter = OwnCounterOf(last);
  if (!counter.empty() && wish.kind == SummaryWish::Kind::kOfKeys && !replica.IsReadOnly()) {
    const bool has_many = page.read.rows.size() > replica.summaries().options().small_rows;
    if (has_many && !ShowsHere(ring, replica, last, page.read.rows.back().row)) {
      AddSum(turn, replica.sums(), counter, page);
    }
    return;
  }
  const Bytes collection = CollectionOf(last);
  if (collection.empty() || !last.starts_with(collection) || replica.IsReadOnly()) return;
  KeySummaries& summaries = replica.summaries();
  const std::uint64_t now_ms = summaries.NowMs();
  const bool seems_dead = !ShowsHere(ring, replica, last, page.read.rows.back().row);
  const bool counts = seems_dead || wish.kind == SummaryWish::Kind::kAlways;
  auto tally = summaries.TallyOf(collection, seems_dead ? SummaryNeed::kCurrent
                                             : counts   ? SummaryNeed::kAny
                                                        : SummaryNeed::kKept);
  if (tally && !tally->KeepsExtentAt(now_ms)) {
    tally = counts ? summaries.TallyOf(collection, SummaryNeed::kCurrent) : std::nullopt;
  }
  if (!tally) return;
  const crdt::Header& header = tally->view().HeaderOf(crdt::KindOf(crdt::ElementOf(collection)));
  page.read.summary = {collection, {HashOf(Encode(header))}, tally->summary().ExtentOf()};
  if (tally->AdvanceTo(now_ms)) page.read.summary.count = tally->summary().count;
  page.after = turn.Barrier();
}

std::optional<NamespaceId> ListedSpaceOf(const ReadRange& range) {
  const bool names_one = range.wish.kind == SummaryWish::Kind::kOfKeys && !range.backward &&
                         range.to.size() == kPlaceBytes + sizeof(NamespaceId);
  return names_one ? std::optional(SpaceOfRow(range.to)) : std::nullopt;
}

// Scans only where the namespace may have rows. A rehearsal that has missed goes on for a page's
// worth of spans, so that one prefetch has them all.
void ScanSpansOf(NamespaceId space, const Turn& turn, KeyIndex& index, const ReadRange& range,
                 Bytes from, ByteView to, const std::function<bool(const Entry&)>& visit) {
  index.Want(range.partition);
  const PlacementId placement = range.partition.placement;
  bool goes_on = true;
  for (std::size_t spans = 0; goes_on && !(turn.HasMissed() && spans > range.rows_max); ++spans) {
    const std::optional<TokenSpan> span = index.NextSpan(range.partition, space, TokenOfRow(from));
    if (!span) return;
    from = std::max(from, BeginOfSpan(placement, *span));
    Bytes end = EndOfSpan(placement, *span);
    if (end.empty() || end > to) end = to;
    if (from >= end) return;
    OrStop(turn.Scan(Column::kData, from, end,
                     [&](const Entry& entry) { return goes_on = visit(entry); }));
    if (end == to) return;
    from = std::move(end);
  }
}

}  // namespace

Bytes EndOfListing(ByteView partition_end, NamespaceId space) {
  Bytes end = partition_end.empty() ? Bytes(kPlaceBytes, '\xff') : Bytes(partition_end);
  AppendBigEndian(end, space.value);
  return end;
}

ByteView CommonStart(ByteView from, ByteView to) {
  const auto differ = std::ranges::mismatch(from, to);
  return from.substr(0, static_cast<std::size_t>(differ.in1 - from.begin()));
}

std::optional<RangePage> ReadPage(const topology::Ring& ring, const Turn& turn, Replica& replica,
                                  const ReadRange& range) {
  const PartitionRange all = PartitionRange::Of(range.partition, ring.topology().partition_bits);
  const ByteView from = std::max<ByteView>(range.from, all.begin);
  const ByteView to = all.end.empty() ? ByteView(range.to) : std::min<ByteView>(range.to, all.end);
  const std::size_t common = CommonStart(range.from, range.to).size();
  RangePage page{{range.id, {}, true, {}}, {}};
  if (range.with_seen) page.read.seen = replica.log().Seen(range.partition);
  if (!range.life.empty() && !AddLife(replica, range.life, page)) return std::nullopt;
  if (from >= to) return page;
  std::size_t bytes = 0;
  bool is_readable = true;
  const bool lists_keys = range.wish.kind == SummaryWish::Kind::kOfKeys;
  Bytes collection;
  std::size_t rows_of_it = 0;
  const std::optional<NamespaceId> only = ListedSpaceOf(range);
  std::size_t foreign_left = std::max<std::size_t>(range.rows_max, kForeignRowsLeast);
  const auto add = [&](const Entry& entry) {
    if (only && SpaceOfRow(entry.key) != *only) {
      if (--foreign_left != 0) return true;
      // The key of this row tells how far the page reaches.
      page.read.rows.push_back({Bytes(entry.key.substr(common)), {}});
      return page.read.is_last = false;
    }
    if (lists_keys && (collection.empty() || !entry.key.starts_with(collection))) {
      collection = CollectionOf(entry.key);
      if (collection.empty()) collection = OwnCounterOf(entry.key);
      rows_of_it = 0;
    }
    const bool has_enough_of_it = lists_keys && rows_of_it++ >= kRowsOfAListedKey;
    if (page.read.rows.size() >= range.rows_max || bytes >= kPageBytesMax || has_enough_of_it) {
      page.read.is_last = false;
      return false;
    }
    std::optional<crdt::Row> row = replica.Decoded(entry.key, entry.value);
    if (!row) return is_readable = false;
    const Token token{ReadBigEndian<std::uint64_t>(entry.key.substr(2))};
    page.after = std::max(page.after, replica.DurabilityOf(crdt::RowHash(entry.key, token)));
    bytes += entry.key.size() + entry.value.size();
    page.read.rows.push_back({Bytes(entry.key.substr(common)), std::move(*row)});
    return true;
  };
  if (only && from.size() >= kPlaceBytes) {
    ScanSpansOf(*only, turn, replica.keys(), range, Bytes(from), to, add);
  } else {
    OrStop(range.backward ? turn.ScanBack(Column::kData, from, to, add)
                          : turn.Scan(Column::kData, from, to, add));
  }
  if (!is_readable) return std::nullopt;
  if (range.wish.kind != SummaryWish::Kind::kNone && !page.read.is_last &&
      !page.read.rows.empty() && foreign_left != 0) {
    AddSummary(ring, turn, replica, range.wish,
               range.from.substr(0, common) + page.read.rows.back().key, page);
  }
  return page;
}

}  // namespace meridian::local
