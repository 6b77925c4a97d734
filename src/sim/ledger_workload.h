// Clients that write each key once and read it back, for runs in which whole regions return.
//
//     a key that is due in a region    is found by each read there that is not refused
//     a number of the home             is never given twice
//
// Half of the keys go through Redis, and the others through plain puts and gets.

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class LedgerWorkload {
 public:
  // The references must outlive this object.
  LedgerWorkload(SimCluster& cluster, Violations& violations, Random random)
      : cluster_(cluster), violations_(violations), random_(random) {}

  void Start();
  void Pause(bool is_paused) { is_paused_ = is_paused; }
  bool IsIdle() const;
  // From now on, the region has to show all writes that have been acknowledged so far.
  void MakeDue(RegionId region) { due_[region] = acknowledged_.size(); }
  // The region's clients then write to the home alone.
  void KeepToHome(RegionId region) { kept_to_home_ = region; }
  bool HasWrittenIn(RegionId region) const {
    return region == kept_to_home_ || writers_.contains(region);
  }
  // Reads every acknowledged key in every region. Call this at rest.
  void ReadAll();

  std::size_t sent() const { return sent_; }
  std::size_t acknowledged() const { return acknowledged_.size(); }

 private:
  enum class Found : std::uint8_t { kYes, kNo, kRefused };

  void Think(RegionId region);
  void Write(ProcessId node);
  void Read(ProcessId node, std::size_t number, const std::function<void(Found)>& found);
  void DrawNumber(ProcessId node);
  void Send(ProcessId node, const std::string& space, const RedisWords& words,
            std::function<void(const Bytes&)> replied);

  SimCluster& cluster_;
  Violations& violations_;
  Random random_;
  std::vector<std::shared_ptr<RedisConnection>> connections_;
  std::vector<std::size_t> acknowledged_;  // These are the numbers of keys.
  std::map<RegionId, std::size_t> due_;    // So many of them are due.
  std::set<RegionId> writers_;
  RegionId kept_to_home_{};
  std::set<Bytes> numbers_;
  std::size_t sent_ = 0;
  bool is_paused_ = false;
};

}  // namespace meridian::sim
