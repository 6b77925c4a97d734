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

  std::optional<OrderCall> Prepare(std::uint64_t round) {
    auto answer =
        voter_->Answer(At(0), {OrderCallKind::kPrepare, kSlot, Ballot(round), {kMilk}, {}, {}});
    node_->Sync();
    return answer;
  }
  std::optional<OrderCall> Accept(std::uint64_t round, std::int64_t at = 0) {
    const SlotVote vote{kSlot.slot,
                        Ballot(round),
                        Ballot(round),
                        true,
                        {{kMilk, Written({}, {kA, round}, "v"), {}}}};
    auto answer =
        voter_->Answer(At(at), {OrderCallKind::kAccept, kSlot, Ballot(round), {}, {}, {vote}});
    node_->Sync();
    return answer;
  }
  void Done(std::uint64_t round) {
    voter_->Answer(At(0), {OrderCallKind::kDone, kSlot, Ballot(round), {}, {}, {}});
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

TEST_F(SlotVoterTest, KeepsItsPromiseOverARestart) {
  node_->replica.Apply({kMilk, Written({}, {kA, 1}, "here"), {}});
  const auto promise = Prepare(5);
  ASSERT_TRUE(promise);
  EXPECT_EQ(promise->kind, OrderCallKind::kPromise);
  EXPECT_EQ(ValuesOf(promise->held.at(0)), std::vector<Bytes>{"here"});
  Restart();
  EXPECT_EQ(Prepare(4)->kind, OrderCallKind::kRefuse);
  EXPECT_EQ(Accept(4)->kind, OrderCallKind::kRefuse);
  EXPECT_EQ(Accept(4)->votes.at(0).promised, Ballot(5));
  EXPECT_EQ(Accept(5)->kind, OrderCallKind::kAccepted);
}

TEST_F(SlotVoterTest, TellsWhatIsOpenUntilItIsDone) {
  Accept(3);
  Restart();
  const auto promise = Prepare(6);
  EXPECT_TRUE(promise->votes.at(0).is_open);
  EXPECT_EQ(promise->votes.at(0).accepted, Ballot(3));
  EXPECT_EQ(promise->votes.at(0).rows.size(), 1U);
  Done(3);
  EXPECT_EQ(voter_->open(), 0U);
  Restart();
  const auto after = Prepare(7);
  EXPECT_FALSE(after->votes.at(0).is_open);
  EXPECT_EQ(after->votes.at(0).accepted, Ballot(3));
  EXPECT_TRUE(after->votes.at(0).rows.empty());
}

TEST_F(SlotVoterTest, AProposalThatComesAgainWhenItIsDoneStaysDone) {
  Accept(3);
  Done(3);
  EXPECT_EQ(Accept(3)->kind, OrderCallKind::kAccepted);
  EXPECT_EQ(voter_->open(), 0U);
}

TEST_F(SlotVoterTest, KnowsWhatHasBeenOpenForLong) {
  Accept(3, 100);
  EXPECT_TRUE(voter_->OpenSince(At(99).monotonic).empty());
  EXPECT_EQ(voter_->OpenSince(At(100).monotonic), std::vector<OrderSlot>{kSlot});
}

TEST_F(SlotVoterTest, WhoHasLostItsVotesHasNoneUntilItKnowsThoseOfOthers) {
  const crdt::PartitionKey partition = voter_->PartitionOf(kSlot);
  voter_->LoseVotes(partition);
  node_->Sync();
  Restart();
  EXPECT_FALSE(Prepare(1));
  voter_->Learn(kSlot.placement, {kSlot.slot, Ballot(9), Ballot(8), false, {}});
  voter_->RegainVotes(partition);
  node_->Sync();
  Restart();
  EXPECT_EQ(Prepare(8)->kind, OrderCallKind::kRefuse);
  EXPECT_EQ(Prepare(10)->votes.at(0).accepted, Ballot(8));
}

TEST_F(SlotVoterTest, TellsTheVotesOfAPartition) {
  Accept(3);
  const crdt::PartitionKey partition = voter_->PartitionOf(kSlot);
  const auto first = static_cast<std::uint16_t>(partition.partition.value * 4096);
  const OrderCall ask{OrderCallKind::kTellVotes, {kSlot.placement, first}, Ballot(1), {}, {}, {}};
  const auto page = voter_->Answer(At(0), ask);
  ASSERT_TRUE(page);
  ASSERT_EQ(page->votes.size(), 1U);
  EXPECT_EQ(page->votes[0].accepted, Ballot(3));
}

}  // namespace
}  // namespace meridian::local
