// Bugs of loading, planted in the answers that a starting node gets
// (tests/sim/return_swarm_test.cc).

#pragma once

#include "base/bytes.h"

namespace meridian::sim {

// A gateway tells a node with an intact disk at once that nothing more can be had.
Bytes GiveUpAtOnce(const Bytes& body);
// A node is told at once that nothing is missing, and never that it has had an incarnation.
Bytes ClearWithoutAsking(const Bytes& body);
// A node is not told of its earlier writes or homes, so it takes its region for a new one.
Bytes HideEarlierWrites(const Bytes& body);

}  // namespace meridian::sim
