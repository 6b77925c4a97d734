#include "local/replica/partition_log.h"

#include <algorithm>
#include <map>

#include "base/fail_stop.h"
#include "local/replica/log_keys.h"

namespace meridian::local {
namespace {

constexpr std::uint8_t kSeenVersion = 1;
// Rows fetched at a time while a slice fills, one MultiGet each: few at first, for they may be
// large and those that do not fit are read in vain.
constexpr std::size_t kRowsFirstFetched = 4;
constexpr std::size_t kRowsPerFetch = 64;

// So many rows of unknown size are taken to fill a slice.
constexpr std::size_t kRowsGuessed = 16;

constexpr int kReadsMax = 8;  // one after the other that bring nothing but orphans

constexpr std::uint64_t kUsualLogRowBytes = 48;

void AddTrimmed(crdt::PartitionKey key, const crdt::SeenVector& dots, PartitionLog::Slice& slice) {
  if (dots.empty()) return;
  if (slice.trimmed.empty() || slice.trimmed.back().key != key) slice.trimmed.push_back({key, {}});
  slice.trimmed.back().seen.Merge(dots);
}

// A replaced dot below the floor is as good as trimmed: its row may have been collected and written
// anew, and then says nothing of what the dot had replaced.
void AddRow(crdt::PartitionKey key, crdt::RowUpdate update, const std::vector<crdt::Dot>& dots,
            const crdt::SeenVector& floor, PartitionLog::Slice& slice) {
  crdt::SeenVector trimmed;
  for (const crdt::Dot& dot : dots) {
    if (update.row.Has(dot)) continue;
    floor.Contains(dot) ? void(trimmed.Add(dot)) : update.listed.push_back(dot);
  }
  AddTrimmed(key, trimmed, slice);
  if (trimmed.Count() == dots.size()) return;
  slice.bytes += update.ApproximateBytes();
  slice.rows.push_back(std::move(update));
}

// Up to the bound.
void Note(const crdt::Dot& dot, NoteBudget& budget, std::vector<crdt::Dot>& noted, bool& is_all) {
  if (budget.Take(noted.size())) {
    noted.push_back(dot);
  } else {
    is_all = false;
  }
}

}  // namespace

// The log rows of wanted dots, grouped by the row they point at.
struct PartitionLog::Logged {
  static Logged Gather(const Storage& storage, crdt::PartitionKey key,
                       const crdt::SeenVector& wanted, std::size_t dots_max);
  // All of these dots.
  crdt::SeenVector Dots() const;

  // The rows are in the order of the log. If only the first are sent, what is left is still a few
  // intervals of dots; in any other order it would be thousands, with a scan for each.
  std::vector<std::pair<Bytes, std::vector<crdt::Dot>>> dots_of_row;  // by storage key
  std::size_t dots = 0;
  bool more = false;
};

crdt::SeenVector PartitionLog::Logged::Dots() const {
  crdt::SeenVector all;
  for (const auto& [row, dots_of_it] : dots_of_row) {
    for (const crdt::Dot& dot : dots_of_it) all.Add(dot);
  }
  return all;
}

PartitionLog::Logged PartitionLog::Logged::Gather(const Storage& storage, crdt::PartitionKey key,
                                                  const crdt::SeenVector& wanted,
                                                  std::size_t dots_max) {
  Logged logged;
  std::map<Bytes, std::size_t> places;
  for (const auto& [actor, sequences] : wanted.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) {
      if (logged.more) return logged;
      const auto visit = [&](const Entry& entry) {
        if (logged.dots == dots_max) {
          logged.more = true;
          return false;
        }
        Bytes row = OrStop(StorageKeyOfLog(key, entry.value));
        const auto [place, is_new] = places.try_emplace(row, places.size());
        if (is_new) logged.dots_of_row.emplace_back().first = std::move(row);
        logged.dots_of_row[place->second].second.push_back(DotOfLogKey(entry.key));
        ++logged.dots;
        return true;
      };
      OrStop(storage.Scan(Column::kLog, LogKey(key, {actor, interval.first}),
                          LogKey(key, {actor, interval.last + 1}), visit));
    }
  }
  return logged;
}

PartitionLog::PartitionLog(const topology::Ring& ring, Turn& turn, LogFollower* follower,
                           AskAbsence ask_absence)
    : turn_(turn), region_(ring.self().region), ask_absence_(std::move(ask_absence)) {
  if (follower != nullptr) AddFollower(*follower);
  for (const crdt::PartitionKey key : ring.Partitions()) {
    if (ring.IsWritten(key, {ring.self().number})) keys_.push_back(key);
  }
  states_.resize(keys_.size());
}

