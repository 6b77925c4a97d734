// A counter's cell: one row for each owner that has added to it. The value is the sum of all cells.
//
//     "c" + A   [ A:7 {n 3, sum 12} ]       node A has added 12 in three steps
//     "c" + B   [ B:2 {n 1, sum -2} ]
//     value 10
//
// Only its owner adds to a cell, and holds all that it has added, so an increment reads nothing and
// is one row. Deletes write into the cells of others; of versions that were written concurrently
// CellOf takes the latest of each half (crdt/types/cell.h), and never adds them up. An increment
// that brings an id is an owner of its own with one increment: tried again anywhere, it writes the
// same.

#pragma once

#include <optional>

#include "crdt/row.h"
#include "crdt/types/write_request.h"

namespace meridian::crdt {

struct Counter {
  // Requires `request.cell`, or a value that was made of `held`. Never refuses.
  static std::optional<Change> ChangeOf(const Row& held, WriteRequest request,
                                        const RowLimits& limits);
  static bool Shows(const Row& row, const Version& version, std::uint64_t now_ms = 0);
};

// What the row's versions say together. What was added before the horizon counts as deleted.
Cell CellOf(const Row& row, std::uint64_t horizon_ms = 0);
// What the write makes of the cell.
Cell CellAfter(const Row& held, const CellWrite& write);

}  // namespace meridian::crdt
