// A page of a node's own rows, as peers and its own coordinator ask for it.
//
//     ReadRange{partition, from "s", to "t", rows_max 2}  ->  [ "apple" "bread" ]     not the last
//
// Rows without a live version are shown too: whoever merges pages has to know what was deleted. A
// page has at least one row, if there is one, and ends at 1 MiB.

#pragma once

#include <optional>

#include "local/messages/replica_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct RangePage {
  // A page of a counter's live cells needs no other replica. These are as in RangeOutcome.
  struct Alone {
    Bytes next;
    crdt::Stamp latest;
  };

  RangeRead read;
  BatchId after;  // what an answer that shows it must wait for; 0: nothing
  std::optional<Alone> alone{};
};

// What the keys of the range have in common.
ByteView CommonStart(ByteView from, ByteView to);

// Returns the `to` with which a listing of keys (SummaryWish::Kind::kOfKeys) asks for one namespace
// only: the end of the partition, and then the namespace, as in a storage key. Earlier releases cut
// it down to the partition and answer with all namespaces, so the reader still has to filter.
Bytes EndOfListing(ByteView partition_end, NamespaceId space);

// Nothing when a row in it cannot be read: the asker turns to others.
std::optional<RangePage> ReadPage(const topology::Ring& ring, const Turn& turn, Replica& replica,
                                  const ReadRange& range);

}  // namespace meridian::local
