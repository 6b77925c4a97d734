// Reads one page of a partition at its source, in a bounded turn.
//
// A row that this disk has lost would pass for a collected one, and go at the asker too. But the
// tree still counts it, so each leaf that begins in the page is compared with its sum.

#pragma once

#include <cstddef>
#include <cstdint>

#include "local/transfer/leaf_skipping.h"

namespace meridian::local {

struct PageSize {
  std::size_t bytes = 0;
  std::size_t rows = 0;  // So many are looked at, when the asker has most of them.
};

struct PageReading {
  std::uint64_t rows = 0;
  std::uint64_t unreadable = 0;
  // If this row's key is set, the page is void. Read it again once LeafVerifier has judged its
  // leaf.
  Bytes unverified;
};

KnownRow KnownRowOf(ByteView storage_key, const crdt::Row& row);

// Puts the page behind `ask.after` into the answer. It may be rehearsed.
PageReading ReadPage(Replica& replica, const FillRequest& ask, const LeafSet& skipped,
                     PageSize size, FillRows& answer);

}  // namespace meridian::local
