// One side of an import or export: a Redis server, a Redis Cluster, or a region of this system.
//
// The code that copies and compares sees only these interfaces, and has no socket and no clock.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "io/resp/reply_reader.h"

namespace meridian::cli {

using io::redis::CommandWords;
using io::redis::ParsedReply;
using TransferClock = std::function<Moment()>;

// If two states are equal and settled, a scan between them has met every key that stayed.
struct StoreState {
  friend bool operator==(const StoreState&, const StoreState&) = default;

  std::size_t shards = 1;
  std::string identity{};  // It names the running servers and their slots.
  std::string history{};   // It changes if a server restarts, is replaced, or has been a replica.
  bool shows_restarts = true;     // A restart would change the identity.
  std::uint64_t disruptions = 0;  // It counts lost connections and commands of unknown outcome.
  bool is_settled = true;         // No slot is being moved.
};

struct KeyPageOfStore {
  Bytes cursor;  // It is "0" after the last page.
  std::vector<Bytes> keys;
};

// Whether waiting cannot help: the command is wrong, or the source has lost its data.
inline bool IsPermanent(const Error& error) {
  return error.code == ErrorCode::kInvalidArgument || error.code == ErrorCode::kCorrupt;
}

// The key is the second word, or the third behind a subcommand.
inline ByteView KeyOf(const CommandWords& words) {
  return words[words[0] == "XINFO" || words[0] == "XGROUP" ? 2 : 1];
}

inline std::size_t BytesOf(const CommandWords& words) {
  std::size_t bytes = 0;
  for (const Bytes& word : words) bytes += word.size();
  return bytes;
}

// This is about what it takes in memory.
inline std::size_t BytesOf(const ParsedReply& reply) {
  std::size_t bytes = sizeof reply + reply.text.size();
  for (const ParsedReply& part : reply.list) bytes += BytesOf(part);
  return bytes;
}

// The terms of commands that do not depend on each other.
struct AnyOrder {
  std::size_t reply_bytes_expected = 0;
  // Once it has so much, a store may leave the other replies unread. That suits only reads.
  std::size_t reply_bytes_max = SIZE_MAX;
};

// No error of a server has a number.
inline ParsedReply UnreadReply() {
  return {.kind = ParsedReply::Kind::kError, .number = 1};
}
inline bool IsUnread(const ParsedReply& reply) {
  return reply.IsError() && reply.number != 0;
}

// What the namespace of one key is like. Those of a database may differ.
struct KeySpace {
  // If so, it has neither lists nor streams, and a key can have further types beside the one that
  // TYPE reports.
  bool is_merged = false;
  ByteView prefix{};  // A name that begins so is in the same namespace.
  ByteView name{};    // Only a region tells this.
};
using KeySpaces = std::function<KeySpace(std::uint32_t database, ByteView key)>;

// Some fields of a hash or members of a set, with the deadlines that they have of their own.
struct TimedEntries {
  struct Entry {
    Bytes name;
    Bytes value{};
    std::optional<std::int64_t> deadline_ms{};  // This is by our clock.
  };

  Bytes key;
  ByteView type;
  std::vector<Entry> entries{};
  std::string refusal{};  // The store's reason, if it has not read or written the deadlines.
};

class EntryDeadlines {
 public:
  virtual ~EntryDeadlines() = default;

  // Fills in the deadlines. An entry that is gone has none.
  virtual Result<Done> Read(std::uint32_t database, std::vector<TimedEntries>& keys) = 0;
  // Requires entries that have just been written, each with its value and a deadline.
  virtual Result<Done> Write(std::uint32_t database, std::vector<TimedEntries>& keys) = 0;
};

// Every call waits for a store that is briefly unavailable, and fails if it stays so.
class KeyStore {
 public:
  virtual ~KeyStore() = default;

  // Each command has a KeyOf. Those of one key run in order, and the list may run more than once.
  virtual Result<std::vector<ParsedReply>> Ask(std::uint32_t database,
                                               const std::vector<CommandWords>& commands) = 0;
  virtual Result<std::vector<ParsedReply>> AskInAnyOrder(std::uint32_t database,
                                                         const std::vector<CommandWords>& commands,
                                                         const AnyOrder& /*terms*/) {
    return Ask(database, commands);
  }
  virtual Result<KeyPageOfStore> Scan(std::uint32_t database, std::size_t shard,
                                      const Bytes& cursor, const Bytes& pattern) = 0;
  virtual Result<StoreState> Inspect() = 0;

  virtual const std::set<std::uint32_t>& databases() const = 0;
  // Whether it tells when a key expires, by a clock that agrees with ours. Otherwise only the time
  // that is left is used.
  virtual bool has_exact_deadlines() const = 0;
  // It is null if no field or member of that key can have a TTL of its own.
  virtual EntryDeadlines* entry_deadlines(std::uint32_t /*database*/, ByteView /*key*/) {
    return nullptr;
  }
  virtual KeySpace SpaceOf(std::uint32_t /*database*/, ByteView /*key*/) const { return {}; }
  // Whether some of its keys may be in a home, so that each round trip may cross the WAN.
  virtual bool IsDistant(std::uint32_t /*database*/) const { return false; }
};

// Tells which keys of a store are written, but not in which database.
class ChangeWatch {
 public:
  virtual ~ChangeWatch() = default;

  // Forgets earlier changes. Returns false if the store cannot report changes.
  virtual Result<bool> Start() = 0;
  // Adds the keys of all writes that were acknowledged before this call. Returns false if some may
  // have been missed; then it must be started again.
  virtual bool Collect(std::set<Bytes>& keys) = 0;
};

}  // namespace meridian::cli
