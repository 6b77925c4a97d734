// COMMAND: the table of commands in the form in which Redis 7 gives its own.
//
//     COMMAND INFO zunion     zunion  -3  [readonly movablekeys]  0 0 0  [@read ...]  ...
//
// Cluster clients choose a node by these flags, key positions and tips.

#pragma once

#include "redis/command_table.h"

namespace meridian::redis {

void AboutCommands(Call& call);

// These two give HELP to a command that has subcommands.
bool AsksForHelp(Words words);
void ReplyWithSubcommands(const RedisCommand& command, Reply& reply);

}  // namespace meridian::redis
