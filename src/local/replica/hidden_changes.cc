#include "local/replica/hidden_changes.h"

#include <algorithm>

#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kHiddenPrefix = "hidden";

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
  if (!MayShowOrDelete(view.HeaderOf(*kind), crdt::HeaderOf(after), view.now_ms())) return;
  const Bytes collection = CollectionOf(storage_key);
  const auto [at, is_new] = passes_.try_emplace(collection, Pass{std::move(view)});
  if (is_new) return turn_.Put(Column::kMeta, Bytes(kHiddenPrefix) + collection, {});
  at->second = {};
}

bool HiddenChanges::ReadOn(const Bytes& collection, Pass& pass, std::size_t& budget,
                           const Report& report) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(collection));
  const crdt::Kind kind = crdt::KindOf(key.element);
  types::KeyView now({}, pass.before ? pass.before->now_ms() : 0);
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
    last_ = at->first;
    if (!ReadOn(at->first, at->second, --budget, report)) continue;
    turn_.Erase(Column::kMeta, Bytes(kHiddenPrefix) + at->first);
    passes_.erase(at);
  }
}

}  // namespace meridian::local
