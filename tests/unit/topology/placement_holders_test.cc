#include "topology/placement_holders.h"

#include <gmock/gmock.h>

#include "support/local_node.h"

namespace meridian::topology {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Topology ThreeHolders() {
  Topology topology = local::SmallTopology();
  topology.regions.resize(1);
  topology.placements = {{{1}, "everywhere", {{{1}, 3}, {{2}, 3}, {{3}, 3}}}};
  topology.namespaces.clear();
  for (std::uint16_t id = 2; id <= 3; ++id) {
    topology.regions.push_back(topology.regions.front());
    topology.regions.back().id = {id};
  }
  return topology;
}

class PlacementHoldersTest : public testing::Test {
 protected:
  std::vector<std::string> Keep() { return KeepLeavingHolders(present_, next_); }
  Placement& everywhere() { return next_.placements[0]; }

  Topology present_ = ThreeHolders();
  Topology next_ = present_;
};

TEST_F(PlacementHoldersTest, ARegionThatIsLeftOutStaysAHolderUntilItIsReleased) {
  everywhere().replicas.erase({3});
  EXPECT_THAT(Keep(), IsEmpty());
  EXPECT_EQ(everywhere().replicas, present_.placements[0].replicas);
  EXPECT_FALSE(everywhere().IsServedIn({3}));
  EXPECT_EQ(Decode<Topology>(Encode(next_))->placements[0].leaving, RegionId{3});

  present_ = next_ = WithReleased(next_, {1});
  EXPECT_EQ(everywhere().replicas.size(), 2U);
  everywhere().released.clear();
  EXPECT_THAT(Keep(), IsEmpty());
  EXPECT_TRUE(everywhere().HasReleased({3})) << "a file is silent about it";
  everywhere().replicas[{3}] = 3;
  EXPECT_THAT(Keep(), IsEmpty());
  EXPECT_FALSE(everywhere().HasReleased({3}));
}

TEST_F(PlacementHoldersTest, TheLastHolderIsRefusedThoughAnotherIsToCome) {
  present_.placements[0].replicas = {{{1}, 3}};
  everywhere().replicas = {{{2}, 3}};
  EXPECT_THAT(Keep(), ElementsAre(HasSubstr("the last serving region that holds it")));
}

TEST_F(PlacementHoldersTest, OneRegionGoesAtATime) {
  everywhere().replicas = {{{1}, 3}};
  EXPECT_THAT(Keep(), ElementsAre(HasSubstr("one region go at a time")));
}

TEST_F(PlacementHoldersTest, ItNeedsItsNodesUntilItHasHandedOver) {
  everywhere().replicas.erase({3});
  next_.regions[2].nodes.pop_back();
  EXPECT_THAT(Keep(), ElementsAre(HasSubstr("fewer nodes than its replication factor")));
}

TEST_F(PlacementHoldersTest, AReleaseMovesNothingInTheRegion) {
  everywhere().leaving = {3};
  const View view = FirstView(next_, {});
  Layout released{WithReleased(next_, {1}), {}, view.layout.tables};
  DropFormerHolders(Topology(released.topology), released);
  ASSERT_TRUE(released.IsComplete({3}));
  EXPECT_EQ(ViewForLayout(view, {3}, released)->stage, Stage::kStable);
}

TEST_F(PlacementHoldersTest, ARegionThatMayHaveMissedItsReleaseIsFilledAnew) {
  everywhere().leaving = {3};
  const View view = FirstView(next_, {});
  Layout kept{present_, {}, view.layout.tables};
  kept.topology.epoch = {2};
  EXPECT_THAT(ViewForLayout(view, {3}, kept)->joining, IsEmpty());
  kept.topology.epoch = {3};
  EXPECT_THAT(ViewForLayout(view, {3}, kept)->joining, ElementsAre(PlacementId{1}));
}

}  // namespace
}  // namespace meridian::topology
