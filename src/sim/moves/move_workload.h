// Redis clients in all regions that use keys of each prefix while those move, and what they may
// see.
//
//     counters    all clients increment them. None is lost or doubled, and in a home a reply
//                 includes every increment that was acknowledged before it was sent.
//     cells       one client writes and deletes each string, field or member, and then reads it.
//                 It sees its last acknowledged write, or one whose outcome it does not know.
//     cold keys   nobody writes them after the start. They keep their values and TTLs, and a
//                 listing names each once.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/checkers/violations.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class MoveWorkload {
 public:
  // Unless `round_trip` is empty, the run has no faults. Then no command may fail or wait long.
  MoveWorkload(SimCluster& cluster, Violations& violations, Random random,
               std::optional<Duration> round_trip);

  // Writes the cold keys, and waits until that is done.
  void Prepare();
  void Start();
  void Stop() { is_stopped_ = true; }
  bool IsIdle() const;
  // Reads all keys in all regions. Requires a system at rest.
  void CheckAtRest();

  std::size_t sent() const { return sent_; }
  std::size_t acknowledged() const { return acknowledged_; }

 private:
  struct Client {
    ProcessId node;
    std::shared_ptr<RedisConnection> connection{};
  };
  struct Count {
    std::int64_t sent = 0;
    std::int64_t acknowledged = 0;
  };
  // It is named by the command that reads it, and has the replies that this may get.
  struct Cell {
    Bytes acknowledged = "$-1\r\n";
    std::set<Bytes> unknown{};
  };
  struct CellWrite {
    RedisWords write;
    RedisWords read;
    Bytes shown;
  };
  using Judge = std::function<void(const Bytes& reply)>;
  using Pipeline = std::vector<std::pair<RedisWords, Judge>>;

  void Act(std::size_t client);
  Pipeline Draw(std::size_t client);
  Bytes DrawPrefix();
  void AddIncrement(ProcessId node, Pipeline& pipeline);
  CellWrite DrawWrite(std::size_t client, const Bytes& prefix, std::uint64_t type);
  Judge JudgeOfWrites(std::vector<CellWrite> writes);
  void AddWriteOfTwo(std::size_t client, Pipeline& pipeline);
  void AddTransaction(std::size_t client, Pipeline& pipeline);
  void AddListing(Pipeline& pipeline);
  void CheckCell(const RedisWords& read, const Bytes& reply);
  void CheckTime(const RedisWords& words, const Bytes& reply, Duration took, bool is_steady);
  Bytes Ask(ProcessId node, const RedisWords& words);
  void CheckRegion(ProcessId node);

  SimCluster& cluster_;
  Violations& violations_;
  Random random_;
  const std::optional<Duration> round_trip_;
  std::vector<Client> clients_;
  std::vector<Bytes> cold_keys_;
  std::map<Bytes, Count> counts_;
  std::map<RedisWords, Cell> cells_;
  bool is_stopped_ = false;
  std::size_t sent_ = 0;
  std::size_t acknowledged_ = 0;
};

}  // namespace meridian::sim