void PartitionLog::Load() {
  loaded_ = true;
  for (std::size_t i = 0; i < keys_.size(); ++i) LoadOne(keys_[i], states_[i]);
}

void PartitionLog::LoadOne(crdt::PartitionKey key, State& state) {
  turn_.prefetches().AllowBlocking();
  const auto stored = OrStop(turn_.Get(Column::kMeta, SeenCheckpointKey(key)));
  if (stored) state.Seen() = OrStop(DecodeVersioned<crdt::SeenVector>(kSeenVersion, *stored));
  const auto floor = OrStop(turn_.Get(Column::kMeta, FloorKey(key)));
  if (floor) state.floor = OrStop(DecodeVersioned<crdt::SeenVector>(kSeenVersion, *floor));
  state.checkpoint = state.Seen();
  state.filling = OrStop(turn_.Get(Column::kMeta, IncompleteKey(key))).has_value();
  const std::uint64_t digest = state.Seen().Digest();
  bool follows = true;
  for (LogFollower* const one : followers_) follows = one->OnCheckpointRead(key, digest) && follows;
  const bool has_tail = LoadTail(key, state) || !follows;
  if (!state.Seen().empty()) slots_.NoteAll(state.changed_at = ++changes_);
  if (!has_tail) state.checkpointed_at = state.changed_at;
}

void PartitionLog::Add(crdt::PartitionKey key, bool from_nothing) {
  const auto at = std::ranges::lower_bound(keys_, key);
  if (at != keys_.end() && *at == key) return;
  const auto state = states_.emplace(states_.begin() + (at - keys_.begin()));
  keys_.insert(at, key);
  if (loaded_ && !from_nothing) LoadOne(key, *state);
}

void PartitionLog::Forget(crdt::PartitionKey key) {
  const auto at = std::ranges::lower_bound(keys_, key);
  if (at == keys_.end() || *at != key) return;
  states_.erase(states_.begin() + (at - keys_.begin()));
  keys_.erase(at);
  forgotten_at_ = ++changes_;
}

// Skips from actor to actor: of each, only what lies above the checkpoint's unbroken start is read.
bool PartitionLog::LoadTail(crdt::PartitionKey key, State& state) {
  bool found = false;
  Bytes from = LogKey(key, {});
  const Bytes end = LogEnd(key);
  for (;;) {
    std::optional<Actor> actor;
    OrStop(turn_.Scan(Column::kLog, from, end, [&](const Entry& entry) {
      actor = DotOfLogKey(entry.key).actor;
      return false;
    }));
    if (!actor) return found;
    const crdt::IntervalSet* known = state.Seen().SequencesOf(*actor);
    const bool unbroken = known != nullptr && known->intervals().front().first == 1;
    const std::uint64_t next = unbroken ? known->intervals().front().last + 1 : 1;
    const Bytes past = LogKey(key, {*actor, UINT64_MAX});  // above every sequence there is
    OrStop(turn_.Scan(Column::kLog, LogKey(key, {*actor, next}), past, [&](const Entry& entry) {
      if (!state.Seen().Add(DotOfLogKey(entry.key))) return true;
      found = true;
      const Result<Bytes> row = StorageKeyOfLog(key, entry.value);
      for (LogFollower* const one : followers_) one->OnTail(key, row ? *row : ByteView());
      return true;
    }));
    from = past;
  }
}

const PartitionLog::State* PartitionLog::Search(crdt::PartitionKey key) const {
  const auto at = std::ranges::lower_bound(keys_, key);
  if (at == keys_.end() || *at != key) return nullptr;
  return &states_[static_cast<std::size_t>(at - keys_.begin())];
}

const PartitionLog::State& PartitionLog::At(crdt::PartitionKey key) const {
  const State* state = Find(key);
  MERIDIAN_CHECK(state != nullptr);
  return *state;
}

std::uint64_t PartitionLog::Digest(crdt::PartitionKey key) const {
  const State& state = At(key);
  if (state.digest_at != state.changed_at) {
    state.digest = state.Seen().Digest();
    state.digest_at = state.changed_at;
  }
  return state.digest;
}

bool PartitionLog::HasSeen(crdt::PartitionKey key, const crdt::Dot& dot) const {
  const State& state = At(key);
  return state.merged.Contains(dot) || state.gathered.Contains(dot);
}

