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
  Result<RestorePlan> Plan() const { return PlanRegionRestore(saved_, target_, request_); }
  Result<RestorePlan> PlanOne(const std::string& space, const std::string& region = "") const {
    return PlanNamespaceRestore(saved_, target_, space, region);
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
  void SwapTwoNames() { std::swap(target_.namespaces[0].name, target_.namespaces[1].name); }
  void ForgetNames() {
    saved_.topology.reset();
    saved_.has_own_topology = false;
  }

  topology::Topology target_ = ThreeRegions();
  SavedRegion saved_{"test", "us-east",
                     4,      ThreeRegions(),
                     true,   {{{1}, kEverywhere}, {{2}, kEverywhere}, {{3}, kUsOnly}}};
  RestoreRequest request_;
};

TEST_F(RestorePlanTest, TheSameIdsTakeRowsAtAnyEpoch) {
  for (const std::uint64_t epoch : {1U, 7U, 1'001'800U}) {
    target_.epoch = {epoch};
    EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2 here:3>3");
  }
  EXPECT_TRUE(Plan()->Keeps(kUsOnly, {3}));
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {3}));
  EXPECT_FALSE(Plan()->Covers(kEuOnly));
}

TEST_F(RestorePlanTest, RowsThatMergeAreNotRestoredIntoAHomeOrFromOne) {
  target_.placements[1].home = kUs;
  EXPECT_THAT(Why(Plan()), HasSubstr("namespace here is in a home here"));
  EXPECT_THAT(Why(PlanOne("here")), HasSubstr("unlike the saved one"));
  request_.without = {"here"};
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2");
  request_.without.clear();
  saved_.topology = target_;
  saved_.filled.erase({3});
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2");
  EXPECT_THAT(Why(PlanOne("here")), HasSubstr("this backup holds nothing"));
}

TEST_F(RestorePlanTest, TheSnapshotOfAHomeGoesIntoOneHomeByName) {
  target_.placements[0].home = target_.placements[1].home = kUs;
  target_.placements[0].restricted = target_.placements[1].restricted = false;
  saved_.topology = target_;
  HomeRestoreRequest request{kEverywhere, {{1}}};
  const auto plan = [&] {
    const auto matches = PlanHomeRestore(saved_, target_, request);
    std::string text = matches ? "" : matches.error().message;
    for (std::size_t i = 0; matches && i < matches->size(); ++i) {
      text += (*matches)[i].saved.name + '>' + std::to_string((*matches)[i].target.id.value) + ' ';
    }
    return text;
  };
  SwapTwoNames();
  EXPECT_EQ(plan(), "default>2 fast>1 ");
  target_.namespaces[0].placement = kUsOnly;
  EXPECT_EQ(plan(), "default>2 ") << "a database without keys need not have a place";
  request.filled.insert({2});
  EXPECT_THAT(plan(), HasSubstr("several homes"));
  request.only = "fast";
  EXPECT_EQ(plan(), "fast>1 ");
  request.only.clear();
  target_.placements[1].home = {};
  EXPECT_THAT(plan(), HasSubstr("is not in a home here"));
  request.without = {"fast"};
  EXPECT_EQ(plan(), "default>2 ");
}

TEST_F(RestorePlanTest, OtherIdsAreWrittenByNameIfEveryRegionAnswers) {
  SwapTwoNames();
  EXPECT_EQ(Matches(Plan()), "writes default:1>2 fast:2>1 here:3>3");
  request_.all_regions_answer = false;
  EXPECT_THAT(Why(Plan()), HasSubstr("every region to answer"));
}

TEST_F(RestorePlanTest, RowsNeedTheirPartitionsPlacementPolicyAndRegions) {
  const auto expect_writes_after = [&](const auto& change) {
    target_ = ThreeRegions();
    change();
    EXPECT_EQ(Matches(Plan()), "writes default:1>1 fast:2>2 here:3>3");
  };
  expect_writes_after([&] { target_.partition_bits = 5; });
  expect_writes_after([&] { target_.namespaces[2].placement = kEverywhere; });
  expect_writes_after([&] { target_.namespaces[0].policy = topology::Policy::kLww; });
  expect_writes_after([&] {
    target_.regions.pop_back();
    target_.placements[0].replicas.erase(kAp);
  });
}

TEST_F(RestorePlanTest, ANamespaceThatWasMadeAnewIsNotWrittenOver) {
  target_.epoch = {3};
  target_.namespaces[1].id = {9};
  EXPECT_THAT(Why(Plan()), HasSubstr("namespace fast is not the one that was saved"));
  request_.without = {"fast"};
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 here:3>3");
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {2}));
  EXPECT_EQ(Matches(PlanOne("fast")), "writes fast:2>9");
}

TEST_F(RestorePlanTest, ValuesWithoutAPlaceMustBeLeftOutByName) {
  request_.region = "eu-west";
  target_.namespaces[1].name = "other";
  EXPECT_THAT(Why(Plan()), HasSubstr("eu-west does not hold namespace here"));
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace 'fast'"));
  request_.without = {"here", "fast"};
  EXPECT_EQ(Matches(Plan()), "writes default:1>1") << "`other` has the id of `fast`";
  target_.namespaces.erase(target_.namespaces.begin() + 1);
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 there:4>4");
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {2})) << "the id may be given to another one";
  request_.without.insert("default");
  EXPECT_THAT(Why(Plan()), HasSubstr("are restored together"));
  request_.without = {"here", "fast", "typo"};
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace 'typo'"));
}

