// The commands of Redis that are served, and those that are not, with the reason.
//
//     const RedisCommand* get = FindCommand("get");     {"get", 2, Use::kReads, 1, 1, 1, ...}
//     WhyNotOffered("swapdb")                           "a database is a namespace, ..."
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
#include "redis/handler.h"

namespace meridian::redis {

enum class Use : std::uint8_t {
  kConnection,  // answered at once, by what is known of the client and the process
  kReads,       // the keys that its words name
  kWrites,      // the same
  kAllKeys,     // reads whatever there is: waits for all commands before it
  kNoKeys,      // asks the node about something else
};

// What routing must know of a command. It reads these, and never a name (scripts/tidy.py).
using Flags = std::uint64_t;
enum Flag : Flags {
  kBeforeAuth = 1U << 0,       // A client may send it before it has authenticated.
  kWhileSubscribed = 1U << 1,  // A RESP2 subscriber can tell its reply from a message.
  kEndsConnection = 1U << 2,
  kHealthCheck = 1U << 3,   // It has no keys, but fails with them while the region loads.
  kMayCountKeys = 1U << 4,  // Its words can make it a command on all keys.
  kDeletesAllKeys = 1U << 5,

  kNoMulti = 1U << 6,     // It changes what later commands mean, or has no single reply.
  kRunsInside = 1U << 7,  // It has no keys, but may run in a transaction or script.
  kScript = 1U << 8,      // It runs or stores scripts, so no script may call it.
  kByDigest = 1U << 9,    // It names its script by the SHA-1.
  kPublishes = 1U << 10,
  kShardChannel = 1U << 11,

  kUnsequenced = 1U << 12,      // It makes its own steps, or lives outside of transactions.
  kMayFallBack = 1U << 13,      // Without a majority, this read may use quorum requests.
  kTakesConditions = 1U << 14,  // Options such as NX can make it promise one winner.
  kSplitsBySlot = 1U << 15,     // It treats each key by itself.
  kRepliesPerKey = 1U << 16,
  kStores = 1U << 17,          // Its first word is a key that gets the result.
  kOneStep = 1U << 18,         // It must be atomic, so it is refused where it would run in parts.
  kStoresByOption = 1U << 19,  // STORE or STOREDIST may name a further key, which gets the result.

  // It usually reads nothing but its keys' values, so it begins only once those are in memory. Any
  // other command begins with the value and the first elements, and has both fetched at once.
  kReadsValues = 1U << 20,

  kNeedsHome = 1U << 21,     // It needs one order of all writes, so it is refused outside homes.
  kBlocks = 1U << 22,        // Its handler may call HomeSlot::Block.
  kPops = 1U << 23,          // What it takes is put back if its client never gets the reply.
  kListsAllKeys = 1U << 24,  // By itself it runs in pages, even in a home.
  kSelects = 1U << 25,       // Only a home's transactions and scripts may have it.

  kHasSecrets = 1U << 26,   // MONITOR and SLOWLOG show none of its arguments.
  kUnmonitored = 1U << 27,  // MONITOR does not show it at all.

  kCoversOwnSlots = 1U << 28,  // In a sharded cluster it leaves out the keys of other masters.
  kAtSentinel = 1U << 29,      // The sentinel port serves it too.
  // Its key is followed by items that it treats each by itself. Its arity is that with one item.
  kHasItems = 1U << 30,
  kOptionsBeforeNumber = 1U << 31,  // Its items begin with a number, and options may precede them.
  kDeletesItems = Flags{1} << 32,   // It deletes each key or field, with its increments.
  kRemovesRange = Flags{1} << 33,   // Its key is followed by a range of members, which it removes.
  // It promises one winner, or rewrites a value from what it has read. So does any that stores.
  kOneWinner = Flags{1} << 34,
};

// What a command does to its connection's transaction.
enum class MultiRole : std::uint8_t {
  kQueued,
  kWatch,
  kUnwatch,
  kOpen,
  kExecute,
  kDiscard,
  kReset
};

// How a command is run. One on keys has a handler. Any other begins with its call, as does a job
// (redis/jobs); if that has a handler too, transactions and scripts use the handler.
struct Runner {
  using Start = void (*)(Call&);

