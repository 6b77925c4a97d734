// The commands of Redis that are served, and those that are not, with the reason.
//
//     const RedisCommand* get = FindCommand("get");     {"get", 2, Use::kReads, 1, 1, 1, ...}
//     WhyNotOffered("lpush")                            "queues need one owner: ..."
//
// COMMAND and docs/redis.md are made from this table. A command is added in the file of its group.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "redis/call.h"

namespace meridian::redis {

enum class Use : std::uint8_t {
  kConnection,  // answered at once, by what is known of the client and the process
  kReads,       // the keys that its words name
  kWrites,      // the same
  kAllKeys,     // reads whatever there is: waits for all commands before it
  kNoKeys,      // asks the node about something else
};

struct RedisCommand {
  std::string_view name;  // lower case
  int arity;              // words with the name; -3: at least three
  Use use;
  // Which words are keys; none if the first is 0. The last may be -1, the last word, or 0: the word
  // before the first key says how many there are. Then the first word of a ...STORE is a key too.
  int first_key;
  int last_key;
  int key_step;
  void (*run)(Call&);
  std::string_view group;    // as Redis has it: "string", "hash"
  std::string_view summary;  // for COMMAND DOCS
  std::string_view differs;  // from Redis, for people; empty: it does not
};

// In the order of groups and names.
const std::vector<RedisCommand>& AllCommands();
const RedisCommand* FindCommand(ByteView name);

struct NotOffered {
  std::string_view names;  // with blanks between them
  std::string_view why;
};
std::span<const NotOffered> CommandsNotOffered();
// Nothing for what Redis does not know either.
std::optional<std::string_view> WhyNotOffered(ByteView name);

// Why these words are no command, as a reply; empty: they are. `command`: found by the first.
std::string ObjectionToWords(const RedisCommand* command, const std::vector<Bytes>& words);
// `words` counts the command's name too.
bool SuitsArity(const RedisCommand& command, std::size_t words);

// The keys that a command names.
std::vector<ByteView> KeysOf(const RedisCommand& command, const std::vector<Bytes>& words);

std::span<const RedisCommand> ClusterCommands();
std::span<const RedisCommand> ConnectionCommands();
std::span<const RedisCommand> ExpiryCommands();
std::span<const RedisCommand> PubSubCommands();
std::span<const RedisCommand> ServerCommands();
std::span<const RedisCommand> StringCommands();
std::span<const RedisCommand> KeyCommands();
std::span<const RedisCommand> HashCommands();
std::span<const RedisCommand> SetCommands();
std::span<const RedisCommand> SetAlgebraCommands();
std::span<const RedisCommand> SortedSetCommands();
std::span<const RedisCommand> SortedAlgebraCommands();
std::span<const RedisCommand> FlushCommands();
std::span<const RedisCommand> SamplingCommands();
std::span<const RedisCommand> EditingCommands();
std::span<const RedisCommand> CopyingCommands();
std::span<const RedisCommand> MultiCommands();
std::span<const RedisCommand> ScriptCommands();

}  // namespace meridian::redis
