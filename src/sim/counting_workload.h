// Redis clients that count and take locks, for runs in which regions lose their disks.
//
// Each region has a string, a field and a score of its own, and an ever newer set of locks that are
// never released. All regions also increment one string together.

#pragma once

#include <memory>
#include <vector>

#include "base/random.h"
#include "sim/checkers/count_checker.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class CountingWorkload {
 public:
  // The references must outlive this object.
  CountingWorkload(SimCluster& cluster, Violations& violations, Random random)
      : cluster_(cluster), violations_(violations), checker_(violations), random_(random) {}

  void Start();
  void Stop() { is_stopped_ = true; }
  bool IsIdle() const;
  // Reads every count in every region, and has it checked. Call this at rest.
  void ReadCounts();

  CountChecker& checker() { return checker_; }
  std::size_t sent() const { return connections_.size(); }
  std::size_t acknowledged() const { return acknowledged_; }

 private:
  struct Counter {
    Bytes key;
    RedisWords increment;
    RedisWords read;
    bool is_shared = false;
  };

  static std::vector<Counter> CountersOf(RegionId region);
  void Think(RegionId region);
  void Increment(ProcessId node, const Counter& counter);
  void TakeLock(ProcessId node);
  void Send(ProcessId node, const RedisWords& words, std::function<void(const Bytes&)> replied);

  SimCluster& cluster_;
  Violations& violations_;
  CountChecker checker_;
  Random random_;
  std::vector<std::shared_ptr<RedisConnection>> connections_;  // Each command has its own.
  std::size_t acknowledged_ = 0;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
