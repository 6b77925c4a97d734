#include "topology/next_topology.h"

#include <gmock/gmock.h>

#include <string>

#include "support/three_regions.h"
#include "topology/region_change.h"
#include "topology/start_file.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class NextTopologyTest : public ::testing::Test {
 protected:
  NextTopologyTest() {
    present_.partition_bits = 4;
    present_ = Read(WriteTopology(present_)).topology;  // with addresses
    wanted_ = present_;
    wanted_.epoch = {2};
  }
  static TopologyFile Read(const std::string& text) {
    return std::get<TopologyFile>(ParseTopologyFile(text));
  }
  PlannedFile Planned(const std::string& text) const {
    return PlanFile(FirstView(present_, {}).layout, Read(text));
  }
  PlannedFile Planned() const { return Planned(WriteOperatorFile(wanted_)); }

  Topology present_ = test::ThreeRegions();
  Topology wanted_;
};

TEST_F(NextTopologyTest, ASilentFileLeavesDrainedAwayAndWhoDecides) {
  present_.regions[0].state = RegionState::kDrained;
  present_.regions[2].away = true;
  present_.decided_by = test::kEu;
  const auto [next, plan] = Planned();
  EXPECT_THAT(plan.changes, IsEmpty());
  EXPECT_THAT(plan.refusals, IsEmpty());
  EXPECT_EQ(next.decided_by, test::kEu);
  EXPECT_EQ(FileMismatch(wanted_, present_), std::nullopt);
  EXPECT_EQ(Read(WriteOperatorFile(present_)).topology.regions[0].state, RegionState::kServing);
}

TEST_F(NextTopologyTest, AnOrderSetsAndClearsThem) {
  present_.regions[0].state = RegionState::kDrained;
  wanted_.regions[1].away = true;
  wanted_.decided_by = test::kAp;
  EXPECT_EQ(Encode(Planned(WriteTopology(wanted_)).next), Encode(wanted_));
}

TEST_F(NextTopologyTest, ANewRegionWithALowerIdDoesNotBecomeTheOneThatDecides) {
  present_.regions.erase(present_.regions.begin());
  present_.placements = {{{1}, "everywhere", {{test::kEu, 3}}}};
  EXPECT_EQ(Planned().next.DecidingRegion()->id, test::kEu);
}

TEST_F(NextTopologyTest, TheRegionThatTookOverCanLeave) {
  present_.decided_by = test::kEu;
  const auto [next, plan] = Planned(WriteTopology(*WithoutRegion(present_, "eu-west", false)));
  EXPECT_THAT(plan.refusals, IsEmpty());
  EXPECT_EQ(next.DecidingRegion()->id, test::kUs);
}

TEST_F(NextTopologyTest, AFileWithoutAnEpochIsTheNextAndKeepsItsComments) {
  std::string text = WriteOperatorFile(wanted_);
  text.replace(text.find("epoch: 2"), 8, "# ours");
  const auto [next, plan] = Planned(text);
  EXPECT_THAT(plan.refusals, IsEmpty());
  EXPECT_EQ(CompleteText(next, text), "epoch: 2\n" + text);
  present_.regions[0].state = RegionState::kDrained;
  EXPECT_THAT(CompleteText(Planned(text).next, text), HasSubstr("    state: drained"));
}

TEST_F(NextTopologyTest, ANamespaceOfAChangeThatIsGivenUpIsRetired) {
  View view = FirstView(present_, {});
  view.format = kNewestFormat;
  wanted_.namespaces.push_back({{9}, "new", test::kEverywhere});
  wanted_.regions[0].nodes.pop_back();
  view = *ViewForLayout(view, test::kUs, FirstView(wanted_, {}).layout);
  ASSERT_EQ(view.stage, Stage::kStaging);
  ASSERT_EQ(PresentLayout(view).topology.retired.size(), 1U);
  wanted_.epoch = {3};
  const auto id_of = [&](const std::string& name) {
    wanted_.namespaces.back().name = name;
    const TopologyFile file = Read(WriteOperatorFile(wanted_));
    return PlanFile(PresentLayout(view), file).next.FindNamespace(name)->id;
  };
  EXPECT_EQ(id_of("new"), NamespaceId{9});
  EXPECT_NE(id_of("other"), NamespaceId{9});
}

TEST_F(NextTopologyTest, ANamespaceThatWentJustBeforeTheUpgradeIsRetired) {
  wanted_.namespaces.pop_back();
  const View view =
      *ViewForLayout(FirstView(present_, {}), test::kUs, FirstView(wanted_, {}).layout);
  EXPECT_FALSE(PresentLayout(view).topology.UsesFormat3());
  EXPECT_EQ(PresentLayout(ViewWithFormat(view, kNewestFormat)).topology.retired.at(0).name,
            "there");
}

TEST_F(NextTopologyTest, FieldsOfFormat3AreEncodedOnlyWhereTheyAreUsed) {
  Topology rich = present_;
  rich.placements[1].restricted = true;
  rich.placements[2].file_id = {5};
  rich.namespaces[0].write_level = WriteLevel::kGlobalQuorum;
  rich.namespaces[1].database = 0;
  rich.namespaces[1].linearizable = true;
  rich.namespaces[2].file_id = {5};
  rich.retired = {{{8}, "gone", test::kEverywhere}};
  const Result<Topology> decoded = Decode<Topology>(Encode(rich));
  ASSERT_TRUE(decoded);
  EXPECT_EQ(Encode(*decoded), Encode(rich));
  EXPECT_EQ(decoded->retired.at(0).name, "gone");
  EXPECT_TRUE(Read(WriteTopology(*decoded)).topology.namespaces.at(1).linearizable);
  EXPECT_EQ(WriteTopology(Read(WriteTopology(*decoded)).topology), WriteTopology(rich));
  EXPECT_FALSE(decoded->MayEnter({2}, test::kEu));
  EXPECT_TRUE(decoded->MayEnter({2}, test::kUs));
  EXPECT_EQ(Encode(WithoutFormat3(rich)), Encode(present_));
  EXPECT_EQ(Encode(Namespace{{2}, "a", {1}}), Bytes("\2\1a\1\0\0\0\0", 8));
  EXPECT_EQ(Encode(Placement{{2}, "a", {{{1}, 3}}}), "\2\1a\1\1\3");
}

}  // namespace
}  // namespace meridian::topology
