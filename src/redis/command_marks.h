// What only COMMAND needs to know beside the rows of the table: subcommands, and the words of its
// reply that do not follow from a row. No mark decides how a command is run.
//
//     MarksOf(*FindCommand("incr"))     "@string", "fast", "access"
//
// command_table.cc has both lists, because it alone may look at the names of commands.

#pragma once

#include <set>
#include <vector>

#include "redis/command_table.h"

namespace meridian::redis {

using Marks = std::set<ByteView>;

Marks MarksOf(const RedisCommand& command);
// These rows are named like "client|id", and cannot be run.
std::vector<RedisCommand> SubcommandsOf(const RedisCommand& command);
// Takes the name of a command, or one like "client|id".
std::optional<RedisCommand> FindCommandOrSubcommand(ByteView name);

}  // namespace meridian::redis
