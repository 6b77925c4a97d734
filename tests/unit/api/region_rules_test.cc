#include "api/region_rules.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using testing::HasSubstr;

class RegionRulesTest : public ::testing::Test {
 protected:
  std::string Why(const topology::View& view, Access access) const {
    topology::Ring ring = topology::Ring::Unknown(ThreeRegions(3), Node(1));
    ring.Adopt(view);
    const auto objection = RegionObjection(ring, *ring.topology().FindNamespace("default"), access);
    return objection ? objection->message : "";
  }
  topology::View view = topology::FirstView(ThreeRegions(3), {});
};

TEST_F(RegionRulesTest, AReadyRegionServesEverything) {
  EXPECT_EQ(Why(view, {true, true}), "");
}

TEST_F(RegionRulesTest, OneThatJoinsTakesWritesOnly) {
  view.joining = {kEverywhere};
  EXPECT_EQ(Why(view, {.writes = true}), "");
  EXPECT_THAT(Why(view, {.reads = true}), HasSubstr("bootstrapping"));
  view.joining = {kUsOnly};
  EXPECT_EQ(Why(view, {.reads = true}), "") << "another placement";
}

TEST_F(RegionRulesTest, OneThatLeavesIsReadOnly) {
  view.layout.topology.regions[0].state = topology::RegionState::kLeaving;
  EXPECT_EQ(Why(view, {.reads = true}), "");
  EXPECT_THAT(Why(view, {true, true}), HasSubstr("leaving"));
}

TEST_F(RegionRulesTest, OneThatWasRemovedServesNothing) {
  view.removed = {7};
  EXPECT_THAT(Why(view, {.reads = true}), HasSubstr("at epoch 7"));
  EXPECT_THAT(Why(view, {.writes = true}), HasSubstr("at epoch 7"));
}

TEST_F(RegionRulesTest, ADeletionReadsToo) {
  EXPECT_TRUE(AccessOf(Delete{}).reads);
  EXPECT_FALSE(AccessOf(Put{}).reads);
  EXPECT_FALSE(AccessOf(Get{}).writes);
}

}  // namespace
}  // namespace meridian::api
