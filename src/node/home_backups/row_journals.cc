#include "node/home_backups/row_journals.h"

namespace meridian::node {
namespace {

constexpr std::size_t kBytesBesideAJournaledKey = 160;
constexpr Duration kJournalIsKeptFor = std::chrono::minutes(1);

}  // namespace

void RowJournal::Note(ByteView storage_key) {
  const std::size_t bytes = storage_key.size() + kBytesBesideAJournaledKey;
  const auto [at, is_new] = numbers_.try_emplace(Bytes(storage_key));
  is_new ? void(bytes_ += bytes) : void(changes_.erase(at->second));
  at->second = last_ += bytes;
  changes_.emplace_hint(changes_.end(), last_, at->first);
  while (bytes_ > kBytesMax) {
    const auto oldest = changes_.extract(changes_.begin());
    floor_ = oldest.key();
    bytes_ -= oldest.mapped().size() + kBytesBesideAJournaledKey;
    numbers_.erase(numbers_.find(oldest.mapped()));
  }
}

RowJournals::RowJournals(local::Replica& replica, std::uint64_t chance) : last_id_(chance >> 1) {
  replica.trees().WatchSums(
      [this](crdt::PartitionKey key, std::size_t, ByteView storage_key, crdt::Sums) {
        const auto at = kept_.find(key.placement);
        if (at == kept_.end()) return;
        // The rows of the log are in no backup.
        const Result<crdt::RowKey> row = crdt::ParseStorageKey(storage_key);
        if (row && row->space != NamespaceId{}) at->second.journal->Note(storage_key);
      });
}

std::shared_ptr<const RowJournal> RowJournals::Open(Instant now, PlacementId placement) {
  Kept& kept = kept_[placement];
  if (!kept.journal) kept.journal = std::make_shared<RowJournal>(++last_id_);
  kept.until = now + kJournalIsKeptFor;
  return kept.journal;
}

void RowJournals::Tick(Instant now) {
  for (const auto& [placement, kept] : kept_) {
    if (kept.until <= now) kept.journal->Close();
  }
  std::erase_if(kept_, [](const auto& one) { return one.second.journal->is_closed(); });
}

}  // namespace meridian::node
