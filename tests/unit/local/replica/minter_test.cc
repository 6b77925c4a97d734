#include "local/replica/minter.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class MinterTest : public testing::Test {
 protected:
  LocalNode node_{1};
};

// Rule 2.
TEST_F(MinterTest, EveryStartIsANewIncarnation) {
  EXPECT_EQ(node_.replica.actor(), Actor::Of({1}, {1}, 1));
  const LocalNode again(1, node_.disk);
  EXPECT_EQ(again.replica.actor(), Actor::Of({1}, {1}, 2));
}

TEST_F(MinterTest, MayNotMintBeforeTheIncarnationIsDurable) {
  const topology::Ring ring(SmallTopology(), NodeOf(1));
  MemoryDisk disk;
  Turn turn(ring.self(), disk);
  Minter minter(ring, turn);
  minter.Load();
  EXPECT_FALSE(minter.HasStarted());
  minter.Begin({}, 0, 0);
  EXPECT_FALSE(minter.HasStarted());
  disk.Apply(turn.Take().writes);
  EXPECT_FALSE(minter.HasStarted());
  turn.MarkDurable({1});
  EXPECT_TRUE(minter.HasStarted());
}

TEST_F(MinterTest, WhatWasMintedAndLostIsNotMintedAgain) {
  const MemoryDisk synced = node_.disk;
  const crdt::Dot lost = node_.replica.minter().Mint(node_.PartitionOf(kMilk));
  node_.replica.Apply({kMilk, Written({}, lost, "milk"), {}});
  node_.End();
  LocalNode again(1, synced);  // the tail is gone
  EXPECT_FALSE(again.Seen(kMilk).Contains(lost));
  EXPECT_NE(again.replica.minter().Mint(again.PartitionOf(kMilk)).actor, lost.actor);
}

TEST_F(MinterTest, APartitionGoesOnAboveAnIncarnationThatABackupHas) {
  const crdt::PartitionKey restored{{1}, {0}}, other{{1}, {1}};
  Minter& minter = node_.replica.minter();
  minter.RenewAbove(restored, 900);
  EXPECT_EQ(minter.ActorOf(restored), Actor::Of({1}, {1}, 901));
  EXPECT_EQ(minter.OrderedActorOf(restored), Actor::Of({1}, {1}, 902));
  EXPECT_EQ(minter.ActorOf(other), minter.actor());
  EXPECT_EQ(minter.latest(), 900U);
}

TEST_F(MinterTest, SequencesCountPerPartition) {
  const crdt::PartitionKey one{{1}, {0}}, two{{1}, {1}}, home{{2}, {0}};
  const Actor self = node_.replica.actor();
  EXPECT_EQ(node_.replica.minter().Mint(one), (crdt::Dot{self, 1}));
  EXPECT_EQ(node_.replica.minter().Mint(one), (crdt::Dot{self, 2}));
  EXPECT_EQ(node_.replica.minter().Mint(two), (crdt::Dot{self, 1}));
  EXPECT_EQ(node_.replica.minter().Mint(home), (crdt::Dot{self, 1}));
}

TEST_F(MinterTest, ARenewedPartitionMintsUnderAnotherActorOnceThatIsDurable) {
  Minter& minter = node_.replica.minter();
  const crdt::PartitionKey given_up{{1}, {0}}, kept{{1}, {1}};
  const crdt::Dot before = minter.Mint(given_up);
  minter.Renew(given_up);
  EXPECT_FALSE(minter.MayMint(given_up));
  EXPECT_TRUE(minter.MayMint(kept));
  node_.Sync();
  const crdt::Dot after = minter.Mint(given_up);
  EXPECT_GT(after.actor, before.actor);
  EXPECT_EQ(after.sequence, 1U);
  EXPECT_EQ(minter.Mint(kept).actor, before.actor);
}

TEST_F(MinterTest, TheStartAfterARenewalIsAnotherActorStill) {
  Minter& minter = node_.replica.minter();
  minter.Mint({{1}, {0}});
  minter.Renew({{1}, {0}});
  EXPECT_FALSE(minter.MayMint({{1}, {0}}));
  node_.Sync();
  const LocalNode again(1, node_.disk);
  EXPECT_EQ(again.replica.actor(), Actor::Of({1}, {1}, 3));
}

