#include "local/replica/counter_sums.h"

#include <utility>
#include <vector>

#include "types/counter.h"

namespace meridian::local {
namespace {

constexpr std::size_t kSummariesForEachSum = 8;

}  // namespace

bool CounterSums::HasList(const Kept& kept) const {
  return kept.next.empty() && kept.live.IsKnown() &&
         kept.live.deleted() > summaries_.options().small_rows;
}

CounterSums::KeptMap::iterator CounterSums::FindCurrent(ByteView counter) {
  const auto at = kept_.find(counter);
  if (at == kept_.end()) return at;
  Kept& kept = at->second;
  if (kept.tally && !kept.tally->AdvanceTo(summaries_.NowMs())) kept.tally.reset();
  if (kept.IsOfUse()) return at;
  kept_.erase(at);
  return kept_.end();
}

std::size_t CounterSums::Count(const Bytes& counter) {
  auto at = FindCurrent(counter);
  const bool goes_on = at != kept_.end() && at->second.tally;
  if (turn_.HasMissed() || (goes_on && at->second.next.empty())) return 0;
  const ByteView name = crdt::ElementOf(counter);
  const crdt::Kind kind = crdt::KindOf(name);
  const Bytes collection = counter.substr(0, counter.size() - name.size()) + crdt::FirstOf(kind);
  const std::optional<types::KeyView> view = summaries_.ViewOf(collection);
  if (!view) return 0;
  const std::size_t rows_max = summaries_.options().rows_at_once;
  const bool uses_list =
      at != kept_.end() && !goes_on && HasList(at->second) && at->second.live.listed() < rows_max;
  types::ElementRange cells = types::CellsOf(name);
  if (goes_on) cells.from = at->second.next;
  std::vector<std::pair<Bytes, crdt::Row>> rows;
  Bytes next;
  const auto take = [&](ByteView element, const crdt::Row& row) {
    if (rows.size() == rows_max) next = element;
    if (next.empty()) rows.emplace_back(element, row);
    return next.empty();
  };
  const bool is_readable = uses_list ? summaries_.ScanLive(collection, cells, take)
                                     : summaries_.Scan(collection, cells, take);
  if (!is_readable || turn_.HasMissed()) return 0;
  Kept fresh{types::CounterTally(*view, kind), {Bytes(name), view->HeaderOf(kind).deleted}};
  Kept& kept = goes_on ? at->second : fresh;
  for (const auto& [element, row] : rows) {
    kept.tally->Add(element, row);
    kept.live.Add(element, row);
  }
  kept.next = std::move(next);
  if (uses_list) {
    kept.live.KeepTotalsOf(at->second.live);
    kept.tally->SetTotals(kept.live.rows(), kept.live.latest());
  }
  TrimList(kept);
  if (!goes_on) at = kept_.insert_or_assign(counter, std::move(fresh)).first;
  cells_met_ += rows.size();
  MakeRoom(at);
  return rows.size();
}

bool CounterSums::TrimList(Kept& kept) const {
  const std::uint64_t worthwhile = kept.live.deleted() + summaries_.options().small_rows;
  return !kept.next.empty() || kept.live.listed() <= worthwhile || kept.live.Forget();
}

// Storage keys begin with a hash, so the neighbour is as good as a random victim.
void CounterSums::MakeRoom(KeptMap::iterator spared) {
  if (kept_.size() > 2 + summaries_.options().cached_max / kSummariesForEachSum) {
    kept_.erase(std::next(spared) == kept_.end() ? kept_.begin() : std::next(spared));
  }
  BoundLists();
}

// Each list may keep a few cells, whatever the others take.
void CounterSums::BoundLists() {
  const SummaryOptions& options = summaries_.options();
  if (cells_met_ <= options.cached_max / 4) return;
  cells_met_ = 0;
  std::size_t room = options.cached_max;
  for (auto at = kept_.begin(); at != kept_.end();) {
    Kept& kept = at->second;
    const std::size_t listed = kept.live.listed() > options.small_rows ? kept.live.listed() : 0;
    const bool fits = listed <= room;
    if (fits) room -= listed;
    at = fits || kept.live.Forget() ? std::next(at) : kept_.erase(at);
  }
}

const types::CounterTally* CounterSums::Find(const Bytes& counter) {
  const auto at = FindCurrent(counter);
  return at != kept_.end() && at->second.HasSum() ? &*at->second.tally : nullptr;
}

const LiveCells* CounterSums::LiveCellsOf(ByteView counter) const {
  const auto at = kept_.find(counter);
  return at != kept_.end() && HasList(at->second) ? &at->second.live : nullptr;
}

std::optional<Bytes> CounterSums::NextLive(ByteView storage_key) const {
  const ByteView element = crdt::ElementOf(storage_key);
  const std::size_t owner_size = element.size() - types::EntryOf(element).size();
  const LiveCells* const live = LiveCellsOf(storage_key.substr(0, storage_key.size() - owner_size));
  return live == nullptr ? std::nullopt : std::optional(live->Next(element));
}

void CounterSums::VisitAll(
    const std::function<void(const Bytes&, const types::CounterTally&)>& visit) const {
  for (const auto& [counter, kept] : kept_) {
    if (kept.HasSum()) visit(counter, *kept.tally);
  }
}

void CounterSums::VisitLists(
    const std::function<void(const Bytes&, const LiveCells&)>& visit) const {
  for (const auto& [counter, kept] : kept_) {
    if (HasList(kept)) visit(counter, kept.live);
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
    const bool stays = is_uncounted || (follow(kept) && kept.IsOfUse());
    at = stays ? std::next(at) : kept_.erase(at);
  }
}

void CounterSums::OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after) {
  if (kept_.empty()) return;
  const ByteView element = crdt::ElementOf(storage_key);
  const bool is_header = crdt::KindOfLife(element).has_value();
  const auto follows = [&](types::CounterTally& tally) {
    if (!tally.AdvanceTo(summaries_.NowMs())) return false;
    if (is_header) return tally.SetHeader(after);
    return tally.IsFolded(element) || tally.Replace(element, before, after);
  };
  Follow(storage_key, [&](Kept& kept) {
    if (kept.tally && !follows(*kept.tally)) kept.tally.reset();
    if (is_header) return kept.live.SetHeader(after);
    ++cells_met_;
    return kept.live.Replace(element, before, after) && TrimList(kept);
  });
  BoundLists();
}

void CounterSums::OnErase(ByteView storage_key) {
  if (kept_.empty()) return;
  const ByteView element = crdt::ElementOf(storage_key);
  Follow(storage_key, [&](Kept& kept) {
    if (crdt::KindOfLife(element)) return false;
    if (kept.tally && !kept.tally->IsFolded(element)) kept.tally.reset();
    return kept.live.Erase(element);
  });
}

void CounterSums::OnRepair(ByteView storage_key) {
  Follow(storage_key, [](Kept&) { return false; });
}

}  // namespace meridian::local
