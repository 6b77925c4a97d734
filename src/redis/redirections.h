// Notices that a cluster client goes by an old slot map, and makes it read the new one.
//
// Every node serves every key, so nothing else would tell it that a master has returned, and its
// listings would lack that master's keys. A plain client cannot follow MOVED. So a connection gets
// one only if it has read the map, or has kept to this node's slots for many keys in a row.
//
// One slot is redirected for each new master. That goes on for a while, or the later commands of a
// pipeline would overtake the one that its client sends again.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "api/cluster_map.h"
#include "base/time.h"

namespace meridian::redis {

class Redirections {
 public:
  using Map = std::shared_ptr<const api::ClusterMap>;
  static constexpr Duration kLastsFor = std::chrono::seconds(10);

  explicit Redirections(std::string self) : self_(std::move(self)) {}

  // The connection has read this map.
  void OnTold(Map map);
  // Takes the slot of its next command, and returns the master to name in a MOVED, or null.
  const api::ClusterNode* Judge(Instant now, std::uint16_t slot, const Map& present);

 private:
  struct Redirected {
    std::uint16_t slot = 0;
    Instant until{};
  };

  bool IsOwn(const api::ClusterMap& map, std::uint16_t slot) const;
  void NoteOwn(std::uint16_t slot, const Map& present);

  const std::string self_;
  Map followed_;  // The client seems to go by this one.
  Map last_present_;
  bool has_read_map_ = false;
  std::uint64_t own_slots_ = 0;  // Each slot since the last foreign one sets one of these bits.
  std::map<std::string, Redirected> redirected_;  // These are keyed by master.
};

}  // namespace meridian::redis
