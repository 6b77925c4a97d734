#include "local/collection/expiry_pruner.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/fail_stop.h"
#include "local/replica/log_keys.h"

namespace meridian::local {
namespace {

constexpr Duration kBetweenPrunedPages = std::chrono::milliseconds(10);
// A clean index is read at 1,000 entries a second, since each costs a random read.
constexpr Duration kPausePerLiveEntry = std::chrono::milliseconds(1);
// Rows may be large, so a page ends with the one that exceeds this.
constexpr std::size_t kPrunedRowBytesAtOnce = std::size_t{1} << 20;
constexpr std::size_t kEntriesOfASeek = 8;

struct ExpiryPage {
  std::vector<Bytes> stale;
  std::size_t live = 0;
  Bytes next;  // It is empty at the end of the partition.
};

// A row that cannot be decoded keeps its entries until the audit has mended it.
ExpiryPage ReadExpiryPage(const Storage& disk, crdt::PartitionKey key, const Bytes& from,
                          std::size_t entries_max) {
  ExpiryPage page;
  std::map<Bytes, Result<crdt::Row>> rows;
  std::size_t bytes = 0;
  OrStop(disk.Scan(Column::kDead, from, LogEnd(key), [&](const Entry& entry) {
    if (page.stale.size() + page.live == entries_max || bytes >= kPrunedRowBytesAtOnce) {
      page.next = entry.key;
      return false;
    }
    const auto [at, is_new] =
        rows.try_emplace(OrStop(StorageKeyOfLog(key, entry.value)), crdt::Row{});
    auto& [storage_key, row] = *at;
    if (const auto stored = is_new ? OrStop(disk.Get(Column::kData, storage_key)) : std::nullopt) {
      bytes += stored->size();
      row = crdt::DecodeRow(*stored);
    }
    if (!row || std::ranges::binary_search(ExpiriesOf(storage_key, *row), ExpiryOfKey(entry.key))) {
      ++page.live;
    } else {
      page.stale.emplace_back(entry.key);
    }
    return true;
  }));
  return page;
}

}  // namespace

// The order differs from start to start, so that restarts keep no partition waiting for ever.
void ExpiryPruner::Add(Moment now, crdt::PartitionKey key) {
  const std::size_t first = from_.empty() ? 0 : 1;
  const std::size_t place = first + EpochMilliseconds(now.wall) % (partitions_.size() + 1 - first);
  partitions_.insert(partitions_.begin() + static_cast<std::ptrdiff_t>(place), key);
  next_ = std::max(next_, now.monotonic);
}

void ExpiryPruner::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  if (replica_.IsReadOnly()) {
    next_ = now.monotonic + std::chrono::seconds(1);
    return;
  }
  next_ = now.monotonic + kBetweenPrunedPages;
  for (std::size_t budget = kEntriesAtOnce; budget != 0 && !partitions_.empty();) {
    next_ += PrunePage(budget);
  }
}

Duration ExpiryPruner::PrunePage(std::size_t& budget) {
  const crdt::PartitionKey key = partitions_.front();
  ExpiryPage page;
  const auto read = [&] {
    const Bytes first_not_due = ExpiryKey(key, {replica_.log().PassedMs(key), {}});
    page = ReadExpiryPage(turn_, key, std::max(from_, first_not_due), budget);
  };
  if (replica_.log().Holds(key) && !gate_.Try(turn_, read, 2 * kEntriesAtOnce)) {
    budget = 0;
    return {};
  }
  pruned_ += page.stale.size();
  for (Bytes& entry : page.stale) turn_.Erase(Column::kDead, std::move(entry));
  from_ = std::move(page.next);
  const std::size_t spent = kEntriesOfASeek + page.stale.size() + page.live;
  budget = from_.empty() ? budget - std::min(budget, spent) : 0;
  if (from_.empty()) partitions_.pop_front();
  return kPausePerLiveEntry * static_cast<Duration::rep>(page.live);
}

}  // namespace meridian::local
