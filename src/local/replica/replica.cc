#include "local/replica/replica.h"

#include <algorithm>
#include <functional>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "local/replica/log_keys.h"

namespace meridian::local {

void Replica::Start() {
  minter_.Load();
  log_.Load();
  trees_.FinishLoad();
  summaries_.Load();
}

namespace {

constexpr std::size_t kUnreadableMax = 1000;  // names kept until the audit takes them

// What a copy becomes when the audit gives it `given`. Of two that claim to know the same, no
// version is dropped; else who knows more is right about what was overwritten.
crdt::Row Mended(const crdt::Row& stored, const crdt::Row& given) {
  if (given.context == stored.context) {
    crdt::Row both = given;
    for (const crdt::Version& version : stored.versions) {
      if (!given.Has(version.dot)) both.versions.push_back(version);
    }
    std::ranges::sort(both.versions, {}, &crdt::Version::dot);
    return both;
  }
  if (given.context.Covers(stored.context)) return given;
  return crdt::Join(stored, given);
}

// Timers beside a value are no conflict.
std::size_t ConcurrentIn(const crdt::Row& row) {
  return row.versions.size() -
         static_cast<std::size_t>(std::ranges::count_if(row.versions, &crdt::Version::is_header));
}

bool IsRangeOfAllElements(ByteView from, ByteView to) {
  if (crdt::ElementOf(from) != crdt::kFirstElement) return false;
  const ByteView value_key = from.substr(0, from.size() - crdt::kFirstElement.size());
  return to.starts_with(value_key) && to.substr(value_key.size()) == crdt::kEndOfElements;
}

// A stored row forgets nothing (rule 1), and gains only versions that were not seen before (rule
// 4).
void CheckJoin(const crdt::Row& stored, const crdt::Row& joined, std::size_t new_dots) {
  MERIDIAN_CHECK(joined.context.Covers(stored.context));
  const auto is_gained = [&](const crdt::Version& version) { return !stored.Has(version.dot); };
  MERIDIAN_CHECK(std::cmp_less_equal(std::ranges::count_if(joined.versions, is_gained), new_dots));
}

}  // namespace

const crdt::Row* Replica::Look(const Bytes& storage_key, crdt::Row& scratch) {
  if (const crdt::Row* const cached = cache_.Find(storage_key)) return cached;
  const auto bytes = OrStop(turn_.Get(Column::kData, storage_key));
  std::optional<crdt::Row> row = bytes ? Decoded(storage_key, *bytes) : crdt::Row{};
  if (!row) return nullptr;
  if (!turn_.HasMissed()) cache_.Store(storage_key, *row);
  scratch = std::move(*row);
  return &scratch;
}

bool Replica::IsToHold(crdt::PartitionKey key) const {
  return log_.Holds(key) || ring_.IsWritten(key, {ring_.self().number});
}

void Replica::RehearseRead(const crdt::RowKey& key) {
  crdt::Row scratch;
  Look(crdt::StorageKey(key), scratch);
}

void Replica::RehearseApply(const crdt::EncodedRows& rows) {
  for (const crdt::EncodedRow row : rows) RehearseApplyAt(row.StorageKey());
}

void Replica::RehearseApplyAt(const Bytes& storage_key) {
  crdt::Row scratch;
  Look(storage_key, scratch);
  RehearseFollowers(storage_key);
}

// A cell in a map is compared with the map's mark (local/collection/marked_counters.h).
void Replica::RehearseFollowers(ByteView storage_key) {
  const ByteView element = crdt::ElementOf(storage_key);
  if (element.empty()) return;
  summaries_.RehearseChange(storage_key);
  if (crdt::HasFields(crdt::KindOf(element)) && types::EntryOf(element) != element) {
    RehearseHeader(storage_key);
  }
}

void Replica::RehearseHeader(ByteView storage_key) {
  const ByteView element = crdt::ElementOf(storage_key);
  if (element.empty()) return;
  const crdt::Kind kind = crdt::KindOfLife(element).value_or(crdt::KindOf(element));
  if (kind == crdt::Kind::kRegister) return;
  const Bytes life(storage_key.substr(0, storage_key.size() - element.size()));
  crdt::Row scratch;
  Look(life + crdt::LifeElement(kind), scratch);
}

const std::vector<Bytes>* Replica::ElementsIn(ByteView from, ByteView to) const {
  if (!IsRangeOfAllElements(from, to)) return nullptr;
  return cache_.ElementsOf(from.substr(0, from.size() - crdt::kFirstElement.size()));
}

// Most keys have few rows, and nearly every command asks which types its key has.
void Replica::ScanRows(ByteView from, ByteView to, const std::function<bool(const Entry&)>& visit) {
  const std::vector<Bytes>* const known = ElementsIn(from, to);
  if (known != nullptr && known->empty()) return;
  bool is_small = known == nullptr && IsRangeOfAllElements(from, to);
  std::vector<Bytes> elements;
  const auto note = [&](const Entry& entry) {
    const ByteView element = crdt::ElementOf(entry.key);
    const bool goes_on = visit(entry);
    is_small = is_small && goes_on && elements.size() < RowCache::kElementsMax &&
               element.size() <= RowCache::kElementBytesMax;
    if (is_small) elements.emplace_back(element);
    return goes_on;
  };
  OrStop(turn_.Scan(Column::kData, from, to, std::cref(note)));
  if (!is_small || turn_.HasMissed()) return;
  cache_.NoteElements(from.substr(0, from.size() - crdt::kFirstElement.size()),
                      std::move(elements));
}

bool Replica::IsUngoverned(ByteView storage_key) const {
  const std::size_t element_bytes = crdt::ElementOf(storage_key).size();
  if (element_bytes == 0) return false;
  const std::vector<Bytes>* const elements =
      cache_.ElementsOf(storage_key.substr(0, storage_key.size() - element_bytes));
  return elements != nullptr && std::ranges::none_of(*elements, [](ByteView element) {
           return crdt::KindOfLife(element) || element.ends_with(crdt::kFoldOwner);
         });
}

crdt::Row Replica::Peek(const Bytes& storage_key) const {
  if (const crdt::Row* const cached = cache_.Find(storage_key)) return *cached;
  const auto bytes = OrStop(turn_.Get(Column::kData, storage_key));
  Result<crdt::Row> row = bytes ? crdt::DecodeRow(*bytes) : crdt::Row{};
  return row ? std::move(*row) : crdt::Row{};
}

std::optional<crdt::Row> Replica::Decoded(ByteView storage_key, ByteView bytes) {
  Result<crdt::Row> row = crdt::DecodeRow(bytes);
  if (row) return std::move(*row);
  ++counters_.rows_unreadable;
  if (unreadable_.size() < kUnreadableMax) unreadable_.insert(Bytes(storage_key));
  return std::nullopt;
}

bool Replica::Restore(const crdt::RowUpdate& update, std::uint64_t expected, bool replaces) {
  const Token token = update.key.token();
  const crdt::PartitionKey key = ring_.PartitionOfToken(update.key.placement, token);
  if (!log_.Holds(key)) return false;
  turn_.prefetches().AllowBlocking();  // A repair recounts the row's leaf.
  const Bytes storage_key = crdt::StorageKey(update.key, token);
  const auto bytes = OrStop(turn_.Get(Column::kData, storage_key));
  if ((bytes ? HashOf(*bytes) : 0) != expected) return false;
  const Result<crdt::Row> stored = bytes ? crdt::DecodeRow(*bytes) : crdt::Row{};
  const bool anew = !stored || replaces;
  // The verdict may be older than a page that took this version away. If not, it comes again.
  const auto was_replaced = [&](const crdt::Version& version) {
    return version.value && !(stored && stored->Has(version.dot)) &&
           WasPassed(key, storage_key, version.dot);
  };
  if (std::ranges::any_of(update.row.versions, was_replaced)) return false;
  const crdt::Row row = anew ? update.row : Mended(*stored, update.row);
  ++counters_.rows_restored;
  RecordAll(key, {update.key, row, update.listed}, storage_key);
  for (const crdt::Version& version : row.versions) log_.LogAgain(key, version.dot, storage_key);
  // The index may lack entries of a wrong copy, so all of the new ones are written.
  if (stored) UpdateExpiryIndex(key, storage_key, *stored, {});
  UpdateExpiryIndex(key, storage_key, {}, row);
  summaries_.OnRepair(storage_key);
  sums_.OnRepair(storage_key);
  keys_.OnUnknownChange(storage_key);
  TellOfElement(storage_key, stored ? *stored : crdt::Row{}, row);
  log_.DoubtOverwritten(key);  // it may show again what it did not show
  trees_.Repair(key, token, storage_key, stored ? *stored : crdt::Row{}, row);
  TellOfChange(storage_key);
  cache_.Store(storage_key, row);
  turn_.Put(Column::kData, storage_key, crdt::EncodeRow(row));
  dirty_.Mark(crdt::RowHash(storage_key, token), turn_.Open());
  return true;
}

bool Replica::ApplyAt(Token token, crdt::RowUpdate&& update, const crdt::Row* scanned) {
  const crdt::PartitionKey partition = ring_.PartitionOfToken(update.key.placement, token);
  // What is still kept of a partition that is given up only leaves.
  if (!log_.Holds(partition) || !ring_.IsWritten(partition, {ring_.self().number})) {
    ++counters_.rows_refused;
    return false;
  }
  Bytes storage_key = crdt::StorageKey(update.key, token);
  crdt::Row scratch;
  const crdt::Row* const stored = scanned != nullptr ? scanned : Look(storage_key, scratch);
  if (stored == nullptr) return false;
  ApplyOver(std::move(storage_key), *stored, std::move(update), token, scanned == nullptr);
  return true;
}

void Replica::Keep(crdt::PartitionKey key, bool from_nothing) {
  if (log_.Holds(key)) return;
  turn_.prefetches().AllowBlocking();
  log_.Add(key, from_nothing);
  trees_.FinishLoad();
}

void Replica::DropDerived(crdt::PartitionKey key) {
  trees_.Drop(key);
  keys_.Forget(key);
}

void Replica::Erase(Bytes storage_key) {
  summaries_.OnErase(storage_key);
  sums_.OnErase(storage_key);
  keys_.OnUnknownChange(storage_key);
  cache_.Store(storage_key, {});
  turn_.Erase(Column::kData, std::move(storage_key));
}

void Replica::Hide(const Bytes& storage_key, const crdt::Row& before, crdt::Row after) {
  // The context stays, because it keeps late copies of the hidden versions out.
  MERIDIAN_CHECK(after.context == before.context);
  MERIDIAN_CHECK(after.versions.size() <= before.versions.size());
  const Token token = OrStop(crdt::ParseStorageKey(storage_key)).token();
  const PlacementId placement{ReadBigEndian<std::uint16_t>(storage_key)};
  const crdt::PartitionKey key = ring_.PartitionOfToken(placement, token);
  trees_.Change(key, token, storage_key, before, after, false);
  keys_.OnChange(storage_key, before, after);
  TellOfElement(storage_key, before, after);
  TellOfChange(storage_key);
  UpdateExpiryIndex(key, storage_key, before, after);
  recorded_.clear();
  NoteOverwritten(key, before, after);
  turn_.Put(Column::kData, storage_key, crdt::EncodeRow(after));
  cache_.Store(storage_key, std::move(after));
}

// `stored` may be in the cache, so it is gone once the joined row is.
void Replica::ApplyOver(Bytes storage_key, const crdt::Row& stored, crdt::RowUpdate update,
                        Token token, bool caches) {
  const crdt::PartitionKey key = ring_.PartitionOfToken(update.key.placement, token);
  const std::uint64_t hash = crdt::RowHash(update.key, token);
  DropOverwritten(update, stored, key, storage_key);
  const std::uint64_t changes = log_.changes();
  const bool recorded = RecordAll(key, update, storage_key);
  // Only the dots of versions and lists are marked (rule 3), and no version is refused (rule 6).
  MERIDIAN_CHECK(log_.changes() - changes <= update.row.versions.size() + update.listed.size());
  for (const crdt::Version& version : update.row.versions)
    MERIDIAN_CHECK(log_.HasSeen(key, version.dot));
  // A row that was collected here leaves no trace when it arrives late, not even its context.
  const bool collected = stored.context.empty() && update.row.versions.empty() && !recorded;
  crdt::Row joined = crdt::Join(stored, std::move(update.row));
  CheckJoin(stored, joined, recorded_.size());
  const bool changed = joined != stored && !collected;
  NoteOverwritten(key, stored, joined);
  if (changed) {
    if (!update.key.element.empty() && stored.context.empty() && on_new_) on_new_(storage_key);
    TellOfChange(storage_key);
    if (on_value_) on_value_(key, token, update.key, joined);
    const std::size_t versions = ConcurrentIn(joined);
    if (versions > 1 && versions > ConcurrentIn(stored)) ++counters_.conflicts;
    if (!update.key.element.empty()) TellOfElement(storage_key, stored, joined);
    UpdateExpiryIndex(key, storage_key, stored, joined);
    trees_.Change(key, token, storage_key, stored, joined, recorded);
    keys_.OnChange(storage_key, stored, joined, IsUngoverned(storage_key));
    Bytes encoded = crdt::EncodeRow(joined);
    caches ? cache_.Store(storage_key, std::move(joined)) : cache_.Forget(storage_key);
    turn_.Put(Column::kData, std::move(storage_key), std::move(encoded));
  }
  if (changed || recorded) dirty_.Mark(hash, turn_.Open());
  ++(changed ? counters_.rows_applied : counters_.rows_known);
}

void Replica::KeepOut(crdt::PartitionKey key, std::weak_ptr<const Passed> passed) {
  std::erase_if(passed_, [](const auto& one) { return one.second.expired(); });
  passed_.emplace(key, std::move(passed));
}

bool Replica::WasPassed(crdt::PartitionKey key, ByteView storage_key, const crdt::Dot& dot) {
  for (auto [at, end] = passed_.equal_range(key); at != end;) {
    const std::shared_ptr<const Passed> passed = at->second.lock();
    if (passed && storage_key <= passed->to && passed->seen.Contains(dot)) return true;
    at = passed ? std::next(at) : passed_.erase(at);
  }
  return false;
}

// Rule 4: a version whose dot is seen here but which the stored row no longer has was overwritten
// or collected here; joined again it would come back from the dead.
void Replica::DropOverwritten(crdt::RowUpdate& incoming, const crdt::Row& stored,
                              crdt::PartitionKey key, ByteView storage_key) {
  counters_.versions_dropped += std::erase_if(incoming.row.versions, [&](const auto& version) {
    if (stored.Has(version.dot)) return false;
    if (log_.HasSeen(key, version.dot)) return true;
    const bool was_passed = !passed_.empty() && WasPassed(key, storage_key, version.dot);
    if (was_passed) incoming.listed.push_back(version.dot);  // from now on it is seen here as well
    return was_passed;
  });
}

// Rule 3: exactly the dots that the sender listed and those present as versions.
bool Replica::RecordAll(crdt::PartitionKey key, const crdt::RowUpdate& update,
                        ByteView storage_key) {
  recorded_.clear();
  for (const crdt::Version& version : update.row.versions) {
    if (log_.Record(key, version.dot, storage_key)) recorded_.push_back(version.dot);
  }
  for (const crdt::Dot& dot : update.listed) {
    if (log_.Record(key, dot, storage_key)) recorded_.push_back(dot);
  }
  return !recorded_.empty();
}

void Replica::TellOfElement(const Bytes& storage_key, const crdt::Row& before,
                            const crdt::Row& after) {
  if (crdt::ElementOf(storage_key).empty()) return;
  summaries_.OnChange(storage_key, before, after);
  sums_.OnChange(storage_key, before, after);
  for (const ElementWatcher& watcher : element_watchers_) watcher(storage_key, before, after);
}

// Entries that are due stay for the collector, which may still have work to do by them.
void Replica::UpdateExpiryIndex(crdt::PartitionKey key, ByteView storage_key,
                                const crdt::Row& before, const crdt::Row& after) {
  const std::vector<Expiry> had = ExpiriesOf(storage_key, before);
  const std::vector<Expiry> has = ExpiriesOf(storage_key, after);
  for (const Expiry& expiry : had) {
    if (expiry.expires_ms < log_.PassedMs(key) || std::ranges::binary_search(has, expiry)) continue;
    turn_.Erase(Column::kDead, ExpiryKey(key, expiry));
  }
  for (const Expiry& expiry : has) {
    if (std::ranges::binary_search(had, expiry)) continue;
    turn_.Put(Column::kDead, ExpiryKey(key, expiry), LogValue(storage_key));
  }
}

// What the row showed and shows no more, and what came and is not shown at all. A tombstone, or
// what was the last version, may take the row along.
void Replica::NoteOverwritten(crdt::PartitionKey key, const crdt::Row& before,
                              const crdt::Row& after) {
  const auto note = [&](const crdt::Dot& dot) {
    const crdt::Version* const shown = after.Find(dot);
    if (shown != nullptr ? !shown->value : after.versions.empty()) return log_.NoteDead(key, dot);
    if (shown == nullptr) log_.NoteOverwritten(key, dot);
  };
  for (const crdt::Version& version : before.versions) {
    if (!after.Has(version.dot)) note(version.dot);
  }
  for (const crdt::Dot& dot : recorded_) note(dot);
}

}  // namespace meridian::local
