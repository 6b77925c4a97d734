#include "api/restore_plan.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <utility>

#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using testing::HasSubstr;

// A backup of us-east with values in default (1), fast (2) and here (3).
class RestorePlanTest : public ::testing::Test {
 protected:
  Result<RestorePlan> Plan() const { return PlanRegionRestore(saved, target, request); }
  Result<RestorePlan> PlanOne(const std::string& space, const std::string& region = "") const {
    return PlanNamespaceRestore(saved, target, space, region);
  }
  static std::string Why(const Result<RestorePlan>& plan) {
    return plan ? "" : plan.error().message;
  }
  // "default:1>2 " for a namespace that goes from id 1 to id 2.
  static std::string Matches(const Result<RestorePlan>& plan) {
    if (!plan) return plan.error().message;
    std::string text = plan->method == RestoreMethod::kRows ? "rows" : "writes";
    for (const NamespaceMatch& match : plan->matches) {
      text += ' ' + match.target.name + ':' + std::to_string(match.saved.id.value) + '>' +
              std::to_string(match.target.id.value);
    }
    return text;
  }
  void SwapTwoNames() { std::swap(target.namespaces[0].name, target.namespaces[1].name); }
  void ForgetNames() {
    saved.topology.reset();
    saved.has_own_topology = false;
  }

  topology::Topology target = ThreeRegions();
  SavedRegion saved{"test", "us-east",
                    4,      ThreeRegions(),
                    true,   {{{1}, kEverywhere}, {{2}, kEverywhere}, {{3}, kUsOnly}}};
  RestoreRequest request;
};

TEST_F(RestorePlanTest, TheSameIdsTakeRowsAtAnyEpoch) {
  for (const std::uint64_t epoch : {1U, 7U, 1'001'800U}) {
    target.epoch = {epoch};
    EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2 here:3>3");
  }
  EXPECT_TRUE(Plan()->Keeps(kUsOnly, {3}));
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {3}));
  EXPECT_FALSE(Plan()->Covers(kEuOnly));
}

TEST_F(RestorePlanTest, OtherIdsAreWrittenByNameIfEveryRegionAnswers) {
  SwapTwoNames();
  EXPECT_EQ(Matches(Plan()), "writes default:1>2 fast:2>1 here:3>3");
  request.all_regions_answer = false;
  EXPECT_THAT(Why(Plan()), HasSubstr("every region to answer"));
}

TEST_F(RestorePlanTest, RowsNeedTheirPartitionsPlacementPolicyAndRegions) {
  const auto expect_writes_after = [&](const auto& change) {
    target = ThreeRegions();
    change();
    EXPECT_EQ(Matches(Plan()), "writes default:1>1 fast:2>2 here:3>3");
  };
  expect_writes_after([&] { target.partition_bits = 5; });
  expect_writes_after([&] { target.namespaces[2].placement = kEverywhere; });
  expect_writes_after([&] { target.namespaces[0].policy = topology::Policy::kLww; });
  expect_writes_after([&] {
    target.regions.pop_back();
    target.placements[0].replicas.erase(kAp);
  });
}

TEST_F(RestorePlanTest, ANamespaceThatWasMadeAnewIsNotWrittenOver) {
  target.epoch = {3};
  target.namespaces[1].id = {9};
  EXPECT_THAT(Why(Plan()), HasSubstr("namespace fast is not the one that was saved"));
  request.without = {"fast"};
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 here:3>3");
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {2}));
  EXPECT_EQ(Matches(PlanOne("fast")), "writes fast:2>9");
}

TEST_F(RestorePlanTest, ValuesWithoutAPlaceMustBeLeftOutByName) {
  request.region = "eu-west";
  target.namespaces[1].name = "other";
  EXPECT_THAT(Why(Plan()), HasSubstr("eu-west does not hold namespace here"));
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace 'fast'"));
  request.without = {"here", "fast"};
  EXPECT_EQ(Matches(Plan()), "writes default:1>1") << "`other` has the id of `fast`";
  target.namespaces.erase(target.namespaces.begin() + 1);
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 there:4>4");
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {2})) << "the id may be given to another one";
  request.without.insert("default");
  EXPECT_THAT(Why(Plan()), HasSubstr("go together"));
  request.without = {"here", "fast", "typo"};
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace 'typo'"));
}

