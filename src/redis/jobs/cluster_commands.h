// What other jobs need to know of the slot map.

#pragma once

#include "redis/call.h"

namespace meridian::redis {

using ThenMap = void (*)(Call&, const api::ClusterMap&);
void AskMap(Call& call, ThenMap then);

// Whether the call has to get its `shards` before it can begin.
bool LacksShards(const Call& call);
// Whether the call's node is the master of no slot, as all but one are in a sharded home.
bool HasNoSlots(const Call& call);

}  // namespace meridian::redis
