// What operators and load balancers are told about a region, in the situations that mislead.

#include <gmock/gmock.h>

#include "api/verdict.h"
#include "sim/scenario.h"
#include "topology/region_change.h"

namespace meridian::sim {
namespace {

using api::Question;
using api::Safety;
using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::Contains;
using testing::HasSubstr;

class VerdictsTest : public testing::Test {
 protected:
  VerdictsTest() : s_({3, 1, 2, 3, 4}) { s_.RunFor(seconds(3)); }

  // Comparisons are taken as clean, so that the dots alone must tell.
  api::Inquiry Inquire(Question question, std::uint16_t region) {
    api::Inquiry inquiry(question, s_.cluster().ring({region}).topology(), {region}, seconds(8));
    const Instant began = s_.now();
    using Kind = api::Inquiry::Step::Kind;
    for (auto step = inquiry.Next(); step.kind != Kind::kDone; step = inquiry.Next()) {
      step.kind == Kind::kCompare ? inquiry.Add(step.with, {true, true})
                                  : inquiry.Add(Survey(began));
    }
    return inquiry;
  }
  api::Survey Survey(Instant began) {
    api::Survey survey{s_.now() - began};
    for (const ProcessId gateway : s_.cluster().gateways()) {
      if (!s_.cluster().IsUp(gateway)) continue;
      const api::ClientAnswer answer = s_.Ask(gateway, api::GetEvidence{});
      survey.regions[gateway.region].told.push_back(*api::DecodeEvidence(answer.values.at(0)));
    }
    s_.RunFor(milliseconds(300));
    survey.ended_at = s_.now() - began;
    return survey;
  }
  Safety SafetyOf(Question question, std::uint16_t region) {
    return Inquire(question, region).Judge().safety;
  }
  api::ClientAnswer Ready(std::uint16_t region) {
    return s_.Ask(Scenario::Node(region, 1), api::GetRegionReadiness{});
  }

  void Switch(std::uint16_t region, bool on, bool with_gateways = true) {
    std::vector<ProcessId> all{Scenario::Node(region, 1), Scenario::Node(region, 2),
                               Scenario::Node(region, 3)};
    if (with_gateways)
      all.insert(all.end(), {Scenario::Gateway(region, 1), Scenario::Gateway(region, 2)});
    for (const ProcessId process : all) on ? s_.Restart(process) : s_.Crash(process);
  }
  void IsolateThird() {
    s_.CutRegions(1, 3);
    s_.CutRegions(2, 3);
  }
  // Twenty writes a second, until the test ends.
  void Load(std::uint16_t region, std::size_t bytes = 1) {
    s_.BeginPut(Scenario::Node(region, 2), "load" + std::to_string(++writes_), Bytes(bytes, 'v'));
    s_.cluster().queue().After(milliseconds(50), [=, this] { Load(region, bytes); });
  }

  Scenario s_;
  int writes_ = 0;
};

TEST_F(VerdictsTest, ARegionIsSafeUnderLoadWithANodeAndAGatewayDown) {
  Load(1);
  s_.Crash(Scenario::Node(1, 3));
  s_.Crash(Scenario::Node(3, 3));
  s_.Crash(Scenario::Gateway(3, 2));
  const api::Inquiry inquiry = Inquire(Question::kFitForClients, 3);
  EXPECT_EQ(inquiry.Judge().safety, Safety::kSafe);
  const auto loss = inquiry.survey().LossOf(inquiry.topology(), {3});
  ASSERT_TRUE(loss);
  EXPECT_LT(loss->window, seconds(6));
}

TEST_F(VerdictsTest, ARegionThatReturnsInIsolationIsNeitherSafeNorReady) {
  Switch(3, false);
  IsolateThird();
  for (int i = 0; i < 5; ++i) s_.Put(Scenario::Node(1, 1), "key" + std::to_string(i), "v");
  Switch(3, true);
  s_.RunFor(seconds(60));
  EXPECT_EQ(Ready(3).status, Status::kUnavailable);
  EXPECT_THAT(Inquire(Question::kFitForClients, 3).Judge().reasons,
              Contains(HasSubstr("lacks 5 ")));
  s_.Ask(Scenario::Gateway(3), api::AdmitClients{});
  s_.RunFor(seconds(2));
  EXPECT_THAT(Ready(3).values, Contains(HasSubstr("isolated")));
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 3), Safety::kUnsafe) << "An order is no evidence.";
  s_.Heal();
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 3), Safety::kSafe);
}

TEST_F(VerdictsTest, GatewaysThatOutliveTheirNodesDoNotVouchForThem) {
  Switch(3, false, false);
  s_.RunFor(seconds(10));
  EXPECT_NE(SafetyOf(Question::kFitForClients, 3), Safety::kSafe);
  IsolateThird();
  s_.RunFor(seconds(2));
  Switch(3, true, false);
  s_.RunFor(seconds(40));
  EXPECT_EQ(Ready(3).status, Status::kUnavailable);
}

TEST_F(VerdictsTest, RegionsThatRestartTogetherCatchUpWithEachOther) {
  for (const int region : {1, 2, 3}) Switch(static_cast<std::uint16_t>(region), false);
  Switch(2, true);
  Switch(3, true);
  s_.RunFor(seconds(30));
  EXPECT_EQ(Ready(2).status, Status::kOk);
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 2), Safety::kUnknown) << "r1 may hold more.";
}

