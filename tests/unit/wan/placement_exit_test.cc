#include "wan/placement_exit.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using testing::SizeIs;

constexpr crdt::PartitionKey kGivenUp{kEverywhere, {0}};

topology::Topology WithUsLeaving() {
  topology::Topology topology = ThreeRegions(3);
  topology.placements.front().leaving = kUs;
  return topology;
}

// In each second, the nodes report, the other regions answer, and the gateway looks.
class PlacementExitTest : public ::testing::Test {
 protected:
  bool IsDoneAfter(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      now += 1s;
      for (const auto& [node, last] : here) {
        local::SeenReport report{1, 0, ++number, {1}, {{kGivenUp, Seen(origin, 1, last)}}};
        report.asked_at_us = replicas.OrderFor({node}, At(now).monotonic).asked_at_us;
        if (node == hinting) report.hinted = {kGivenUp};
        replicas.OnReport({node}, report);
      }
      for (const RegionId region : {kEu, kAp}) {
        exit.OnHoldings(At(now), region, {epoch, false, {{kGivenUp, Seen(origin, 1, there)}}});
      }
      exit.Beat(At(now), [](RegionId, const WanMessage&) {});
    }
    return exit.figures().at(0).IsDone();
  }

  topology::Ring ring{WithUsLeaving(), Gateway(kUs)};
  ReplicaProgress replicas{ring};
  PlacementExit exit{ring, replicas};
  Actor origin = Actor::Of(kUs, {1}, 7);
  std::map<std::uint32_t, std::uint64_t> here{{1, 5}, {2, 5}, {3, 5}};
  std::uint64_t there = 5;
  std::uint64_t epoch = 1;
  std::uint32_t hinting = 0;
  std::uint64_t number = 0;
  Duration now{};
};

TEST_F(PlacementExitTest, TheOthersMustHaveKnownTheEpochForAWhile) {
  epoch = 0;
  EXPECT_FALSE(IsDoneAfter(20));
  epoch = 1;
  EXPECT_FALSE(IsDoneAfter(5));
  EXPECT_TRUE(IsDoneAfter(3));
}

TEST_F(PlacementExitTest, AWriteThatOneNodeHasIsWaitedFor) {
  here[2] = 6;
  EXPECT_FALSE(IsDoneAfter(20));
  EXPECT_EQ(exit.figures().at(0).missing, 1U);
  there = 6;
  EXPECT_TRUE(IsDoneAfter(1));
}

TEST_F(PlacementExitTest, SoAreHintsAndSilentNodes) {
  hinting = 1;
  here.erase(3);
  EXPECT_FALSE(IsDoneAfter(20));
  EXPECT_THAT(exit.figures().at(0).awaited, SizeIs(2));
  hinting = 0;
  here[3] = 5;
  EXPECT_FALSE(IsDoneAfter(1)) << "a hint may have reached a primary after its report";
  EXPECT_TRUE(IsDoneAfter(1));
}

TEST_F(PlacementExitTest, LaterWritesOfTheOthersAreNot) {
  origin = Actor::Of(kEu, {1}, 7);
  there = 4;
  EXPECT_FALSE(IsDoneAfter(20));
  here[1] = 900;
  there = 5;
  EXPECT_TRUE(IsDoneAfter(1));
}

}  // namespace
}  // namespace meridian::wan
