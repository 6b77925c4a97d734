// Runs the program of an api::Transact as an ordered batch, on the sequencer's copy of its slot.
//
//     ordering.Run(now, OrderOf(transact, ...))     barrier ───> program ──> writes ──> votes
//     AnswerOfTransaction(outcome)                  what the run that counted has returned

#pragma once

#include "api/answer.h"
#include "api/command.h"
#include "local/membership/shortage.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/local_rows.h"
#include "local/replica/minter.h"
#include "node/requests/machine_options.h"
#include "node/requests/write_condition.h"
#include "topology/ring.h"
#include "types/slot.h"

namespace meridian::node {

// Without ticket and times. `key` is that of `transact`. The ring, the options and the minter
// outlive the batch.
local::BatchOrder OrderOf(api::Transact transact, const crdt::RowKey& key,
                          const topology::Ring& ring, const RingNodeOptions& options,
                          local::Minter& minter, local::Shortage shortage);
// The same for a delete of all that the key holds. If the test fails when the order's turn has
// come, its outcome says that it has only read.
local::BatchOrder OrderOfDelete(const crdt::RowKey& key, const topology::Ring& ring,
                                local::Minter& minter, std::function<bool(types::OpenKey&)> is_due);
// Returns BatchOrder::decide_on_more for a conditional write that judges and replaces the
// increments beside its value too. `keys` are those of its order.
std::function<local::RangeDecision(Moment, local::LocalRows&)> DecisionWithIncrements(
    ConditionalWrite write, std::vector<crdt::RowKey> keys, const topology::Ring& ring,
    local::Minter& minter);

struct OwnCopy {
  local::Replica& replica;
  local::LocalRows& rows;
  const RingNodeOptions& options;
};
// Runs a step that only reads, once and at once.
local::RangeDecision ReadWithoutOrder(Moment now, const api::Transact& transact,
                                      const crdt::RowKey& key, const OwnCopy& copy,
                                      bool has_waited);

// Moves the result out of the outcome.
api::ClientAnswer AnswerOfTransaction(local::BatchOutcome& outcome);

}  // namespace meridian::node
