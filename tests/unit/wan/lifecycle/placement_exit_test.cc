#include "wan/lifecycle/placement_exit.h"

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
      now_ += 1s;
      for (const auto& [node, last] : here_) {
        local::SeenReport report{1, 0, ++number_, {1}, {{kGivenUp, Seen(origin_, 1, last)}}};
        report.asked_at_us = replicas_.OrderFor({node}, At(now_).monotonic).asked_at_us;
        if (node == hinting_) report.hinted = {kGivenUp};
        replicas_.OnReport({node}, report);
      }
      for (const RegionId region : {kEu, kAp}) {
        exit_.OnHoldings(At(now_), region, {epoch_, false, {{kGivenUp, Seen(origin_, 1, there_)}}});
      }
      exit_.Beat(At(now_), [](RegionId, const WanMessage&) {});
    }
    return exit_.figures().at(0).IsDone();
  }

  topology::Ring ring_{WithUsLeaving(), Gateway(kUs)};
  ReplicaProgress replicas_{ring_};
  PlacementExit exit_{ring_, replicas_};
  Actor origin_ = Actor::Of(kUs, {1}, 7);
  std::map<std::uint32_t, std::uint64_t> here_{{1, 5}, {2, 5}, {3, 5}};
  std::uint64_t there_ = 5;
  std::uint64_t epoch_ = 1;
  std::uint32_t hinting_ = 0;
  std::uint64_t number_ = 0;
  Duration now_{};
};

TEST_F(PlacementExitTest, TheOthersMustHaveKnownTheEpochForAWhile) {
  epoch_ = 0;
  EXPECT_FALSE(IsDoneAfter(20));
  epoch_ = 1;
  EXPECT_FALSE(IsDoneAfter(5));
  EXPECT_TRUE(IsDoneAfter(3));
}

TEST_F(PlacementExitTest, AWriteThatOneNodeHasIsWaitedFor) {
  here_[2] = 6;
  EXPECT_FALSE(IsDoneAfter(20));
  EXPECT_EQ(exit_.figures().at(0).missing, 1U);
  there_ = 6;
  EXPECT_TRUE(IsDoneAfter(1));
}

TEST_F(PlacementExitTest, SoAreHintsAndSilentNodes) {
  hinting_ = 1;
  here_.erase(3);
  EXPECT_FALSE(IsDoneAfter(20));
  EXPECT_THAT(exit_.figures().at(0).awaited, SizeIs(2));
  hinting_ = 0;
  here_[3] = 5;
  EXPECT_FALSE(IsDoneAfter(1)) << "a hint may have reached a primary after its report";
  EXPECT_TRUE(IsDoneAfter(1));
}

TEST_F(PlacementExitTest, LaterWritesOfTheOthersAreNot) {
  origin_ = Actor::Of(kEu, {1}, 7);
  there_ = 4;
  EXPECT_FALSE(IsDoneAfter(20));
  here_[1] = 900;
  there_ = 5;
  EXPECT_TRUE(IsDoneAfter(1));
}

}  // namespace
}  // namespace meridian::wan
