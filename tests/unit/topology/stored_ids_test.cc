#include "topology/stored_ids.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "support/three_regions.h"

namespace meridian::topology {
namespace {

class StoredIdsTest : public ::testing::Test {
 protected:
  // The namespace that `file` has last, once `file` is the epoch after `present`.
  Namespace ApplyFile() {
    Topology next = file;
    next.epoch = {present.epoch.value + 1};
    next.decided_by = present.decided_by;
    EXPECT_TRUE(AssignStoredIds(present, next));
    RetireMissing(present, next);
    present = next;
    return *present.FindNamespace(file.namespaces.back().name);
  }
  Namespace ApplyWith(std::uint16_t id, const std::string& name) {
    file = test::ThreeRegions();
    file.namespaces.push_back({{id}, name, test::kEverywhere});
    return ApplyFile();
  }
  void ApplyWithout() {
    file = test::ThreeRegions();
    ApplyFile();
  }
  void TakeOver(RegionId region) {
    present.epoch = TakeOverEpoch(present.epoch, region);
    present.decided_by = region;
  }

  Topology present = test::ThreeRegions();
  Topology file = present;
};

TEST_F(StoredIdsTest, AnUnusedIdIsKeptAlsoUnderANewName) {
  EXPECT_EQ(ApplyWith(7, "carts").id, NamespaceId{7});
  EXPECT_EQ(ApplyWith(7, "baskets").id, NamespaceId{7});
  EXPECT_FALSE(present.UsesFormat3());
}

TEST_F(StoredIdsTest, AUsedIdStandsForAnotherOneEachTime) {
  std::set<NamespaceId> stored;
  for (const char* name : {"one", "two", "three"}) {
    const NamespaceId id = ApplyWith(7, name).id;
    EXPECT_TRUE(stored.insert(id).second) << name;
    EXPECT_EQ(ApplyWith(7, name).id, id) << "the same file again";
    EXPECT_EQ(ApplyWith(id.value, name).id, id) << "a file with the stored id";
    EXPECT_EQ(ApplyWith(7, name).id, id) << "and the first file after that";
    ApplyWithout();
  }
  EXPECT_EQ(present.retired.size(), 3U);
  EXPECT_EQ(ApplyWith(7, "one").id, NamespaceId{7}) << "it gets its own rows back";
  EXPECT_EQ(present.retired.size(), 2U);
}

TEST_F(StoredIdsTest, RegionsThatDecideApartNeverChooseTheSameId) {
  std::set<NamespaceId> stored;
  const auto branch = [&](const std::vector<RegionId>& take_overs, std::uint16_t id) {
    present = test::ThreeRegions();
    for (const RegionId region : take_overs) TakeOver(region);
    return stored.insert(ApplyWith(id, "new").id).second;
  };
  EXPECT_TRUE(branch({}, 7));
  EXPECT_TRUE(branch({test::kEu}, 7));
  EXPECT_TRUE(branch({test::kAp}, 7));
  EXPECT_TRUE(branch({test::kAp, test::kEu}, 7));
  EXPECT_TRUE(branch({}, stored.rbegin()->value)) << "not even if a file asks for it";
}

TEST_F(StoredIdsTest, ANewPlacementAfterATakeOverTakesItsNamespacesAlong) {
  TakeOver(test::kEu);
  file.placements.push_back({{7}, "europe", {{test::kEu, 3}}});
  file.namespaces.push_back({{7}, "patients", {7}});
  const PlacementId placement = ApplyFile().placement;
  EXPECT_NE(placement, PlacementId{7});
  EXPECT_EQ(present.FindPlacement(placement)->name, "europe");
  EXPECT_EQ(ApplyFile().placement, placement);
}

TEST_F(StoredIdsTest, ATakeOverBringsStoredIdsThatThisRegionHasNotHeardOf) {
  file.namespaces.push_back({{33000}, "carts", test::kEverywhere});
  file.epoch = TakeOverEpoch(present.epoch, test::kEu);
  ASSERT_TRUE(AssignStoredIds(present, file));
  EXPECT_EQ(file.namespaces.back().id, NamespaceId{33000});
}

TEST_F(StoredIdsTest, ARangeThatIsUsedUpGivesNoId) {
  for (std::uint16_t id = 32768; id < 32768 + 2048; ++id)
    present.retired.push_back({{id}, "x", {1}});
  file.namespaces.push_back({{32768}, "carts", test::kEverywhere});
  EXPECT_FALSE(AssignStoredIds(present, file));
}

}  // namespace
}  // namespace meridian::topology
