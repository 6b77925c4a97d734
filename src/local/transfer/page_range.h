// Makes the rows of a range what a page says of them (local/messages/fill_messages.h).
//
//     stored here:  j = 1   k = 2   l = 3
//     page j to l, of who has seen all that:  j   l        k was deleted and collected: it goes
//     page j to l, of who has not seen k's:   j   l        k is news to its source: it stays
//
// What goes leaves its context behind, until it is collected here as well.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "local/messages/fill_messages.h"
#include "local/replica/replica.h"
#include "local/transfer/leaf_skipping.h"

namespace meridian::local {

class PageRange {
 public:
  // Scans the range of the answer's page, which begins behind the key `after` (empty: at the
  // beginning). That may be rehearsed, and makes all the reads of Apply. The references must
  // outlive this object.
  PageRange(Replica& replica, const Bytes& after, const FillRows& answer,
            const LeafBaseline& baseline);

  // Joins the page's rows with the stored ones, and returns the bytes of those that were taken,
  // roughly. Requires that nothing was written since the scan.
  std::uint64_t Apply(std::vector<crdt::RowUpdate>& rows);
  // Hides what the page's sender had seen and does not show. Call this after Apply.
  void HideUnshown();
  // This is the page's end, or the last key that was looked at if there were too many for one turn.
  const Bytes& last_key() const { return last_key_; }

 private:
  struct Unshown {
    Bytes key;
    std::vector<crdt::Dot> dots;
    std::optional<crdt::Row> stored;  // It is empty if Apply changes the row first.
  };
  void Scan(const Bytes& after);
  void PassAbsent(const LeafRun& run, ByteView before);
  void Compare(const Entry& entry);
  bool IsShown(ByteView storage_key, const crdt::Version& version, const crdt::Row* sent) const;

  Replica& replica_;
  const FillRows& answer_;
  const LeafBaseline& baseline_;
  Bytes last_key_;
  std::vector<std::pair<Bytes, std::size_t>>
      sent_;              // The page's storage keys ascend, with their places.
  std::size_t next_ = 0;  // The scan has passed so many of them.
  std::vector<std::optional<crdt::Row>> scanned_;   // A row without one is looked up.
  std::map<std::uint64_t, const KnownRow*> known_;  // by hash of the storage key
  std::vector<Unshown> unshown_;
  std::size_t kept_bytes_ = 0;
};

}  // namespace meridian::local