TEST_F(VerdictsTest, ARegionThatIsCutOffStaysReadyAndItsLossIsBounded) {
  Load(3);
  IsolateThird();
  s_.RunFor(seconds(20));
  EXPECT_THAT(Ready(3).values, Contains(HasSubstr("isolated")));
  for (const bool loses_a_gateway : {false, true}) {
    if (loses_a_gateway) s_.Crash(Scenario::Gateway(3, 1));
    s_.RunFor(seconds(5));
    const auto loss = Survey(s_.now()).LossOf(s_.topology(), {3});
    ASSERT_TRUE(loss);
    EXPECT_GE(loss->window, milliseconds(50) * (writes_ - 8));
    EXPECT_LE(loss->window, milliseconds(50) * writes_ + seconds(3));
  }
}

TEST_F(VerdictsTest, ALaggingRegionYieldsOnlyToABetterOne) {
  s_.cluster().Delay("held up", s_.now() + seconds(600));
  s_.Put(Scenario::Node(1, 1), "key", "held up");
  s_.RunFor(seconds(15));
  const api::GetRegionReadinessWithin within{5000};
  EXPECT_EQ(s_.Ask(Scenario::Node(2, 1), within).status, Status::kUnavailable);
  EXPECT_EQ(s_.Ask(Scenario::Node(1, 1), within).status, Status::kOk);
  EXPECT_THAT(Ready(2).values, Contains(HasSubstr(R"("lag_seconds":1)")));
  s_.Put(Scenario::Node(2, 1), "other", "held up");
  s_.RunFor(seconds(15));
  for (const int region : {1, 2, 3}) {
    EXPECT_EQ(s_.Ask(Scenario::Node(static_cast<std::uint16_t>(region), 1), within).status,
              Status::kOk);
  }
}

TEST_F(VerdictsTest, ARegionLagsBehindOneThatRunsAndMayNotBeRelayed) {
  topology::Topology next = s_.topology();
  next.epoch = {2};
  next.placements[1].restricted = true;  // It is held by r1 and r2.
  ASSERT_EQ(s_.Apply(Scenario::Node(1, 1), next).status, Status::kOk);
  s_.RunFor(seconds(20));
  s_.CutRegions(1, 2);
  s_.RunFor(seconds(15));
  for (const std::uint16_t region : {std::uint16_t{1}, std::uint16_t{2}}) {
    // The third region lacks the placement, so it is no better place for these clients.
    EXPECT_THAT(s_.Ask(Scenario::Node(region, 1), api::GetRegionReadinessWithin{3000}).values,
                Contains(testing::ContainsRegex(R"("lag_seconds":1[0-9]\.)")));
  }
}

TEST_F(VerdictsTest, TheSurvivorsOfARegionDoNotYieldToEachOther) {
  Load(1);
  s_.RunFor(seconds(2));
  Switch(3, false);
  for (int look = 0; look < 100; ++look) {
    s_.RunFor(milliseconds(100));
    for (const std::uint16_t region : {std::uint16_t{1}, std::uint16_t{2}}) {
      ASSERT_EQ(s_.Ask(Scenario::Node(region, 1), api::GetRegionReadinessWithin{2000}).status,
                Status::kOk)
          << look;
    }
  }
}

TEST_F(VerdictsTest, ARegionIsFitToStopOnlyOnceItsClientsHaveLeft) {
  Load(1);
  EXPECT_EQ(SafetyOf(Question::kFitToStop, 3), Safety::kSafe);
  EXPECT_NE(SafetyOf(Question::kFitToStop, 1), Safety::kSafe);
}

TEST_F(VerdictsTest, TheLastServingRegionIsNotFitToDrain) {
  Switch(3, false);
  EXPECT_EQ(SafetyOf(Question::kFitToDrain, 1), Safety::kSafe);
  const auto next = WithState(s_.topology(), "r2", topology::RegionState::kDrained);
  ASSERT_EQ(s_.Apply(Scenario::Node(1, 1), *next).status, Status::kOk);
  s_.RunFor(seconds(1));
  EXPECT_EQ(SafetyOf(Question::kFitToDrain, 1), Safety::kUnknown);
}

TEST_F(VerdictsTest, ARegionHasLeftUnderLoadAndOnlyWhileTheOthersConfirmIt) {
  Load(1);
  Load(2);
  s_.Put(Scenario::Node(3, 1), "own", "v");
  ASSERT_EQ(s_.Apply(Scenario::Node(1, 1), *WithoutRegion(s_.topology(), "r3", false)).status,
            Status::kOk);
  s_.RunFor(seconds(10));
  const wan::RegionLifeFigures& life = s_.cluster().gateway(Scenario::Gateway(3)).life();
  ASSERT_EQ(life.phase, wan::RegionPhase::kLeaving);
  EXPECT_TRUE(life.IsDone());
  Switch(2, false);
  s_.RunFor(seconds(10));
  EXPECT_FALSE(life.IsDone());
}

TEST_F(VerdictsTest, ANodeThatIsCutOffOrFullSendsItsClientsToItsPeers) {
  const auto ready = [&](std::uint32_t node) {
    return s_.Ask(Scenario::Node(1, node), api::GetNodeReadiness{}).status == Status::kOk;
  };
  s_.SetRoom(Scenario::Node(1, 2), DiskRoom::kLow);
  for (const std::uint32_t other : {1U, 2U}) {
    s_.Cut(Scenario::Node(1, 3), Scenario::Node(1, other));
    s_.Cut(Scenario::Node(1, other), Scenario::Node(1, 3));
  }
  s_.RunFor(seconds(15));
  EXPECT_TRUE(ready(1));
  EXPECT_FALSE(ready(2));
  EXPECT_FALSE(ready(3));
}

}  // namespace
}  // namespace meridian::sim