bool PartitionLog::Record(crdt::PartitionKey key, const crdt::Dot& dot, ByteView storage_key) {
  State& state = At(key);
  if (gathers_ ? state.merged.Contains(dot) || !state.gathered.Add(dot) : !state.Seen().Add(dot)) {
    return false;
  }
  state.changed_at = ++changes_;
  if (dot.actor != state.ordered_actor) {
    slots_.Note(storage_key, dot.actor.region() == region_, changes_);
  }
  Bytes log_key = LogKey(key, dot);
  Bytes value = LogValue(storage_key);
  ++logged_.rows;
  logged_.bytes += log_key.size() + value.size();
  turn_.Put(Column::kLog, std::move(log_key), std::move(value));
  return true;
}

void PartitionLog::MarkIncomplete(crdt::PartitionKey key) {
  At(key).filling = true;
  turn_.Put(Column::kMeta, IncompleteKey(key), {});
}

void PartitionLog::MarkFilled(crdt::PartitionKey key) {
  State& state = At(key);
  state.filling = false;
  state.changed_at = ++changes_;
  turn_.Erase(Column::kMeta, IncompleteKey(key));
}

void PartitionLog::Checkpoint(std::size_t part, std::size_t parts) {
  for (std::size_t i = part; i < keys_.size(); i += parts) {
    State& state = states_[i];
    const bool is_wanted = std::ranges::any_of(
        followers_, [&](const LogFollower* one) { return one->WantsCheckpoint(keys_[i]); });
    if (state.checkpointed_at != state.changed_at || is_wanted) WriteCheckpoint(keys_[i], state);
  }
}

void PartitionLog::WriteCheckpoint(crdt::PartitionKey key, State& state) {
  state.checkpointed_at = state.changed_at;
  state.checkpoint = state.Seen();
  state.checkpoint_in = turn_.Open();
  turn_.Put(Column::kMeta, SeenCheckpointKey(key), EncodeVersioned(kSeenVersion, state.Seen()));
  for (LogFollower* const one : followers_) one->OnCheckpoint(key, Digest(key));
}

void PartitionLog::NoteOverwritten(crdt::PartitionKey key, const crdt::Dot& dot) {
  Overwritten& noted = At(key).overwritten;
  Note(dot, note_budget_, noted.dots, noted.is_all);
}

void PartitionLog::NoteDead(crdt::PartitionKey key, const crdt::Dot& dot) {
  Overwritten& noted = At(key).overwritten;
  Note(dot, note_budget_, noted.dead, noted.is_all);
}

void PartitionLog::LogAgain(crdt::PartitionKey key, const crdt::Dot& dot, ByteView storage_key) {
  turn_.Put(Column::kLog, LogKey(key, dot), LogValue(storage_key));
}

std::size_t PartitionLog::Trim(crdt::PartitionKey key, std::vector<crdt::Dot>& dots,
                               std::size_t most) {
  const State& state = At(key);
  if (!HasCheckpoint(state)) return 0;
  const auto first = dots.end() - static_cast<std::ptrdiff_t>(std::min(most, dots.size()));
  const auto kept = std::partition(
      first, dots.end(), [&](const crdt::Dot& dot) { return !state.checkpoint.Contains(dot); });
  const auto count = static_cast<std::size_t>(dots.end() - kept);
  std::for_each(kept, dots.end(),
                [&](const crdt::Dot& dot) { turn_.Erase(Column::kLog, LogKey(key, dot)); });
  dots.erase(kept, dots.end());
  std::rotate(dots.begin(), first, dots.end());  // those that wait are not looked at first again
  return count;
}

void PartitionLog::RaiseFloor(crdt::PartitionKey key, const crdt::SeenVector& floor) {
  State& state = At(key);
  if (state.floor.Covers(floor)) return;
  state.floor.Merge(floor);
  turn_.Put(Column::kMeta, FloorKey(key), EncodeVersioned(kSeenVersion, state.floor));
}

PartitionLog::Untrimmed PartitionLog::AboveFloors() const {
  std::uint64_t rows = 0;
  for (const State& state : states_) rows += state.Seen().Without(state.floor).Count();
  return {rows, rows * (logged_.rows == 0 ? kUsualLogRowBytes : logged_.bytes / logged_.rows)};
}

void PartitionLog::TakeTrimmed(crdt::PartitionKey key, const crdt::SeenVector& trimmed) {
  State& state = At(key);
  if (state.Seen().Covers(trimmed)) return;
  state.Seen().Merge(trimmed);
  slots_.NoteAll(state.changed_at = ++changes_);
  WriteCheckpoint(key, state);
}

