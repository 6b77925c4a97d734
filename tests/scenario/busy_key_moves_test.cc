// Moves whose keys are being written at every node whenever the view changes.

#include <algorithm>

#include "support/divided_system.h"

namespace meridian::sim {
namespace {

// The parameter is the number of nodes in a region.
class BusyKeyMovesTest : public testing::WithParamInterface<std::uint32_t>, public DividedSystem {
 protected:
  BusyKeyMovesTest() : DividedSystem(WithA(Place::kMerged), Plant::kNothing, GetParam()) {
    // The nodes of a region then learn of a view at different times.
    s_.cluster().network().SetQuality({{}, std::chrono::milliseconds(2)}, {kOneWay, kOneWay});
    for (std::uint16_t region = 1; region <= 3; ++region) {
      for (std::uint32_t node = 1; node <= GetParam(); ++node)
        writers_.push_back(Connect(region, node));
    }
  }
  static KeyDivision WithA(Place place) {
    return {{place, Place::kWithRest}, false, topology::Merge::kStrict};
  }
  bool IsAt(topology::KeyMove::Stage stage) {
    return Present().key_move && Present().key_move->stage == stage;
  }

  // Each writer sends its next commands as soon as it has the replies to its last ones.
  template <class Holds>
  void WriteUntil(const Holds& holds) {
    const Instant end = s_.now() + std::chrono::seconds(20);
    for (; !holds() && s_.now() < end; s_.RunFor(std::chrono::microseconds(200))) {
      for (const auto& writer : writers_) {
        if (writer->IsWaiting()) continue;
        const Bytes name = std::to_string(++rounds_ % 50);
        writer->Send({{"INCR", "a:count"}, {"SET", "a:" + name, "v"}, {"SADD", "a:set", name}},
                     [](std::size_t, const Bytes& reply) { EXPECT_NE(reply[0], '-') << reply; });
      }
    }
  }

  std::vector<std::shared_ptr<RedisConnection>> writers_;
  int rounds_ = 0;
};

TEST_P(BusyKeyMovesTest, TheFirstHoldIsCommittedWithoutWaitingForARepair) {
  using Stage = topology::KeyMove::Stage;
  // Few messages are under way while the views of nodes differ, so one move may well miss them.
  const std::uint32_t moves = GetParam() == 1 ? 2 : 16;
  for (std::uint32_t move = 1; move <= moves; move += 2) {
    Edit(WithA(Place::kWithRest));
    s_.RunFor(std::chrono::milliseconds(5200));  // The hold waits for the standbys.
    ASSERT_TRUE(IsAt(Stage::kCopying));
    WriteUntil([this] { return IsAt(Stage::kHolding); });
    const Instant began = s_.now();
    WriteUntil([this] { return !IsAt(Stage::kHolding); });
    ASSERT_EQ(Present().committed_moves, move);
    ASSERT_LT(s_.now() - began, 20 * kOneWay) << move;
    ASSERT_TRUE(AwaitEnd());
    Move(WithA(Place::kMerged));
  }
  ASSERT_TRUE(
      RunUntil([this] { return std::ranges::none_of(writers_, &RedisConnection::IsWaiting); }));
  EXPECT_GT(rounds_, 100);
  EXPECT_EQ(Say(1, {"GET", "a:count"}), Text(std::to_string(rounds_)));
}

INSTANTIATE_TEST_SUITE_P(Rings, BusyKeyMovesTest, testing::Values(1U, 3U));

}  // namespace
}  // namespace meridian::sim
