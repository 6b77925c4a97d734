// Decides where a command runs. One whose keys share a slot travels whole to the sequencer of their
// partition, and is atomic there.
//
//     INCR a                   one step at the sequencer
//     SET {u}a 1, GET {u}b     one step, if they are in one pipeline
//     DEL a b                  a step for each slot, side by side
//     SUNION a b               in parts, on rows from quorum requests
//     RENAME a b               refused, unless both keys have one slot
//
// A write never leaves the order. If it is too large for one step, it runs in slices or is refused.
// A read may fall back to quorum requests: if it is too large for one step, or under `merge: loose`
// if the sequencer has no majority. A linearizable namespace refuses all of that. A home runs every
// command whole (redis/jobs/home_steps.h).

#pragma once

#include <cstdint>
#include <optional>

#include "redis/call.h"

namespace meridian::redis {

// Runs the call, and its followers with it. Those that it leaves without a reply have to be run
// after it.
void Dispatch(Call& call);
// Does that for a call whose keys are all in its present namespace.
void DispatchInNamespace(Call& call);

// The slot of a call that can share a step with others of its pipeline.
std::optional<std::uint16_t> SharedSlotOf(const Call& call);

}  // namespace meridian::redis
