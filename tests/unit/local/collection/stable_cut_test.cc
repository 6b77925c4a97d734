#include "local/collection/stable_cut.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

// Node 1 is the first primary of a partition of two regions (kPlain) or of its own only (kHome).
class StableCutTest : public testing::Test {
 protected:
  crdt::RowKey KeyThatIsFirstHere(NamespaceId space) const {
    for (int i = 0;; ++i) {
      const crdt::RowKey key = KeyOf("key" + std::to_string(i), space);
      if (node_.ring.ListOf(node_.PartitionOf(key))->nodes[0] == NodeId{1}) return key;
    }
  }
  crdt::PartitionKey Write(NamespaceId space, std::uint64_t sequence = 1) {
    const crdt::RowKey key = KeyThatIsFirstHere(space);
    const crdt::Row row = node_.Read(key);
    node_.replica.Apply({key, Written(row, {kA, sequence}, "v", row.context), {}});
    node_.Sync();
    return node_.PartitionOf(key);
  }
  // One interval more; what was asked, by tag.
  std::vector<Sent<CutQuestion>> Beat() {
    now_ += 1000;
    cut_.Tick(At(now_));
    return SentOf<CutQuestion>(node_.Sync());
  }
  std::vector<Sent<CutQuestion>> Answer(ProcessId from, crdt::PartitionKey key, bool is_cut = false,
                                        std::uint16_t region = 1) {
    cut_.OnAnswer(At(now_), from, {{region}, is_cut, {{key, {node_.replica.log().Digest(key)}}}});
    return SentOf<CutQuestion>(node_.Sync());
  }

  LocalNode node_{1};
  LogTrimmer trimmer_{node_.turn, node_.replica, {}};
  PossibleHolders holders_{node_.ring};
  StableCut cut_{node_.ring,
                 node_.turn,
                 node_.replica,
                 node_.hints,
                 holders_,
                 trimmer_,
                 {std::chrono::seconds(1)}};
  std::int64_t now_ = 0;

  void SetUp() override { cut_.Start(At(0)); }
};

TEST_F(StableCutTest, WhatAllHoldIsToldToAll) {
  const crdt::PartitionKey key = Write(kHome);
  EXPECT_TRUE(Beat().empty()) << "it is still on its way";
  const auto asked = Beat();
  EXPECT_EQ(NumbersOf(asked), (std::vector<std::uint32_t>{2, 3}));
  EXPECT_FALSE(asked[0].message.is_cut);
  EXPECT_TRUE(Answer(NodeOf(2), key).empty());
  EXPECT_EQ(trimmer_.NextDeadline(), kNever);
  const auto told = Answer(NodeOf(3), key);
  EXPECT_EQ(NumbersOf(told), (std::vector<std::uint32_t>{2, 3}));
  EXPECT_TRUE(told[0].message.is_cut);
  EXPECT_NE(trimmer_.NextDeadline(), kNever) << "it goes by it itself";
}

TEST_F(StableCutTest, NothingIsSaidWhileNothingHappens) {
  const crdt::PartitionKey key = Write(kHome);
  Beat();
  Beat();
  for (const bool is_cut : {false, true}) {
    for (const std::uint32_t node : {2U, 3U}) Answer(NodeOf(node), key, is_cut);
  }
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(Beat().empty());
  cut_.OnPeerIncarnation({2}, 300);
  EXPECT_EQ(NumbersOf(Beat()), std::vector<std::uint32_t>{2}) << "it has forgotten the cut";
}

TEST_F(StableCutTest, OnePrimaryThatIsAwayHoldsTheCut) {
  const crdt::PartitionKey key = Write(kHome);
  Beat();
  Beat();
  Answer(NodeOf(2), key);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(NumbersOf(Beat()), std::vector<std::uint32_t>{3});
  EXPECT_EQ(trimmer_.NextDeadline(), kNever);
}

