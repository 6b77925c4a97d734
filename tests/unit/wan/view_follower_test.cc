#include "wan/view_follower.h"

#include <gtest/gtest.h>

#include "support/view_change_ring.h"

using namespace meridian::local;  // NOLINT: the tests' own words

namespace meridian::wan {
namespace {

constexpr ProcessId kOther{{2}, Role::kGateway, 1};

class ViewFollowerTest : public ::testing::Test {
 protected:
  ViewFollowerTest() {
    view = topology::FirstView(local::SmallTopology(3), "");
    view.number = 2;
    view.layout.topology.epoch = {2};
  }
  void TellFirstView() {
    view_change.Take(local::ViewTold{topology::FirstView(local::SmallTopology(3), "")},
                     local::NodeOf(1));
    turn.Take();
  }
  template <class T>
  std::vector<T> WanSent() {
    std::vector<T> sent;
    for (const Outgoing& outgoing : turn.Take().messages) {
      auto message = UnpackWanMessage(outgoing.message.body);
      if (message && message->template Is<T>()) sent.push_back(message->template As<T>());
    }
    return sent;
  }

  MemoryDisk disk;
  test::LinesLog log;
  Turn turn{local::GatewayOf(1), disk};
  topology::Ring ring = ViewFollower::RingAtStart(local::SmallTopology(3), local::GatewayOf(1));
  ViewFollower view_change{ring, turn, log};
  topology::View view;
};

TEST_F(ViewFollowerTest, AsksTheNodeThatHasANewerViewAndAdoptsIt) {
  EXPECT_TRUE(view_change.Take(local::ViewNotice{2, true, true}, local::NodeOf(3)));
  const auto asks = local::SentOf<local::ViewRequest>(turn.Take());
  ASSERT_EQ(asks.size(), 1U);
  EXPECT_EQ(asks[0].to, local::NodeOf(3));
  EXPECT_TRUE(view_change.Take(local::ViewTold{view}, local::NodeOf(3)));
  EXPECT_TRUE(view_change.TakeAdopted());
  EXPECT_FALSE(view_change.TakeAdopted());
  EXPECT_EQ(ring.view(), 2U);
  turn.Send(local::NodeOf(1), "x");
  EXPECT_EQ(turn.Take().messages.at(0).message.view, 2U);
}

TEST_F(ViewFollowerTest, AnotherRegionsLayoutGoesToTheNodesUntilTheyHaveIt) {
  TellFirstView();
  Heartbeat beat;
  beat.epoch = 2;
  view_change.OnHeartbeat(kOther, beat);
  EXPECT_EQ(WanSent<LayoutRequest>().size(), 1U);
  view_change.Take(LayoutAnswer{Encode(view.layout)}, kOther);
  view_change.Beat();
  EXPECT_EQ(local::SentOf<local::LayoutTold>(turn.Take()).size(), 1U);
  view_change.Take(local::ViewTold{view}, local::NodeOf(1));
  view_change.Beat();
  EXPECT_TRUE(local::SentOf<local::LayoutTold>(turn.Take()).empty());
}

TEST_F(ViewFollowerTest, TellsOtherRegionsWhatItWasTold) {
  view_change.Take(LayoutRequest{1}, kOther);
  EXPECT_TRUE(WanSent<LayoutAnswer>().empty()) << "it has nothing newer";
  view_change.Take(local::ViewTold{view}, local::NodeOf(1));
  view_change.Take(LayoutRequest{1}, kOther);
  const auto answers = WanSent<LayoutAnswer>();
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_TRUE(Decode<topology::Layout>(answers[0].layout));
  view_change.Take(LayoutRequest{2}, kOther);
  EXPECT_TRUE(WanSent<LayoutAnswer>().empty());
}

TEST_F(ViewFollowerTest, ItGoesByWhatANodeSaysAndNotByItsFile) {
  topology::Topology edited = local::SmallTopology(3);
  edited.partition_bits = 3;
  topology::Ring unknown = ViewFollower::RingAtStart(edited, local::GatewayOf(1));
  ViewFollower follower(unknown, turn, log);
  EXPECT_FALSE(unknown.IsKnown());
  follower.Beat();
  EXPECT_EQ(local::SentOf<local::ViewRequest>(turn.Take()).size(), 1U);
  follower.Take(local::ViewTold{topology::FirstView(local::SmallTopology(3), "")},
                local::NodeOf(1));
  EXPECT_TRUE(unknown.IsKnown());
  EXPECT_EQ(unknown.topology().partitions(), 4U);
  ASSERT_EQ(log.lines.size(), 2U);
  EXPECT_NE(log.lines[1].find("8 partitions instead of 4"), std::string::npos) << log.lines[1];
}

TEST_F(ViewFollowerTest, ANodeThatIsBehindIsToldByAGatewayToo) {
  EXPECT_TRUE(view_change.Take(local::ViewRequest{1}, local::NodeOf(2)));
  EXPECT_TRUE(turn.Take().messages.empty()) << "it has not been told itself";
  view_change.Take(local::ViewTold{view}, local::NodeOf(1));
  turn.Take();
  EXPECT_TRUE(view_change.Take(local::ViewRequest{1}, local::NodeOf(2)));
  const auto told = local::SentOf<local::ViewTold>(turn.Take());
  ASSERT_EQ(told.size(), 1U);
  EXPECT_EQ(told[0].message.view.number, 2U);
}

}  // namespace
}  // namespace meridian::wan
