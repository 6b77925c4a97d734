// A Redis connection to a simulated node. It runs the production redis::Conversation.
//
//     const auto connection = std::make_shared<RedisConnection>(cluster, node, options);
//     connection->Send({{"INCR", "a"}, {"GET", "a"}}, [](std::size_t at, const Bytes& reply) {});
//
// The conversation belongs to the node's process: if that crashes, no further reply comes. Requests
// at the node keep the connection alive, so replies still arrive after its client has moved on.
// It tells the node which pops from a home were delivered, as io/redis/redis_session does.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "redis/conversation.h"
#include "sim/world/redis_wire.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

struct RedisConnectionOptions {
  bool is_linearizable = false;
  Duration patience = std::chrono::seconds(5);  // A request must begin within this time.
  std::function<void()> on_fallback{};
  // Otherwise node 1 sends a step twice whenever its reply is larger than those before it.
  bool has_usual_room = false;
  std::vector<std::string> spaces{"last"};  // These are its databases, or else the ring's are.
  Duration write_time{};                    // Replies of a home take so long to reach the client.
  // Connections that are made from the same options count as those of one thread.
  std::shared_ptr<std::size_t> write_bytes = std::make_shared<std::size_t>();
};

// Whether the node is up and its format lets it send commands to sequencers.
bool HasSequencers(const SimCluster& cluster, ProcessId node);

class RedisConnection : public std::enable_shared_from_this<RedisConnection> {
 public:
  using Replied = std::function<void(std::size_t index, const Bytes& reply)>;

  // Requires that the node is up. The cluster must outlive this object.
  RedisConnection(SimCluster& cluster, ProcessId node, RedisConnectionOptions options);

  // Sends the commands as one pipeline. Requires !IsWaiting() and !IsBroken().
  void Send(const std::vector<RedisWords>& commands, Replied replied);

  // The client leaves. It gets no reply that has not been written yet.
  void Close();

  // Whether the node has crashed since the connection was made, or the client has left.
  bool IsBroken() const;
  // Whether replies are outstanding and can still come.
  bool IsWaiting() const { return replies_ < commands_ && !IsBroken(); }
  ProcessId node() const { return node_; }
  std::size_t requests() const { return requests_; }  // It has made so many of its node.

 private:
  redis::Surroundings MakeSurroundings() const;
  void Advance();
  void Deliver(ByteView replies);
  void Write();
  void LimitBeginning(api::KeyCommand& command) const;
  void Ask(const redis::Conversation::Batch& batch);
  void Ask(const redis::Conversation::Request& request);
  void OnAnswer(const redis::Conversation::Request& request, const api::ClientAnswer& answer);
  void Settle(const std::vector<api::SettlePops>& all);

  SimCluster& cluster_;
  const ProcessId node_;
  const std::uint64_t start_;  // This is the start of the node that accepted the connection.
  const RedisConnectionOptions options_;
  const redis::Surroundings around_;
  redis::Conversation conversation_;
  Replied replied_;
  std::size_t commands_ = 0;  // Both count within the current pipeline.
  std::size_t replies_ = 0;
  std::size_t requests_ = 0;
  bool asks_again_ = false;
  bool is_writing_ = false;
  bool is_closed_ = false;
};

}  // namespace meridian::sim
