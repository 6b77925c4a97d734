#include "local/replica/key_summaries.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "crdt/kind_traits.h"
#include "local/replica/counter_sums.h"

namespace meridian::local {
namespace {

constexpr std::size_t kBytesOfARow = 4096;
constexpr std::size_t kSparedBeyondTheCache = 8;
constexpr std::size_t kNamespaceAt = 10;
constexpr ByteView kSummaryPrefix = "size";
constexpr std::uint8_t kSummaryVersion = 1;

// Returns the live cells of the field that begins at this storage key, if one step can read them.
const LiveCells* ShortListOf(const CounterSums& sums, ByteView field, std::size_t rows_max) {
  const LiveCells* const live = sums.LiveCellsOf(field);
  return live != nullptr && live->listed() <= rows_max ? live : nullptr;
}

using FieldRows = std::vector<std::pair<Bytes, crdt::Row>>;

// `rows` are those of a whole field, but for its deleted cells.
void AddField(const Bytes& field, const FieldRows& rows, const LiveCells& live, types::Tally& tally,
              MemberIndex& index) {
  const bool has_value_row = !rows.empty() && rows.front().first == field;
  const std::uint64_t all_rows = live.rows() + (has_value_row ? 1 : 0);
  const std::uint64_t rows_before = tally.summary().rows;
  bool is_visible = false;
  for (const auto& [element, row] : rows) is_visible = tally.Add(element, row) || is_visible;
  tally.SetTotals(rows_before + all_rows, std::max(tally.summary().latest, live.latest()));
  // The first row decides the field's bucket, and the last one tells that it needs no split.
  index.Append(field, is_visible);
  if (all_rows < 2) return;
  index.Change(field, static_cast<int>(all_rows - 2), 0);
  index.Append(field, false);
}

}  // namespace

Bytes CollectionOf(ByteView storage_key) {
  const ByteView element = crdt::ElementOf(storage_key);
  if (element.empty()) return {};
  const crdt::Kind kind = crdt::KindOfLife(element).value_or(crdt::KindOf(element));
  if (!crdt::IsCollection(kind)) return {};
  return Bytes(storage_key.substr(0, storage_key.size() - element.size())) + crdt::FirstOf(kind);
}

crdt::Kind KeySummaries::KindOfCollection(const Bytes& collection) {
  return crdt::KindOf(crdt::ElementOf(collection));
}

Bytes KeySummaries::RowOfCollection(const Bytes& collection, ByteView element) {
  return collection.substr(0, collection.size() - 1).append(element);
}

void KeySummaries::Configure(SummaryOptions options, const Moment* now) {
  options_ = options;
  now_ = now;
}

void KeySummaries::Load() {
  const Bytes from(kSummaryPrefix);
  OrStop(turn_.Scan(Column::kTree, from, from + "\xff\xff\xff\xff\xff", [&](const Entry&) {
    has_stored_ = true;
    may_be_stored_.set();
    return false;
  }));
}

crdt::PartitionKey KeySummaries::PartitionOf(ByteView storage_key) const {
  return ring_.PartitionOfToken({ReadBigEndian<std::uint16_t>(storage_key)},
                                {ReadBigEndian<std::uint64_t>(storage_key.substr(2))});
}

Bytes KeySummaries::StoredKeyOf(const Bytes& collection) const {
  const crdt::PartitionKey partition = PartitionOf(collection);
  Bytes key(kSummaryPrefix);
  AppendBigEndian(key, partition.placement.value);
  AppendBigEndian(key, partition.partition.value);
  return key + collection;
}

std::optional<types::KeyView> KeySummaries::ViewOf(const Bytes& collection) {
  const topology::Namespace* const space = ring_.topology().FindNamespace(
      NamespaceId{ReadBigEndian<std::uint16_t>(ByteView(collection).substr(kNamespaceAt))});
  const crdt::Kind kind = KindOfCollection(collection);
  const Bytes life_key = RowOfCollection(collection, crdt::LifeElement(kind));
  const auto stored = OrStop(turn_.Get(Column::kData, life_key));
  const std::optional<crdt::Row> life = stored ? decode_(life_key, *stored) : crdt::Row{};
  if (space == nullptr || !life) return std::nullopt;
  types::KeyView view(space->policy, NowMs());
  view.SetHeader(kind, *life);
  return view;
}

std::size_t KeySummaries::BitOf(const Bytes& collection) const {
  return HashOf(collection) % may_be_stored_.size();
}

KeySummaries::KeptMap::iterator KeySummaries::Find(const Bytes& collection) {
  const auto known = kept_.find(collection);
  if (known != kept_.end() || !has_stored_ || collection == last_missing_) return known;
  if (dirty_.contains(collection) || !may_be_stored_.test(BitOf(collection))) return known;
  const auto stored = OrStop(turn_.Get(Column::kTree, StoredKeyOf(collection)));
  if (!stored) {
    if (!turn_.HasMissed()) last_missing_ = collection;
    return known;
  }
  auto summary = DecodeVersioned<types::Summary>(kSummaryVersion, *stored);
  std::optional<types::KeyView> view = ViewOf(collection);
  if (turn_.HasMissed()) return known;
  if (!summary || !view) {
    dirty_.insert(collection);
    return known;
  }
  MakeRoom();
  types::Tally tally(*std::move(view), KindOfCollection(collection), *std::move(summary));
  return kept_.emplace(collection, Kept{std::move(tally)}).first;
}

KeySummaries::KeptMap::iterator KeySummaries::Begin(const Bytes& collection) {
  if (kept_.contains(collection)) Drop(collection);
  std::optional<types::KeyView> view = ViewOf(collection);
  if (!view) return kept_.end();
  const crdt::Kind kind = KindOfCollection(collection);
  Kept kept{types::Tally(*std::move(view), kind),
            MemberIndex(types::AllOf(kind), options_.bucket_rows), crdt::FirstOf(kind)};
  if (!Step(collection, kept)) return kept_.end();
  if (!kept.next.empty() && std::ranges::find(passes_, collection) == passes_.end()) {
    passes_.push_back(collection);
  }
  MakeRoom();
  return kept_.emplace(collection, std::move(kept)).first;
}

// Summaries are evicted in turn. They stay on the disk, but their indexes are lost. So while the
// cache is not far too large, it spares those that are in use: a command may be waiting for one.
void KeySummaries::MakeRoom() {
  const bool may_spare = kept_.size() < 2 * options_.cached_max + kSparedBeyondTheCache;
  const auto is_evictable = [&](const KeptMap::value_type& one) {
    if (may_spare && one.second.scores && Now() <= one.second.scores_used + options_.score_grace)
      return false;
    return one.second.next.empty() && !dirty_.contains(one.first);
  };
  for (int tries = 0; tries < 4 && kept_.size() >= options_.cached_max; ++tries) {
    auto next = kept_.upper_bound(last_evicted_);
    if (next == kept_.end()) next = kept_.begin();
    last_evicted_ = next->first;
    if (is_evictable(*next)) kept_.erase(next);
  }
  if (buckets_made_ < options_.buckets_max / 4) return;
  buckets_made_ = 0;
  std::size_t buckets = 0;
  for (auto& [collection, kept] : kept_) {
    if (buckets > options_.buckets_max && kept.next.empty()) kept.index.reset();
    if (kept.index) buckets += kept.index->buckets();
  }
}

void KeySummaries::Drop(const Bytes& collection) {
  kept_.erase(collection);
  dirty_.insert(collection);
}

void KeySummaries::IndexScores(Kept& kept) {
  ScoreChanges& changes = kept.tally.scores();
  if (changes.is_whole && kept.tally.summary().rows <= options_.small_rows) {
    return kept.scores.reset();
  }
  const auto bytes = [&] { return kept.scores ? kept.scores->MemoryBytes() : 0; };
  const std::size_t before = bytes();
  changes.MoveTo(kept.scores);
  score_bytes_made_ += std::max(bytes(), before) - before;
}

// The least recently used indexes go first.
void KeySummaries::EvictScores() {
  if (score_bytes_made_ <= options_.score_bytes_max / 8) return;
  score_bytes_made_ = 0;
  std::vector<Kept*> indexed;
  for (auto& [collection, kept] : kept_) {
    if (kept.scores && kept.scores->size() != 0) indexed.push_back(&kept);
  }
  std::ranges::stable_sort(indexed, std::greater(), &Kept::scores_used);
  std::size_t bytes = 0;
  for (Kept* const kept : indexed) {
    bytes += kept->scores->MemoryBytes();
    const bool is_in_use = !kept->next.empty() || Now() <= kept->scores_used + options_.score_grace;
    if (bytes > options_.score_bytes_max && !is_in_use) kept->scores.reset();
  }
}

const ScoreIndex* KeySummaries::ScoresOf(const Bytes& collection) {
  const auto at = kept_.find(collection);
  if (at == kept_.end() || !at->second.next.empty()) return nullptr;
  Kept& kept = at->second;
  kept.scores_used = Now();
  return kept.scores ? &*kept.scores : nullptr;
}

bool KeySummaries::Advance(Kept& kept) {
  if (!kept.tally.AdvanceTo(NowMs())) return false;
  IndexScores(kept);
  if (kept.index && kept.tally.summary().count == 0) kept.index->HideAll();
  return true;
}

std::optional<types::Tally> KeySummaries::TallyOf(const Bytes& collection, SummaryNeed need) {
  auto at = Find(collection);
  if (turn_.HasMissed()) return std::nullopt;
  bool suffices = false;
  if (at != kept_.end()) {
    const bool is_current = Advance(at->second);
    const Kept& kept = at->second;
    const bool has_index = need == SummaryNeed::kRanked
                               ? kept.scores || kept.tally.scores().is_whole
                               : kept.index.has_value();
    suffices = !kept.next.empty() || need <= SummaryNeed::kAny ||
               (is_current && (need == SummaryNeed::kCurrent || has_index));
  }
  if (!suffices && need != SummaryNeed::kKept) at = Begin(collection);
  if (at == kept_.end() || !at->second.next.empty()) return std::nullopt;
  const bool is_small = at->second.tally.summary().rows <= options_.small_rows;
  if (suffices || !is_small || need >= SummaryNeed::kIndexed) return at->second.tally;
  return std::move(kept_.extract(at).mapped().tally);
}

const MemberIndex* KeySummaries::IndexOf(const Bytes& collection) const {
  const auto at = kept_.find(collection);
  const bool has = at != kept_.end() && at->second.next.empty() && at->second.index;
  return has ? &*at->second.index : nullptr;
}

const MemberIndex* KeySummaries::CurrentIndexOf(const Bytes& collection) {
  const bool is_current = IndexOf(collection) != nullptr && Advance(kept_.at(collection));
  return is_current ? IndexOf(collection) : nullptr;
}

std::optional<Bytes> KeySummaries::EntryAt(const Bytes& collection, std::uint64_t rank) {
  const Kept& kept = kept_.at(collection);
  MERIDIAN_CHECK(kept.index.has_value());
  const MemberIndex::Place place = kept.index->Locate(rank);
  types::Tally bucket(kept.tally.view(), KindOfCollection(collection));
  std::optional<Bytes> entry;
  Bytes counted;
  // Once a field is counted, its many further cells are stepped over.
  for (Bytes from = place.bucket.from; !from.empty() && from < place.bucket.to;) {
    std::size_t idle_rows = 0;
    const auto visit = [&](ByteView element, const crdt::Row& row) {
      const ByteView own = types::EntryOf(element);
      if (bucket.Add(element, row)) {
        counted = own;
        idle_rows = 0;
        if (bucket.summary().count > place.rank) entry = counted;
        return !entry;
      }
      if (own != counted || ++idle_rows <= options_.small_rows) return true;
      from = crdt::EndOfElement(own);
      return false;
    };
    ScanLive(collection, {std::exchange(from, {}), place.bucket.to}, visit);
  }
  return entry;
}

bool KeySummaries::Scan(const Bytes& collection, const types::ElementRange& range,
                        const types::RowVisitor& visit) const {
  bool is_readable = true;
  OrStop(turn_.Scan(Column::kData, RowOfCollection(collection, range.from),
                    RowOfCollection(collection, range.to), [&](const Entry& entry) {
                      const std::optional<crdt::Row> row = decode_(entry.key, entry.value);
                      is_readable = row.has_value();
                      return is_readable && visit(crdt::ElementOf(entry.key), *row);
                    }));
  return is_readable;
}

bool KeySummaries::ScanLive(const Bytes& collection, const types::ElementRange& range,
                            const types::RowVisitor& visit) const {
  bool is_readable = true;
  const auto scan = [&](const types::ElementRange& part, const types::RowVisitor& visit_part) {
    is_readable &= Scan(collection, part, visit_part);
  };
  const auto next_live = [&](ByteView from) {
    return sums_.NextLive(RowOfCollection(collection, from));
  };
  local::ScanLive(range, scan, next_live, visit);
  return is_readable;
}

// A step ends between two fields if it can, for some changes of a half counted field drop all.
// A field whose live cells are listed is a step of its own, which reads only those.
bool KeySummaries::Step(const Bytes& collection, Kept& kept) {
  const std::size_t buckets = kept.index->buckets();
  const Bytes from = std::exchange(kept.next, {});
  const auto list_of = [&](ByteView field) -> const LiveCells* {
    if (sums_.empty()) return nullptr;
    return ShortListOf(sums_, RowOfCollection(collection, field), options_.rows_at_once);
  };
  std::size_t work = 0;
  Bytes last_entry(types::EntryOf(from) == from ? ByteView() : types::EntryOf(from));
  const auto add = [&](ByteView element, const crdt::Row& row) {
    const ByteView entry = types::EntryOf(element);
    const bool is_within = entry == last_entry;
    if (work >= options_.rows_at_once * (is_within ? 2 : 1) || (!is_within && list_of(entry))) {
      kept.next = is_within ? element : entry;
      return false;
    }
    last_entry = entry;
    ++rows_counted_;
    ++work;
    for (const crdt::Version& one : row.versions)
      work += one.value ? one.value->size() / kBytesOfARow : 0;
    kept.index->Append(element, kept.tally.Add(element, row));
    return true;
  };
  bool is_readable = true;
  if (const LiveCells* const live = list_of(from)) {
    FieldRows rows;
    kept.next = crdt::EndOfElement(from);
    is_readable = ScanLive(collection, {from, kept.next}, [&](ByteView name, const crdt::Row& row) {
      rows.emplace_back(name, row);
      return true;
    });
    rows_counted_ += rows.size();
    AddField(from, rows, *live, kept.tally, *kept.index);
  } else {
    is_readable = Scan(collection, {from, crdt::EndOf(KindOfCollection(collection))}, add);
  }
  if (turn_.HasMissed()) return false;
  buckets_made_ += kept.index->buckets() - buckets;
  IndexScores(kept);
  kept.scores_used = Now();
  const bool is_large = kept.tally.summary().rows > options_.small_rows;
  if (is_readable && kept.next.empty() && is_large) dirty_.insert(collection);
  return is_readable;
}

void KeySummaries::Tick(Moment) {
  if (NextDeadline() == kNever) return;
  const auto at = kept_.find(passes_.front());
  const bool has_ended = at == kept_.end() || at->second.next.empty();
  const auto skim = [&] {
    const Bytes& name = at->first;
    const Bytes& next = at->second.next;
    if (ShortListOf(sums_, RowOfCollection(name, next), options_.rows_at_once) != nullptr) {
      return RehearseByList(name, next);
    }
    OrStop(Skim(turn_, {Column::kData, RowOfCollection(name, at->second.next),
                        RowOfCollection(name, crdt::EndOf(KindOfCollection(name))),
                        2 * options_.rows_at_once, 4 * options_.rows_at_once * kBytesOfARow}));
  };
  if (!has_ended && !gate_.Try(turn_, skim, 2 * options_.rows_at_once)) return;
  const Bytes collection = std::move(passes_.front());
  passes_.pop_front();
  if (has_ended) return;
  Advance(at->second);
  if (!Step(collection, at->second)) return Drop(collection);
  if (!at->second.next.empty()) passes_.push_back(collection);
}

void KeySummaries::Flush() {
  EvictScores();
  rehearsed_.clear();
  if (dirty_.empty()) return;
  last_missing_.clear();
  for (const Bytes& collection : std::exchange(dirty_, {})) {
    const auto at = kept_.find(collection);
    if (at == kept_.end() || !at->second.next.empty()) {
      turn_.Erase(Column::kTree, StoredKeyOf(collection));
      continue;
    }
    has_stored_ = true;
    may_be_stored_.set(BitOf(collection));
    turn_.Put(Column::kTree, StoredKeyOf(collection),
              EncodeVersioned(kSummaryVersion, at->second.tally.summary()));
  }
}

void KeySummaries::Describe(Moment, api::Report& report) const {
  report.Counter("large_key_rows_read_total",
                 "Rows that were read to learn the size of a set or map.", rows_counted_);
  std::size_t score_bytes = 0;
  for (const auto& [collection, kept] : kept_)
    score_bytes += kept.scores ? kept.scores->MemoryBytes() : 0;
  report.Gauge("score_index_bytes", "Memory that the indexes of sorted sets take.", score_bytes);
}

}  // namespace meridian::local
