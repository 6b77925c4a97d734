#include "local/ordered/partition_voter.h"

#include <gtest/gtest.h>

#include "crdt/types/header.h"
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
      EXPECT_TRUE(told.vote.rows[0].Decode().row == row);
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

TEST(PartitionVoterTest, TheMarksOfAnOfferOutliveTheRowsOfTheLastVote) {
  LocalNode node(1);
  const crdt::PartitionKey partition = node.PartitionOf(kMilk);
  SlotVoter slots(node.ring, node.turn, node.replica);
  PartitionVoter voter(node.ring, node.turn, node.replica, slots);
  const crdt::RowKey field = kMilk.With(crdt::FieldElement("n"));
  VoteCall call{VoteCall::Kind::kAccept, partition, {1, kA}};
  call.vote = {call.ballot, call.ballot, 1, {{field, Written({}, {kA, 1}, "v"), {}}}};
  ASSERT_EQ(voter.Answer(At(0), call).value().kind, VoteCall::Kind::kAccepted);

  crdt::Header header;
  header.deleted.Add({kA, 1});
  crdt::Row mark = Written({}, {kA, 2}, Encode(header));
  mark.versions.front().is_header = true;
  call.vote.rows = {{kMilk.With(crdt::LifeElement(crdt::Kind::kMap)), mark, {}}};
  voter.NoteOwnOffer(call);
  ASSERT_TRUE(voter.HasVotedToMark(field, {kA, 1}));

  node.replica.log().RaiseCut(partition, header.deleted, 0);
  voter.Collect();
  ASSERT_TRUE(voter.Answer(At(0), {VoteCall::Kind::kTell, partition}).value().vote.rows.empty());
  EXPECT_TRUE(voter.HasVotedToMark(field, {kA, 1}));
}

}  // namespace
}  // namespace meridian::local
