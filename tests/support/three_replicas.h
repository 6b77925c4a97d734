// A simulated partition whose replicas get Redis commands, for written schedules of its sequencer.

#pragma once

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "local/messages/ring_message.h"
#include "sim/scenario.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

// Empty until the reply has come.
using LaterReply = std::shared_ptr<Bytes>;

inline LaterReply BeginRedis(Scenario& s, ProcessId node, const RedisWords& words,
                             bool is_linearizable = true) {
  auto reply = std::make_shared<Bytes>();
  std::make_shared<RedisConnection>(
      s.cluster(), node,
      RedisConnectionOptions{.is_linearizable = is_linearizable, .has_usual_room = true})
      ->Send({words}, [reply](std::size_t, const Bytes& bytes) { *reply = bytes; });
  return reply;
}

inline Bytes AwaitRedis(Scenario& s, const LaterReply& reply) {
  for (int i = 0; i < 8000 && reply->empty(); ++i) s.RunFor(std::chrono::milliseconds(1));
  return *reply;
}

inline Bytes Bulk(const Bytes& text) {
  return '$' + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

// One region, which usually has one partition. The primaries of the key "x" are a_, b_ and c_.
class ThreeReplicas : public testing::Test {
 public:
  explicit ThreeReplicas(std::uint32_t nodes = 3, unsigned partition_bits = 0)
      : s_({nodes, 1, 1, 3, partition_bits, 1, 3}) {}

  template <class... Types>
  static bool Is(const Message& message) {
    return (message.body.starts_with(static_cast<char>(Types::kNumber)) || ...);
  }

 protected:
  ProcessId Primary(std::size_t place) {
    const topology::Ring& ring = s_.cluster().ring({1});
    const Token token = TokenOf(ring.topology().FindNamespace("last")->id, "x");
    return NodeProcess({1}, ring.ListOf(ring.PartitionOfToken({1}, token))->nodes.at(place));
  }
  LaterReply Begin(ProcessId node, const RedisWords& words) { return BeginRedis(s_, node, words); }
  Bytes Say(ProcessId node, const RedisWords& words) { return AwaitRedis(s_, Begin(node, words)); }

  void Isolate(ProcessId node) {
    for (const ProcessId other : s_.cluster().nodes()) {
      if (other == node) continue;
      s_.Cut(node, other);
      s_.Cut(other, node);
    }
  }
  // Until the next call of any of these three, such messages cannot be read.
  void LoseIf(std::function<bool(const Message&)> is_lost) {
    s_.cluster().network().SetRewrite([is_lost = std::move(is_lost)](const Message& message) {
      return is_lost(message) ? Bytes() : message.body;
    });
  }
  template <class... Lost>
  void Lose(const std::vector<ProcessId>& nodes) {
    LoseIf([nodes](const Message& message) {
      return Is<Lost...>(message) && std::ranges::count(nodes, message.to) != 0;
    });
  }
  void LoseRows(const std::vector<ProcessId>& nodes) {
    Lose<local::Replicate, local::Decided, local::CatchUpRows>(nodes);
  }
  std::uint64_t CountOf(ProcessId node, const char* name) {
    return nlohmann::json::parse(s_.Status(node)).at("conditional").at(name);
  }

  Scenario s_;
  const ProcessId a_ = Primary(0);
  const ProcessId b_ = Primary(1);
  const ProcessId c_ = Primary(2);
  const Asking in_last_{.space = "last"};
};

}  // namespace meridian::sim
