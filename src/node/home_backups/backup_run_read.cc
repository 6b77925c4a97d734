// The steps of a backup. Each row is last read after its last change, so together they are the
// sequencer's copy as it is stored at the last step.

#include "node/home_backups/backup_run.h"
#include "node/standbys/copy_rows.h"

namespace meridian::node {
namespace {

constexpr std::size_t kRowsOfASavedPage = 2000;
constexpr std::size_t kChangedRowsOfAStep = 10'000;
constexpr std::size_t kChangedBytesOfAStep = std::size_t{4} << 20;
// A row that changes often is saved once in so many bytes of the journal.
constexpr std::uint64_t kBacklogOfChanges = RowJournal::kBytesMax / 4;

}  // namespace

void HomeBackupRun::Read(const RowJournal& journal) {
  api::HomeReading& reading = result_.reading = step_.reading;
  if (reading.journal == 0) reading = {journal.id(), journal.last()};
  if (reading.journal != journal.id() || journal.is_closed()) {
    result_.refusal = "its sequencer or its ring has changed meanwhile";
  } else if (!journal.HasAllAfter(reading.changes)) {
    result_.refusal = "its rows change faster than they can be read";
  } else if (reading.place) {
    const bool has_backlog = journal.last() - reading.changes >= kBacklogOfChanges;
    const Bytes place = *reading.place;
    if (!has_backlog || ReadChanges(journal)) ReadPage(place);
  } else if (ReadChanges(journal)) {
    result_.is_done = true;
    DescribeStored();
  }
}

// Receipts are about the requests of running nodes, and the record of a restore is about this home.
bool HomeBackupRun::IsSaved(ByteView row) const {
  return !layout_.IsInFirstSlot(row) || row == layout_.ControlRow() || row == layout_.GarbageRow();
}

// A page may show this batch's writes. They reach the journal when they are stored.
void HomeBackupRun::ReadPage(const Bytes& place) {
  homelog::Rows::Listing listing =
      CopyRows(rows_, topology_, placement_).List(place, {}, kRowsOfASavedPage);
  for (auto& [name, value] : listing.rows) {
    if (IsSaved(name.key))
      result_.rows.push_back({name.space, std::move(name.key), std::move(value)});
  }
  result_.reading.place =
      listing.until.empty() ? std::nullopt : std::optional(std::move(listing.until));
}

// Returns whether it has read them all.
bool HomeBackupRun::ReadChanges(const RowJournal& journal) {
  api::HomeReading& reading = result_.reading;
  std::size_t bytes = 0;
  for (auto at = journal.changes().upper_bound(reading.changes); at != journal.changes().end();
       ++at) {
    if (result_.rows.size() == kChangedRowsOfAStep || bytes >= kChangedBytesOfAStep) return false;
    reading.changes = at->first;
    if (reading.place && at->second >= *reading.place) continue;
    Result<crdt::RowKey> key = crdt::ParseStorageKey(at->second);
    if (!key || !IsSaved(key->key)) continue;
    const api::HomeRow& row =
        result_.rows.emplace_back(api::HomeRow{key->space, key->key, Stored(*key)});
    bytes += row.key.size() + (row.value ? row.value->size() : 0);
  }
  return true;
}

}  // namespace meridian::node
