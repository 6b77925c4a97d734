// Bugs of Pub/Sub, planted in messages (tests/sim/pubsub_swarm_test.cc).

#pragma once

#include "base/bytes.h"

namespace meridian::sim {

// A publication names no dots.
Bytes ForgetDependencies(const Bytes& body);
// After a gap, an origin says that its earlier publications have named no dots.
Bytes ForgetEarlierDependencies(const Bytes& body);
// A publication names no position in a home's log.
Bytes ForgetHomePositions(const Bytes& body);
// No pass over a node's subscriptions ever ends, so a removal that was lost stays unknown.
Bytes KeepOldCounts(const Bytes& body);

}  // namespace meridian::sim
