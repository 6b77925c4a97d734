// How Redis commands follow the rule of `global_quorum` (api/global_quorum.h): whatever has run a
// write command waits for a majority of the regions, even if it has changed nothing.
//
// A step waits by itself. A command that runs in parts may read, find its work done, and write
// nothing. So it ends with an empty step in each partition that it is about.

#pragma once

#include "redis/call.h"

namespace meridian::redis {

// Call this after a write command has begun outside of a step.
void AwaitMajorityAtEnd(Call& call);
// Returns the empty steps for all partitions of the database, if it writes at global_quorum.
std::vector<api::Command> MajorityWaitsOf(const Database& database);

}  // namespace meridian::redis
