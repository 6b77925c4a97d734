#include "local/ordered/batch_proposer.h"

#include <gtest/gtest.h>

#include "support/ordered_ring.h"

namespace meridian::local {
namespace {

std::vector<Bytes> Values(OrderedRing& ring, std::uint32_t number) {
  return ValuesOf(ring[number].node.Read(kMilk));
}

TEST(BatchProposerTest, WritesAtAMajorityBeforeItSaysSo) {
  OrderedRing ring;
  ring.Kill(3);
  ring.Run(1, Create(7, "a"));
  ring.Settle();
  ASSERT_EQ(ring[1].outcomes.size(), 1U);
  EXPECT_EQ(ring[1].outcomes[0].ticket, Ticket{7});
  EXPECT_EQ(ring[1].outcomes[0].status, BatchStatus::kDone);
  EXPECT_EQ(Values(ring, 1), std::vector<Bytes>{"a"});
  EXPECT_EQ(Values(ring, 2), std::vector<Bytes>{"a"});
  EXPECT_EQ(ring[1].voter.open(), 0U);
}

TEST(BatchProposerTest, SeesWhatAQuorumHolds) {
  OrderedRing ring;
  ring[2].node.replica.Apply({kMilk, Written({}, {kA, 1}, "plain"), {}});
  ring[3].node.replica.Apply({kMilk, Written({}, {kA, 1}, "plain"), {}});
  ring[2].node.Sync();
  ring[3].node.Sync();
  ring.Run(1, Create(1, "a"));
  ring.Settle();
  ASSERT_EQ(ring[1].outcomes.size(), 1U);
  EXPECT_EQ(ring[1].outcomes[0].status, BatchStatus::kNotMet);
  EXPECT_EQ(ValuesOf(ring[1].outcomes[0].before[0]), std::vector<Bytes>{"plain"});
}

// Whoever proposes, whatever is lost, repeated or late: of those that create a key one wins, and
// all nodes have its value alone.
TEST(BatchProposerTest, OfSeveralThatCreateAKeyOneWins) {
  std::size_t won = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    Random random(seed);
    OrderedRing ring;
    const double loss = random.OneIn(2) ? 0.1 : 0;
    for (std::uint32_t number = 1; number <= 3; ++number) {
      ring.Run(number, Create(number, "value " + std::to_string(number)));
    }
    for (int i = 0; i < 400; ++i) {
      if (!ring.DeliverOne(random, loss) || random.OneIn(20)) ring.Pass(5);
    }
    ring.Settle();
    std::size_t done = 0;
    std::size_t maybe = 0;
    for (std::uint32_t number = 1; number <= 3; ++number) {
      ASSERT_EQ(ring[number].outcomes.size(), 1U) << "seed " << seed;
      done += ring[number].outcomes[0].status == BatchStatus::kDone ? 1U : 0U;
      maybe += ring[number].outcomes[0].maybe ? 1U : 0U;
      EXPECT_LE(Values(ring, number).size(), 1U) << "seed " << seed;
    }
    EXPECT_LE(done, 1U) << "seed " << seed;
    EXPECT_GE(done + maybe, 1U) << "seed " << seed;
    won += done;
  }
  EXPECT_GT(won, 50U);
}

TEST(BatchProposerTest, AProposalWithAVoteIsFinishedWhenItsProposerIsDead) {
  OrderedRing ring;
  ring.Run(1, Create(1, "a"));
  Random random(1);
  // Until node 2 has voted for it.
  while (ring[2].voter.open() == 0) ASSERT_TRUE(ring.DeliverOne(random));
  ring.Kill(1);
  ring.letters().clear();
  ring.Settle();
  EXPECT_EQ(Values(ring, 2), std::vector<Bytes>{"a"});
  EXPECT_EQ(Values(ring, 3), std::vector<Bytes>{"a"});
  EXPECT_EQ(ring[2].voter.open(), 0U);
}

TEST(BatchProposerTest, WithoutAMajorityNothingIsWritten) {
  OrderedRing ring;
  ring.Kill(2);
  ring.Kill(3);
  ring.Run(1, Create(1, "a"));
  ring.Settle();
  ASSERT_EQ(ring[1].outcomes.size(), 1U);
  EXPECT_EQ(ring[1].outcomes[0].status, BatchStatus::kTimedOut);
  EXPECT_FALSE(ring[1].outcomes[0].maybe);
  ring[1].node.liveness.Set({2}, PeerState::kDown);
  ring[1].node.liveness.Set({3}, PeerState::kDown);
  ring.Run(1, Create(2, "a"));
  EXPECT_EQ(ring[1].outcomes.back().status, BatchStatus::kTooFewUp);
  EXPECT_EQ(ring[1].outcomes.back().needed, 2U);
}

TEST(BatchProposerTest, BatchesOfOneSlotFollowEachOther) {
  OrderedRing ring;
  for (std::uint64_t ticket = 1; ticket <= 20; ++ticket) {
    ring.Run(1, OrderThat(ticket, [ticket](const crdt::Row& row) {
               const std::size_t length = row.versions.empty() ? 0 : row.versions[0].value->size();
               EXPECT_EQ(length, ticket - 1);
               return BatchDecision{true, {{0, Bytes(ticket, 'x')}}};
             }));
  }
  ring.Settle();
  EXPECT_EQ(ring[1].outcomes.size(), 20U);
  EXPECT_EQ(Values(ring, 3), std::vector<Bytes>{Bytes(20, 'x')});
}

TEST(BatchProposerTest, WritesSeveralKeysOrNone) {
  OrderedRing ring;
  const crdt::RowKey one = KeyOf("{tag}one");
  const crdt::RowKey two = KeyOf("{tag}two");
  BatchOrder order{{1},
                   {one, two},
                   [](const std::vector<crdt::Row>& rows) {
                     EXPECT_EQ(rows.size(), 2U);
                     return BatchDecision{true, {{0, "1"}, {1, "2"}}};
                   },
                   std::chrono::seconds(2)};
  ring.Run(2, std::move(order));
  ring.Settle();
  ASSERT_EQ(ring[2].outcomes.size(), 1U);
  EXPECT_EQ(ring[2].outcomes[0].after.size(), 2U);
  EXPECT_EQ(ValuesOf(ring[3].node.Read(one)), std::vector<Bytes>{"1"});
  EXPECT_EQ(ValuesOf(ring[3].node.Read(two)), std::vector<Bytes>{"2"});
}

}  // namespace
}  // namespace meridian::local
