// What the Redis clients of a node do, as INFO, SLOWLOG and MONITOR tell it.
//
// A conversation reports its commands here, and asks here about those of all connections. The
// server implements it for each of its threads (io/redis/loop_activity.h).

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "redis/command_table.h"
#include "redis/slow_log.h"

namespace meridian::redis {

// A rejected command was never begun. A failed one has run, and replied with an error.
enum class Ending : std::uint8_t { kDone, kFailed, kRejected };

struct CommandCounts {
  std::uint64_t calls = 0;  // This includes the failed ones, but not the rejected ones.
  std::uint64_t micros = 0;
  std::uint64_t rejected = 0;
  std::uint64_t failed = 0;
};

// How many reads of values have found something, and how many have not.
struct Lookups {
  std::uint64_t hits = 0;
  std::uint64_t misses = 0;
};

// All totals are counted from the start of the process.
struct Traffic {
  std::vector<CommandCounts> commands;  // These are in the order of AllCommands().
  std::uint64_t calls_last_second = 0;
  std::uint64_t connections = 0;
  std::uint64_t rejected_connections = 0;
  std::uint64_t input_bytes = 0;
  std::uint64_t output_bytes = 0;
  Lookups lookups{};
};

struct ProcessUse {
  std::uint64_t resident_bytes = 0;  // This is 0 if the system does not tell it.
  std::uint64_t peak_resident_bytes = 0;
  Duration user_time{};
  Duration system_time{};
};

struct KeyTotals {
  std::uint64_t keys = 0;
  std::uint64_t expiring = 0;
};

class Activity {
 public:
  // This times the commands that are answered within one turn.
  virtual Instant Time() const = 0;
  virtual void Count(const RedisCommand& command, Ending ending, Duration took, Instant now) = 0;
  virtual void CountLookups(Lookups lookups) = 0;
  virtual Traffic TrafficAt(Instant now) const = 0;
  virtual ProcessUse UseOfProcess() const = 0;

  // The node keeps the last count of each namespace, for the times when none can be had.
  virtual void KeepKeyTotals(const std::string& space, KeyTotals totals) = 0;
  virtual std::optional<KeyTotals> LastKeyTotals(const std::string& space) const = 0;

  // A command that takes at least this long is slow. If it is negative, none is.
  virtual Duration SlowFrom() const = 0;
  virtual void SetSlowFrom(Duration least) = 0;
  virtual void KeepSlow(const Call& call, Duration took) = 0;
  // Returns the newest of the whole node first.
  virtual std::vector<SlowCommand> SlowCommands() const = 0;
  virtual void ForgetSlow(const Client& viewer) = 0;

  virtual bool IsMonitored() const = 0;
  virtual void TellMonitors(ByteView line) = 0;

 protected:
  ~Activity() = default;
};

// Call this for a command that has passed all checks, before it runs or is queued.
void ReportReceived(const Call& call);
void ReportRejected(const Call& call);
// Tells of the reply if it is a refusal at a limit, and returns whether it is.
bool ReportIfOverLimit(const Call& call, ByteView reply);
// Call this once the command has its reply, and while it still has its words.
void ReportEnded(const Call& call, Duration took);

}  // namespace meridian::redis
