// Redis clients in all regions that add to the same two HyperLogLogs, and their checker.
//
// At rest, each sketch has every element whose PFADD was acknowledged: adding those again changes
// nothing. It also counts no more than was sent. The second sketch merges the first now and then,
// from another slot.

#pragma once

#include <array>
#include <memory>
#include <vector>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class SketchWorkload {
 public:
  // The cluster must outlive this object.
  SketchWorkload(SimCluster& cluster, Random random) : cluster_(cluster), random_(random) {}

  void Start() { Think(); }
  void Stop() { is_stopped_ = true; }
  bool IsIdle() const;
  // Requires a cluster at rest that has lost no acknowledged write, and lets it run.
  void Check(Violations& violations);

 private:
  void Think();
  void Send(ProcessId node, const RedisWords& words, std::function<void(const Bytes&)> replied);

  SimCluster& cluster_;
  Random random_;
  std::vector<std::shared_ptr<RedisConnection>> connections_;  // Each command has its own.
  std::array<std::vector<Bytes>, 2> acknowledged_;
  std::size_t sent_ = 0;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
