// Runs a command with very many arguments as several shorter ones, each in a step of its own.
//
//     SADD s a b c d   ──>   SADD s a b, and then SADD s c d        the replies are added up
//
// Like a command that runs in parts, it is not atomic. But only one slice is in memory at a time.

#pragma once

#include "redis/call.h"

namespace meridian::redis {

// Returns false, and does nothing, unless the command treats each of its items by itself. Requires
// that all its keys are of one slot.
bool RunInSlices(Call& call);

}  // namespace meridian::redis
