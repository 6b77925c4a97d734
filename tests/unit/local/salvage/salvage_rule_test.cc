#include "local/salvage/salvage_rule.h"

#include <gmock/gmock.h>

#include <string>

#include "support/local_node.h"

namespace meridian::local {
namespace {

std::string VerdictOn(const DamageFacts& facts) {
  const auto obstacle = ObstacleToSalvage(facts);
  if (!obstacle) return "salvage";
  return (obstacle->yields_to_order ? "ask: " : "refuse: ") + obstacle->why;
}

TEST(SalvageRuleTest, ANodeWithPeersAndRoomSalvagesThreeTimes) {
  EXPECT_EQ(VerdictOn({.has_owner = true, .bytes_needed = 9, .bytes_free = 9}), "salvage");
  EXPECT_EQ(VerdictOn({.has_owner = true, .stores_kept = 2}), "salvage");
  EXPECT_THAT(VerdictOn({.has_owner = true, .stores_kept = 3}),
              testing::StartsWith("ask: it was salvaged 3 times"));
}

TEST(SalvageRuleTest, ASoleCopyAndAnUnknownDirectoryWaitForTheOperator) {
  EXPECT_THAT(VerdictOn({.has_owner = true, .sole_placements = {"a", "b"}}),
              testing::StartsWith("ask: this node is the only replica of a, b"));
  EXPECT_THAT(VerdictOn({}), testing::StartsWith("ask: nothing"));
  EXPECT_EQ(VerdictOn({.is_ordered = true, .sole_placements = {"a"}, .stores_kept = 9}), "salvage");
}

TEST(SalvageRuleTest, NoOrderMakesUpForRoom) {
  EXPECT_THAT(VerdictOn({.is_ordered = true, .bytes_needed = 3 << 20, .bytes_free = 1 << 20}),
              testing::StartsWith("refuse: salvaging it takes 2 MB more"));
}

TEST(SalvageRuleTest, OnlyReplicasOfThisRegionCountAndTheViewOutranksTheFile) {
  topology::Topology single = SmallTopology();
  single.placements[0].replicas[{1}] = 1;
  const auto sole = [](const topology::Topology& file, const topology::Topology* in_force) {
    DiskIdentity identity(DiskOwner::Of(file, NodeOf(1)));
    if (in_force != nullptr) {
      identity.Offer({"view", EncodeVersioned(1, topology::FirstView(*in_force, {}))});
    }
    return SolePlacements(file, identity);
  };
  const topology::Topology triple = SmallTopology();
  EXPECT_THAT(sole(triple, nullptr), testing::IsEmpty());
  EXPECT_THAT(sole(single, nullptr), testing::ElementsAre("everywhere"));
  EXPECT_THAT(sole(triple, &single), testing::ElementsAre("everywhere"));
  EXPECT_THAT(sole(single, &triple), testing::IsEmpty());
}

}  // namespace
}  // namespace meridian::local
