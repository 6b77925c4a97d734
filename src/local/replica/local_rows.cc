#include "local/replica/local_rows.h"

#include "base/fail_stop.h"
#include "base/joined.h"

namespace meridian::local {
namespace {

// A read that asks for few rows does not decode many large ones.
constexpr std::size_t kBytesPerRowAsked = 2048;
constexpr std::uint32_t kRowsOfAGlance = 8;

}  // namespace

const crdt::Row& LocalRows::Look(const Bytes& storage_key) {
  ++rows_touched_;
  if (const auto written = written_.find(storage_key); written != written_.end()) {
    return written->second.row;
  }
  if (const crdt::Row* const row = replica_.Look(storage_key, scratch_)) return *row;
  has_met_damage_ = true;
  return scratch_ = {};
}

std::shared_ptr<const crdt::Row> LocalRows::Share(const Bytes& storage_key) {
  if (written_.contains(storage_key)) return nullptr;
  std::shared_ptr<const crdt::Row> row = replica_.ShareCached(storage_key);
  if (row) ++rows_touched_;
  return row;
}

bool LocalRows::ReadCached(ByteView value_key, const std::vector<Bytes>& elements,
                           std::map<Bytes, crdt::Row>& rows) const {
  std::map<Bytes, crdt::Row> found;
  for (const Bytes& element : elements) {
    Bytes key = Joined(value_key, element);
    if (written_.contains(key)) continue;
    const crdt::Row* const row = replica_.LookInCache(key);
    if (row == nullptr) return false;
    found.emplace_hint(found.end(), std::move(key), *row);
  }
  rows.empty() ? rows.swap(found) : rows.merge(found);
  return true;
}

// The rows of a small key enter the cache when it is read for the second time.
Bytes LocalRows::Read(OrderRange range, std::map<Bytes, crdt::Row>& rows) {
  const std::vector<Bytes>* const known = replica_.ElementsIn(range.from, range.to);
  const bool is_small = known != nullptr && known->size() <= range.rows_max;
  std::optional<Bytes> stopped_at;
  std::size_t count = 0;
  std::size_t bytes = 0;
  const auto take = [&](const Entry& entry) {
    if (count >= range.rows_max || bytes >= range.rows_max * kBytesPerRowAsked) {
      stopped_at = entry.key;
      return false;
    }
    ++count;
    bytes += entry.value.size();
    Bytes key(entry.key);
    if (written_.contains(key)) return true;
    std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
    has_met_damage_ = has_met_damage_ || !row;
    if (row && is_small) replica_.Cache(key, *row);
    if (row) rows.try_emplace(std::move(key), *std::move(row));
    return true;
  };
  const ByteView value_key(range.from.data(), range.from.size() - crdt::kFirstElement.size());
  if (is_small && ReadCached(value_key, *known, rows)) {
    count = known->size();
  } else {
    replica_.ScanRows(range.from, range.to, std::cref(take));
  }
  Bytes until = std::move(stopped_at ? *stopped_at : range.to);
  for (auto at = written_.lower_bound(range.from); at != written_.end() && at->first < until;
       ++at) {
    if (count++ >= 2 * std::size_t{range.rows_max}) {
      until = at->first;
      break;
    }
    rows.try_emplace(at->first, at->second.row);
  }
  rows_touched_ += 1 + count;
  return until;
}

// A dot that is replaced within the batch reaches the replicas as a listed one.
const crdt::Row& LocalRows::Write(const crdt::RowKey& key, const crdt::Row& before, crdt::Row row) {
  Bytes storage_key = crdt::StorageKey(key);
  for (const crdt::Version& version : row.versions) {
    if (!before.Has(version.dot)) minted_.push_back(version.dot);
  }
  if (!tallies_.empty()) UpdateTally(key, storage_key, before, row);
  crdt::RowUpdate& update = written_[std::move(storage_key)];
  for (const crdt::Version& version : update.row.versions) {
    if (!row.Has(version.dot)) update.listed.push_back(version.dot);
  }
  update.key = key;
  update.row = std::move(row);
  ++rows_touched_;
  return update.row;
}

void LocalRows::UpdateTally(const crdt::RowKey& key, const Bytes& storage_key,
                            const crdt::Row& before, const crdt::Row& after) {
  const auto at = tallies_.find(CollectionOf(storage_key));
  if (at == tallies_.end()) return;
  const auto scan = [&](const types::ElementRange& range, const types::RowVisitor& visit) {
    const Bytes to = StorageKey(key.With(range.to));
    for (Bytes from = StorageKey(key.With(range.from)); from < to;) {
      std::map<Bytes, crdt::Row> rows;
      from = Read({from, to, 8 * kRowsOfAGlance}, rows);
      for (const auto& [name, row] : rows) {
        if (name < from && !visit(crdt::ElementOf(name), row)) return;
      }
    }
  };
  const auto scan_live = [&](const types::ElementRange& range, const types::RowVisitor& visit) {
    ScanLive(
        range, scan, [&](ByteView from) { return NextLive(key, from); }, visit);
  };
  types::Tally& tally = at->second;
  const bool follows = crdt::KindOfLife(key.element)
                           ? tally.SetHeader(after, SeenFor(key))
                           : tally.Replace(key.element, before, after, scan_live).has_value();
  if (!follows) tallies_.erase(at);
}

std::vector<Bytes> LocalRows::WrittenIn(const Bytes& from, const Bytes& to) const {
  std::vector<Bytes> keys;
  for (auto at = written_.lower_bound(from); at != written_.end() && at->first < to; ++at) {
    keys.push_back(at->first);
  }
  return keys;
}

std::optional<Bytes> LocalRows::NextLive(const crdt::RowKey& key, ByteView from) const {
  if (replica_.sums().empty()) return std::nullopt;
  const Bytes storage_key = StorageKey(key.With(Bytes(from)));
  std::optional<Bytes> next = replica_.sums().NextLive(storage_key);
  const auto written = written_.lower_bound(storage_key);
  if (next && written != written_.end() && written->first < StorageKey(key.With(*next))) {
    next = crdt::ElementOf(written->first);
  }
  return next;
}

crdt::SeenVector LocalRows::SeenFor(const crdt::RowKey& key) const {
  crdt::SeenVector seen =
      replica_.log().Seen(replica_.ring().PartitionOfToken(key.placement, key.token()));
  for (const crdt::Dot& dot : minted_) seen.Add(dot);
  return seen;
}

bool LocalRows::HasWritten(const crdt::RowKey& key, crdt::Kind kind) const {
  if (written_.empty()) return false;
  const Bytes first = CollectionOf(key, kind);
  const auto next = written_.lower_bound(first);
  return (next != written_.end() && next->first.starts_with(first)) ||
         written_.contains(StorageKey(key.With(crdt::LifeElement(kind))));
}

std::optional<types::Tally> LocalRows::TallyOf(const crdt::RowKey& key, crdt::Kind kind,
                                               SummaryNeed need) {
  const Bytes collection = CollectionOf(key, kind);
  const auto known = tallies_.find(collection);
  if (known != tallies_.end() && need <= SummaryNeed::kAny) return known->second;
  const std::uint64_t counted = stored().rows_counted();
  std::optional<types::Tally> tally = stored().TallyOf(collection, need);
  rows_touched_ += stored().rows_counted() - counted;
  if (!tally) return std::nullopt;
  if (!HasWritten(key, kind)) {
    tallies_.insert_or_assign(collection, *tally);
    return tally;
  }
  if (known == tallies_.end() || !known->second.AdvanceTo(tally->summary().as_of_ms)) return {};
  return known->second;
}

types::Extent LocalRows::GlanceAt(const crdt::RowKey& key, crdt::Kind kind,
                                  const types::KeyView& view) {
  const bool may_have_tally = kind != crdt::Kind::kCounter;
  const auto extent_by = [&](SummaryNeed need) -> std::optional<types::Extent> {
    std::optional<types::Tally> tally = may_have_tally ? TallyOf(key, kind, need) : std::nullopt;
    if (!tally || !tally->AdvanceTo(view.now_ms())) return std::nullopt;
    return tally->summary().ExtentOf();
  };
  if (const auto kept = extent_by(SummaryNeed::kKept)) return *kept;
  const Bytes end = StorageKey(key.With(crdt::EndOf(kind)));
  std::map<Bytes, crdt::Row> rows;
  if (Read({CollectionOf(key, kind), end, kRowsOfAGlance}, rows) != end) {
    if (const auto counted = extent_by(SummaryNeed::kAny)) return *counted;
  }
  types::Tally first(view, kind);
  for (const auto& [storage_key, row] : rows) first.Add(crdt::ElementOf(storage_key), row);
  return first.summary().ExtentOf();
}

std::vector<crdt::RowUpdate> LocalRows::TakeWritten() {
  std::vector<crdt::RowUpdate> rows;
  rows.reserve(written_.size());
  for (auto& [key, update] : written_) rows.push_back(std::move(update));
  written_.clear();
  return rows;
}

}  // namespace meridian::local
