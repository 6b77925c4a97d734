// What key_sync knows of a key while it works on it, and one round trip to a store for many keys.

#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/transfer/key_sync.h"

namespace meridian::cli {

inline constexpr std::size_t kSyncBytesAtOnce = std::size_t{16} << 20;
inline constexpr std::size_t kSyncCommandBytes = std::size_t{512} << 10;
inline constexpr std::size_t kSyncEntriesMax = 500;

struct CollectionCommands {
  ByteView type;
  const char* scan;
  const char* read;
  const char* add;
  const char* remove;
  const char* size;
  const char* entries;  // This is what messages call them.
};

struct KeyFacts {
  bool Exists() const { return type != "none"; }
  bool IsSequence() const { return type == "list" || type == "stream"; }

  Bytes type = "none";
  std::optional<std::int64_t> deadline_ms{};  // This is by our clock.
  std::int64_t size = 0;
};

using SyncEntry = TimedEntries::Entry;

struct SyncJob {
  Bytes key;
  KeyFacts from{};
  KeyFacts to{};
  const CollectionCommands* commands = nullptr;
  bool target_existed = false;
  bool is_open = true;  // Later stages still have work for it.
  Bytes cursor{};       // It is empty unless a scan of its entries is under way.
  std::size_t page_entries = 0;
  std::size_t pages = 0;
  std::int64_t entries_read = 0;     // A string counts as one.
  bool has_timed_entries = false;    // Some have a TTL of their own at the source.
  std::vector<SyncEntry> entries{};  // These are of the current page.
  KeyOutcome outcome{};
};

// Collects commands for one store, each with what is to be done with its reply.
class SyncRound {
 public:
  using Take = std::function<void(ParsedReply&)>;
  using Forgives = std::function<bool(const Bytes& error)>;

  SyncRound(SyncSide side, const char* name) : side_(side), name_(name) {}

  void Add(SyncJob& job, CommandWords words, Take take = nullptr);

  // The same, but an error that is forgiven has no effect.
  void AddForgiving(SyncJob& job, CommandWords words, Take take, Forgives forgives);

  // The same for a command that asks for `count` elements. If their reply may have been refused for
  // its size, the count is lowered, and the caller asks again.
  void AddPage(SyncJob& job, CommandWords words, std::size_t& count, Take take);

  // The same for a command that is expected to meet another type.
  void AddProbe(SyncJob& job, CommandWords words, Take take);

  // An error ends the job, and becomes its problem.
  Result<Done> Run();

  // Reads or writes the deadlines of a page of entries for each job. A refusal becomes the job's
  // problem, but its values are still copied.
  Result<Done> RunOnDeadlines(const std::vector<SyncJob*>& jobs, std::vector<TimedEntries>& pages,
                              bool writes);

  bool is_exact() const { return side_.store->has_exact_deadlines(); }
  bool has_mixed_keys() const { return side_.store->has_mixed_keys(side_.database); }
  bool lacks_sequences() const { return side_.store->lacks_sequences(side_.database); }
  bool is_followed() const { return side_.is_followed; }

 private:
  struct Taker {
    SyncJob* job;
    Take take;
    Forgives forgives{};
  };

  Result<Done> RunPart(const std::vector<CommandWords>& commands, std::span<const Taker> takers);

  SyncSide side_;
  std::string name_;
  std::vector<CommandWords> commands_;
  std::vector<Taker> takers_;
};

}  // namespace meridian::cli