  constexpr Runner(Handler handler) : handle(handler) {}
  constexpr Runner(Start job, Handler handler = nullptr) : start(job), handle(handler) {}

  Start start = nullptr;
  Handler handle = nullptr;
};

struct RedisCommand {
  bool Has(Flag flag) const { return (flags & flag) != 0; }

  std::string_view name;  // lower case
  int arity;              // words with the name; -3: at least three
  Use use;
  // Which words are keys; none if the first is 0. The last may be -1, the last word, or 0: the word
  // before the first key says how many there are. See also kStores.
  int first_key;
  int last_key;
  int key_step;
  Runner run;
  std::string_view group;    // as Redis has it: "string", "hash"
  std::string_view summary;  // for COMMAND DOCS
  std::string_view differs;  // from Redis, for people; empty: it does not
  Flags flags = 0;
  MultiRole multi_role = MultiRole::kQueued;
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

inline constexpr ByteView kAllKeysOfSeveral =
    "CROSSSLOT this database has several namespaces, so a transaction or script cannot use all of "
    "its keys";

// Returns the keyspace event of a command whose type names none itself.
std::string_view EventOf(const RedisCommand& command);
// Returns the error for a command that needs a home, up to the advice on how to get one.
std::string NeedsHomeError(const RedisCommand& command);

// Why these words are no command, as a reply; empty: they are. `command`: found by the first.
std::string ObjectionToWords(const RedisCommand* command, Words words);
// `words` counts the command's name too.
bool SuitsArity(const RedisCommand& command, std::size_t words);

// Which words of a command are keys.
struct KeyPlaces {
  bool has_destination = false;  // The first word behind the name is a key too.
  std::size_t first = 0;
  std::size_t end = 0;
  std::size_t step = 1;
  std::size_t of_option = 0;  // STORE names a key at this place, unless it is 0.
};
KeyPlaces KeyPlacesOf(const RedisCommand& command, Words words);

// Whether the word behind its name is its only key.
inline bool HasOneKey(const RedisCommand& command) {
  return command.first_key == 1 && command.last_key == 1 && command.key_step == 1 &&
         !command.Has(kStoresByOption);
}

template <class Visit>
void ForEachKey(const RedisCommand& command, Words words, const Visit& visit) {
  if (HasOneKey(command) && words.size() > 1) return void(visit(ByteView(words[1])));
  const KeyPlaces places = KeyPlacesOf(command, words);
  if (places.has_destination) visit(ByteView(words[1]));
  for (std::size_t i = places.first; i < places.end; i += places.step) visit(ByteView(words[i]));
  if (places.of_option != 0) visit(ByteView(words[places.of_option]));
}
std::vector<ByteView> KeysOf(const RedisCommand& command, Words words);

std::span<const RedisCommand> ActivityCommands();
std::span<const RedisCommand> ClusterCommands();
std::span<const RedisCommand> ConnectionCommands();
std::span<const RedisCommand> ExpiryCommands();
std::span<const RedisCommand> PubSubCommands();
std::span<const RedisCommand> SentinelCommands();
std::span<const RedisCommand> ServerCommands();
std::span<const RedisCommand> StringCommands();
std::span<const RedisCommand> KeyCommands();
std::span<const RedisCommand> HashCommands();
std::span<const RedisCommand> FieldExpiryCommands();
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
std::span<const RedisCommand> BitmapCommands();
std::span<const RedisCommand> GeoCommands();
std::span<const RedisCommand> HyperLogLogCommands();
std::span<const RedisCommand> SubsequenceCommands();
std::span<const RedisCommand> SortCommands();
std::span<const RedisCommand> ObjectCommands();
std::span<const RedisCommand> WaitCommands();
std::span<const RedisCommand> ListCommands();
std::span<const RedisCommand> SortedPopCommands();
std::span<const RedisCommand> StreamCommands();

}  // namespace meridian::redis
