#include "local/ordered/voter_round.h"

#include <gmock/gmock.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

TEST(VoterRoundTest, AsksTheQuickestPeerFirstAndAllWhenItIsSlow) {
  LocalNode node(1);
  std::vector<NodeId> quick_peers;
  VoterRound round(node.ring, node.turn, quick_peers);
  const auto asked = [&] { return NumbersOf(SentOf<BarrierCall>(node.End())); };
  const auto begin = [&] {
    round.Begin(At(0).monotonic, Majorities::OfVoters(node.ring, node.PartitionOf(kMilk)),
                Pack(BarrierCall{}), VoterRound::Audience::kFew, 1);
  };
  begin();
  EXPECT_THAT(asked(), testing::ElementsAre(2, 3));
  EXPECT_FALSE(round.Record({3}));
  EXPECT_FALSE(round.Record({3})) << "a repeated answer counts once";
  EXPECT_TRUE(round.Record({1}));

  begin();
  EXPECT_THAT(asked(), testing::ElementsAre(3));
  EXPECT_FALSE(round.Record({1}));
  round.Repeat(round.repeat_at());
  EXPECT_THAT(asked(), testing::ElementsAre(2, 3));
  EXPECT_TRUE(round.Record({2}));

  begin();
  EXPECT_THAT(asked(), testing::ElementsAre(2));
}

TEST(VoterRoundTest, WaitsLongerBehindManyCommands) {
  LocalNode node(1);
  std::vector<NodeId> quick_peers{{2}};
  VoterRound round(node.ring, node.turn, quick_peers);
  const auto patience_ms = [&](std::size_t backlog) {
    round.Begin(At(0).monotonic, Majorities::OfVoters(node.ring, node.PartitionOf(kMilk)),
                Pack(BarrierCall{}), VoterRound::Audience::kFew, backlog);
    return Milliseconds(round.repeat_at() - At(0).monotonic);
  };
  EXPECT_EQ(patience_ms(1), 20);
  EXPECT_EQ(patience_ms(40), 20);
  EXPECT_EQ(patience_ms(200), 100);
  EXPECT_EQ(patience_ms(10'000), 250);
}

}  // namespace
}  // namespace meridian::local
