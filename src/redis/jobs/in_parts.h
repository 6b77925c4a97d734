// Runs a handler at the client's node, with rows from quorum requests (redis/jobs/quorum_slot.h).
// That is how a read goes on without a majority, beyond the limits of a step, or across slots.

#pragma once

#include <functional>

#include "redis/call.h"
#include "redis/handler.h"

namespace meridian::redis {

using PartsHandler = std::function<void(Words words, Slot& slot, Reply& reply)>;

void RunInParts(Call& call, PartsHandler handler);
// Calls `last` once the job that the call has begun asks nothing more. A request that fails ends
// the call without it.
void RunAtEnd(Call& call, Call::Then last);

// This is for a command that must be one step, and cannot be. It gets its handler's error if its
// words are wrong, and otherwise this one.
void RefuseInParts(Call& call, ByteView error);

// Whether all of its requests together would take too much memory.
bool IsTooLongForParts(const Call& call);

}  // namespace meridian::redis
