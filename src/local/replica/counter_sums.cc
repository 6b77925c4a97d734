#include "local/replica/counter_sums.h"

#include <utility>

#include "types/counter.h"

namespace meridian::local {
namespace {

constexpr std::size_t kSummariesForEachSum = 8;

}  // namespace

CounterSums::KeptMap::iterator CounterSums::FindCurrent(ByteView counter) {
  const auto at = kept_.find(counter);
  if (at == kept_.end() || at->second.tally.AdvanceTo(summaries_.NowMs())) return at;
  kept_.erase(at);
  return kept_.end();
}

std::size_t CounterSums::Count(const Bytes& counter) {
  const auto at = FindCurrent(counter);
  if (turn_.HasMissed() || (at != kept_.end() && at->second.next.empty())) return 0;
  const ByteView name = crdt::ElementOf(counter);
  const crdt::Kind kind = crdt::KindOf(name);
  const Bytes collection = counter.substr(0, counter.size() - name.size()) + crdt::FirstOf(kind);
  const std::optional<types::KeyView> view = summaries_.ViewOf(collection);
  if (!view) return 0;
  const types::ElementRange cells = types::CellsOf(name);
  Kept kept = at != kept_.end() ? at->second : Kept{{*view, kind}, cells.from};
  std::size_t rows = 0;
  const auto add = [&](ByteView element, const crdt::Row& row) {
    if (rows == summaries_.options().rows_at_once) {
      kept.next = element;
      return false;
    }
    ++rows;
    kept.tally.Add(element, row);
    return true;
  };
  const bool is_readable =
      summaries_.Scan(collection, {std::exchange(kept.next, {}), cells.to}, add);
  if (!is_readable || turn_.HasMissed()) return 0;
  const auto stored = kept_.insert_or_assign(counter, std::move(kept)).first;
  // Storage keys begin with a hash, so the neighbour is as good as a random victim.
  if (kept_.size() > 2 + summaries_.options().cached_max / kSummariesForEachSum) {
    kept_.erase(std::next(stored) == kept_.end() ? kept_.begin() : std::next(stored));
  }
  return rows;
}

const types::CounterTally* CounterSums::Find(const Bytes& counter) {
  const auto at = FindCurrent(counter);
  const bool is_known = at != kept_.end() && at->second.next.empty() && at->second.tally.HasValue();
  return is_known ? &at->second.tally : nullptr;
}

void CounterSums::VisitAll(
    const std::function<void(const Bytes&, const types::CounterTally&)>& visit) const {
  for (const auto& [counter, kept] : kept_) {
    if (kept.next.empty() && kept.tally.HasValue()) visit(counter, kept.tally);
  }
}

// A header governs the counters of all fields of its map.
void CounterSums::Follow(ByteView storage_key, const std::function<bool(Kept&)>& follow) {
  const ByteView element = crdt::ElementOf(storage_key);
  const std::optional<crdt::Kind> of_life = crdt::KindOfLife(element);
  if (element.empty() || (!of_life && types::EntryOf(element) == element)) return;
  Bytes first(storage_key.substr(0, storage_key.size() - element.size()));
  first += of_life ? crdt::FirstOf(*of_life) : Bytes(types::EntryOf(element));
  for (auto at = kept_.lower_bound(first); at != kept_.end() && at->first.starts_with(first);) {
    Kept& kept = at->second;
    const bool is_uncounted = !of_life && !kept.next.empty() && element >= kept.next;
    at = is_uncounted || follow(kept) ? std::next(at) : kept_.erase(at);
  }
}

void CounterSums::OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after) {
  if (kept_.empty()) return;
  const ByteView element = crdt::ElementOf(storage_key);
  Follow(storage_key, [&](Kept& kept) {
    if (!kept.tally.AdvanceTo(summaries_.NowMs())) return false;
    if (crdt::KindOfLife(element)) return kept.tally.SetHeader(after);
    return kept.tally.IsFolded(element) || kept.tally.Replace(element, before, after);
  });
}

void CounterSums::OnErase(ByteView storage_key) {
  if (kept_.empty()) return;
  const ByteView element = crdt::ElementOf(storage_key);
  Follow(storage_key,
         [&](Kept& kept) { return !crdt::KindOfLife(element) && kept.tally.IsFolded(element); });
}

void CounterSums::OnRepair(ByteView storage_key) {
  Follow(storage_key, [](Kept&) { return false; });
}

}  // namespace meridian::local
