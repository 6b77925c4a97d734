// What key_sync knows of a key while it works on it, and one round trip to a store for many keys.

#pragma once

#include <deque>
#include <functional>
#include <optional>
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
  std::size_t page_bytes = 0;  // Its next page will have about so many.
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

  // The clock must outlive this object.
  SyncRound(SyncSide side, const char* name, const TransferClock& clock)
      : side_(side), name_(name), clock_(clock) {}

  void Add(SyncJob& job, CommandWords words, Take take = nullptr);

  // The same, but an error that is forgiven has no effect.
  void AddForgiving(SyncJob& job, CommandWords words, Take take, Forgives forgives);

  // The same for a command that asks for `count` elements. If their reply may have been refused for
  // its size, the count is lowered, and the caller asks again. So it does if the page is left out,
  // because those before it have filled the round.
  void AddPage(SyncJob& job, CommandWords words, std::size_t& count, Take take);

  // The same for a command that is expected to meet another type.
  void AddProbe(SyncJob& job, CommandWords words, Take take);

  // The same for a command whose last word is the argument of PXAT or PEXPIREAT, or for an inexact
  // store that of PX or PEXPIRE. That word is added when the command is sent.
  void AddExpiring(SyncJob& job, CommandWords words, std::int64_t deadline_ms);

  // The replies of the next run will have about so many more bytes.
  void Expect(std::size_t bytes) { expected_bytes_ += bytes; }

  // These run the commands. An error ends the job, and becomes its problem.
  Result<Done> Read() { return Run(Access::kReads); }
  Result<Done> Write() { return Run(Access::kWrites); }  // They may run in any order.
  Result<Done> WriteInOrder() { return Run(Access::kWritesInOrder); }

  // Reads or writes the deadlines of a page of entries for each job. A refusal becomes the job's
  // problem, but its values are still copied.
  Result<Done> RunOnDeadlines(const std::vector<SyncJob*>& jobs, std::vector<TimedEntries>& pages,
                              bool writes);

  bool is_exact() const { return side_.store->has_exact_deadlines(); }
  bool is_distant() const { return side_.store->IsDistant(side_.database); }
  KeySpace SpaceOf(ByteView key) const { return side_.store->SpaceOf(side_.database, key); }
  const SyncSide& side() const { return side_; }
  // The times in the reply that is being taken count from this one, which is by our clock.
  std::int64_t origin_ms() const { return origin_ms_; }
  std::size_t reply_bytes() const { return reply_bytes_; }  // This covers all runs.

 private:
  enum class Access : std::uint8_t { kReads, kWrites, kWritesInOrder };
  struct Step {
    SyncJob* job;
    CommandWords words;
    Take take;
    Forgives forgives{};
    bool is_page = false;
    std::optional<std::int64_t> deadline_ms{};
  };

  Result<Done> Run(Access access);
  std::size_t StepsOfNextPart() const;
  // Runs the first steps, and removes those whose replies were read.
  Result<Done> RunPart(Access access);
  void TakeReply(const Step& step, ParsedReply& reply) const;

  SyncSide side_;
  std::string name_;
  const TransferClock& clock_;
  std::deque<Step> steps_;
  std::size_t expected_bytes_ = 0;
  std::size_t reply_bytes_ = 0;
  std::int64_t origin_ms_ = 0;
};

}  // namespace meridian::cli
