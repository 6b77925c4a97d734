// EVAL and its kin: a script of Lua as one ordered step. Its writes are replicated, never the
// script.

#pragma once

#include "redis/program.h"

namespace meridian::redis {

// Runs one of these commands in a step. Its client's node has put the script in place of a SHA-1.
void RunScriptCommand(ProgramRun& run, const RedisCommand& command, Words words, Reply& reply);

}  // namespace meridian::redis
