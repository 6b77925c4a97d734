// What other commands do differently at the sentinel port.

#pragma once

#include "redis/server_facts.h"

namespace meridian::redis {

// Returns the lines of INFO sentinel.
InfoLines SentinelSection(const Call& call);
// Ends the connection and returns true, if this is a sentinel that has no master for this client.
// Some libraries try another sentinel only if the handshake with this one fails.
bool HangUpIfOfNoUse(Call& call);

}  // namespace meridian::redis
