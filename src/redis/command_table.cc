#include "redis/command_table.h"

#include <algorithm>
#include <array>
#include <map>

#include "redis/command_marks.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr NotOffered kNotOffered[] = {
    {"fcall fcall_ro function", "no library of functions is kept; send scripts with EVAL"},
    {"swapdb", "a database is a namespace, and keeps its keys"},
    {"dump migrate restore", "values are kept in another form here"},
    {"acl debug failover latency module psync replicaof replconf save shutdown "
     "slaveof bgrewriteaof bgsave lastsave sync",
     "a node is looked after over HTTP and with the command meridian"},
    {"asking", "every node answers for every key"},
};

// Any other command's event has its own name.
constexpr std::pair<ByteView, ByteView> kEventsOfCommands[] = {
    {"bitop getset mset msetnx psetex setex setnx", "set"},
    {"bitfield", "setbit"},
    {"decr decrby incr", "incrby"},
    {"geoadd", "zadd"},
    {"georadius georadiusbymember", "georadiusstore"},
    {"hgetdel", "hdel"},
    {"hmset hsetnx", "hset"},
};

// Each row has marks, and the commands that bear them. "client|" stands for all of its subcommands
// but HELP. A mark that Redis does not know is for the rules of command_description.cc.
constexpr std::pair<ByteView, ByteView> kMarksOfCommands[] = {
    // These take the same time for a key of any size, or nearly.
    {"fast",
     "append decr decrby get getdel getex getset incr incrby incrbyfloat mget setnx strlen "
     "bitfield_ro getbit pfadd"},
    {"fast",
     "hdel hexists hget hincrby hincrbyfloat hlen hmget hmset hset hsetnx hstrlen hexpire "
     "hexpireat hexpiretime hgetdel hgetex hpersist hpexpire hpexpireat hpexpiretime hpttl "
     "hsetex httl"},
    {"fast",
     "llen lpop lpush lpushx rpop rpush rpushx sadd scard sismember smismember smove spop srem "
     "xack xadd xautoclaim xclaim xdel xlen xsetid"},
    {"fast",
     "bzpopmax bzpopmin zadd zcard zcount zincrby zlexcount zmscore zpopmax zpopmin zrank zrem "
     "zrevrank zscore"},
    {"fast",
     "dbsize exists expire expireat expiretime move persist pexpire pexpireat pexpiretime pttl "
     "renamenx touch ttl type unlink echo ping publish readonly readwrite role select spublish "
     "time"},
    // These say what happens to keys. A write without any of them updates its keys and needs room.
    {"glances",
     "exists hexists hlen hstrlen llen scard sismember strlen touch type watch xlen zcard "
     "memory| object|"},
    {"access",
     "bitfield decr decrby eval evalsha getdel getex getset hgetdel hgetex hincrby hincrbyfloat "
     "incr incrby incrbyfloat meridian.incrby move pfmerge set setbit zincrby"},
    {"insert",
     "append hsetnx linsert lpush lpushx msetnx pfadd pfmerge renamenx rpush rpushx sadd setnx "
     "xgroup|create xgroup|createconsumer"},
    {"delete",
     "getdel hdel hgetdel lrem ltrim srem xautoclaim xdel xtrim xgroup|delconsumer "
     "xgroup|destroy zrem zremrangebylex zremrangebyrank zremrangebyscore"},
    {"delete RM", "del unlink"},
    {"OW", "bitop mset msetnx psetex setex setnx"},
    {"moves insert", "blmove brpoplpush lmove rpoplpush smove"},
    {"moves OW", "rename renamenx"},
    {"copies OW", "copy"},
    {"combines", "bitop pfmerge"},
    {"sorts", "sort sort_ro"},
    {"rearranges",
     "expire expireat getex hexpire hexpireat hgetex hpersist hpexpire hpexpireat move persist "
     "pexpire pexpireat rename renamenx smove xack xclaim xgroup|setid xreadgroup"},
    {"variable_flags", "bitfield set"},
    {"not_key", "spublish ssubscribe sunsubscribe"},
    // These say who may send a command, and when.
    {"needs_data", "ping wait waitaof cluster| script|"},
    {"stale", "cluster| script|load"},
    {"noscript", "role wait waitaof client| config| script|"},
    {"allow_busy", "script|kill"},
    {"admin", "monitor client|kill client|list client|no-evict config| script|show slowlog|"},
    {"@admin @dangerous", "role"},
    {"@dangerous", "flushall flushdb info keys"},
    {"@keyspace", "dbsize flushall flushdb object|help"},
    {"@connection", "command command| command|help readonly readwrite wait waitaof"},
    // These tell a cluster's client where to send a command, and how to join the replies.
    {"request_policy:all_shards",
     "dbsize flushall flushdb info keys ping randomkey wait waitaof script|exists script|kill"},
    {"request_policy:all_nodes", "config|set script|flush script|load slowlog|"},
    {"request_policy:multi_shard", "msetnx"},
    {"request_policy:special", "scan"},
    {"response_policy:all_succeeded",
     "flushall flushdb mset ping config|set script|flush script|load slowlog|reset"},
    {"response_policy:one_succeeded", "script|kill"},
    {"response_policy:agg_sum", "dbsize del exists touch unlink slowlog|len"},
    {"response_policy:agg_min", "msetnx wait waitaof"},
    {"response_policy:agg_logical_and", "script|exists"},
    {"response_policy:special", "info"},
    // The replies of these depend on chance, time or the node.
    {"nondeterministic_output",
     "hrandfield randomkey spop srandmember zrandmember hscan scan sscan zscan hpttl httl pttl "
     "time ttl xadd xautoclaim xclaim xpending xtrim xinfo|consumers info object| client|info "
     "client|list cluster|info cluster|nodes cluster|shards cluster|slots slowlog|get "
     "slowlog|len"},
    {"nondeterministic_output_order",
     "hgetall hkeys hvals keys sdiff sinter smembers sunion command command|docs command|info "
     "command|list"},
};

