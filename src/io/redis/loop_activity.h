// What the Redis clients of one connection loop do, and through it those of the whole node.
//
// Each loop writes only its own counters and its own slow log, so commands never wait for another
// loop. Whoever asks adds up all loops.

#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "io/redis/monitor_feeds.h"
#include "redis/activity.h"

namespace meridian::io::redis {

// One thread writes it and any may read it, so it needs no atomic addition.
class LoopCounter {
 public:
  std::uint64_t get() const { return value_.load(std::memory_order_relaxed); }
  void Set(std::uint64_t value) { value_.store(value, std::memory_order_relaxed); }
  void Add(std::uint64_t more) { Set(get() + more); }

 private:
  std::atomic<std::uint64_t> value_ = 0;
};

struct NodeActivity;

// Its alignment keeps the counters of two loops out of one cache line.
class alignas(64) LoopActivity final : public meridian::redis::Activity {
 public:
  using SlowCommand = meridian::redis::SlowCommand;

  explicit LoopActivity(NodeActivity& node) : node_(node) {}

  Instant Time() const override;
  void Count(const meridian::redis::RedisCommand& command, meridian::redis::Ending ending,
             Duration took, Instant now) override;
  void CountLookups(meridian::redis::Lookups lookups) override {
    hits_.Add(lookups.hits);
    misses_.Add(lookups.misses);
  }
  meridian::redis::Traffic TrafficAt(Instant now) const override;
  meridian::redis::ProcessUse UseOfProcess() const override;
  void KeepKeyTotals(const std::string& space, meridian::redis::KeyTotals totals) override;
  std::optional<meridian::redis::KeyTotals> LastKeyTotals(const std::string& space) const override;
  Duration SlowFrom() const override;
  void SetSlowFrom(Duration least) override;
  void KeepSlow(const meridian::redis::Call& call, Duration took) override;
  std::vector<SlowCommand> SlowCommands() const override;
  void ForgetSlow(const meridian::redis::Client& viewer) override;
  bool IsMonitored() const override;
  void TellMonitors(ByteView line) override;

  LoopCounter connections;
  LoopCounter rejected_connections;
  LoopCounter input_bytes;
  LoopCounter output_bytes;

 private:
  struct Counters {
    LoopCounter calls;
    LoopCounter micros;
    LoopCounter rejected;
    LoopCounter failed;
  };
  struct Second {
    LoopCounter number;
    LoopCounter calls;
  };

  void AddTo(meridian::redis::Traffic& traffic, Instant now) const;

  NodeActivity& node_;
  const std::vector<meridian::redis::RedisCommand>& table_ = meridian::redis::AllCommands();
  std::vector<Counters> commands_ = std::vector<Counters>(table_.size());
  LoopCounter hits_;
  LoopCounter misses_;
  Second seconds_[2];  // These are the last even second and the last odd one that had calls.
  mutable std::mutex slow_mutex_;
  meridian::redis::SlowLog slow_log_;
};

struct NodeActivity {
  static constexpr Duration kSlowFromDefault = std::chrono::milliseconds(10);  // As in Redis.

  // The arguments are those of MonitorFeeds.
  NodeActivity(SharedByteBudget& budget, std::size_t feed_bytes_max)
      : monitors(budget, feed_bytes_max) {}

  std::deque<LoopActivity> loops;  // All are added before their threads start.
  std::atomic<Duration> slow_from = kSlowFromDefault;
  MonitorFeeds monitors;
  std::mutex key_totals_mutex;
  std::map<std::string, meridian::redis::KeyTotals> key_totals;  // The mutex guards this.
  alignas(64) std::atomic<std::uint64_t> next_slow_id = 0;
};

// Returns the body of GET /slow.
std::string SlowCommandsJson(const meridian::redis::Activity& activity);

}  // namespace meridian::io::redis
