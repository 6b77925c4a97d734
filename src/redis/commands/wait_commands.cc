// WAIT. A write is acknowledged only once a majority of its region's replicas hold it, so nothing
// is left to wait for, and nothing more becomes known by waiting.

#include <utility>

#include "redis/command_table.h"

namespace meridian::redis {
namespace {

// Redis does not count its master, so one copy is left out. Without a timeout it never replies with
// less than was asked for, and clients rely on that.
void CountWrittenReplicas(Call& call) {
  const std::optional<std::int64_t> wanted = IntegerIn(call.words[1]);
  if (!wanted) return call.reply.Error(kNoInteger);
  const std::optional<std::int64_t> timeout_ms = IntegerIn(call.words[2]);
  if (!timeout_ms) return call.reply.Error("ERR timeout is not an integer or out of range");
  if (*timeout_ms < 0) return call.reply.Error("ERR timeout is negative");
  const unsigned replicas = call.client->fewest_copies.value_or(call.database.write_quorum) - 1;
  if (*timeout_ms != 0 || std::cmp_less_equal(*wanted, replicas)) return call.reply.Count(replicas);
  call.reply.Error("ERR WAIT would never end: it can confirm no more replicas than " +
                   std::to_string(replicas));
}

constexpr RedisCommand kWaitCommands[] = {
    {"wait", 3, Use::kNoKeys, 0, 0, 0, CountWrittenReplicas, "generic",
     "Returns how many further replicas hold the connection's acknowledged writes.", "see WAIT"},
};

}  // namespace

std::span<const RedisCommand> WaitCommands() {
  return kWaitCommands;
}

}  // namespace meridian::redis