constexpr std::pair<ByteView, ByteView> kMarksOfGroups[] = {
    {"@bitmap", "bitmap"},
    {"@connection", "connection"},
    {"generic", "generic"},
    {"@geo", "geo"},
    {"@hash", "hash"},
    {"@hyperloglog", "hyperloglog"},
    {"@list", "list"},
    {"pubsub", "pubsub"},
    {"@scripting", "scripting"},
    {"@set", "set"},
    {"@sortedset", "sorted-set"},
    {"@stream", "stream"},
    {"@string", "string"},
    {"@transaction", "transactions"},
};

constexpr std::pair<int, ByteView> kSubcommandsByArity[] = {
    {2,
     "client|getname client|id client|info cluster|info cluster|myid cluster|nodes "
     "cluster|shards cluster|slots command|count memory|history pubsub|numpat script|kill "
     "slowlog|len slowlog|reset"},
    {-2,
     "client|list command|docs command|info command|list pubsub|channels pubsub|numsub "
     "pubsub|shardchannels pubsub|shardnumsub script|flush slowlog|get"},
    {3,
     "client|no-evict client|no-touch client|reply client|setname cluster|keyslot "
     "object|encoding object|freq object|idletime object|refcount script|debug script|load "
     "script|show xinfo|groups"},
    {-3, "client|kill config|get memory|usage script|exists xinfo|stream"},
    {4, "client|setinfo xgroup|destroy xinfo|consumers"},
    {-4, "command|getkeys command|getkeysandflags config|set"},
    {5, "xgroup|createconsumer xgroup|delconsumer"},
    {-5, "xgroup|create xgroup|setid"},
    {2,
     "client|help command|help config|help memory|help object|help pubsub|help script|help "
     "slowlog|help xgroup|help xinfo|help"},
};

ByteView TakeName(ByteView& names) {
  const ByteView name = names.substr(0, names.find(' '));
  names.remove_prefix(std::min(name.size() + 1, names.size()));
  return name;
}

bool HasName(ByteView names, ByteView name) {
  while (!names.empty()) {
    if (TakeName(names) == name) return true;
  }
  return false;
}

std::map<ByteView, Marks> MarksByName() {
  std::map<ByteView, Marks> by_name;
  for (auto [marks, names] : kMarksOfCommands) {
    while (!names.empty()) {
      Marks& own = by_name[TakeName(names)];
      for (ByteView rest = marks; !rest.empty();) own.insert(TakeName(rest));
    }
  }
  return by_name;
}

