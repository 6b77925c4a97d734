#include "topology/topology_plan.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::topology {
namespace {

using meridian::test::kEverywhere;
using meridian::test::kUs;
using meridian::test::ThreeRegions;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

Tables TablesOf(const Topology& topology) {
  Tables tables;
  for (const Region& region : topology.regions) {
    tables.emplace(region.id, PartitionTable::Build(topology, region.id));
  }
  return tables;
}

class TopologyPlanTest : public ::testing::Test {
 protected:
  TopologyPlanTest() {
    present.partition_bits = 6;
    next = present;
    next.epoch = {2};
  }
  TopologyPlan Plan() { return PlanChange(present, TablesOf(present), next); }
  Node& NextNode(std::size_t i) { return next.regions[0].nodes[i]; }

  Topology present = ThreeRegions();
  Topology next;
};

TEST_F(TopologyPlanTest, TheSameTopologyMovesNothing) {
  const TopologyPlan plan = Plan();
  EXPECT_FALSE(plan.MovesAnything());
  EXPECT_THAT(plan.changes, IsEmpty());
  EXPECT_THAT(plan.refusals, IsEmpty());
}

TEST_F(TopologyPlanTest, ItWarnsWhenANodeWouldHoldFewerThanEightPartitions) {
  const auto grow_to = [&](std::uint32_t count) {
    std::vector<Node>& nodes = next.regions[0].nodes;
    for (auto id = static_cast<std::uint32_t>(nodes.size()) + 1; id <= count; ++id) {
      nodes.push_back({{id}, "us-east-" + std::to_string(id), "rack", 100, {}, {}, {}});
    }
  };
  const auto warning = Contains(HasSubstr("64 partitions are too few for the 25 nodes of us-east"));
  grow_to(24);
  EXPECT_THAT(Plan().notes, testing::Not(Contains(HasSubstr("too few"))));
  grow_to(25);
  EXPECT_THAT(Plan().notes, warning);
}

TEST_F(TopologyPlanTest, AFileOfAnotherSystemIsRefused) {
  next.system = "staging";
  EXPECT_THAT(Plan().refusals, Contains("the file is of system \"staging\", and this is \"test\""));
}

TEST_F(TopologyPlanTest, ANewNodeIsAllThatAnythingMovesTo) {
  next.regions[0].nodes.push_back({{5}, "us-east-5", "rack", 100, {}, {}, {}});
  const TopologyPlan plan = Plan();
  EXPECT_THAT(plan.changes, Contains("node us-east-5 is added"));
  ASSERT_EQ(plan.regions.size(), 3U);
  const RegionPlan& us = plan.regions[0];
  for (const Move& move : us.moves) EXPECT_EQ(move.to, NodeId{5});
  EXPECT_EQ(us.moves.size(), us.shares.back().after);
  EXPECT_NEAR(static_cast<double>(us.shares.back().after), us.shares.back().by_weight, 2.0);
  EXPECT_THAT(plan.regions[1].moves, IsEmpty());
}

TEST_F(TopologyPlanTest, ThePlanIsMadeFromTheTableThatIsNotFromScratch) {
  // A table with a history: what five nodes had when one of them left.
  Topology five = present;
  five.regions[0].nodes.push_back({{5}, "us-east-5", "rack", 100, {}, {}, {}});
  const PartitionTable before = PartitionTable::Build(five, kUs);
  Tables tables = TablesOf(present);
  tables.insert_or_assign(kUs, PartitionTable::Build(present, kUs, &before));
  EXPECT_FALSE(PlanChange(present, tables, next).MovesAnything());
}

TEST_F(TopologyPlanTest, ANodeThatGoesGivesUpAllItHasAndLosesNothing) {
  next.regions[0].nodes.pop_back();
  const TopologyPlan plan = Plan();
  std::size_t given = 0;
  for (const Move& move : plan.regions[0].moves) {
    EXPECT_EQ(move.from, NodeId{4});
    ++given;
  }
  EXPECT_EQ(given, plan.regions[0].shares.back().before);
  EXPECT_EQ(plan.regions[0].shares.back().weight, 0U);
  EXPECT_THAT(plan.notes, Contains(HasSubstr("us-east-4 gives up all it holds")));
  EXPECT_THAT(plan.risks, IsEmpty());
}

TEST_F(TopologyPlanTest, MoreCopiesComeFromNobody) {
  next.placements[0].replicas[kUs] = 4;
  const TopologyPlan plan = Plan();
  EXPECT_EQ(plan.regions[0].moves.size(), next.partitions());
  for (const Move& move : plan.regions[0].moves) {
    EXPECT_EQ(move.from, NodeId{});
    EXPECT_EQ(move.key.placement, kEverywhere);
  }
  EXPECT_THAT(plan.risks, Contains(HasSubstr("changes from 3 to 4")));
}

TEST_F(TopologyPlanTest, FewerRacksThanCopiesAreARiskWhenTheyWereMoreBefore) {
  EXPECT_THAT(Plan().notes, Contains(HasSubstr("fewer racks than they have replicas")));
  EXPECT_THAT(Plan().risks, IsEmpty());
  for (std::size_t i = 0; i < 4; ++i) {
    present.regions[0].nodes[i].rack = "rack" + std::to_string(i);
  }
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("fewer racks than they have replicas")));
  for (std::size_t i = 0; i < 4; ++i) NextNode(i).rack = "rack" + std::to_string(i);
  const TopologyPlan plan = Plan();
  EXPECT_EQ(plan.regions[0].badly_spread, 0U);
  EXPECT_EQ(plan.regions[0].racks_before, 4U);
  EXPECT_EQ(plan.regions[0].racks_after, 4U);
}

