#include "io/redis/command_table.h"

#include <algorithm>
#include <map>

#include "io/redis/text.h"

namespace meridian::io::redis {
namespace {

constexpr ByteView kNeedsOneOwner =
    "it reads and writes at once, and nothing keeps another client from writing between the two";

constexpr NotOffered kNotOffered[] = {
    {"append hincrbyfloat hsetnx incrbyfloat msetnx renamenx setrange smove spop", kNeedsOneOwner},
    {"copy rename", "it would have to copy all that the key has, and others would see a part"},
    {"discard exec multi unwatch watch", "commands are not done as one; send them one by one"},
    {"eval eval_ro evalsha evalsha_ro fcall fcall_ro function script",
     "scripts read and write at once, and nothing keeps another client from writing between"},
    {"blmove blmpop blpop brpop brpoplpush lindex linsert llen lmove lmpop lpop lpos lpush lpushx "
     "lrange lrem lset ltrim rpop rpoplpush rpush rpushx",
     "there are no lists: a queue needs one owner, and regions have none in common"},
    {"bzmpop bzpopmax bzpopmin zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard "
     "zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex "
     "zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore "
     "zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore",
     "there are no sorted sets: nothing here is kept in the order of scores"},
    {"xack xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup "
     "xrevrange xsetid xtrim",
     "there are no streams: regions have no order of entries in common"},
    {"hrandfield randomkey sdiff sdiffstore sinter sintercard sinterstore srandmember sunion "
     "sunionstore",
     "read the sets or names with SMEMBERS, HKEYS or SCAN, and choose in the client"},
    {"bitcount bitfield bitfield_ro bitop bitpos getbit lcs pfadd pfcount pfmerge setbit",
     "single bits of a value cannot be changed or counted here"},
    {"geoadd geodist geohash geopos georadius georadius_ro georadiusbymember "
     "georadiusbymember_ro geosearch geosearchstore",
     "there are no places: nothing here is kept in their order"},
    {"flushall flushdb swapdb", "all regions would lose everything at once; delete keys with DEL"},
    {"dump migrate move object restore sort sort_ro", "values are kept in another form here"},
    {"acl debug failover latency memory module monitor psync replicaof replconf role save shutdown "
     "slaveof slowlog bgrewriteaof bgsave lastsave sync",
     "a node is looked after over HTTP and with the command meridian"},
    {"asking", "every node answers for every key"},
    {"wait waitaof", "a write is answered when a quorum of the region has it"},
};

bool HasName(ByteView names, ByteView name) {
  while (!names.empty()) {
    const std::size_t end = std::min(names.find(' '), names.size());
    if (names.substr(0, end) == name) return true;
    names.remove_prefix(std::min(end + 1, names.size()));
  }
  return false;
}

std::vector<RedisCommand> TableOfCommands() {
  std::vector<RedisCommand> all;
  for (const auto group :
       {ClusterCommands(), ConnectionCommands(), ServerCommands(), KeyCommands(), ExpiryCommands(),
        StringCommands(), HashCommands(), SetCommands(), PubSubCommands()}) {
    all.insert(all.end(), group.begin(), group.end());
  }
  return all;
}

}  // namespace

const std::vector<RedisCommand>& AllCommands() {
  static const std::vector<RedisCommand> kAll = TableOfCommands();
  return kAll;
}

const RedisCommand* FindCommand(ByteView name) {
  static const std::map<ByteView, const RedisCommand*> kByName = [] {
    std::map<ByteView, const RedisCommand*> by_name;
    for (const RedisCommand& command : AllCommands()) by_name.emplace(command.name, &command);
    return by_name;
  }();
  const auto at = kByName.find(ByteView(Lower(name)));
  return at == kByName.end() ? nullptr : at->second;
}

std::span<const NotOffered> CommandsNotOffered() {
  return kNotOffered;
}

std::optional<ByteView> WhyNotOffered(ByteView name) {
  const Bytes lower = Lower(name);
  const auto* const at = std::ranges::find_if(
      kNotOffered, [&](const NotOffered& each) { return HasName(each.names, lower); });
  return at == std::end(kNotOffered) ? std::nullopt : std::optional(at->why);
}

std::vector<ByteView> KeysOf(const RedisCommand& command, const std::vector<Bytes>& words) {
  std::vector<ByteView> keys;
  if (command.first_key == 0) return keys;
  const auto size = static_cast<int>(words.size());
  const int last = command.last_key < 0 ? size + command.last_key : command.last_key;
  for (int i = command.first_key; i <= last && i < size; i += command.key_step) {
    keys.emplace_back(words[static_cast<std::size_t>(i)]);
  }
  return keys;
}

}  // namespace meridian::io::redis
