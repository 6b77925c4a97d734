#include "local/replica/hidden_changes.h"

#include <algorithm>
#include <set>

#include "base/big_endian.h"
#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kHiddenPrefix = "hidden";
constexpr ByteView kTimerPrefix = "timer";
constexpr std::size_t kTimersAtOnce = 200;
// A scan does not see the notes of its own turn, so the next one begins a little earlier.
constexpr std::uint64_t kRescannedMs = 1000;

Bytes TimerKey(std::uint64_t deadline_ms, const Bytes& collection = {}) {
  Bytes key(kTimerPrefix);
  AppendBigEndian(key, deadline_ms);
  return key + collection;
}

std::set<std::uint64_t> DeadlinesIn(const crdt::Header& header) {
  std::set<std::uint64_t> deadlines;
  for (const crdt::Timer& timer : header.timers) {
    if (timer.deadline_ms != crdt::kNoDeadline) deadlines.insert(timer.deadline_ms);
  }
  return deadlines;
}

// Rewriting a timer that is still pending here brings nothing back, so a sliding TTL costs no pass.
bool MayShowOrDelete(const crdt::Header& before, const crdt::Header& after, std::uint64_t now_ms) {
  if (!before.deleted.Covers(after.deleted)) return true;
  if (after.life.HorizonAt(now_ms) < before.life.HorizonAt(now_ms)) return true;
  const auto is_pending = [&](const crdt::Timer& timer) { return timer.deadline_ms > now_ms; };
  return std::ranges::any_of(after.timers, [&](const crdt::Timer& timer) {
    return is_pending(timer) && std::ranges::none_of(before.timers, [&](const crdt::Timer& old) {
             return is_pending(old) && old.era == timer.era && old.since_ms == timer.since_ms;
           });
  });
}

}  // namespace

void HiddenChanges::Load() {
  const Bytes from(kHiddenPrefix);
  OrStop(turn_.Scan(Column::kMeta, from, from + "\xff\xff\xff", [&](const Entry& entry) {
    passes_[Bytes(entry.key.substr(kHiddenPrefix.size()))];
    return true;
  }));
}

void HiddenChanges::OnChange(const Bytes& storage_key, const crdt::Row& before,
                             const crdt::Row& after) {
  const std::optional<crdt::Kind> kind = crdt::KindOfLife(crdt::ElementOf(storage_key));
  if (!kind || kind == crdt::Kind::kCounter) return;
  types::KeyView view({}, replica_.summaries().NowMs());
  view.SetHeader(*kind, before);
  const Bytes collection = CollectionOf(storage_key);
  const crdt::Header header = crdt::HeaderOf(after);
  const std::set<std::uint64_t> old_deadlines = DeadlinesIn(view.HeaderOf(*kind));
  const std::set<std::uint64_t> deadlines = DeadlinesIn(header);
  for (const std::uint64_t ms : old_deadlines) {
    if (ms > view.now_ms() && !deadlines.contains(ms))
      turn_.Erase(Column::kMeta, TimerKey(ms, collection));
  }
  for (const std::uint64_t ms : deadlines) {
    if (old_deadlines.contains(ms)) continue;
    if (ms <= view.now_ms()) {
      BeginExpiry(collection, after, ms);
      continue;
    }
    turn_.Put(Column::kMeta, TimerKey(ms, collection), {});
    due_from_ms_ = std::min(due_from_ms_, ms);
  }
  if (MayShowOrDelete(view.HeaderOf(*kind), header, view.now_ms()))
    Begin(collection, std::move(view));
}

void HiddenChanges::Begin(const Bytes& collection, types::KeyView before) {
  const auto [at, is_new] =
      passes_.try_emplace(collection, Pass{std::move(before), replica_.summaries().NowMs()});
  if (is_new) return turn_.Put(Column::kMeta, Bytes(kHiddenPrefix) + collection, {});
  at->second = {};
}

