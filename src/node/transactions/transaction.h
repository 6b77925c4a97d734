// Runs the program of an api::Transact as an ordered batch, on the sequencer's copy of its slot.
//
//     ordering.Run(now, OrderOf(transact, ...))     barrier ───> program ──> writes ──> votes
//     AnswerOfTransaction(outcome)                  what the run that counted has returned

#pragma once

#include "api/answer.h"
#include "api/command.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/minter.h"
#include "node/requests/machine_options.h"
#include "topology/ring.h"

namespace meridian::node {

// Without ticket and times. `key` is that of `transact`. The last three outlive the batch.
local::BatchOrder OrderOf(api::Transact transact, const crdt::RowKey& key,
                          const topology::Ring& ring, const RingNodeOptions& options,
                          local::Minter& minter);

// Moves the result out of the outcome.
api::ClientAnswer AnswerOfTransaction(local::BatchOutcome& outcome);

}  // namespace meridian::node