TEST_F(TopologyPlanTest, WhatCannotBeReachedOrMayBeLostAfterwardsIsARisk) {
  next.namespaces.erase(next.namespaces.begin());
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("namespace default is removed")));
  next.namespaces = present.namespaces;
  next.namespaces[0].name = "other";
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("under the former name")));
  next.namespaces = present.namespaces;
  next.namespaces[0].durability = Durability::kOs;
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("power failure")));
  next.namespaces = present.namespaces;
  next.namespaces.push_back({{9}, "more", kEverywhere});
  EXPECT_THAT(Plan().risks, IsEmpty()) << "what comes loses nothing";
}

TEST_F(TopologyPlanTest, OnlyTheSuccessorCanFollow) {
  for (const std::uint64_t epoch : {1U, 3U}) {
    next.epoch = {epoch};
    EXPECT_THAT(Plan().refusals, Contains(HasSubstr("the next is 2")));
  }
}

TEST_F(TopologyPlanTest, AnotherNumberOfPartitionsIsRefused) {
  next.partition_bits = 7;
  const TopologyPlan plan = Plan();
  EXPECT_THAT(plan.refusals, Contains(HasSubstr("number of partitions")));
  EXPECT_THAT(plan.regions, IsEmpty());
}

TEST_F(TopologyPlanTest, ANamespaceKeepsItsPlacement) {
  next.namespaces[0].placement = {2};
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("would change its placement")));
}

TEST_F(TopologyPlanTest, APlacementStaysAndItsNumbersMayChange) {
  next.placements.back().id = {9};
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("would be removed; keep it")));
  next = present;
  next.epoch = {2};
  next.placements.front().replicas.begin()->second += 1;
  EXPECT_THAT(Plan().refusals, IsEmpty());
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("changes from 3 to 4")));
  next.placements.front().replicas.erase({1});
  EXPECT_THAT(Plan().refusals,
              Contains(HasSubstr("would leave region us-east without handing its rows over")));
}

TEST_F(TopologyPlanTest, ARegionComesAndIsFilledByTheOthers) {
  next.regions.push_back(next.regions.back());
  next.regions.back().id = {9};
  next.regions.back().name = "sa-east";
  next.placements.front().replicas[{9}] = 3;
  EXPECT_THAT(Plan().refusals, IsEmpty());
  EXPECT_THAT(Plan().notes, Contains(HasSubstr("refuses reads there until")));
  next.regions.back().state = RegionState::kLeaving;
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("is new, and cannot be leaving")));
}

TEST_F(TopologyPlanTest, WideningAPlacementThatNotAllHoldIsARisk) {
  next.placements[1].replicas[test::kEu] = 3;
  EXPECT_THAT(Plan().refusals, IsEmpty());
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("rows are copied to eu-west")));
}

TEST_F(TopologyPlanTest, ARestrictedPlacementIsWidenedOnlyWhenItsRestrictionIsLifted) {
  present.placements[1].restricted = true;
  next.placements[1].replicas[test::kEu] = 3;
  EXPECT_THAT(Plan().refusals, IsEmpty());
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("us-only is no longer restricted")));
  next.placements[1].restricted = true;
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("us-only is restricted, so region eu-west")));
}

TEST_F(TopologyPlanTest, GlobalQuorumOfTwoRegionsIsWarnedOfAndGivingItUpIsARisk) {
  next.namespaces[0].write_level = WriteLevel::kGlobalQuorum;
  EXPECT_THAT(Plan().changes, Contains("namespace default writes at global_quorum"));
  EXPECT_THAT(Plan().notes, testing::Not(Contains(HasSubstr("needs both"))));
  next.placements[0].replicas.erase(test::kAp);
  EXPECT_THAT(Plan().notes, Contains(HasSubstr("needs both")));
  EXPECT_THAT(Compare(next, present).risks, Contains(HasSubstr("not wait for other regions")));
}

TEST_F(TopologyPlanTest, ARegionGoesByBeingToldAndForGood) {
  next.regions.pop_back();
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("would be removed without being notified")));
  next = present;
  next.epoch = {2};
  next.regions[2].state = RegionState::kRemoved;
  next.placements.front().replicas.erase({3});
  EXPECT_THAT(Plan().refusals, IsEmpty());
  EXPECT_THAT(Plan().risks, Contains(HasSubstr("ap-south is removed permanently")));
  std::swap(present, next);
  present.epoch = {1};
  next.epoch = {2};
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("was removed permanently")));
}

TEST_F(TopologyPlanTest, ARemovedRegionTakesTheDiscardedWritesOfItsHomesWithIt) {
  Placement& home = present.placements.front();
  home.home = kUs;
  home.survives = Survives::kNode;
  next.placements = present.placements;
  next.regions[2].state = RegionState::kLeaving;
  const auto warning = Contains(HasSubstr("left behind in ap-south cannot be rescued"));
  EXPECT_THAT(Plan().risks, testing::Not(warning));
  next.regions[2].state = RegionState::kRemoved;
  next.placements.front().replicas.erase(test::kAp);
  EXPECT_THAT(Plan().risks, warning);
}

TEST_F(TopologyPlanTest, WhoTakesOverMayLeapToItsOwnEpochs) {
  next.decided_by = {2};
  next.epoch = TakeOverEpoch(present.epoch, {2});
  EXPECT_THAT(Plan().refusals, IsEmpty());
  EXPECT_THAT(Plan().changes, Contains(HasSubstr("decided in region eu-west")));
  next.decided_by = {3};
  EXPECT_THAT(Plan().refusals, Contains(HasSubstr("the next is 2")));
}

}  // namespace
}  // namespace meridian::topology
