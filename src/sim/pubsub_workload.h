// Clients that write keys and then publish, and a subscriber at each node that reads them at once.
//
//     overtaken    after a message, a read lacks a write that its connection made before it
//     reordered    another region hears a connection's messages out of order, or one twice
//     miscounted   at rest, a node's count of the subscribers in other regions is wrong
//     unheard      at rest, a message does not reach a node
//
// Messages follow their writes in pipelines, transactions and scripts, and in another database.
// Half of the reads are nearest reads.

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "sim/checkers/violations.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class PubSubWorkload {
 public:
  // Both must outlive this object. Requires a topology with AddHome, and global Pub/Sub.
  PubSubWorkload(SimCluster& cluster, Violations& violations, Random random)
      : cluster_(cluster), violations_(violations), random_(random) {}

  void Start();
  void Stop() { is_stopped_ = true; }
  // Requires that the faults have ended, and that the regions agree.
  void Judge();

  std::size_t sent() const { return messages_.size(); }
  // So many reads followed a message from another region, and found an acknowledged write.
  std::size_t confirmed() const { return confirmed_; }

 private:
  struct Write {
    std::size_t database = 0;
    bool is_acknowledged = false;
  };
  struct Published {
    ProcessId node;
    std::size_t connection = 0;
    std::size_t database = 0;
    std::vector<std::size_t> writes;  // These are the last few before it.
    std::set<ProcessId> heard_by{};
  };
  struct Publisher {
    std::shared_ptr<RedisConnection> connection;
    std::size_t number = 0;
    std::vector<std::size_t> writes{};
  };
  struct Read {
    ProcessId node;
    std::size_t message = 0;
    std::size_t write = 0;
    bool is_nearest = false;
    bool has_found = false;
  };
  using Subscribers = std::map<Bytes, std::int64_t>;

  std::shared_ptr<RedisConnection> Connect(ProcessId node, std::function<void()> on_fallback = {});
  void Act(ProcessId node);
  void WriteAndPublish(ProcessId node);
  Bytes AddMessage(ProcessId node, std::size_t database);
  void ChangeSubscribers(ProcessId node);
  void OnNotice(ProcessId node, const Notice& notice);
  void ReadAfter(ProcessId node, std::size_t message);
  void CheckCounts(ProcessId node);

  SimCluster& cluster_;
  Violations& violations_;
  Random random_;
  std::map<ProcessId, Publisher> publishers_;
  std::map<std::pair<ProcessId, std::uint64_t>, Subscribers> subscribers_;  // These are by start.
  std::map<std::tuple<ProcessId, std::uint64_t, std::size_t, std::size_t>, std::size_t> last_heard_;
  std::vector<Write> writes_;
  std::vector<Published> messages_;
  std::vector<Read> reads_;
  std::size_t connections_ = 0;
  std::size_t confirmed_ = 0;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
