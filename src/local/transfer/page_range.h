// Makes the rows of a range what a page says of them (local/messages/fill_messages.h).
//
//     stored here:  j = 1   k = 2   l = 3
//     page j to l, of who has seen all that:  j   l        k was deleted and collected: it goes
//     page j to l, of who has not seen k's:   j   l        k is news to its source: it stays
//
// What goes leaves its context behind, until it is collected here as well.

#pragma once

#include <map>
#include <vector>

#include "local/messages/fill_messages.h"
#include "local/replica/partition_range.h"
#include "local/replica/replica.h"

namespace meridian::local {

class PageRange {
 public:
  // The range of `page`, which came with `rows` when it was asked for what lies behind the key
  // `after` (empty: from the beginning) in `partition`.
  PageRange(const PartitionRange& partition, const Bytes& after,
            const std::vector<crdt::RowUpdate>& rows, const FillPage& page);

  // Hides what the page's sender had seen and does not show. Requires that the page's rows were
  // applied before. Returns the last key that was looked at when there were too many for one turn;
  // the page's end otherwise.
  Bytes HideUnshown(const Turn& turn, Replica& replica) const;
  // Makes its reads.
  void Rehearse(Replica& replica) const;

 private:
  crdt::Row ShownOf(ByteView storage_key, const crdt::Row& stored) const;

  Bytes begin_;
  Bytes end_;       // exclusive
  Bytes last_key_;  // empty: to the end of the partition
  crdt::SeenVector seen_;
  std::map<std::uint64_t, std::vector<crdt::Dot>> shown_;  // by hash of the storage key
};

}  // namespace meridian::local
