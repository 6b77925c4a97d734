// Redis clients of a home, three in each region that may reach it. All of them use the same keys.
//
// A client sends a pipeline, and waits for a while. Then it either disconnects, or leaves that
// connection open and makes another, so that late replies are still recorded. A group of keys is
// replaced after many operations or unknown outcomes, which would make the search for an order
// slow.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/random.h"
#include "sim/faults/sequencer_plan.h"
#include "sim/homes/home_history.h"
#include "sim/homes/home_mix.h"
#include "sim/homes/home_plan.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class HomeWorkload {
 public:
  // Requires a cluster with a home. It must outlive this object.
  HomeWorkload(SimCluster& cluster, Random random);

  // Twice as many clients use one node of each region, and wake together. Call this before Start.
  void FormCrowds() { has_crowds_ = true; }
  // Keys expire only if all clocks agree throughout the run.
  void Start(bool clocks_agree);
  // No further commands are sent. Those under way come to their end.
  void Stop();

  // Returns the first unanswered operation of each open connection.
  std::vector<const HomeOp*> Waiting() const;
  // Adds an element for each client that waits without a timeout. Requires that all nodes are up.
  void FeedWaiters();
  // Adds a read of each group to the history. Requires a cluster at rest, and lets it run.
  void ReadAllGroups();

  const HomeHistory& history() const { return history_; }

 private:
  struct Connection {
    std::shared_ptr<RedisConnection> wire;
    std::size_t database = 0;
    std::vector<std::size_t> pipeline{};
  };
  struct Client {
    RegionId region;
    std::optional<std::size_t> connection{};
    std::uint64_t turn = 0;  // It rises when the client stops waiting for a pipeline.
  };
  struct Group {
    HomeTopic topic = HomeTopic::kValues;
    std::size_t ops = 0;             // Those that were refused are not among them.
    std::size_t unknown_writes = 0;  // Those under way are among them.
    bool has_consumer_group = false;
  };

  void Think(std::size_t client, Duration least = {});
  void Act(std::size_t client);
  Duration RoundTripOf(RegionId region) const;
  std::optional<std::size_t> Connect(RegionId region);
  HomeTopic DrawTopic();
  // Adds an operation without commands to the history, and to the connection's pipeline.
  HomeOp& Add(std::size_t connection, HomeTopic topic, Bytes tag);
  Bytes CurrentGroupOf(HomeTopic topic);
  void DrawPipeline(std::size_t connection);
  // `ended` is called after the last reply.
  void Send(std::size_t connection, std::function<void()> ended);
  void Record(std::size_t op, const Bytes& reply);
  void EndTurn(std::size_t client, std::uint64_t turn, bool keeps_connection);

  SimCluster& cluster_;
  Random random_;
  HomeMix mix_;
  SequencerPlan cuts_;
  HomePlan plan_;
  const RegionId home_;
  const Duration think_mean_;
  HomeHistory history_;
  std::vector<Client> clients_;
  std::vector<Connection> connections_;
  std::map<Bytes, Group> groups_;
  std::map<HomeTopic, Bytes> current_groups_;
  bool has_crowds_ = false;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
