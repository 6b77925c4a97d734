#include "local/ordered/partition_voter.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

TEST(PartitionVoterTest, EveryLaterSequencerIsToldTheRowsOfAVoteOfAnySize) {
  using Kind = VoteCall::Kind;
  for (const std::size_t size : {10U, 100'000U}) {
    LocalNode node(1);
    const crdt::PartitionKey partition = node.PartitionOf(kMilk);
    const crdt::Row row = Written({}, {kA, 1}, Bytes(size, 'v'));
    SlotVoter slots(node.ring, node.turn, node.replica);
    const auto expect_row = [&](PartitionVoter& voter, Kind kind, std::uint64_t round) {
      const VoteCall told = voter.Answer(At(0), {kind, partition, {round, kB}}).value();
      ASSERT_EQ(told.vote.rows.size(), 1U);
      EXPECT_TRUE(told.vote.rows[0].row == row);
    };
    PartitionVoter voter(node.ring, node.turn, node.replica, slots);
    VoteCall accept{Kind::kAccept, partition, {1, kA}};
    accept.vote = {accept.ballot, accept.ballot, 1, {{kMilk, row, {}}}};
    ASSERT_EQ(voter.Answer(At(0), accept).value().kind, Kind::kAccepted);
    expect_row(voter, Kind::kPrepare, 2);
    node.Sync();
    voter.OnDurable(node.turn.durable());
    expect_row(voter, Kind::kPrepare, 3);
    EXPECT_EQ(node.Sync().was_allowed_to_block, size > 10) << "only large rows are read again";
    PartitionVoter restarted(node.ring, node.turn, node.replica, slots);
    restarted.Load(At(0));
    EXPECT_EQ(restarted.Promised(partition).round, 3U);
    expect_row(restarted, Kind::kTell, 0);
  }
}

}  // namespace
}  // namespace meridian::local
