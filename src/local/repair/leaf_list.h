// Lists the rows of a leaf as they are on disk, for comparing: keys, dots, hashes; no values.
//
// Rows are listed in pages, because one leaf may hold a set of a million members. The writes of the
// open turn are included, so that the list matches the seen vector that is sent with it.

#pragma once

#include "base/turn.h"
#include "local/messages/audit_messages.h"
#include "local/replica/partition_trees.h"

namespace meridian::local {

// Returns a page of about `bytes_max`, but at least one row. `deviates` is set only if the whole
// leaf fits in one page. Versions with a TTL count as live unless `now_ms` is 0.
PageRows ListPage(const Turn& turn, const PartitionTrees& trees, unsigned partition_bits,
                  const LeafPage& page, std::size_t bytes_max, std::uint64_t now_ms = 0);

RowPrint PrintOfRow(ByteView storage_key, ByteView stored, bool with_ttl = false);
// Bytes of the print in a message, roughly.
std::size_t ApproximateBytes(const RowPrint& print);

}  // namespace meridian::local