TEST_F(StableCutTest, OtherRegionsAreAskedByWayOfAGateway) {
  topology::Topology topology = SmallTopology();
  topology.regions[0].gateways = {{1, "g", {}, {}, {}}};
  LocalNode node(1, {}, topology);
  LogTrimmer trimmer(node.turn, node.replica, {});
  const PossibleHolders holders(node.ring);
  StableCut cut(node.ring, node.turn, node.replica, node.hints, holders, trimmer,
                {std::chrono::seconds(1)});
  const crdt::RowKey row = KeyThatIsFirstHere(kPlain);
  const crdt::PartitionKey key = node.PartitionOf(row);
  node.replica.Apply({row, Written({}, {kA, 1}, "v"), {}});
  node.Sync();
  cut.Start(At(0));
  cut.Tick(At(1000));
  node.Sync();
  cut.Tick(At(2000));
  const auto asked = SentOf<CutQuestion>(node.Sync());
  ASSERT_EQ(asked.size(), 3U);
  EXPECT_EQ(asked[2].to, GatewayOf(1));
  const std::vector<PartitionDigest> held{{key, {node.replica.log().Digest(key)}}};
  for (const std::uint32_t other : {2U, 3U})
    cut.OnAnswer(At(2000), NodeOf(other), {{1}, false, held});
  EXPECT_EQ(trimmer.NextDeadline(), kNever);
  cut.OnAnswer(At(2000), GatewayOf(1), {{2}, false, held});
  EXPECT_NE(trimmer.NextDeadline(), kNever);
}

TEST_F(StableCutTest, WhoIsAskedSaysWhatItHoldsWhole) {
  const crdt::PartitionKey key = Write(kHome);
  const crdt::PartitionSeen held{key, node_.replica.log().Seen(key)};
  crdt::PartitionSeen more = held;
  more.seen.Add({kA, 2});
  cut_.OnQuestion(At(0), NodeOf(2), {false, {held}});
  const auto answers = SentOf<CutAnswer>(node_.Sync());
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].message.held, (std::vector<PartitionDigest>{{key, {held.seen.Digest()}}}));
  cut_.OnQuestion(At(0), NodeOf(2), {false, {more}});
  node_.replica.log().MarkIncomplete(key);
  cut_.OnQuestion(At(0), NodeOf(2), {false, {held}});
  EXPECT_TRUE(SentOf<CutAnswer>(node_.Sync()).empty());
}

// A hint may be older than a delete that all primaries hold.
TEST_F(StableCutTest, WhoKeepsHintsHoldsTheCut) {
  LocalNode four(4, {}, 4);
  LogTrimmer trimmer(four.turn, four.replica, {});
  const PossibleHolders holders(four.ring);
  StableCut cut(four.ring, four.turn, four.replica, four.hints, holders, trimmer, {});
  crdt::RowKey row = kMilk;
  for (int i = 0; four.ring.IsMine(four.PartitionOf(row)); ++i) row = KeyOf(std::to_string(i));
  crdt::PartitionSeen asked{four.PartitionOf(row), {}};
  asked.seen.Add({kA, 1});
  cut.OnQuestion(At(0), NodeOf(1), {false, {asked}});
  EXPECT_EQ(SentOf<CutAnswer>(four.Sync()).size(), 1U) << "it has nothing older";
  ASSERT_TRUE(four.hints.Keep(At(0), {row, Written({}, {kB, 1}, "v"), {}}, 2, {{1}}));
  cut.OnQuestion(At(0), NodeOf(1), {false, {asked}});
  EXPECT_TRUE(SentOf<CutAnswer>(four.Sync()).empty());
}

TEST_F(StableCutTest, AQuestionHasOnlyWhatIsAboveTheLastCutAndTheCutHasAll) {
  const crdt::PartitionKey key = Write(kHome);
  Beat();
  Beat();
  for (const bool is_cut : {false, true}) {
    for (const std::uint32_t node : {2U, 3U}) Answer(NodeOf(node), key, is_cut);
  }
  Write(kHome, 2);
  Beat();
  const crdt::SeenVector asked = Beat().at(0).message.partitions.at(0).seen;
  EXPECT_EQ(asked.Count(), 1U);
  for (const std::uint32_t node : {2U, 3U}) {
    cut_.OnAnswer(At(now_), NodeOf(node), {{1}, false, {{key, {asked.Digest()}}}});
  }
  EXPECT_EQ(SentOf<CutQuestion>(node_.Sync()).at(0).message.partitions.at(0).seen.Count(), 2U);
}

}  // namespace
}  // namespace meridian::local
