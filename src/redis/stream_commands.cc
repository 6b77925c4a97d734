// The commands on streams.

#include "redis/command_table.h"

namespace meridian::redis {

std::span<const RedisCommand> StreamCommands() {
  return {};
}

}  // namespace meridian::redis