std::map<ByteView, std::vector<RedisCommand>> SubcommandsByContainer() {
  std::map<ByteView, std::vector<RedisCommand>> by_container;
  for (auto [arity, names] : kSubcommandsByArity) {
    while (!names.empty()) {
      const ByteView name = TakeName(names);
      const ByteView container = name.substr(0, name.find('|'));
      RedisCommand& row = by_container[container].emplace_back(*FindCommand(container));
      row.name = name;
      row.arity = arity;
      row.flags = 0;
      if (arity == 2) row.first_key = 0;
      if (name.ends_with("|help")) row.use = Use::kConnection;
    }
  }
  return by_container;
}

std::vector<RedisCommand> TableOfCommands() {
  std::vector<RedisCommand> all;
  for (const auto group :
       {ClusterCommands(), ConnectionCommands(),  ServerCommands(),      KeyCommands(),
        ExpiryCommands(),  StringCommands(),      HashCommands(),        FieldExpiryCommands(),
        SetCommands(),     SetAlgebraCommands(),  SortedSetCommands(),   SortedAlgebraCommands(),
        FlushCommands(),   SamplingCommands(),    EditingCommands(),     CopyingCommands(),
        MultiCommands(),   ScriptCommands(),      PubSubCommands(),      BitmapCommands(),
        GeoCommands(),     HyperLogLogCommands(), SubsequenceCommands(), SortCommands(),
        ObjectCommands(),  WaitCommands(),        ListCommands(),        SortedPopCommands(),
        StreamCommands(),  SentinelCommands(),    ActivityCommands()}) {
    all.insert(all.end(), group.begin(), group.end());
  }
  return all;
}

constexpr std::size_t kBucketsOfNames = 1024;

// Upper and lower case differ only in one bit, which this hash ignores.
std::size_t BucketOfName(ByteView name) {
  if (name.empty()) return 0;
  const auto at = [&](std::size_t i) { return static_cast<unsigned char>(name[i]) | 0x20U; };
  const std::size_t last = name.size() - 1;
  return (((last * 31 + at(0)) * 31 + at(last / 2)) * 31 + at(last)) % kBucketsOfNames;
}

[[gnu::cold]] std::vector<std::vector<const RedisCommand*>> CommandsByBucket() {
  std::vector<std::vector<const RedisCommand*>> buckets(kBucketsOfNames);
  for (const RedisCommand& command : AllCommands())
    buckets[BucketOfName(command.name)].push_back(&command);
  return buckets;
}

// The names of the table are in lower case.
bool IsNameOf(const RedisCommand& command, ByteView name) {
  static constexpr std::array<char, 256> kLower = [] {
    std::array<char, 256> lower{};
    for (unsigned byte = 0; byte < lower.size(); ++byte)
      lower[byte] = static_cast<char>(byte >= 'A' && byte <= 'Z' ? byte | 0x20U : byte);
    return lower;
  }();
  return std::ranges::equal(name, command.name, [](char given, char own) {
    return kLower[static_cast<unsigned char>(given)] == own;
  });
}

// The options follow the words that the arity requires. Of several destinations the last counts.
std::size_t DestinationIn(const RedisCommand& command, Words words) {
  std::size_t place = 0;
  for (auto i = static_cast<std::size_t>(-command.arity); i + 1 < words.size(); ++i) {
    if (IsWord(words[i], "store") || IsWord(words[i], "storedist")) place = ++i;
  }
  return place;
}

// The keys are the first half of what follows STREAMS, and their IDs the second.
KeyPlaces KeysBehindStreams(Words words) {
  std::size_t i = 1;
  while (i < words.size() && !IsWord(words[i], "streams")) i += IsWord(words[i], "group") ? 3U : 1U;
  if (++i >= words.size()) return {};
  return {.first = i, .end = i + (words.size() - i) / 2};
}

constexpr std::size_t kWordShown = 128;

// Word for word as Redis says it: clients look for this.
std::string UnknownCommand(Words words) {
  std::string arguments;
  for (std::size_t i = 1; i < words.size() && arguments.size() < kWordShown; ++i) {
    arguments += '\'' + words[i].substr(0, kWordShown - arguments.size()) + "' ";
  }
  return "ERR unknown command '" + words[0].substr(0, kWordShown) +
         "', with args beginning with: " + arguments;
}

}  // namespace

