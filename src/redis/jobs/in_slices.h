// Runs a command that is too large for one step as several shorter ones, each in a step of its own.
//
//     SADD s a b c d          ──>   SADD s a b, and then SADD s c d      the replies are added up
//     ZREMRANGEBYRANK z 0 -1  ──>   the first 2,000 of the range, until none is left
//
// Others can see the command half done. But each slice decides and writes in the order of its key,
// so no write that comes between two of them is lost.

#pragma once

#include <cstdint>

#include "redis/call.h"

namespace meridian::redis {

// Returns false, and does nothing, unless the command removes a range, or treats each of its items
// by itself. Keys of one slot must be neighbours. `count` is added to a reply that is a number.
bool RunInSlices(Call& call, std::int64_t count = 0);

// Deletes the key's increments, and its fields and members with them, in slices, and then goes on.
// One step cannot do that if there are very many. A slice that fails ends the call.
void DeleteIncrementsOfKey(Call& call, const Database& database, const Bytes& key, Call::Then then);

}  // namespace meridian::redis