// A reader may never have seen the TTL: the key can be created again before its next page.
void HiddenChanges::BeginExpiry(const Bytes& collection, const crdt::Row& header,
                                std::uint64_t deadline_ms) {
  types::KeyView before({}, deadline_ms - 1);
  before.SetHeader(crdt::KindOf(crdt::ElementOf(collection)), header);
  Begin(collection, std::move(before));
}

bool HiddenChanges::BeginDue() {
  const std::uint64_t now_ms = replica_.summaries().NowMs();
  if (due_from_ms_ > now_ms) return false;
  std::vector<Bytes> due;
  const auto read = [&] {
    OrStop(turn_.Scan(Column::kMeta, TimerKey(due_from_ms_), TimerKey(now_ms + 1),
                      [&](const Entry& entry) {
                        due.emplace_back(entry.key);
                        replica_.RehearseHeader(entry.key.substr(TimerKey(0).size()));
                        return due.size() < kTimersAtOnce;
                      }));
  };
  if (!gate_.Try(turn_, read)) return true;
  const bool has_more = due.size() == kTimersAtOnce;
  for (Bytes& note : due) {
    due_from_ms_ = ReadBigEndian<std::uint64_t>(ByteView(note).substr(kTimerPrefix.size()));
    const Bytes collection = note.substr(TimerKey(0).size());
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(collection));
    const crdt::RowKey life = key.With(crdt::LifeElement(crdt::KindOf(key.element)));
    BeginExpiry(collection, replica_.Read(life, key.token()), due_from_ms_);
    turn_.Erase(Column::kMeta, std::move(note));
  }
  if (!has_more) due_from_ms_ = now_ms - std::min(now_ms, kRescannedMs);
  return has_more;
}

bool HiddenChanges::ReadOn(const Bytes& collection, Pass& pass, std::size_t& budget,
                           const Report& report) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(collection));
  const crdt::Kind kind = crdt::KindOf(key.element);
  types::KeyView now({}, pass.now_ms);
  now.SetHeader(kind, replica_.Read(key.With(crdt::LifeElement(kind)), key.token()));
  const Bytes from = std::max(collection, std::exchange(pass.from, {}));
  const Bytes end = StorageKey(key.With(crdt::EndOf(kind)));
  OrStop(turn_.Scan(Column::kData, from, end, [&](const Entry& entry) {
    if (budget == 0) {
      pass.from = entry.key;
      return false;
    }
    --budget;
    const ByteView element = crdt::ElementOf(entry.key);
    const std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
    if (!row) return true;
    const auto differs = [&](const crdt::Version& version) {
      return version.value && pass.before->Hides(kind, version) != now.Hides(kind, version);
    };
    // A fold's sum has a lineage of its own.
    const bool is_fold = element.substr(types::EntryOf(element).size()) == crdt::kFoldOwner;
    if (!pass.before || is_fold || std::ranges::any_of(row->versions, differs)) {
      report(Bytes(entry.key));
    }
    return true;
  }));
  return pass.from.empty();
}

void HiddenChanges::Step(const Report& report) {
  for (std::size_t budget = replica_.summaries().options().rows_at_once + 1;
       budget > 1 && !IsIdle();) {
    auto at = passes_.upper_bound(last_);
    if (at == passes_.end()) at = passes_.begin();
    const auto skim = [&] {
      Bytes end = at->first;
      ++end.back();
      replica_.RehearseHeader(at->first);
      OrStop(Skim(turn_, {Column::kData, std::max(at->first, at->second.from), end, budget}));
    };
    if (WaitsForDisk() || !gate_.Try(turn_, skim, budget)) return;
    last_ = at->first;
    if (!ReadOn(at->first, at->second, --budget, report)) continue;
    turn_.Erase(Column::kMeta, Bytes(kHiddenPrefix) + at->first);
    passes_.erase(at);
  }
}

}  // namespace meridian::local