const std::vector<RedisCommand>& AllCommands() {
  static const std::vector<RedisCommand> kAll = TableOfCommands();
  return kAll;
}

// Each key of a request leads here several times, so this neither copies the name nor walks a tree.
const RedisCommand* FindCommand(ByteView name) {
  static const auto kBuckets = CommandsByBucket();
  for (const RedisCommand* const command : kBuckets[BucketOfName(name)]) {
    if (IsNameOf(*command, name)) return command;
  }
  return nullptr;
}

Marks MarksOf(const RedisCommand& command) {
  static const std::map<ByteView, Marks> kByName = MarksByName();
  const bool is_help = command.name.ends_with("|help");
  const ByteView family = is_help ? ByteView() : command.name.substr(0, command.name.find('|') + 1);
  Marks marks;
  for (const ByteView name : {command.name, family}) {
    const auto at = kByName.find(name);
    if (at != kByName.end()) marks.insert(at->second.begin(), at->second.end());
  }
  for (const auto& [mark, group] : kMarksOfGroups) {
    if (command.group == group && (!is_help || mark.starts_with('@'))) marks.insert(mark);
  }
  return marks;
}

std::vector<RedisCommand> SubcommandsOf(const RedisCommand& command) {
  static const auto kByContainer = SubcommandsByContainer();
  const auto at = kByContainer.find(command.name);
  return at == kByContainer.end() ? std::vector<RedisCommand>() : at->second;
}

std::optional<RedisCommand> FindCommandOrSubcommand(ByteView name) {
  const RedisCommand* const command = FindCommand(name.substr(0, name.find('|')));
  if (command == nullptr) return std::nullopt;
  if (command->name.size() == name.size()) return *command;
  for (const RedisCommand& subcommand : SubcommandsOf(*command)) {
    if (IsWord(name, subcommand.name)) return subcommand;
  }
  return std::nullopt;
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

ByteView EventOf(const RedisCommand& command) {
  for (const auto& [names, event] : kEventsOfCommands) {
    if (HasName(names, command.name)) return event;
  }
  return command.name;
}

std::string NeedsHomeError(const RedisCommand& command) {
  return "ERR " + Upper(command.name) +
         " is not offered: a queue needs one owner, so lists, streams, blocking commands, SORT and "
         "MOVE need a database with a home";
}

KeyPlaces KeyPlacesOf(const RedisCommand& command, Words words) {
  if (command.first_key == 0) return command.Has(kBlocks) ? KeysBehindStreams(words) : KeyPlaces{};
  const auto size = static_cast<int>(words.size());
  int last = command.last_key < 0 ? size + command.last_key : command.last_key;
  if (command.last_key == 0) {
    const auto count = IntegerIn(words[static_cast<std::size_t>(command.first_key - 1)]);
    if (!count || *count < 0 || *count > size - command.first_key) return {};
    last = command.first_key - 1 + static_cast<int>(*count);
  }
  return {command.last_key == 0 && command.Has(kStores),
          static_cast<std::size_t>(command.first_key),
          static_cast<std::size_t>(std::clamp(last + 1, 0, size)),
          static_cast<std::size_t>(command.key_step),
          command.Has(kStoresByOption) ? DestinationIn(command, words) : 0};
}

std::vector<ByteView> KeysOf(const RedisCommand& command, Words words) {
  std::vector<ByteView> keys;
  ForEachKey(command, words, [&](ByteView key) { keys.push_back(key); });
  return keys;
}

bool SuitsArity(const RedisCommand& command, std::size_t words) {
  const auto count = static_cast<int>(words);
  return command.arity < 0 ? count >= -command.arity : count == command.arity;
}

std::string ObjectionToWords(const RedisCommand* command, Words words) {
  if (command == nullptr) {
    const auto why = WhyNotOffered(words[0]);
    if (!why) return UnknownCommand(words);
    // A library that probes for a command does without it only if the error begins like this.
    return "ERR unknown command '" + words[0] + "', because " + Upper(words[0]) +
           " is not offered: " + std::string(*why);
  }
  if (!SuitsArity(*command, words.size())) return WrongArityOf(words);
  return {};
}

}  // namespace meridian::redis
