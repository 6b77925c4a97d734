#include "local/transfer/page_range.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowsLookedThrough = 16'384;  // in one turn

}  // namespace

PageRange::PageRange(const PartitionRange& partition, const Bytes& after,
                     const std::vector<crdt::RowUpdate>& rows, const FillPage& page)
    : begin_(after.empty() ? partition.begin : after + '\0'),
      end_(page.to.empty() ? partition.end : page.to + '\0'),
      last_key_(page.to),
      seen_(page.is_whole ? page.seen : crdt::SeenVector()) {
  for (const KnownRow& known : page.known) shown_.emplace(known.key.value, known.shown);
  for (const crdt::RowUpdate& update : rows) {
    std::vector<crdt::Dot>& dots = shown_[HashOf(crdt::StorageKey(update.key))];
    for (const crdt::Version& version : update.row.versions) dots.push_back(version.dot);
  }
}

// The stored row without what the sender had seen and does not show.
crdt::Row PageRange::ShownOf(ByteView storage_key, const crdt::Row& stored) const {
  static const std::vector<crdt::Dot> kNone;
  const auto found = shown_.find(HashOf(storage_key));
  const std::vector<crdt::Dot>& dots = found == shown_.end() ? kNone : found->second;
  crdt::Row shown = stored;
  std::erase_if(shown.versions, [&](const crdt::Version& version) {
    return seen_.Contains(version.dot) && std::ranges::find(dots, version.dot) == dots.end();
  });
  return shown;
}

void PageRange::Rehearse(Replica& replica) const {
  OrStop(Skim(replica.turn(), {Column::kData, begin_, end_, kRowsLookedThrough},
              [&](const Entry& entry) { replica.RehearseFollowers(entry.key); }));
}

Bytes PageRange::HideUnshown(const Turn& turn, Replica& replica) const {
  struct Hidden {
    Bytes key;
    crdt::Row before;
    crdt::Row after;
  };
  std::vector<Hidden> all;
  std::size_t looked_at = 0;
  Bytes ended = last_key_;
  OrStop(turn.Scan(Column::kData, begin_, end_, [&](const Entry& entry) {
    std::optional<crdt::Row> stored = replica.Decoded(entry.key, entry.value);
    if (stored) {
      crdt::Row shown = ShownOf(entry.key, *stored);
      if (shown != *stored) {
        all.push_back({Bytes(entry.key), std::move(*stored), std::move(shown)});
      }
    }
    if (++looked_at < kRowsLookedThrough) return true;
    ended = Bytes(entry.key);
    return false;
  }));
  for (Hidden& one : all) replica.Hide(one.key, one.before, std::move(one.after));
  return ended;
}

}  // namespace meridian::local
