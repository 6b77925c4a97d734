#include "local/ordered/slot_voter.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

const OrderSlot kSlot = OrderSlot::Of(kMilk);

OrderBallot Ballot(std::uint64_t round) {
  return {round, Actor::Of({1}, {2}, 1)};
}

class SlotVoterTest : public ::testing::Test {
 protected:
  SlotVoterTest() { voter_->Load(At(0)); }

  void Learn(std::uint64_t round, bool is_open) {
    SlotVote vote{kSlot.slot, Ballot(round), Ballot(round), is_open, {}};
    if (is_open) vote.rows = {{kMilk, Written({}, {kA, round}, "v"), {}}};
    voter_->Learn(kSlot.placement, vote);
    node_->Sync();
  }
  void Restart() {
    MemoryDisk disk = node_->disk;
    node_ = std::make_unique<LocalNode>(1, std::move(disk));
    voter_ = std::make_unique<SlotVoter>(node_->ring, node_->turn, node_->replica);
    voter_->Load(At(0));
  }

  std::unique_ptr<LocalNode> node_ = std::make_unique<LocalNode>(1);
  std::unique_ptr<SlotVoter> voter_ =
      std::make_unique<SlotVoter>(node_->ring, node_->turn, node_->replica);
};

TEST_F(SlotVoterTest, AVoteKeepsItsRowsUntilItIsKnownToBeWritten) {
  Learn(3, true);
  Restart();
  EXPECT_EQ(voter_->OpenSince(At(0).monotonic), std::vector<OrderSlot>{kSlot});
  EXPECT_EQ(voter_->VotesOf(voter_->PartitionOf(kSlot)).at(0).rows.size(), 1U);
  Learn(3, false);
  Learn(3, true);
  Restart();
  EXPECT_EQ(voter_->open(), 0U);
  EXPECT_TRUE(voter_->VotesOf(voter_->PartitionOf(kSlot)).at(0).rows.empty());
}

TEST_F(SlotVoterTest, WhoHasLostItsVotesHasNoneUntilItKnowsThoseOfOthers) {
  const crdt::PartitionKey partition = voter_->PartitionOf(kSlot);
  voter_->LoseVotes(partition);
  node_->Sync();
  Restart();
  EXPECT_FALSE(voter_->MayVote(partition));
  voter_->RegainVotes(partition);
  node_->Sync();
  Restart();
  EXPECT_TRUE(voter_->MayVote(partition));
}

TEST_F(SlotVoterTest, TellsTheVotesOfAPartition) {
  Learn(3, true);
  const OrderSlot first = voter_->FirstSlotOf(voter_->PartitionOf(kSlot));
  const OrderCall page = voter_->PageFrom({OrderCallKind::kTellVotes, first, Ballot(1)});
  ASSERT_EQ(page.votes.size(), 1U);
  EXPECT_EQ(page.votes[0].accepted, Ballot(3));
}

}  // namespace
}  // namespace meridian::local
