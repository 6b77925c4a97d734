#include "redis/command_table.h"

#include <algorithm>
#include <map>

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
    {"waitaof", "a write is answered when a quorum of the region has it"},
};

// Any other command's event has its own name.
constexpr std::pair<ByteView, ByteView> kEventsOfCommands[] = {
    {"bitop getset mset msetnx psetex setex setnx", "set"},
    {"bitfield", "setbit"},
    {"decr decrby incr", "incrby"},
    {"geoadd", "zadd"},
    {"georadius georadiusbymember", "georadiusstore"},
    {"hexpireat hpexpire hpexpireat", "hexpire"},
    {"hmset hsetnx", "hset"},
    {"pfmerge", "pfadd"},
    {"zincrby", "zincr"},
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
    return why ? "ERR " + Upper(words[0]) + " is not offered: " + std::string(*why)
               : UnknownCommand(words);
  }
  if (!SuitsArity(*command, words.size())) return WrongArityOf(words);
  // Each member or field becomes a request that repeats the key.
  if (command->last_key == 1 && words[1].size() * words.size() > 64 << 20)
    return "ERR the key is too long";
  return {};
}

}  // namespace meridian::redis
