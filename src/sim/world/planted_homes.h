// Bugs of homes. Most are planted around the program that a sequencer runs.

#pragma once

#include "api/interpreter.h"
#include "types/slot.h"

namespace meridian::sim {

// A request that comes again, or late, finds no receipt.
api::ClientAnswer RunWithoutReceipts(const api::Transact& step, Moment now,
                                     types::OrderedSlot& slot);
// Commands that change no key leave no receipt.
api::ClientAnswer RunWithoutIdleReceipts(const api::Transact& step, Moment now,
                                         types::OrderedSlot& slot);
// Each request seems to confirm the pops before it.
api::ClientAnswer RunAsIfDelivered(const api::Transact& step, Moment now, types::OrderedSlot& slot);
// No request confirms any pops.
api::ClientAnswer RunAsIfUndelivered(const api::Transact& step, Moment now,
                                     types::OrderedSlot& slot);
// A command without a timeout that asks again looks at a key that nobody writes.
api::ClientAnswer RunWithBlindProbes(const api::Transact& step, Moment now,
                                     types::OrderedSlot& slot);
// A sweep takes pages off the queue of garbage, and does not erase them.
api::ClientAnswer RunWithKeptPages(const api::Transact& step, Moment now, types::OrderedSlot& slot);
// A sweep does not write the control row.
api::ClientAnswer RunWithUncountedSweeps(const api::Transact& step, Moment now,
                                         types::OrderedSlot& slot);

// A request to a home is given up after a second. Other commands stay as they are.
api::Command WithLittlePatience(api::Command command);
// A request that pops may be shared like any other.
api::Command AsShareable(api::Command command);

// Each number of a publication seems to come from an origin of its own, which was quiet before.
Bytes HideGaps(const Bytes& body);

}  // namespace meridian::sim
