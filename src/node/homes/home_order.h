// Runs a request to a home as an ordered batch, on the sequencer's copy of the home's partition.

#pragma once

#include <memory>

#include "api/command.h"
#include "local/ordered/ordered_batch.h"
#include "node/requests/machine_options.h"
#include "topology/ring.h"

namespace meridian::homelog {
class Member;
}

namespace meridian::node {

class RowJournal;

// The order has neither ticket nor times. Requires a namespace of a home. The ring and the options
// outlive it. `member` is null unless the home has a log, and `journal` unless the step reads for a
// backup.
local::BatchOrder OrderOfHomeStep(api::Transact step, const topology::Namespace& space,
                                  const topology::Ring& ring, const RingNodeOptions& options,
                                  std::shared_ptr<const homelog::Member> member,
                                  std::shared_ptr<const RowJournal> journal);

}  // namespace meridian::node
