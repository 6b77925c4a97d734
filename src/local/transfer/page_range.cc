#include "local/transfer/page_range.h"

#include <algorithm>

#include "base/check.h"
#include "base/fail_stop.h"
#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowsLookedThrough = 4608;  // in one turn; a page speaks of fewer
constexpr std::size_t kStoredBytesKeptMax = std::size_t{8} << 20;

}  // namespace

PageRange::PageRange(Replica& replica, const Bytes& after, const FillRows& answer,
                     const LeafBaseline& baseline)
    : replica_(replica),
      answer_(answer),
      baseline_(baseline),
      last_key_(answer.page->to),
      scanned_(answer.rows.size()) {
  for (const KnownRow& known : answer.page->known) known_.emplace(known.key.value, &known);
  sent_.reserve(answer.rows.size());
  for (const crdt::RowUpdate& row : answer.rows)
    sent_.emplace_back(crdt::StorageKey(row.key), sent_.size());
  if (!std::ranges::is_sorted(sent_)) std::ranges::sort(sent_);
  Scan(after);
  if (!replica.turn().IsRehearsing()) return;
  const bool is_scanned = !replica.turn().HasMissed();
  for (const auto& [key, place] : sent_) {
    if (is_scanned && !scanned_[place]) replica.RehearseRead(answer.rows[place].key);
    replica.RehearseFollowers(key);
  }
  for (const Unshown& row : unshown_) {
    if (!row.stored) replica.Peek(row.key);
    replica.RehearseFollowers(row.key);
  }
}

// A skipped leaf is read here only if it has changed since the baseline.
void PageRange::Scan(const Bytes& after) {
  const crdt::IntervalSet& skipped = answer_.streamed.skipped;
  LeafSet unchanged;
  if (!skipped.empty()) {
    unchanged = LeavesWithSums(replica_, answer_.key, baseline_.sums);
    for (std::size_t leaf = 0; leaf < unchanged.size(); ++leaf) {
      if (!skipped.Contains(leaf + 1)) unchanged.reset(leaf);
    }
  }
  const unsigned bits = replica_.ring().topology().partition_bits;
  std::size_t looked_at = 0;
  bool is_cut = false;
  for (const LeafRun& run : RunsToRead(answer_.key, bits, unchanged, after, last_key_)) {
    OrStop(replica_.turn().Scan(Column::kData, run.begin, run.end, [&](const Entry& entry) {
      PassAbsent(run, entry.key);
      Compare(entry);
      is_cut = ++looked_at == kRowsLookedThrough || kept_bytes_ >= kStoredBytesKeptMax;
      if (is_cut) last_key_ = entry.key;
      return !is_cut;
    }));
    if (is_cut) return;
    PassAbsent(run, run.end);
  }
}

void PageRange::PassAbsent(const LeafRun& run, ByteView before) {
  for (; next_ < sent_.size() && (before.empty() || sent_[next_].first < before); ++next_) {
    const auto& [key, place] = sent_[next_];
    const bool is_repeated = next_ != 0 && key == sent_[next_ - 1].first;
    if (key >= run.begin && !is_repeated) scanned_[place].emplace();
  }
}

void PageRange::Compare(const Entry& entry) {
  std::optional<std::size_t> place;
  if (next_ < sent_.size() && sent_[next_].first == entry.key) place = sent_[next_++].second;
  std::optional<crdt::Row> stored = replica_.Decoded(entry.key, entry.value);
  if (!stored) return;
  const crdt::Row* const sent = place ? &answer_.rows[*place].row : nullptr;
  std::vector<crdt::Dot> dots;
  for (const crdt::Version& version : stored->versions) {
    if (answer_.page->seen.Contains(version.dot) && !IsShown(entry.key, version, sent))
      dots.push_back(version.dot);
  }
  if (place || !dots.empty()) kept_bytes_ += entry.value.size();
  if (place) scanned_[*place].swap(stored);
  if (!dots.empty()) unshown_.push_back({Bytes(entry.key), std::move(dots), std::move(stored)});
}

// What a sent row has replaced counts as shown, because the join removes it.
bool PageRange::IsShown(ByteView storage_key, const crdt::Version& version,
                        const crdt::Row* sent) const {
  if (sent != nullptr && sent->context.Covers(version.dot)) return true;
  const auto known = known_.find(HashOf(storage_key));
  if (known != known_.end()) return std::ranges::count(known->second->shown, version.dot) != 0;
  const std::size_t leaf =
      LeafOfKey(answer_.key, storage_key, replica_.ring().topology().partition_bits);
  return answer_.streamed.skipped.Contains(leaf + 1) &&
         (!version.value || baseline_.seen.Contains(version.dot));
}

std::uint64_t PageRange::Apply(std::vector<crdt::RowUpdate>& rows) {
  MERIDIAN_CHECK(rows.size() <= scanned_.size());
  const PartitionLog::ScatteredDots scattered(replica_.log());
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::size_t size = rows[i].ApproximateBytes();
    if (replica_.Apply(std::move(rows[i]), scanned_[i] ? &*scanned_[i] : nullptr)) bytes += size;
  }
  return bytes;
}

void PageRange::HideUnshown() {
  if (!answer_.page->is_whole) return;
  for (Unshown& row : unshown_) {
    // Absence means deletion only for what the page's sender had seen (rule 5).
    for (const crdt::Dot& dot : row.dots) MERIDIAN_CHECK(answer_.page->seen.Contains(dot));
    const crdt::Row before = row.stored ? *std::move(row.stored) : replica_.Peek(row.key);
    crdt::Row after = before;
    const auto is_unshown = [&](const crdt::Version& version) {
      return std::ranges::count(row.dots, version.dot) != 0;
    };
    if (std::erase_if(after.versions, is_unshown) != 0)
      replica_.Hide(row.key, before, std::move(after));
  }
}

}  // namespace meridian::local
