// Redis clients, three in each region. They send commands, transactions and short pipelines.
//
//     {r2-0}a {r2-0}b {r2-1}a {r2-1}b     only region 2 uses these: they must be linearizable
//     {all}a {all}b                       all regions use these: they must agree at rest
//
// A client connects to another node after an error, a crash or a long silence. Replies that come
// later are still recorded, because each unknown outcome weakens the check. A region replaces a tag
// after a fallback, which ends what can be judged of it, and after many unknown outcomes, which
// make the search slow. Nodes without a format get only commands on the shared keys.
//
// It runs beside the other workloads, and draws from the seed apart from them.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "base/random.h"
#include "sim/checkers/redis_history.h"
#include "sim/faults/sequencer_plan.h"
#include "sim/redis_mix.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class RedisWorkload {
 public:
  // The cluster must outlive this object.
  RedisWorkload(SimCluster& cluster, Random random);

  // Lets the regions' own keys expire. Requires that all clocks agree throughout the run.
  void GiveShortTtls() { gives_short_ttls_ = true; }
  void Start();
  // No further commands are sent. Those under way come to their end.
  void Stop();
  bool IsIdle() const;

  // Adds reads of every region's own keys to the history, so that a lost last write shows.
  // Requires a cluster at rest, and lets it run.
  void ReadOwnKeys();

  std::vector<Bytes> Keys() const;
  const RedisHistory& history() const { return history_; }

 private:
  struct Client {
    RegionId region;
    std::shared_ptr<RedisConnection> connection{};
    // These are the tags of the connection's current pipeline.
    std::shared_ptr<std::vector<Bytes>> tags{};
    std::uint64_t turn = 0;  // It rises when the client stops waiting for a pipeline.
  };

  void Think(std::size_t client);
  void Act(std::size_t client);
  bool IsBusyWrite(const RedisOp& op) const;
  void Connect(Client& client, ProcessId node);
  bool Reconnect(Client& client);
  Bytes NewTag(RegionId region);
  Bytes DrawTag(const Client& client);
  std::vector<RedisOp> DrawPipeline(const Client& client);
  void Send(std::size_t client, std::vector<RedisOp> pipeline);
  void Record(std::size_t op, const Bytes& reply);
  void EndTurn(std::size_t client, std::uint64_t turn, bool keeps_connection);

  SimCluster& cluster_;
  Random random_;
  RedisMix mix_;
  SequencerPlan cuts_;
  // Races need dense traffic, but dense traffic everywhere would make runs slow.
  RegionId busy_region_;
  Duration think_mean_{};  // It is that of the busy region's clients.
  Duration patience_{};
  Duration write_latency_{};  // It is a moving average over the busy region's writes.
  RedisHistory history_;
  std::vector<Client> clients_;
  std::map<RegionId, std::array<Bytes, 2>> current_tags_;
  std::map<Bytes, std::size_t> unknown_writes_;  // They are counted by tag, with those under way.
  std::vector<std::shared_ptr<RedisConnection>> abandoned_;  // Replies may still come on these.
  bool gives_short_ttls_ = false;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
