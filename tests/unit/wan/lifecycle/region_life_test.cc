#include "wan/lifecycle/region_life.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

constexpr crdt::PartitionKey kPlace{kEverywhere, {0}};

class RegionLifeTest : public ::testing::Test {
 protected:
  void Adopt(topology::View next) {
    next.number = ring.view() + 1;
    ring.Adopt(next);
    replicas.FollowRing();
    life.FollowView();
  }
  // All three nodes hold so many mutations of another region.
  void Hold(std::uint64_t last, Duration at = {}) {
    for (const std::uint32_t node : {1U, 2U, 3U}) {
      local::SeenReport report{1, 0, ++number, {1}, {}};
      report.asked_at_us = replicas.OrderFor({node}, At(at).monotonic).asked_at_us;
      if (last != 0) report.partitions = {{kPlace, Seen(kB, 1, last)}};
      replicas.OnReport({node}, report);
    }
  }
  void Beat(Duration at) {
    asked.clear();
    life.Beat(At(at), [&](RegionId region, const WanMessage&) {
      asked.push_back(region);
      return others_live;
    });
  }
  void Tell(Duration at, RegionId from, std::uint64_t last, std::uint64_t epoch = 1) {
    life.OnHoldings(At(at), from, {epoch, false, {{kPlace, Seen(kB, 1, last)}}});
  }
  template <class T>
  std::vector<std::pair<ProcessId, T>> Told() {
    return Sent<T>(turn.Take());
  }

  MemoryDisk disk;
  Turn turn{Gateway(kUs), disk};
  topology::Ring ring = topology::Ring::Unknown(ThreeRegions(3), Gateway(kUs));
  ReplicaProgress replicas{ring};
  RegionLife life{ring, replicas, turn};
  std::vector<RegionId> asked;
  bool others_live = true;
  std::uint64_t number = 0;
};

TEST_F(RegionLifeTest, WhoJoinsHasToHoldWhatTheOthersHeldWhenTheyKnewOfIt) {
  topology::View view = topology::FirstView(ThreeRegions(3), {});
  view.joining = {kEverywhere};
  Adopt(view);
  Hold(0);
  Beat(0s);
  EXPECT_EQ(asked, (std::vector<RegionId>{kEu, kAp}));
  Tell(1s, kEu, 5);
  Tell(1s, kAp, 5);
  Beat(1s);
  EXPECT_EQ(life.figures().awaited.size(), 2U) << "writes of an earlier epoch may be under way";
  Tell(6s, kEu, 9);
  Tell(6s, kAp, 7);
  Beat(6s);
  EXPECT_EQ(life.figures().missing, 9U);
  EXPECT_TRUE(Told<local::AllHeld>().empty());
  Tell(7s, kEu, 50);
  Hold(9);
  Beat(7s);
  EXPECT_TRUE(life.figures().IsDone()) << "the goal does not move";
  EXPECT_EQ(Told<local::AllHeld>().size(), 3U);
}

TEST_F(RegionLifeTest, AnAnswerOfAnEarlierEpochSaysNothing) {
  topology::View view = topology::FirstView(ThreeRegions(3), {});
  view.joining = {kEverywhere};
  view.layout.topology.epoch = {2};
  Adopt(view);
  Hold(0);
  Beat(0s);
  for (const Duration at : {1s, 9s}) {
    Tell(at, kEu, 1, 1);
    Tell(at, kAp, 1, 2);
  }
  Beat(9s);
  EXPECT_EQ(life.figures().awaited, std::vector<RegionId>{kEu});
}

TEST_F(RegionLifeTest, WhoLeavesAsksUntilAllHaveEverything) {
  topology::View view = topology::FirstView(ThreeRegions(3), {});
  view.layout.topology.regions[0].state = topology::RegionState::kLeaving;
  Adopt(view);
  Hold(10);
  Beat(0s);
  Tell(0s, kEu, 10);
  Tell(0s, kAp, 4);
  Beat(1s);
  EXPECT_EQ(life.figures().awaited, std::vector<RegionId>{kUs})
      << "its nodes have not reported since";
  Hold(10, 1s);
  Beat(1s);
  EXPECT_EQ(life.figures().missing, 6U);
  EXPECT_EQ(asked.size(), 2U) << "again";
  Tell(1s, kAp, 10);
  Hold(50, 2s);
  Beat(2s);
  EXPECT_TRUE(life.figures().IsDone()) << "later writes of the others are theirs to keep";
}

TEST_F(RegionLifeTest, WhoReturnsDoesNotWaitForRegionsThatAreGone) {
  Adopt(topology::FirstView(ThreeRegions(3), {}));
  Hold(3);
  others_live = false;
  Beat(0s);
  Tell(0s, kEu, 3);
  Beat(1s);
  EXPECT_EQ(life.figures().phase, RegionPhase::kReturning);
  EXPECT_EQ(life.figures().awaited, std::vector<RegionId>{kAp});
  Beat(30s);
  EXPECT_EQ(life.figures().awaited.size(), 2U) << "none of them answers any more";
  Tell(30s, kEu, 3);
  Beat(31s);
  Beat(32s);
  EXPECT_EQ(life.figures().phase, RegionPhase::kReady);
  EXPECT_TRUE(life.returned().holds_all);
}

TEST_F(RegionLifeTest, ARemovedRegionAsksNobodyUntilItIsRescued) {
  topology::View view = topology::FirstView(ThreeRegions(3), {});
  view.removed = {2};
  Adopt(view);
  Hold(3);
  Beat(0s);
  EXPECT_TRUE(asked.empty());
  life.Rescue();
  Beat(1s);
  EXPECT_EQ(asked.size(), 2U);
  EXPECT_EQ(life.figures().phase, RegionPhase::kRescuing);
}

}  // namespace
}  // namespace meridian::wan
