// WAIT and WAITAOF. A write is acknowledged only once a majority of its region's replicas hold it,
// so nothing is left to wait for, and nothing more becomes known by waiting.

#include <utility>

#include "redis/command_table.h"

namespace meridian::redis {
namespace {

// Redis does not count its master, so one copy is left out.
unsigned WrittenReplicasOf(const Call& call) {
  return call.client->fewest_copies.value_or(call.database.write_quorum) - 1;
}

// Without a timeout Redis never replies with less than was asked for, and clients rely on that.
Bytes ObjectionToWaiting(const Call& call, std::int64_t wanted, unsigned replicas) {
  const std::optional<std::int64_t> timeout_ms = IntegerIn(call.words.back());
  if (!timeout_ms) return "ERR timeout is not an integer or out of range";
  if (*timeout_ms < 0) return "ERR timeout is negative";
  if (*timeout_ms != 0 || std::cmp_less_equal(wanted, replicas)) return {};
  return "ERR " + Upper(call.command->name) +
         " would never end: it can confirm no more replicas than " + std::to_string(replicas);
}

void CountWrittenReplicas(Call& call) {
  const std::optional<std::int64_t> wanted = IntegerIn(call.words[1]);
  if (!wanted) return call.reply.Error(kNoInteger);
  const unsigned replicas = WrittenReplicasOf(call);
  const Bytes why = ObjectionToWaiting(call, *wanted, replicas);
  why.empty() ? call.reply.Count(replicas) : call.reply.Error(why);
}

void CountSyncedCopies(Call& call) {
  const std::optional<std::int64_t> local = IntegerIn(call.words[1]);
  if (!local) return call.reply.Error(kNoInteger);
  if (*local < 0 || *local > 1)
    return call.reply.Error("ERR value is out of range, must be 0 or 1");
  const std::int64_t wanted = IntegerIn(call.words[2]).value_or(-1);
  if (wanted < 0) return call.reply.Error("ERR value is out of range, must be positive");
  const bool is_synced = call.client->are_writes_synced.value_or(call.database.syncs);
  if (*local == 1 && !is_synced) {
    return call.reply.Error(
        "ERR WAITAOF cannot be used when numlocal is set but a namespace lacks `durability: sync`");
  }
  const unsigned replicas = is_synced ? WrittenReplicasOf(call) : 0;
  if (const Bytes why = ObjectionToWaiting(call, wanted, replicas); !why.empty())
    return call.reply.Error(why);
  call.reply.Array(2);
  call.reply.Flag(is_synced);
  call.reply.Count(replicas);
}

constexpr RedisCommand kWaitCommands[] = {
    {"wait", 3, Use::kNoKeys, 0, 0, 0, CountWrittenReplicas, "generic",
     "Returns how many further replicas hold the connection's acknowledged writes.", "see WAIT"},
    {"waitaof", 4, Use::kNoKeys, 0, 0, 0, CountSyncedCopies, "generic",
     "Returns how many copies of the connection's acknowledged writes are on disk.", "see WAIT"},
};

}  // namespace

std::span<const RedisCommand> WaitCommands() {
  return kWaitCommands;
}

}  // namespace meridian::redis
