#include "local/collection/row_collector.h"

#include <algorithm>

#include "base/check.h"
#include "base/fail_stop.h"
#include "crdt/element.h"
#include "crdt/types/header.h"
#include "crdt/types/lww_register.h"
#include "local/collection/loser_sweeper.h"
#include "local/replica/log_keys.h"

namespace meridian::local {
namespace {

bool IsLive(const crdt::Version& version) {
  return version.value.has_value();
}

bool HasAllClosed(const crdt::SeenVector& cut, const crdt::SeenVector& seen, Actor last) {
  return cut.Covers(seen.Only([&](Actor one) { return one <= last && one.IsOfSameNode(last); }));
}

// Whether `cut` has every dot that the context claims.
bool HasAllOf(const crdt::SeenVector& cut, const crdt::SeenVector& seen,
              const crdt::Context& context) {
  return std::ranges::all_of(context.entries(), [&](const crdt::Dot& last) {
    if (crdt::IsClosing(last)) return HasAllClosed(cut, seen, last.actor);
    const crdt::IntervalSet* const sequences = cut.SequencesOf(last.actor);
    if (sequences == nullptr) return false;
    const crdt::Interval& first = sequences->intervals().front();
    return first.first == 1 && first.last >= last.sequence;
  });
}

// A page leaves out a row whose versions its asker has, and hides there only what its source has
// seen. So a version that may have replaced something unseen has to stay beside the others.
bool HasSeenWhatItReplaced(const crdt::SeenVector& seen, const crdt::Row& row) {
  return HasAllOf(seen, seen, row.context);
}

bool MayGetTimers(const topology::Ring& ring, ByteView storage_key) {
  const ByteView element = crdt::ElementOf(storage_key);
  return element.empty() ||
         (crdt::HasValues(crdt::KindOf(element)) && ring.Supports(Capability::kCommutingUpdates));
}

}  // namespace

void RowCollector::Collect(crdt::PartitionKey key, std::vector<crdt::Dot>& dead,
                           std::size_t& budget, std::vector<crdt::Dot>& held) {
  // Dots that wait for a checkpoint cost no read, and must not use up the budget of other work.
  constexpr std::size_t kEarlyDotsMax = 64;
  std::vector<crdt::Dot> early;
  std::vector<crdt::Dot> cold;
  while (!dead.empty() && budget > 0 && early.size() < kEarlyDotsMax) {
    const crdt::Dot dot = dead.back();
    dead.pop_back();
    const bool may_trim = replica_.log().MayTrim(key, dot);
    if (may_trim) --budget;
    const Fate fate = may_trim ? CollectOne(key, dot) : Fate::kEarly;
    if (fate == Fate::kEarly) early.push_back(dot);
    if (fate == Fate::kHeld) held.push_back(dot);
    if (fate == Fate::kCold) cold.push_back(dot);
  }
  dead.insert(dead.begin(), early.begin(), early.end());
  dead.insert(dead.end(), cold.rbegin(), cold.rend());
  deferred_ += cold.size();
}

std::optional<Bytes> RowCollector::Fetch(const Bytes& storage_key) {
  replica_.RehearseFollowers(storage_key);
  replica_.RehearseHeader(storage_key);
  return OrStop(turn_.Get(Column::kData, storage_key));
}

RowCollector::Fate RowCollector::CollectOne(crdt::PartitionKey key, const crdt::Dot& dot) {
  Bytes storage_key;
  std::optional<Bytes> stored;
  const auto read = [&] {
    const auto logged = OrStop(turn_.Get(Column::kLog, LogKey(key, dot)));
    if (!logged) return;
    storage_key = OrStop(StorageKeyOfLog(key, *logged));
    stored = Fetch(storage_key);
  };
  if (!gate_.Try(turn_, read)) return Fate::kCold;
  // It went with another one of its row, or was overwritten.
  if (storage_key.empty()) return Fate::kDone;
  const std::optional<crdt::Row> row =
      stored ? replica_.Decoded(storage_key, *stored) : crdt::Row{};
  if (!row) return Fate::kDone;  // the audit is told
  if (std::ranges::none_of(row->versions, IsLive)) {
    const Fate fate = FateOf(key, *row);
    if (fate != Fate::kDone) return fate;
    Erase(key, storage_key, *row);
    turn_.Erase(Column::kLog, LogKey(key, dot));
    return fate;
  }
  const crdt::Version* const shown = row->Find(dot);
  if (shown == nullptr) replica_.log().NoteOverwritten(key, dot);
  if (shown == nullptr || IsLive(*shown)) return Fate::kDone;
  if (!replica_.log().Cut(key).Contains(dot)) return Fate::kHeld;
  if (!HasSeenWhatItReplaced(replica_.log().Seen(key), *row)) return Fate::kHeld;
  crdt::Row without = *row;
  std::erase_if(without.versions, [&](const crdt::Version& version) { return version.dot == dot; });
  replica_.Hide(storage_key, *row, std::move(without));
  ++figures_.tombstones;
  return Fate::kDone;
}

RowCollector::Fate RowCollector::FateOf(crdt::PartitionKey key, const crdt::Row& row) const {
  const PartitionLog& log = replica_.log();
  if (!HasAllOf(log.Cut(key), log.Seen(key), row.context)) return Fate::kHeld;
  // A page may have emptied it. Then its context hides what peers show that are below that floor.
  if (!log.Cut(key).Covers(log.Floor(key))) return Fate::kHeld;
  // Overwritten dots count too. Their log rows outlive the row, and would look like a lost one's.
  const crdt::SeenVector* const checkpoint = log.CheckpointOf(key);
  if (checkpoint == nullptr) return Fate::kEarly;
  if (HasAllOf(*checkpoint, log.Seen(key), row.context)) return Fate::kDone;
  const crdt::SeenVector unsaved = log.Seen(key).Without(*checkpoint);
  const bool is_early = std::ranges::any_of(unsaved.entries(), [&](const auto& entry) {
    return row.context.Covers(crdt::Dot{entry.actor, entry.sequences.intervals().front().first});
  });
  return is_early ? Fate::kEarly : Fate::kDone;
}

void RowCollector::Erase(crdt::PartitionKey key, const Bytes& storage_key, const crdt::Row& row) {
  for (const crdt::Version& version : row.versions) {
    // Only tombstones go, and only those that every replica holds (rule 5).
    MERIDIAN_CHECK(!IsLive(version) && replica_.log().Cut(key).Contains(version.dot));
    turn_.Erase(Column::kLog, LogKey(key, version.dot));
  }
  figures_.tombstones += row.versions.size();
  if (row.context.empty()) return;  // it was gone already
  replica_.Erase(storage_key);
  ++figures_.rows;
}

void RowCollector::HideExpired(crdt::PartitionKey key, Bytes& from, std::size_t& budget) {
  struct Noted {
    Bytes key;
    Bytes row;
  };
  std::vector<Noted> all;
  const Bytes begin = from.empty() ? ExpiryKey(key, {}) : from;
  const Bytes end = ExpiryKey(key, {replica_.log().PassedMs(key), {}});
  from.clear();
  if (begin >= end) return;
  const auto read = [&] {
    OrStop(turn_.Scan(Column::kDead, begin, end, [&](const Entry& entry) {
      if (all.size() == budget) {
        from.assign(entry.key);
        return false;
      }
      all.push_back({Bytes(entry.key), OrStop(StorageKeyOfLog(key, entry.value))});
      return true;
    }));
  };
  if (!gate_.Try(turn_, read, 2 * budget)) {
    from = begin;
    return;
  }
  // Once one value has asked for a line, those that expire later need not be read to ask again.
  constexpr std::size_t kSkippedPerRead = 8;
  std::size_t skipped = 0;
  awaits_line_ = false;
  for (Noted& noted : all) {
    const Expiry expiry = ExpiryOfKey(noted.key);
    if (awaits_line_ && NeedsLaterLine(key, expiry, noted.row)) {
      ++skipped;
      continue;
    }
    const Fate fate = HideOne(key, expiry, noted.row);
    if (fate == Fate::kDone) turn_.Erase(Column::kDead, std::move(noted.key));
    if (fate != Fate::kCold) continue;
    ++deferred_;
    if (from.empty() || noted.key < from) from = noted.key;
  }
  budget -= all.size() - skipped + skipped / kSkippedPerRead;
}

bool RowCollector::NeedsLaterLine(crdt::PartitionKey key, const Expiry& expiry,
                                  const Bytes& storage_key) const {
  return expiry.dot.actor != Actor{} &&
         expiry.expires_ms >= replica_.log().SettledOf(key).passed_ms &&
         MayGetTimers(replica_.ring(), storage_key) &&
         IsLww(replica_.ring().topology(), storage_key);
}

RowCollector::Fate RowCollector::HideOne(crdt::PartitionKey key, const Expiry& expiry,
                                         const Bytes& storage_key) {
  const bool is_of_row = expiry.dot.actor == Actor{};
  if (!is_of_row && !replica_.log().Cut(key).Contains(expiry.dot)) return Fate::kHeld;
  std::optional<Bytes> stored;
  if (!gate_.Try(turn_, [&] { stored = Fetch(storage_key); })) return Fate::kCold;
  return HideIn(key, expiry, storage_key, stored) ? Fate::kDone : Fate::kHeld;
}

bool RowCollector::HideIn(crdt::PartitionKey key, const Expiry& expiry, const Bytes& storage_key,
                          const std::optional<Bytes>& stored) {
  const crdt::Dot& dot = expiry.dot;
  const bool is_of_row = dot.actor == Actor{};
  std::optional<crdt::Row> row = stored ? replica_.Decoded(storage_key, *stored) : crdt::Row{};
  if (!row) return true;
  if (!crdt::KindOfLife(crdt::ElementOf(storage_key)) && crdt::HasTimers(*row)) {
    const bool is_rid = HideBesideTimers(key, storage_key, *row);
    return (!on_due_ || on_due_(storage_key, *row, expiry.expires_ms)) && is_rid;
  }
  if (is_of_row) return !on_due_ || on_due_(storage_key, *row, expiry.expires_ms);
  return !row->Has(dot) || HideVersion(key, storage_key, *row, dot);
}

// A timer may arrive after other replicas have erased the value, and then no sweeper deletes it.
bool RowCollector::HideBesideTimers(crdt::PartitionKey key, const Bytes& storage_key,
                                    crdt::Row& row) {
  std::vector<crdt::Dot> expired;
  for (const crdt::Version& version : row.versions) {
    const std::uint64_t from_ms = crdt::LwwRegister::ErasableFrom(row, version);
    if (from_ms != 0 && from_ms < replica_.log().PassedMs(key)) expired.push_back(version.dot);
  }
  std::erase_if(expired, [&](const crdt::Dot& dot) {
    return replica_.log().Cut(key).Contains(dot) && HideVersion(key, storage_key, row, dot);
  });
  return expired.empty();
}

bool RowCollector::HideVersion(crdt::PartitionKey key, const Bytes& storage_key, crdt::Row& row,
                               const crdt::Dot& dot) {
  const crdt::Version* const winner =
      WinnerOverOthers(replica_.ring().topology(), storage_key, row);
  const bool is_life = crdt::KindOfLife(crdt::ElementOf(storage_key)).has_value();
  if (is_life || (winner != nullptr && winner->dot == dot)) {
    if (on_hiding_) on_hiding_(storage_key, row);
    return false;
  }
  if (row.versions.size() > 1 && !HasSeenWhatItReplaced(replica_.log().Seen(key), row))
    return false;
  const bool would_hide = winner == nullptr && IsLww(replica_.ring().topology(), storage_key);
  const bool may_get_timers = MayGetTimers(replica_.ring(), storage_key);
  if (would_hide && !HasAllLosers(key, *row.Find(dot), may_get_timers)) return false;
  // A winner goes only after a line has brought all that lost against it, which would else show.
  MERIDIAN_CHECK(!would_hide || replica_.log().SettledOf(key).seen.Contains(dot));
  MERIDIAN_CHECK(replica_.log().Cut(key).Contains(dot));
  const crdt::Row before = row;
  std::erase_if(row.versions, [&](const crdt::Version& version) { return version.dot == dot; });
  replica_.trees().NoteErased(key, storage_key, *before.Find(dot));
  replica_.Hide(storage_key, before, row);
  ++figures_.expired;
  return true;
}

// A writer that has the version stamps above it. So does every other, once its clock has passed the
// stamp, which may be ahead of the expiry. No line can prove that before the clocks are there.
bool RowCollector::HasAllLosers(crdt::PartitionKey key, const crdt::Version& version,
                                bool may_get_timers) {
  const auto stamp_ms = std::max(static_cast<std::uint64_t>(version.stamp.milliseconds()),
                                 may_get_timers ? version.expires_ms : 0);
  const PartitionLog::Settled& settled = replica_.log().SettledOf(key);
  if (replica_.log().PassedMs(key) <= stamp_ms) return false;
  if (settled.seen.Contains(version.dot) && settled.passed_ms > stamp_ms) return true;
  if (want_line_) want_line_(key);
  awaits_line_ = true;
  return false;
}

}  // namespace meridian::local
