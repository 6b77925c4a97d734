#include "local/collection/log_trimmer.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/fail_stop.h"
#include "local/replica/log_keys.h"

namespace meridian::local {
namespace {

// What is ripe and in no checkpoint yet waits for the next one.
constexpr Duration kTrimLater = std::chrono::seconds(1);

constexpr ByteView kTrimPlaceKey = "trim";
constexpr std::uint8_t kTrimPlaceVersion = 1;
// A value that expires is looked at before and after its line, and then its row is erased. Twice
// that much work for each write makes up for the time spent waiting for cuts.
constexpr std::size_t kCollectedPerWrite = 6;
constexpr std::size_t kExtraBudgetsAtOnce = 4;
constexpr std::size_t kExtraBudgetsOwedMax = 100;
constexpr Duration kTrimSoon = std::chrono::milliseconds(1);

// Log rows one after the other, by the rows that they point at.
struct LogPage {
  std::map<Bytes, std::vector<crdt::Dot>> dots_of_row;  // by storage key
  crdt::Dot last;
  bool is_last = true;
};

// Log rows lie side by side on the disk, and those of hot keys point at few others. So what is
// counted is what they point at.
constexpr std::size_t kLogRowsOfAPage = 1000;

// The next log rows of the partition, from there on, that point at no more than `most` rows.
LogPage ReadPage(const Storage& disk, crdt::PartitionKey key, const Bytes& from, std::size_t most) {
  LogPage page;
  std::size_t logged = 0;
  OrStop(disk.Scan(Column::kLog, from, LogEnd(key), [&](const Entry& entry) {
    page.last = DotOfLogKey(entry.key);
    page.dots_of_row[OrStop(StorageKeyOfLog(key, entry.value))].push_back(page.last);
    page.is_last = ++logged < kLogRowsOfAPage && page.dots_of_row.size() < most;
    return page.is_last;
  }));
  return page;
}

}  // namespace

// The part before the stored place is looked through last, since its notes were lost too.
LogTrimmer::Trimming& LogTrimmer::TrimmingOf(crdt::PartitionKey key) {
  if (!std::exchange(has_loaded_, true)) {
    turn_.prefetches().AllowBlocking();  // This happens once after a start.
    if (const auto stored = OrStop(turn_.Get(Column::kMeta, kTrimPlaceKey))) {
      place_ = resumed_ = OrStop(DecodeVersioned<Place>(kTrimPlaceVersion, *stored));
    }
  }
  Trimming& trimming = trimmings_[key];
  if (resumed_ && resumed_->partition == key) {
    trimming.looked_to = resumed_->looked_to;
    trimming.looks_again = !trimming.looked_to.empty();
    place_ = std::exchange(resumed_, std::nullopt);
  }
  return trimming;
}

void LogTrimmer::OnCut(Moment now, crdt::PartitionKey key, const crdt::SeenVector& cut,
                       std::uint64_t passed_ms) {
  if (!replica_.log().Holds(key)) return;
  replica_.log().RaiseCut(key, cut, passed_ms);  // an earlier one may come late
  if (!trimmings_.contains(key)) pruner_.Add(now, key);
  Trimming& trimming = TrimmingOf(key);
  trimming.dead.insert(trimming.dead.end(), trimming.held.begin(), trimming.held.end());
  trimming.held.clear();
  LookAtExpired(now, key);
}

void LogTrimmer::LookAtExpired(Moment now, crdt::PartitionKey key) {
  const auto found = trimmings_.find(key);
  if (found == trimmings_.end()) return;  // Nothing can be erased before the first cut.
  Trimming& trimming = found->second;
  trimming.looks_at_expired = true;
  trimming.expired_from.clear();
  next_ = std::min(next_, now.monotonic + options_.interval);
}

void LogTrimmer::FollowView(Moment) {
  std::erase_if(trimmings_, [&](const auto& one) { return !replica_.log().Holds(one.first); });
}

// What waits becomes ripe when the cut covers all that had been seen; then what was overwritten
// since waits for what has been seen by now, which an idle system holds already.
void LogTrimmer::Advance(crdt::PartitionKey key, Trimming& trimming) {
  if (replica_.log().NotedOverwritten(key).is_anew) {
    for (auto* const dots : {&trimming.waiting, &trimming.ripe, &trimming.dead, &trimming.held}) {
      dots->clear();
    }
  }
  // While somebody is away or erasing lags, notes gather here up to a bound; the log has them all.
  const auto has_room = [&] {
    const std::size_t longest = std::max(trimming.held.size(), trimming.ripe.size());
    return replica_.log().note_budget().HasRoom(longest);
  };
  while (has_room() &&
         (trimming.waiting.empty() || trimming.until.IsCoveredBy(replica_.log().Cut(key)))) {
    trimming.ripe.insert(trimming.ripe.end(), trimming.waiting.begin(), trimming.waiting.end());
    TakeNoted(key, trimming);
    if (trimming.waiting.empty()) return;
  }
  if (has_room() && trimming.dead.empty()) trimming.dead = replica_.log().TakeDead(key);
}

void LogTrimmer::TakeNoted(crdt::PartitionKey key, Trimming& trimming) {
  PartitionLog::Overwritten noted = replica_.log().TakeOverwritten(key);
  trimming.waiting = std::move(noted.dots);
  trimming.dead.insert(trimming.dead.end(), noted.dead.begin(), noted.dead.end());
  trimming.until = SeenSnapshot(replica_.log().Seen(key));
  if (noted.is_all) return;
  trimming.looks_again = trimming.looks;
  trimming.looks = true;
}

bool LogTrimmer::LookThrough(crdt::PartitionKey key, Trimming& trimming, std::size_t& budget) {
  const PartitionLog::Overwritten& all_noted = replica_.log().NotedOverwritten(key);
  // A search that ran ahead of the erasing would find the same dots again in every pass.
  const std::size_t noted = std::max(all_noted.dots.size() + trimming.ripe.size(),
                                     all_noted.dead.size() + trimming.dead.size());
  if (!trimming.looks || budget == 0 || !replica_.log().note_budget().HasAmpleRoom(noted))
    return false;
  const Bytes from = trimming.looked_to.empty() ? LogKey(key, {}) : trimming.looked_to + '\0';
  LogPage page;
  std::vector<std::optional<Bytes>> rows;
  const auto read = [&] {
    page = ReadPage(turn_, key, from, budget);
    std::vector<Bytes> keys;
    for (const auto& [row, dots] : page.dots_of_row) keys.push_back(row);
    rows = OrStop(turn_.MultiGet(Column::kData, keys));
  };
  if (look_gate_.IsWaiting(turn_) || !look_gate_.Try(turn_, read)) return true;
  budget -= page.dots_of_row.size();
  figures_.looked_at += page.dots_of_row.size();
  auto stored = rows.begin();
  for (const auto& [row, dots] : page.dots_of_row) {
    // The page is read again when the row's leaf has been verified. A dot may be noted twice.
    if (!Note(key, row, *stored++, dots)) return true;
  }
  trimming.looked_to = page.is_last ? Bytes() : LogKey(key, page.last);
  if (page.is_last) trimming.looks = std::exchange(trimming.looks_again, false);
  return trimming.looks;
}

// A row that cannot be read says nothing about its dots. Of one that was collected the log rows
// were to follow when this node went down; the key may have been written anew since.
bool LogTrimmer::Note(crdt::PartitionKey key, const Bytes& storage_key,
                      const std::optional<Bytes>& stored, const std::vector<crdt::Dot>& dots) {
  PartitionLog& log = replica_.log();
  const Result<crdt::Row> row = stored ? crdt::DecodeRow(*stored) : crdt::Row{};
  if (!row) return true;
  for (const crdt::Dot& dot : dots) {
    if (!row->context.Covers(dot)) {
      const RowAbsence absence = log.WhyAbsent(key, storage_key, dot);
      if (absence == RowAbsence::kUnknown) return false;
      if (absence == RowAbsence::kCollected) log.NoteOverwritten(key, dot);
      continue;
    }
    const crdt::Version* const shown = row->Find(dot);
    if (shown != nullptr ? !shown->value : row->versions.empty()) {
      log.NoteDead(key, dot);
    } else if (shown == nullptr) {
      log.NoteOverwritten(key, dot);
    }
  }
  return true;
}

bool LogTrimmer::LookOn() {
  auto at = trimmings_.begin();
  if (place_) {
    at = place_->looked_to.empty() ? trimmings_.upper_bound(place_->partition)
                                   : trimmings_.lower_bound(place_->partition);
  }
  bool has_more = false;
  std::size_t budget = options_.looked_at_once;
  for (std::size_t i = 0; i < trimmings_.size() && budget != 0; ++i, ++at) {
    if (at == trimmings_.end()) at = trimmings_.begin();
    auto& [key, trimming] = *at;
    if (!replica_.log().Holds(key)) continue;
    const std::size_t before = budget;
    has_more |= LookThrough(key, trimming, budget);
    if (budget != before) place_ = {key, trimming.looked_to};
  }
  if (figures_.looked_at - saved_at_ >= options_.looked_between_saves && !replica_.IsReadOnly()) {
    saved_at_ = figures_.looked_at;
    turn_.Put(Column::kMeta, Bytes(kTrimPlaceKey),
              EncodeVersioned(kTrimPlaceVersion, place_.value()));
  }
  return has_more;
}

std::size_t LogTrimmer::TakeCollectionBudget() {
  const std::uint64_t applied = replica_.counters().rows_applied;
  const std::size_t usual = options_.collected_at_once;
  credit_ = std::min(credit_ + kCollectedPerWrite * (applied - std::exchange(applied_, applied)),
                     kExtraBudgetsOwedMax * usual);
  const std::size_t extra = std::min(credit_, kExtraBudgetsAtOnce * usual);
  credit_ -= extra;
  return usual + extra;
}

std::size_t LogTrimmer::CountNotes() const {
  const PartitionLog& log = replica_.log();
  std::size_t notes = 0;
  for (const crdt::PartitionKey key : log.partitions()) {
    notes += log.NotedOverwritten(key).dots.size() + log.NotedOverwritten(key).dead.size();
  }
  for (const auto& [key, one] : trimmings_) {
    notes += one.waiting.size() + one.ripe.size() + one.dead.size() + one.held.size();
  }
  return notes;
}

void LogTrimmer::RecountNotes() {
  for (auto& [key, trimming] : trimmings_) {
    for (auto* const dots : {&trimming.waiting, &trimming.ripe, &trimming.dead, &trimming.held}) {
      // A partition that was hot once must not keep the memory that it borrowed.
      if (dots->empty() && dots->capacity() > NoteBudget::kShareOfAList) dots->shrink_to_fit();
    }
  }
  replica_.log().note_budget().Recount(CountNotes());
}

void LogTrimmer::Tick(Moment now) {
  pruner_.Tick(now);
  if (look_gate_.TakeWake(turn_)) next_ = next_look_ = now.monotonic;
  if (!collector_.gate().TakeWake(turn_) && now.monotonic < next_) return;
  next_ = kNever;
  // What a full disk does not take is kept in memory: no more of it before the last has been taken.
  const bool waits = replica_.IsReadOnly() || turn_.Unless(erased_in_) != BatchId{};
  std::size_t to_erase = waits ? 0 : options_.erased_at_once;
  const bool is_fetching = collector_.gate().IsWaiting(turn_);
  const std::size_t may_collect = waits || is_fetching ? 0 : TakeCollectionBudget();
  std::size_t to_collect = may_collect;
  bool has_more = now.monotonic < next_look_;
  if (!has_more) {
    has_more = LookOn();
    if (has_more) next_look_ = now.monotonic + options_.interval;
  }
  bool has_backlog = waits;
  bool is_busy = waits && !replica_.IsReadOnly();  // with a sync, or with some partition
  for (auto& [key, trimming] : trimmings_) {
    if (!replica_.log().Holds(key)) continue;
    Advance(key, trimming);
    const std::size_t erased = replica_.log().Trim(key, trimming.ripe, to_erase);
    to_erase -= erased;
    figures_.trimmed += erased;
    const std::size_t dead = trimming.dead.size();
    // Each value that is erased leaves a note, and one that is lost costs a search of the log.
    const bool has_room_for_notes =
        replica_.log().note_budget().HasAmpleRoom(replica_.log().NotedOverwritten(key).dead.size());
    collector_.Collect(key, trimming.dead, to_collect, trimming.held);
    const bool has_expired = trimming.looks_at_expired && to_collect != 0 && has_room_for_notes;
    if (has_expired) {
      collector_.HideExpired(key, trimming.expired_from, to_collect);
      trimming.looks_at_expired = !trimming.expired_from.empty();
    }
    has_backlog |= has_expired || trimming.dead.size() != dead;
    const bool has_progress = erased != 0 || has_expired || trimming.dead.size() != dead;
    const bool has_left = !trimming.ripe.empty() || !trimming.dead.empty() || trimming.looks ||
                          trimming.looks_at_expired;
    is_busy |= has_progress;
    has_more |= is_busy && has_left;
    if (has_left || has_progress) next_ = now.monotonic + kTrimLater;
  }
  RecountNotes();
  const std::size_t deferred = collector_.TakeDeferred();
  credit_ = has_backlog || collector_.gate().IsWaiting(turn_) ? credit_ + deferred : 0;
  const bool has_erased = to_erase < options_.erased_at_once || to_collect + deferred < may_collect;
  if (has_erased && !waits) erased_in_ = turn_.Barrier();
  if (!has_more) return;
  const bool is_behind = credit_ != 0 && !replica_.IsReadOnly();
  next_ = now.monotonic + (is_behind ? kTrimSoon : options_.interval);
}

void LogTrimmer::Describe(Moment, api::Report& report) const {
  std::uint64_t waiting = 0;
  std::uint64_t held = 0;
  for (const auto& [key, trimming] : trimmings_) {
    waiting += trimming.waiting.size() + trimming.ripe.size();
    held += trimming.dead.size() + trimming.held.size();
  }
  report.Show({"log", "trimmed"}, figures_.trimmed);
  report.Show({"log", "waiting"}, waiting);
  report.Show({"deleted", "collected"}, collector_.figures().rows);
  report.Show({"deleted", "waiting"}, held);
  report.Show({"deleted", "expired"}, collector_.figures().expired);
  report.Counter("values_expired_total", "Expired values that were erased.",
                 collector_.figures().expired);
  report.Counter("rows_collected_total", "Deleted rows that were garbage-collected.",
                 collector_.figures().rows);
  report.Show({"deleted", "expiry_entries_pruned"}, pruner_.pruned());
  report.Gauge("deletes_waiting", "Tombstones that await garbage collection.", held);
  report.Counter("log_rows_trimmed_total", "Log rows of overwritten mutations that were erased.",
                 figures_.trimmed);
  report.Gauge(
      "log_rows_waiting",
      "Log entries of overwritten mutations, kept until every region holds the newer write.",
      waiting);
}

}  // namespace meridian::local