TEST_F(RestorePlanTest, ARenamedNamespaceIsRestoredOnlyWhenTheOperatorSaysSo) {
  target.epoch = {2};
  target.namespaces[1].name = "quick";
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace 'fast'"));
  request.without = {"fast"};
  EXPECT_THAT(Why(Plan()), HasSubstr("--renamed fast=quick")) << "its rows would count as deleted";
  request.without.clear();
  for (const char* const wrong : {"fast", "fast=", "typo=quick", "fast=here"}) {
    SavedRegion copy = saved;
    EXPECT_FALSE(RenameSaved(copy, {wrong})) << wrong;
  }
  ASSERT_TRUE(RenameSaved(saved, {"fast=quick"}));
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 quick:2>2 here:3>3");
}

TEST_F(RestorePlanTest, RowsOfARemovedNamespaceGoOnlyWhereItsIdHasItsName) {
  saved.topology->retired = {saved.topology->namespaces[1]};
  saved.topology->namespaces.erase(saved.topology->namespaces.begin() + 1);
  EXPECT_TRUE(Plan()->Keeps(kEverywhere, {2})) << "it has come back";
  target.namespaces[1].name = "other";
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {2}));
  target = *saved.topology;
  EXPECT_TRUE(Plan()->Keeps(kEverywhere, {2}));
}

TEST_F(RestorePlanTest, AnotherSystemTakesOnlyNamedNamespaces) {
  target.system = "staging";
  target.regions[0].name = "lab";
  EXPECT_THAT(Why(Plan()), HasSubstr("--namespace"));
  EXPECT_EQ(Matches(PlanOne("here")), "writes here:3>3");
  EXPECT_FALSE(PlanOne("here")->matches[0].has_same_ids);
  EXPECT_EQ(PlanOne("there")->region, kEu);
  EXPECT_THAT(Why(PlanOne("here", "eu-west")), HasSubstr("does not hold"));
  EXPECT_THAT(Why(PlanOne("typo")), HasSubstr("the backup has no namespace"));
}

TEST_F(RestorePlanTest, RestrictedRowsReachNoOtherRegion) {
  saved.topology->placements[1].restricted = true;
  EXPECT_THAT(Why(Plan()), HasSubstr("was restricted")) << "others could pass them on";
  target.placements[1].restricted = true;
  EXPECT_EQ(Why(Plan()), "");
  target.placements[1].replicas.emplace(kEu, 3);
  EXPECT_THAT(Why(Plan()), HasSubstr("other than eu-west"));
  EXPECT_THAT(Why(PlanOne("here")), HasSubstr("other than eu-west"));
  target.epoch = {2};
  EXPECT_EQ(Why(Plan()), "") << "the operator has widened it since";
  target.system = "staging";
  EXPECT_THAT(Why(PlanOne("here")), HasSubstr("other than eu-west"));
}

TEST_F(RestorePlanTest, ABackupWithoutNamesGoesByIdOrByItsFile) {
  ForgetNames();
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2 here:3>3");
  target.namespaces[2].placement = kEverywhere;
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace with id 3 in a placement with id 2"));
  target.namespaces.erase(target.namespaces.begin() + 2);
  request.without = {"3"};
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2");

  target.system = "staging";
  SwapTwoNames();
  EXPECT_THAT(Why(PlanOne("fast")), HasSubstr("--saved-topology"));
  saved.topology = ThreeRegions();
  EXPECT_EQ(Matches(PlanOne("fast")), "writes fast:2>1");
  saved.topology->partition_bits = 5;
  EXPECT_THAT(Why(PlanOne("fast")), HasSubstr("is of another"));
}

TEST_F(RestorePlanTest, FromNothingAFileGetsWhatOnlyTheSystemKnew) {
  topology::Topology& was = *saved.topology;
  was.epoch = {1'001'801};
  was.decided_by = kEu;
  was.namespaces[3].file_id = std::exchange(was.namespaces[3].id, NamespaceId{900});
  was.retired = {{{5}, "gone", kEverywhere}};
  target.epoch = {};
  EXPECT_EQ(Encode(TopologyFromNothing(target, saved)), Encode(was));

  target.regions[0].nodes.pop_back();
  EXPECT_EQ(TopologyFromNothing(target, saved).epoch, Epoch{1}) << "it was never applied";
  EXPECT_NE(TopologyFromNothing(target, saved).FindNamespace(NamespaceId{900}), nullptr);
}

}  // namespace
}  // namespace meridian::api
