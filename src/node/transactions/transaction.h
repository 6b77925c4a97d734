// Runs the program of an api::Transact as an ordered batch, on the sequencer's copy of its slot.
//
//     RunStep(now, request, ...)                    barrier ───> program ──> writes ──> votes
//     AnswerTransaction(outcome)                    what the run that counted has returned

#pragma once

#include "api/answer.h"
#include "api/command.h"
#include "local/membership/shortage.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/local_rows.h"
#include "local/replica/minter.h"
#include "node/requests/key_request.h"
#include "node/requests/machine_options.h"
#include "node/requests/write_condition.h"
#include "topology/ring.h"
#include "types/slot.h"

namespace meridian::node {

// Runs the request's step once, on these rows. Only a step that reads may run outside the order.
local::RangeDecision RunStep(Moment now, const KeyRequest& request, const RingNodeOptions& options,
                             local::LocalRows& rows, bool has_waited);
// Returns an order, without ticket and times, that deletes all that the key holds. If the test
// fails when its turn has come, its outcome says that it has only read.
local::BatchOrder OrderOfDelete(const crdt::RowKey& key,
                                std::function<bool(types::OpenKey&)> is_due);
// Returns BatchOrder::decide for a conditional write that judges and replaces the
// increments beside its value too. `keys` are those of its order.
local::BatchOrder::Decide DecisionWithIncrements(ConditionalWrite write,
                                                 std::vector<crdt::RowKey> keys,
                                                 const topology::Ring& ring, local::Minter& minter);

// Makes the outcome's result its answer, also if it has failed.
void AnswerTransaction(local::BatchOutcome& outcome);

}  // namespace meridian::node
