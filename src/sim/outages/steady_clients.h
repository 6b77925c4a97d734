// In each region, one client for each kind of command. It sends that about once a second, and stays
// with its node for as long as that runs.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/checkers/violations.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

struct SteadyClient {
  enum class Door : std::uint8_t { kPlain, kRedis, kHome, kOne, kAll, kEach, kGlobal };
  enum class Act : std::uint8_t { kRead, kWrite, kDelete };

  ProcessId node;
  Door door = Door::kPlain;
  Act act = Act::kRead;
  Instant served_at{};
  std::string last_error{};
  std::uint64_t waits_at_start = 0;  // A command is under way at this start of its node, or none.

  bool SpeaksRedis() const { return door == Door::kRedis || door == Door::kHome; }
  std::string ToString() const;
};

class SteadyClients {
 public:
  // Both must outlive this object. The only violation found here is a number that a home gives
  // twice. With `uses_levels`, further clients write at each level.
  SteadyClients(SimCluster& cluster, Violations& violations, Random random, bool uses_levels);

  // Each client that is not waiting sends its next command.
  void SendAll();
  const std::vector<SteadyClient>& all() const { return clients_; }
  std::size_t served() const { return served_; }

 private:
  void SendPlain(SteadyClient& client, const Bytes& key);
  void SendRedis(SteadyClient& client, const Bytes& key);
  void End(SteadyClient& client, bool has_failed, const std::string& reply);

  SimCluster& cluster_;
  Violations& violations_;
  Random random_;
  std::vector<SteadyClient> clients_;
  std::set<Bytes> numbers_;
  std::size_t served_ = 0;
};

}  // namespace meridian::sim
