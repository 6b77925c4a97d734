// Runs the program of an api::Transact as an ordered batch, and answers its commands from the rows.
//
//     ordering.Run(now, OrderOf(transact, ...))     barrier ───> program ──> writes ──> votes
//     AnswerOfTransaction(outcome)                  what the run that counted has returned
//
// Commands mean what they mean outside. Increments stay increments, so those of other regions add
// up. The clock stands still during a run.

#pragma once

#include "api/transaction.h"
#include "base/ports.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/minter.h"
#include "node/machine_options.h"
#include "topology/ring.h"

namespace meridian::node {

// Without ticket and times. `key` is that of `transact`. The last four outlive the batch.
local::BatchOrder OrderOf(api::Transact transact, const crdt::RowKey& key,
                          const topology::Ring& ring, const Signer& signer,
                          const RingNodeOptions& options, local::Minter& minter);

api::ClientAnswer AnswerOfTransaction(const local::BatchOutcome& outcome);

}  // namespace meridian::node
