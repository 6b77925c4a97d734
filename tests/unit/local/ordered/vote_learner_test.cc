#include "local/ordered/vote_learner.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

const OrderSlot kLearnedSlot = OrderSlot::Of(kMilk);

OrderBallot BallotThat(std::uint64_t round) {
  return {round, kA};
}

class VoteLearnerTest : public ::testing::Test {
 protected:
  VoteLearnerTest() {
    node_.replica.minter().Begin({}, 0, 0);
    voter_.LoseVotes(partition_);
    node_.Sync();
    learner_.Follow(At(0));
  }
  std::vector<Sent<OrderCall>> Ask(std::int64_t at) {
    learner_.Tick(At(at));
    return SentOf<OrderCall>(node_.Sync());
  }
  void Tell(std::uint32_t from, OrderCall question, std::vector<SlotVote> votes) {
    question.kind = OrderCallKind::kVotes;
    question.votes = std::move(votes);
    learner_.OnVotes({from}, question);
    if (!question.votes.empty()) return;
    for (const auto& asked : SentOf<VoteCall>(node_.Sync()))
      learner_.OnTold(At(0), {from}, asked.message);
  }

  LocalNode node_{1};
  SlotVoter voter_{node_.ring, node_.turn, node_.replica};
  const crdt::PartitionKey partition_ = voter_.PartitionOf(kLearnedSlot);
  PartitionVoter partition_voter_{node_.ring, node_.turn, node_.replica, voter_};
  VoteLearner learner_{node_.ring, node_.turn, node_.replica, voter_, partition_voter_};
};

TEST_F(VoteLearnerTest, WhoLostItsVotesHearsBothOthers) {
  const auto asked = Ask(0);
  EXPECT_EQ(NumbersOf(asked), (std::vector<std::uint32_t>{2, 3}));
  EXPECT_FALSE(voter_.MayVote(partition_));
  Tell(2, asked[0].message, {{kLearnedSlot.slot, BallotThat(3), BallotThat(3), false, {}}});
  Tell(2, SentOf<OrderCall>(node_.Sync()).at(0).message, {});
  EXPECT_FALSE(voter_.MayVote(partition_));
  Tell(3, asked[1].message, {});
  EXPECT_TRUE(voter_.MayVote(partition_));
  EXPECT_EQ(voter_.VotesOf(partition_).at(0).promised.round, 3U);
  EXPECT_TRUE(Ask(10'000).empty());
}

// The fourth may be a candidate that still counts the lost promise.
TEST(VoteLearnerOfFiveTest, WhoLostItsVotesHearsAllFourOthers) {
  topology::Topology five = SmallTopology(5);
  five.placements.front().replicas[{1}] = 5;
  LocalNode node(1, {}, five);
  SlotVoter voter(node.ring, node.turn, node.replica);
  PartitionVoter partition_voter(node.ring, node.turn, node.replica, voter);
  VoteLearner learner(node.ring, node.turn, node.replica, voter, partition_voter);
  const crdt::PartitionKey partition = voter.PartitionOf(kLearnedSlot);
  voter.LoseVotes(partition);
  learner.Follow(At(0));
  learner.Tick(At(0));
  const auto asked = SentOf<OrderCall>(node.Sync());
  ASSERT_EQ(asked.size(), 4U);
  for (const auto& [to, question, after] : asked) {
    EXPECT_FALSE(voter.MayVote(partition));
    learner.OnVotes({to.number}, {OrderCallKind::kVotes, question.slot, question.ballot});
    learner.OnTold(At(0), {to.number}, SentOf<VoteCall>(node.Sync()).at(0).message);
  }
  EXPECT_TRUE(voter.MayVote(partition));
}

TEST_F(VoteLearnerTest, AsksAgainWhoIsSilent) {
  const auto asked = Ask(0);
  Tell(3, asked[1].message, {});
  EXPECT_EQ(NumbersOf(Ask(1000)), std::vector<std::uint32_t>{2});
}

TEST_F(VoteLearnerTest, AnAnswerToAnEarlierQuestionSaysNothing) {
  auto asked = Ask(0);
  learner_.Follow(At(0));
  Tell(2, asked[0].message, {});
  Tell(3, asked[1].message, {});
  EXPECT_FALSE(voter_.MayVote(partition_));
}

}  // namespace
}  // namespace meridian::local
