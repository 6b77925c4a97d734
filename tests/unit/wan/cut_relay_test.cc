#include "wan/cut_relay.h"

#include <gtest/gtest.h>

#include "support/gateway_fixture.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class CutRelayTest : public GatewayFixture {
 protected:
  const crdt::PartitionSeen seen{{kEverywhere, {3}}, Seen(kA, 1, 5)};
  const std::vector<local::PartitionDigest> held{{seen.key, {seen.seen.Digest()}}};
};

TEST_F(CutRelayTest, ANodesQuestionGoesToEveryOtherRegionOfThePlacement) {
  FromNode(At(0s), Node(2), local::CutQuestion{false, {seen}});
  const auto asked = Sent<RegionCutQuestion>(last);
  ASSERT_EQ(asked.size(), 2U);
  EXPECT_EQ(asked[0].first, Gateway(kEu));
  EXPECT_EQ(asked[1].first, Gateway(kAp));
  EXPECT_EQ(asked[0].second.node, NodeId{2});
}

TEST_F(CutRelayTest, AnAnswerGoesToTheNodeThatAsked) {
  FromGateway(At(0s), Gateway(kEu), RegionCutAnswer{{2}, held});
  const auto told = Sent<local::CutAnswer>(last);
  ASSERT_EQ(told.size(), 1U);
  EXPECT_EQ(told[0].first, Node(2));
  EXPECT_EQ(told[0].second.region, kEu);
  EXPECT_EQ(told[0].second.held, held);
}

TEST_F(CutRelayTest, ItAnswersWhenEveryPrimaryHoldsItAndEveryNodeIsHeard) {
  for (const NodeId node : ring.Nodes()) {
    FromGateway(At(0s), Gateway(kEu), RegionCutQuestion{{4}, {seen}});
    EXPECT_TRUE(Sent<RegionCutAnswer>(last).empty()) << "node " << node.value << " may lack it";
    FromNode(At(0s), Node(node.value), local::SeenReport{1, 0, 1, {1}, {seen}, 1});
  }
  FromGateway(At(0s), Gateway(kEu), RegionCutQuestion{{4}, {seen}});
  const auto answers = Sent<RegionCutAnswer>(last);
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].second.node, NodeId{4});
  EXPECT_EQ(answers[0].second.held, held);
  FromNode(At(0s), Node(2), local::SeenReport{1, 1, 2, {1}, {}, 1, {seen.key}});
  FromGateway(At(0s), Gateway(kEu), RegionCutQuestion{{4}, {seen}});
  EXPECT_TRUE(Sent<RegionCutAnswer>(last).empty()) << "a hint may be older";
}

TEST_F(CutRelayTest, WhatWasTrimmedElsewhereIsToldToOnePrimaryUntilOneHasIt) {
  for (const NodeId node : ring.Nodes()) {
    FromNode(At(0s), Node(node.value), local::SeenReport{1, 0, 1, {1}, {}, 1});
  }
  FromGateway(At(0s), Gateway(kEu), RegionTrimmed{{seen}, {2}});
  ASSERT_EQ(Sent<local::Trimmed>(last).size(), 1U);
  EXPECT_EQ(Sent<local::Trimmed>(last)[0].second.source, NodeProcess(kEu, {2}));
  FromNode(At(0s), Node(3), local::SeenReport{1, 0, 2, {1}, {seen}, 1});
  FromGateway(At(0s), Gateway(kEu), RegionTrimmed{{seen}, {2}});
  EXPECT_TRUE(Sent<local::Trimmed>(last).empty());
  for (int i = 0; i < 4; ++i) FromGateway(At(0s), Gateway(kEu), RegionTrimmed{{seen}, {2}});
  EXPECT_EQ(Sent<local::Trimmed>(last).size(), 1U) << "the ring has not passed it on";
}

TEST_F(CutRelayTest, ARegionGetsPagesOnlyOfWhatItIsToHold) {
  FromGateway(At(0s), Gateway(kEu), RegionFillRequest{{1}, {2}, {7, seen.key}});
  EXPECT_EQ(Sent<local::FillElsewhere>(last).at(0).first, Node(2));
  FromGateway(At(0s), Gateway(kEu), RegionFillRequest{{1}, {2}, {7, {{2}, {3}}}});
  EXPECT_TRUE(Sent<local::FillElsewhere>(last).empty());
}

// No ack says that it has arrived, so the region is asked what it holds.
TEST_F(CutRelayTest, WhatANodeHasTrimmedIsToldToTheRegionThatLacksIt) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, {});
  const std::uint64_t id = Sent<local::LogRead>(last).at(0).second.id;
  const crdt::PartitionSeen trimmed{kPartition, Seen(kA, 1, 5)};
  FromNode(At(0s), Node(1), local::Trimmed{id + 1, {trimmed}});
  EXPECT_TRUE(Sent<RegionTrimmed>(last).empty()) << "an answer to another question";
  FromNode(At(0s), Node(1), local::Trimmed{id, {trimmed}});
  ASSERT_EQ(SentTo<RegionTrimmed>(kEu).size(), 1U);
  EXPECT_EQ(SentTo<RegionTrimmed>(kEu)[0].partitions.at(0).seen, trimmed.seen);
  EXPECT_TRUE(SentTo<RegionTrimmed>(kAp).empty());
  Tick(At(1s));
  EXPECT_EQ(SentTo<HeldDotsRequest>(kEu).size(), 1U);
}

}  // namespace
}  // namespace meridian::wan