void PartitionLog::Read(crdt::PartitionKey key, const crdt::SeenVector& wanted,
                        std::size_t bytes_max, Slice& slice, std::size_t dots_max) const {
  Logged logged = Logged::Gather(turn_, key, wanted, dots_max);
  crdt::SeenVector left = wanted;
  for (int reads = 1;; ++reads) {
    const std::size_t rows = slice.rows.size();
    const std::uint64_t dangling = slice.dangling;
    AppendRows(key, logged, bytes_max, slice);
    // Dots that are told as trimmed are progress too: the asker does not come for them again.
    const bool brought = slice.rows.size() > rows || slice.dangling == dangling;
    if (!logged.more || slice.more || brought || reads == kReadsMax) break;
    left = left.Without(logged.Dots());
    logged = Logged::Gather(turn_, key, left, dots_max);
  }
  slice.more = slice.more || logged.more;
  const State& state = At(key);
  if (logged.more || !HasCheckpoint(state)) return;
  AddTrimmed(key, left.Without(logged.Dots()).Common(state.checkpoint), slice);
}

std::optional<crdt::Dot> PartitionLog::FirstTrimmed(crdt::PartitionKey key,
                                                    const crdt::SeenVector& wanted,
                                                    std::size_t budget) const {
  const State& state = At(key);
  if (!HasCheckpoint(state)) return std::nullopt;
  const crdt::SeenVector old = wanted.Common(state.floor).Common(state.checkpoint);
  for (const auto& [actor, sequences] : old.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) {
      crdt::Dot next{actor, interval.first};
      const auto follow = [&](const Entry& entry) {
        if (DotOfLogKey(entry.key) != next) return false;
        ++next.sequence;
        return --budget != 0;
      };
      OrStop(turn_.Scan(Column::kLog, LogKey(key, next), LogKey(key, {actor, interval.last + 1}),
                        follow));
      if (budget == 0) return std::nullopt;
      if (next.sequence <= interval.last) return next;
    }
  }
  return std::nullopt;
}

// Log rows of a row that was collected may outlive it for a while. Nothing is collected above the
// floor, or before a checkpoint has it.
RowAbsence PartitionLog::WhyAbsent(crdt::PartitionKey key, ByteView storage_key,
                                   const crdt::Dot& dot) const {
  const bool may_be_collected = ask_absence_ && MayTrim(key, dot) && Floor(key).Contains(dot);
  return may_be_collected ? ask_absence_(key, storage_key) : RowAbsence::kLost;
}

bool PartitionLog::AppendAbsent(crdt::PartitionKey key, ByteView storage_key,
                                const std::vector<crdt::Dot>& dots, Slice& slice) const {
  crdt::SeenVector trimmed;
  for (const crdt::Dot& dot : dots) {
    const RowAbsence absence = WhyAbsent(key, storage_key, dot);
    if (absence == RowAbsence::kUnknown) return false;
    if (absence == RowAbsence::kLost) {
      slice.dangling += dots.size();
      return true;
    }
    trimmed.Add(dot);
  }
  AddTrimmed(key, trimmed, slice);
  return true;
}

void PartitionLog::AppendRows(crdt::PartitionKey key, const Logged& logged, std::size_t bytes_max,
                              Slice& slice) const {
  std::size_t fetch = kRowsFirstFetched;
  auto row = logged.dots_of_row.begin();
  while (row != logged.dots_of_row.end()) {
    std::vector<Bytes> keys;
    for (auto next = row; next != logged.dots_of_row.end() && keys.size() < fetch; ++next) {
      keys.push_back(next->first);
    }
    const auto rows = OrStop(turn_.MultiGet(Column::kData, keys));
    if (turn_.HasMissed()) {  // It goes on only to learn which rows to fetch.
      const std::size_t usual =
          slice.rows.empty() ? bytes_max / kRowsGuessed : slice.bytes / slice.rows.size();
      slice.missed_bytes += keys.size() * usual;
      slice.more = slice.bytes + slice.missed_bytes >= bytes_max;
      if (slice.more) return;
      std::advance(row, keys.size());
      continue;
    }
    for (const std::optional<Bytes>& bytes : rows) {
      if (slice.bytes >= bytes_max) {
        slice.more = true;
        return;
      }
      // A row that cannot be read is none to send.
      if (Result<crdt::Row> stored = crdt::DecodeRow(bytes ? ByteView(*bytes) : ByteView())) {
        AddRow(key, {OrStop(crdt::ParseStorageKey(row->first)), std::move(*stored), {}},
               row->second, Floor(key), slice);
      } else if (bytes) {
        slice.dangling += row->second.size();
      } else if (!AppendAbsent(key, row->first, row->second, slice)) {
        slice.more = true;
      }
      ++row;
    }
    fetch = std::min(2 * fetch, kRowsPerFetch);
  }
}

}  // namespace meridian::local
