// Three simulated regions whose database 0 is divided by prefixes (sim/moves/move_topology.h). The
// home of its other keys begins in r1, and survives a region.

#pragma once

#include <gmock/gmock.h>

#include <memory>
#include <vector>

#include "sim/moves/move_topology.h"
#include "sim/scenario.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {

class DividedSystem : public testing::Test {
 public:
  using Place = KeyDivision::Place;
  using Replies = std::vector<std::string>;
  static constexpr Duration kOneWay = std::chrono::milliseconds(40);

  // Prefix a: is merged, and b: lies with the rest.
  static KeyDivision Usual() {
    return {{Place::kMerged, Place::kWithRest}, false, topology::Merge::kLoose};
  }

  explicit DividedSystem(const KeyDivision& division = Usual(), Plant plant = Plant::kNothing,
                         std::uint32_t nodes = 1)
      : s_(ClusterOptions{.topology = MakeDividedTopology({nodes, 1, 1, nodes, 4, 3, nodes}, {1},
                                                          topology::Survives::kRegion, division),
                          .plant = plant}) {
    s_.cluster().network().SetQuality({}, {kOneWay, kOneWay});
    s_.RunFor(std::chrono::seconds(8));
  }

 protected:
  std::shared_ptr<RedisConnection> Connect(std::uint16_t region, std::uint32_t node = 1) {
    return std::make_shared<RedisConnection>(
        s_.cluster(), Scenario::Node(region, node),
        RedisConnectionOptions{.has_usual_room = true, .spaces = {}});
  }
  // The result grows as the replies come.
  static std::shared_ptr<std::vector<Bytes>> Begin(RedisConnection& connection,
                                                   const std::vector<RedisWords>& commands) {
    auto replies = std::make_shared<std::vector<Bytes>>();
    connection.Send(commands,
                    [replies](std::size_t, const Bytes& one) { replies->push_back(one); });
    return replies;
  }
  std::vector<Bytes> Pipe(RedisConnection& connection, const std::vector<RedisWords>& commands) {
    const auto replies = Begin(connection, commands);
    const Instant began = s_.now();
    while (connection.IsWaiting() && s_.now() - began < std::chrono::minutes(1))
      s_.RunFor(std::chrono::milliseconds(1));
    took_ = s_.now() - began;
    return *replies;
  }
  std::vector<Bytes> Pipe(std::uint16_t region, const std::vector<RedisWords>& commands) {
    return Pipe(*Connect(region), commands);
  }
  Bytes Say(std::uint16_t region, const RedisWords& words) {
    const std::vector<Bytes> replies = Pipe(region, {words});
    return replies.empty() ? Bytes() : replies[0];
  }
  static Bytes Text(const Bytes& text) {
    return '$' + std::to_string(text.size()) + "\r\n" + text + "\r\n";
  }

  const topology::Topology& Present(std::uint16_t region = 1) {
    return s_.cluster().ring_node(Scenario::Node(region, 1)).ring().topology();
  }
  void Edit(const KeyDivision& division) {
    const Scenario::Later answer =
        s_.BeginApply(Scenario::Node(1, 1), WithDivision(Present(), division));
    while (!answer->has_value()) s_.RunFor(std::chrono::milliseconds(1));
    ASSERT_EQ(answer->value().message, "");
  }
  template <class Holds>
  bool RunUntil(const Holds& holds, Duration most = std::chrono::seconds(60)) {
    for (const Instant end = s_.now() + most; !holds() && s_.now() < end;)
      s_.RunFor(std::chrono::milliseconds(1));
    return holds();
  }
  bool AwaitHold() {
    return RunUntil([this] {
      const std::optional<topology::KeyMove>& move = Present(3).key_move;
      return move && move->stage == topology::KeyMove::Stage::kHolding;
    });
  }
  bool AwaitEnd(Duration most = std::chrono::seconds(60)) {
    return RunUntil(
        [this] {
          return !Present().key_move && Present(2).epoch == Present().epoch &&
                 Present(3).epoch == Present().epoch;
        },
        most);
  }
  void Move(const KeyDivision& division) {
    Edit(division);
    ASSERT_TRUE(AwaitEnd()) << s_.Status(Scenario::Node(1, 1));
  }

  Scenario s_;
  Duration took_{};  // This is the time of the last pipeline.
};

}  // namespace meridian::sim