TEST_F(MinterTest, PartitionsShareTheIncarnationsOfTheirRenewals) {
  Minter& minter = node_.replica.minter();
  for (std::uint16_t p = 0; p < 2; ++p) {
    minter.Mint({{1}, {p}});
    minter.Renew({{1}, {p}});
    minter.MayMint({{1}, {p}});
  }
  EXPECT_EQ(minter.latest(), minter.actor().incarnation() + 1);
}

TEST_F(MinterTest, BeginningAgainIsAnotherActorForEveryPartition) {
  Minter& minter = node_.replica.minter();
  const crdt::PartitionKey renewed{{1}, {0}}, other{{1}, {1}};
  minter.Mint(renewed);
  minter.Renew(renewed);
  minter.MayMint(renewed);
  node_.Sync();
  const Actor before = std::max(minter.Mint(renewed).actor, minter.Mint(other).actor);
  minter.Begin({}, 0, 0);
  EXPECT_FALSE(minter.MayMint(renewed));
  node_.Sync();
  EXPECT_GT(minter.Mint(renewed).actor, before);
  EXPECT_EQ(minter.Mint(other), (crdt::Dot{minter.actor(), 1}));
}

// Rule 2: a stand-in looks among its hints for what it minted, a primary among its rows.
TEST_F(MinterTest, AStandInMintsUnderATermOfItsOwn) {
  Minter& minter = node_.replica.minter();
  const crdt::PartitionKey partition{{1}, {0}};
  const crdt::Dot as_primary = minter.Mint(partition);
  minter.Ensure(partition, TermKind::kPrimary);
  EXPECT_EQ(minter.Mint(partition).actor, as_primary.actor);
  minter.Ensure(partition, TermKind::kStandIn);
  EXPECT_FALSE(minter.MayMint(partition));
  node_.Sync();
  const crdt::Dot standing_in = minter.Mint(partition);
  EXPECT_NE(standing_in.actor, as_primary.actor);
  minter.Ensure(partition, TermKind::kStandIn);
  EXPECT_EQ(minter.Mint(partition), (crdt::Dot{standing_in.actor, 2}));
  minter.Ensure(partition, TermKind::kPrimary);
  EXPECT_FALSE(minter.MayMint(partition));
  node_.Sync();
  EXPECT_NE(minter.Mint(partition).actor, standing_in.actor);
}

TEST_F(MinterTest, ATermThatEndedMintsNothing) {
  Minter& minter = node_.replica.minter();
  const crdt::PartitionKey partition{{1}, {0}};
  minter.EndStandIn(partition);
  EXPECT_TRUE(minter.MayMint(partition)) << "a primary's term is not a stand-in's to end";
  minter.Ensure(partition, TermKind::kStandIn);
  node_.Sync();
  minter.EndStandIn(partition);
  EXPECT_FALSE(minter.MayMint(partition));
}

TEST_F(MinterTest, WhatIsProposedHasAnActorOfItsOwn) {
  Minter& minter = node_.replica.minter();
  const crdt::PartitionKey one{{1}, {0}};
  const crdt::PartitionKey other{{1}, {1}};
  minter.Mint(one);
  minter.Mint(other);
  EXPECT_FALSE(minter.MayMintOrdered(one)) << "its incarnation is not durable yet";
  node_.Sync();
  const crdt::Dot first = minter.MintOrdered(one);
  EXPECT_NE(first.actor, minter.Mint(one).actor);
  EXPECT_EQ(minter.MintOrdered(one), (crdt::Dot{first.actor, 2}));
  EXPECT_TRUE(minter.MayMintOrdered(other));
  EXPECT_EQ(minter.MintOrdered(other), (crdt::Dot{first.actor, 1}));
  minter.EndOrdered(one);
  EXPECT_FALSE(minter.MayMintOrdered(one));
  node_.Sync();
  EXPECT_GT(minter.MintOrdered(one).actor, first.actor);
  EXPECT_EQ(minter.MintOrdered(other), (crdt::Dot{first.actor, 2}));
}

}  // namespace
}  // namespace meridian::local
