// Rows never show up under another name, and restricted ones in no other region.

#include <gmock/gmock.h>

#include <map>
#include <string>

#include "sim/scenario.h"
#include "topology/region_change.h"

namespace meridian::sim {
namespace {

class NamesOfRowsTest : public ::testing::Test {
 protected:
  NamesOfRowsTest() : s_({3, 1, 1, 3, 4}) { s_.RunFor(std::chrono::seconds(3)); }

  // Applies the first topology as the region's next epoch, with a namespace of id 9 unless its name
  // is empty. With `holders` that has a placement of its own, also of id 9.
  void ApplyAt(std::uint16_t region, const std::string& name,
               const std::map<RegionId, std::uint32_t>& holders = {}) {
    topology::Topology next = s_.topology();
    next.epoch = {s_.cluster().ring({region}).topology().epoch.value + 1};
    if (!holders.empty()) next.placements.push_back({{9}, name, holders});
    if (!name.empty()) next.namespaces.push_back({{9}, name, next.placements.back().id});
    if (!name.empty() && holders.empty()) next.namespaces.back().placement = {1};
    const api::ClientAnswer applied = s_.Apply(Scenario::Node(region, 1), next);
    ASSERT_EQ(applied.status, api::Status::kOk) << applied.message;
    s_.RunFor(std::chrono::seconds(5));
  }
  void TakeOverInRegion2() {
    topology::Topology next = s_.topology();
    next.decided_by = {2};
    next.epoch = topology::TakeOverEpoch({1}, {2});
    ASSERT_EQ(s_.Apply(Scenario::Node(2, 1), next).status, api::Status::kOk);
  }
  api::Status PutIn(std::uint16_t region, const std::string& space, const Bytes& key) {
    return s_.Put(Scenario::Node(region, 1), key, "of " + space, {.space = space}).status;
  }
  api::Status GetIn(std::uint16_t region, const std::string& space, const Bytes& key) {
    return s_.Get(Scenario::Node(region, 2), key, {.space = space}).status;
  }
  // Region 1 is cut off and makes `salaries`; the others take over and make `catalog`.
  void ExpectThatTheyStayApart(const std::map<RegionId, std::uint32_t>& holders) {
    s_.CutRegions(1, 2);
    s_.CutRegions(1, 3);
    ApplyAt(1, "salaries", holders);
    ASSERT_EQ(PutIn(1, "salaries", "ada"), api::Status::kOk);
    TakeOverInRegion2();
    ApplyAt(2, "catalog", holders);
    ASSERT_EQ(PutIn(2, "catalog", "book"), api::Status::kOk);
    s_.Heal();
    s_.RunFor(std::chrono::seconds(60));
    for (const int region : {1, 2, 3}) {
      const auto at = static_cast<std::uint16_t>(region);
      EXPECT_EQ(GetIn(at, "catalog", "ada"), api::Status::kNotFound) << region;
      EXPECT_EQ(GetIn(at, "catalog", "book"), api::Status::kOk) << region;
      EXPECT_EQ(GetIn(at, "salaries", "ada"), api::Status::kBadRequest) << region;
    }
  }

  Scenario s_;
};

TEST_F(NamesOfRowsTest, ANewNamespaceWithAUsedIdIsEmptyAndTheOldOneCanComeBack) {
  ApplyAt(1, "old");
  ASSERT_EQ(PutIn(1, "old", "owner"), api::Status::kOk);
  ApplyAt(1, "");
  ApplyAt(1, "");
  ApplyAt(1, "new");
  EXPECT_EQ(GetIn(3, "new", "owner"), api::Status::kNotFound);
  ASSERT_EQ(PutIn(3, "new", "fresh"), api::Status::kOk);
  ApplyAt(1, "new");
  EXPECT_EQ(GetIn(1, "new", "fresh"), api::Status::kOk);
  ApplyAt(1, "");
  ApplyAt(1, "old");
  EXPECT_EQ(GetIn(2, "old", "owner"), api::Status::kOk);
  EXPECT_EQ(GetIn(2, "old", "fresh"), api::Status::kNotFound);
}

TEST_F(NamesOfRowsTest, NamespacesOfOneIdStayApartAfterATakeOver) {
  ExpectThatTheyStayApart({});
}

TEST_F(NamesOfRowsTest, PlacementsOfOneIdStayApartAfterATakeOver) {
  ExpectThatTheyStayApart({{{1}, 3}, {{2}, 3}, {{3}, 3}});
}

TEST_F(NamesOfRowsTest, ARegionJoinsWithoutTheRestrictedPlacementOfItsModel) {
  topology::Topology restricted = s_.topology();
  restricted.epoch = {2};
  restricted.placements[1].restricted = true;
  ASSERT_EQ(s_.Apply(Scenario::Node(1, 1), restricted).status, api::Status::kOk);
  ASSERT_EQ(PutIn(1, "pair", "secret"), api::Status::kOk);
  ASSERT_EQ(PutIn(1, "default", "open"), api::Status::kOk);
  topology::Topology four = *topology::WithRegion(restricted, {"r4", "r2", {}});
  for (topology::Node& node : four.regions.back().nodes) node.http = node.ring = node.client = {};
  for (auto& gateway : four.regions.back().gateways) gateway.http = gateway.ring = gateway.wan = {};
  s_.cluster().JoinRegion(four, {4});
  const api::ClientAnswer applied = s_.Apply(Scenario::Node(1, 1), four);
  ASSERT_EQ(applied.status, api::Status::kOk) << applied.message;
  s_.RunFor(std::chrono::seconds(60));
  EXPECT_EQ(GetIn(4, "default", "open"), api::Status::kOk);
  const api::ClientAnswer refused = s_.Get(Scenario::Node(4, 1), "secret", {.space = "pair"});
  EXPECT_EQ(refused.status, api::Status::kBadRequest);
  EXPECT_THAT(refused.values, testing::ElementsAre("r1", "r2"));
}

}  // namespace
}  // namespace meridian::sim