TEST_F(RestorePlanTest, ARenamedNamespaceIsRestoredOnlyWhenTheOperatorSaysSo) {
  target_.epoch = {2};
  target_.namespaces[1].name = "quick";
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace 'fast'"));
  request_.without = {"fast"};
  EXPECT_THAT(Why(Plan()), HasSubstr("--renamed fast=quick")) << "its rows would count as deleted";
  request_.without.clear();
  for (const char* const wrong : {"fast", "fast=", "typo=quick", "fast=here"}) {
    SavedRegion copy = saved_;
    EXPECT_FALSE(RenameSaved(copy, {wrong})) << wrong;
  }
  ASSERT_TRUE(RenameSaved(saved_, {"fast=quick"}));
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 quick:2>2 here:3>3");
}

TEST_F(RestorePlanTest, ASingleNamespaceMayTakeThePlaceOfAnother) {
  SavedRegion copy = saved_;
  EXPECT_FALSE(RenameSaved(copy, {"fast=here"}, "fast"));
  copy = saved_;
  EXPECT_FALSE(RenameSaved(copy, {"fast=here", "default=here"}, "here"));
  ASSERT_TRUE(RenameSaved(saved_, {"fast=here"}, "here"));
  EXPECT_EQ(saved_.topology->FindNamespace("here")->id, NamespaceId{2});
}

TEST_F(RestorePlanTest, RowsOfARemovedNamespaceGoOnlyWhereItsIdHasItsName) {
  saved_.topology->retired = {saved_.topology->namespaces[1]};
  saved_.topology->namespaces.erase(saved_.topology->namespaces.begin() + 1);
  EXPECT_TRUE(Plan()->Keeps(kEverywhere, {2})) << "it has come back";
  target_.namespaces[1].name = "other";
  EXPECT_FALSE(Plan()->Keeps(kEverywhere, {2}));
  target_ = *saved_.topology;
  EXPECT_TRUE(Plan()->Keeps(kEverywhere, {2}));
}

TEST_F(RestorePlanTest, AnotherSystemTakesOnlyNamedNamespaces) {
  target_.system = "staging";
  target_.regions[0].name = "lab";
  EXPECT_THAT(Why(Plan()), HasSubstr("--namespace"));
  EXPECT_EQ(Matches(PlanOne("here")), "writes here:3>3");
  EXPECT_FALSE(PlanOne("here")->matches[0].has_same_ids);
  EXPECT_EQ(PlanOne("there")->region, kEu);
  EXPECT_THAT(Why(PlanOne("here", "eu-west")), HasSubstr("does not hold"));
  EXPECT_THAT(Why(PlanOne("typo")), HasSubstr("the backup has no namespace"));
}

TEST_F(RestorePlanTest, RestrictedRowsReachNoOtherRegion) {
  saved_.topology->placements[1].restricted = true;
  EXPECT_THAT(Why(Plan()), HasSubstr("was restricted")) << "others could pass them on";
  target_.placements[1].restricted = true;
  EXPECT_EQ(Why(Plan()), "");
  target_.placements[1].replicas.emplace(kEu, 3);
  EXPECT_THAT(Why(Plan()), HasSubstr("other than eu-west"));
  EXPECT_THAT(Why(PlanOne("here")), HasSubstr("other than eu-west"));
  target_.epoch = {2};
  EXPECT_EQ(Why(Plan()), "") << "the operator has widened it since";
  target_.system = "staging";
  EXPECT_THAT(Why(PlanOne("here")), HasSubstr("other than eu-west"));
}

TEST_F(RestorePlanTest, ABackupWithoutNamesGoesByIdOrByItsFile) {
  ForgetNames();
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2 here:3>3");
  target_.namespaces[2].placement = kEverywhere;
  EXPECT_THAT(Why(Plan()), HasSubstr("no namespace with id 3 in a placement with id 2"));
  target_.namespaces.erase(target_.namespaces.begin() + 2);
  request_.without = {"3"};
  EXPECT_EQ(Matches(Plan()), "rows default:1>1 fast:2>2");

  target_.system = "staging";
  SwapTwoNames();
  EXPECT_THAT(Why(PlanOne("fast")), HasSubstr("--saved-topology"));
  saved_.topology = ThreeRegions();
  EXPECT_EQ(Matches(PlanOne("fast")), "writes fast:2>1");
  saved_.topology->partition_bits = 5;
  EXPECT_THAT(Why(PlanOne("fast")), HasSubstr("describes another system"));
}

TEST_F(RestorePlanTest, FromNothingAFileGetsWhatOnlyTheSystemKnew) {
  topology::Topology& was = *saved_.topology;
  was.epoch = {1'001'801};
  was.decided_by = kEu;
  was.namespaces[3].file_id = std::exchange(was.namespaces[3].id, NamespaceId{900});
  was.retired = {{{5}, "gone", kEverywhere}};
  target_.epoch = {};
  EXPECT_EQ(Encode(TopologyFromNothing(target_, saved_)), Encode(was));

  target_.regions[0].nodes.pop_back();
  EXPECT_EQ(TopologyFromNothing(target_, saved_).epoch, Epoch{1}) << "it was never applied";
  EXPECT_NE(TopologyFromNothing(target_, saved_).FindNamespace(NamespaceId{900}), nullptr);
}

TEST_F(RestorePlanTest, ARegionThatWasGivingAPlacementUpIsRestoredWithIt) {
  saved_.topology->placements[0].leaving = kUs;
  target_.placements[0].replicas.erase(kUs);
  EXPECT_THAT(Why(Plan()), HasSubstr("--region"));
  target_ = TopologyFromNothing(target_, saved_);
  EXPECT_EQ(Encode(target_), Encode(*saved_.topology));
  EXPECT_EQ(Why(Plan()), "");
}

}  // namespace
}  // namespace meridian::api
