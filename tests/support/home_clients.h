// A scenario with a home, and Redis clients of its database `jobs`.

#pragma once

#include <gmock/gmock.h>

#include "support/redis_regions.h"
#include "support/three_replicas.h"

namespace meridian::sim {

class HomeClients {
 public:
  struct Sent {
    std::shared_ptr<RedisConnection> connection;
    std::shared_ptr<std::vector<Bytes>> replies = std::make_shared<std::vector<Bytes>>();
  };

  explicit HomeClients(ClusterOptions options) : s(std::move(options)) {}

  Sent Begin(ProcessId node, const std::vector<RedisWords>& commands) {
    const Sent sent{std::make_shared<RedisConnection>(
        s.cluster(), node, RedisConnectionOptions{.has_usual_room = true, .spaces = {space}})};
    sent.connection->Send(commands, [replies = sent.replies](std::size_t, const Bytes& reply) {
      replies->push_back(reply);
    });
    return sent;
  }
  // Returns the last reply, without its framing.
  std::string Await(const Sent& sent) {
    RunUntil([&] { return !sent.connection->IsWaiting(); });
    return sent.replies->empty() ? "no reply" : PlainReply(sent.replies->back());
  }
  std::string Say(ProcessId node, const RedisWords& words) { return Await(Begin(node, {words})); }

  void RunUntil(const std::function<bool()>& is_met) {
    for (int i = 0; i < 20'000 && !is_met(); ++i) s.RunFor(std::chrono::milliseconds(1));
    EXPECT_TRUE(is_met());
  }
  // From now on it keeps these messages, in place of those that it kept before.
  template <class... Types>
  void Keep() {
    kept.clear();
    s.cluster().network().SetRewrite([this](const Message& message) {
      if (ThreeReplicas::Is<Types...>(message)) kept.push_back(message);
      return message.body;
    });
  }

  Scenario s;
  std::string space = "jobs";  // New connections use this database.
  std::vector<Message> kept;
};

}  // namespace meridian::sim
