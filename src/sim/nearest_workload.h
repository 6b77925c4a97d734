// Redis clients that read the nearest copy, and the checker of what they are promised.
//
//     own keys       Each connection has some, scattered over the slots of merged data or in the
//                    home, and sends pipelines of reads and writes. It knows every reply
//                    beforehand.
//     shared keys    All clients of the home append a word to two keys in one transaction. A read
//                    shows the two alike, as a beginning of what they hold in the end, and with all
//                    that was acknowledged more than the stated time ago.
//
// After an error or a fallback a client connects anew, with other keys. Merged data is judged only
// until a disk is lost.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class NearestWorkload {
 public:
  // The cluster and the violations must outlive this object. Requires a topology with a home.
  NearestWorkload(SimCluster& cluster, Violations& violations, Random random)
      : cluster_(cluster), violations_(violations), random_(random) {}

  void Start();
  void Stop() { is_stopped_ = true; }
  // Requires a cluster at rest, and lets it run.
  void Judge();
  std::size_t judged() const { return judged_; }  // So many replies were.

 private:
  struct Session {
    bool is_of_home = false;
    Bytes prefix{};
    std::shared_ptr<RedisConnection> connection{};
    std::map<Bytes, std::int64_t> values{};
    std::shared_ptr<bool> is_spoiled = std::make_shared<bool>();
  };
  struct Client {
    RegionId region;
    bool is_of_home = false;
    std::shared_ptr<Session> session{};
    Instant sent_at{};
  };

  void Think(std::size_t client);
  void Act(Client& client);
  std::shared_ptr<Session> Connect(RegionId region, bool is_of_home);
  // Returns a command on the session's own keys, and the reply that it must get.
  std::pair<RedisWords, Bytes> DrawCommand(Session& session);
  void UseOwnKeys(const std::shared_ptr<Session>& session);
  void AppendToShared(const std::shared_ptr<Session>& session);
  void ReadShared(const std::shared_ptr<Session>& session);
  void JudgeShared(ProcessId node, Instant asked_at, const Bytes& reply);

  SimCluster& cluster_;
  Violations& violations_;
  Random random_;
  std::vector<Client> clients_;
  std::uint64_t last_number_ = 0;
  std::vector<std::pair<Instant, std::size_t>> acknowledged_;  // The shared keys were so long then.
  std::map<Bytes, ProcessId> shown_;
  std::size_t judged_ = 0;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
