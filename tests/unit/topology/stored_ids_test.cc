#include "topology/stored_ids.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "support/three_regions.h"

namespace meridian::topology {
namespace {

class StoredIdsTest : public ::testing::Test {
 protected:
  // The namespace that `file_` has last, once `file_` is the epoch after `present_`.
  Namespace ApplyFile() {
    Topology next = file_;
    next.epoch = {present_.epoch.value + 1};
    next.decided_by = present_.decided_by;
    EXPECT_TRUE(AssignStoredIds(present_, next));
    RetireMissing(present_, next);
    present_ = next;
    return *present_.FindNamespace(file_.namespaces.back().name);
  }
  Namespace ApplyWith(std::uint16_t id, const std::string& name) {
    file_ = test::ThreeRegions();
    file_.namespaces.push_back({{id}, name, test::kEverywhere});
    return ApplyFile();
  }
  void ApplyWithout() {
    file_ = test::ThreeRegions();
    ApplyFile();
  }
  void TakeOver(RegionId region) {
    present_.epoch = TakeOverEpoch(present_.epoch, region);
    present_.decided_by = region;
  }

  Topology present_ = test::ThreeRegions();
  Topology file_ = present_;
};

TEST_F(StoredIdsTest, AnUnusedIdIsKeptAlsoUnderANewName) {
  EXPECT_EQ(ApplyWith(7, "carts").id, NamespaceId{7});
  EXPECT_EQ(ApplyWith(7, "baskets").id, NamespaceId{7});
  EXPECT_FALSE(present_.UsesFormat3());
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
  EXPECT_EQ(present_.retired.size(), 3U);
  EXPECT_EQ(ApplyWith(7, "one").id, NamespaceId{7}) << "it gets its own rows back";
  EXPECT_EQ(present_.retired.size(), 2U);
}

TEST_F(StoredIdsTest, RegionsThatDecideApartNeverChooseTheSameId) {
  std::set<NamespaceId> stored;
  const auto branch = [&](const std::vector<RegionId>& take_overs, std::uint16_t id) {
    present_ = test::ThreeRegions();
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
  file_.placements.push_back({{7}, "europe", {{test::kEu, 3}}});
  file_.namespaces.push_back({{7}, "patients", {7}});
  const PlacementId placement = ApplyFile().placement;
  EXPECT_NE(placement, PlacementId{7});
  EXPECT_EQ(present_.FindPlacement(placement)->name, "europe");
  EXPECT_EQ(ApplyFile().placement, placement);
}

TEST_F(StoredIdsTest, ATakeOverBringsStoredIdsThatThisRegionHasNotHeardOf) {
  file_.namespaces.push_back({{33000}, "carts", test::kEverywhere});
  file_.epoch = TakeOverEpoch(present_.epoch, test::kEu);
  ASSERT_TRUE(AssignStoredIds(present_, file_));
  EXPECT_EQ(file_.namespaces.back().id, NamespaceId{33000});
}

TEST_F(StoredIdsTest, ARangeThatIsUsedUpGivesNoId) {
  for (std::uint16_t id = 32768; id < 32768 + 2048; ++id)
    present_.retired.push_back({{id}, "x", {1}});
  file_.namespaces.push_back({{32768}, "carts", test::kEverywhere});
  EXPECT_FALSE(AssignStoredIds(present_, file_));
}

}  // namespace
}  // namespace meridian::topology
