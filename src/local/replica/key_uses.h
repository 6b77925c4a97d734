// Passes the uses of a cache's keys on to the nodes of this region that may evict them.

#pragma once

#include "base/turn.h"
#include "local/messages/use_messages.h"
#include "topology/ring.h"

namespace meridian::local {

// Each primary but this process gets one message, with the keys that it holds.
void SendUsesToPrimaries(const topology::Ring& ring, Turn& turn, const KeysUsed& used);

}  // namespace meridian::local
