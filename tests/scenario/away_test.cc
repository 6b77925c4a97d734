// A region is out of reach for so long that the others collect without it, and then it returns.

#include "support/changing_ring.h"
#include "topology/region_change.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class AwayTest : public ChangingRing {
 protected:
  AwayTest() : ChangingRing({3, 1, 1, 3, 4}) {
    EXPECT_EQ(s.Put(kHere, "deleted", "old").status, Status::kOk);
    EXPECT_EQ(s.RunUntilQuiet(), "");
    s.CutRegions(1, 3);
    s.CutRegions(2, 3);
  }

  const topology::Topology& InForce() { return s.cluster().ring({1}).topology(); }
  void CallAway(const std::string& name = "r3") { Change(*WithAway(InForce(), name, true)); }
  void UseUpABudget() {
    topology::Topology next = InForce();
    ++next.epoch.value;
    next.limits.held_bytes = 2000;
    Change(next);
    for (int i = 0; i < 10; ++i) Put(1, 0, "v" + std::to_string(i));
    s.RunFor(seconds(20));
    EXPECT_FALSE(InForce().IsAway({3})) << "the budget is not used up";
    for (int i = 10; i < 100; ++i) Put(1, 0, "v" + std::to_string(i));
    s.RunFor(seconds(20));
  }
  void DeleteAndCollect() {
    ASSERT_EQ(s.Delete(kHere, "deleted").status, Status::kOk);
    s.RunFor(seconds(30));
    ASSERT_FALSE(s.Stored(kHere, "deleted"));
  }
  void Return() {
    s.Crash(Scenario::Gateway(1));  // it still has the tombstone in its queue
    s.Restart(Scenario::Gateway(1));
    s.Heal();
    s.RunFor(seconds(30));
    EXPECT_EQ(s.RunUntilQuiet(), "");
    for (const auto& region : InForce().regions) EXPECT_FALSE(region.away) << region.name;
    EXPECT_EQ(s.Violated(), "");
  }
  void ExpectNoDiskHasIt() {
    for (const ProcessId node : s.cluster().nodes()) {
      EXPECT_FALSE(s.Stored(node, "deleted")) << ToString(node);
    }
  }

  const ProcessId kHere = Scenario::Node(1, 1);
  const ProcessId kThere = Scenario::Node(3, 1);
};

TEST_F(AwayTest, AfterAMonthItBringsItsOwnWritesAndNothingThatWasDeleted) {
  CallAway();
  ASSERT_EQ(s.Put(kThere, "own", "only there").status, Status::kOk);
  for (const ProcessId node : s.cluster().nodes()) s.StepClock(node, std::chrono::days(30));
  DeleteAndCollect();
  Return();
  ExpectNoDiskHasIt();
  EXPECT_THAT(s.Get(kHere, "own").values, ElementsAre("only there"));
}

TEST_F(AwayTest, AWriteBesideTheDeletedValueSurvivesAlone) {
  CallAway();
  ASSERT_EQ(s.Put(kThere, "deleted", "beside").status, Status::kOk);
  DeleteAndCollect();
  Return();
  EXPECT_THAT(s.Get(kThere, "deleted").values, ElementsAre("beside"));
}

TEST_F(AwayTest, ItStaysAwayUntilItsLastNodeHasCaughtUp) {
  CallAway();
  s.Crash(kThere);
  DeleteAndCollect();
  s.Heal();
  s.RunFor(seconds(30));
  EXPECT_TRUE(InForce().IsAway({3}));
  EXPECT_EQ(s.Get(Scenario::Node(3, 2), "deleted").status, Status::kNotFound);
  EXPECT_THAT(s.Ask(Scenario::Node(3, 2), api::GetRegionReadiness{}).message, HasSubstr("away"));
  s.Restart(kThere);
  Return();
  ExpectNoDiskHasIt();
}

TEST_F(AwayTest, TwoRegionsReturnAtOnce) {
  s.CutRegions(1, 2);
  CallAway();
  CallAway("r2");
  DeleteAndCollect();
  Return();
  ExpectNoDiskHasIt();
}

TEST_F(AwayTest, TheBudgetCallsItAway) {
  UseUpABudget();
  EXPECT_TRUE(InForce().IsAway({3}));
  EXPECT_THAT(s.Status(kHere), HasSubstr(R"("held_log_rows":0)"));
  Return();
  EXPECT_THAT(s.Get(kThere, Key(0)).values, ElementsAre("v99"));
}

TEST_F(AwayTest, ARegionThatIsCutOffItselfCallsNobodyAway) {
  s.CutRegions(1, 2);
  UseUpABudget();
  EXPECT_FALSE(InForce().IsAway({2}) || InForce().IsAway({3}));
}

TEST_F(AwayTest, NobodyReadsItAtEachQuorumOrCallsItBack) {
  CallAway();
  EXPECT_THAT(s.Get(kHere, "deleted", {.level = api::Level::kEachQuorum}).message,
              HasSubstr("r3 is away"));
  EXPECT_THAT(s.Apply(kHere, *WithAway(InForce(), "r3", false)).message, HasSubstr("by itself"));
}

TEST_F(AwayTest, ANewRegionLikeItIsNotAway) {
  CallAway();
  EXPECT_FALSE(WithRegion(InForce(), {"new", "r3", {}})->regions.back().away);
}

// Each side of a split has given the other up.
TEST_F(AwayTest, ARemovedRegionIsRescuedThoughItHadCollectedWithoutTheOther) {
  CallAway();
  ASSERT_EQ(s.Put(kHere, "own", "only here").status, Status::kOk);
  DeleteAndCollect();
  s.CutRegions(1, 2);
  topology::Topology next = s.topology();
  next.epoch = topology::TakeOverEpoch(next.epoch, {3});
  next.decided_by = {3};
  ASSERT_EQ(s.Apply(kThere, next).status, Status::kOk);
  ASSERT_EQ(s.Apply(kThere, *WithoutRegion(next, "r1", true)).status, Status::kOk);
  s.Crash(Scenario::Gateway(1));
  s.Crash(Scenario::Gateway(2));
  s.Restart(Scenario::Gateway(1));
  s.Heal();
  s.RunFor(seconds(10));
  ASSERT_EQ(s.Ask(Scenario::Gateway(1), api::RescueRegion{}).status, Status::kOk);
  s.RunFor(seconds(30));
  EXPECT_THAT(s.Get(kThere, "own").values, ElementsAre("only here"));
  EXPECT_EQ(s.Get(kThere, "deleted").status, Status::kNotFound);
}

}  // namespace
}  // namespace meridian::sim
