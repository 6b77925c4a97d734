// Sends a node's clients elsewhere: by Sentinel, and by the gate of a drained region.
//
//     GET  /ready/redis          how fit the node is for Sentinel clients
//     GET  /region/writers       who has just written, while the region is drained
//     POST /region/disconnect    shuts the gate
//
// Call it from the machine's thread.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "io/drain/drain_gate.h"
#include "io/redis/sentinel_driver.h"
#include "topology/ring.h"

namespace meridian::apps {

class ClientSteering {
 public:
  // `log` outlives this object.
  explicit ClientSteering(Log& log) : log_(log) {}

  io::DrainGate& gate() { return gate_; }
  void Follow(const topology::Ring& ring);
  // Requires a ring that was followed. Only a node with a Redis port calls it.
  void StartSentinel(io::redis::SentinelDriver::Host host, std::vector<std::string> master_names);
  void Stop();
  io::HttpResponse Answer(io::Page page, std::string_view query, const std::string& caller);

 private:
  io::HttpResponse Disconnect(const std::string& caller);

  Log& log_;
  io::DrainGate gate_;
  io::redis::SentinelMap map_;
  io::redis::RedisServer* redis_ = nullptr;
  std::shared_ptr<io::redis::SentinelDriver> sentinel_;
};

}  // namespace meridian::apps
