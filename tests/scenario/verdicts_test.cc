// What operators and load balancers are told about a region, in the situations that mislead.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "api/cut_off.h"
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
      ReadClocks(gateway, survey.regions[gateway.region].clocks);
      const api::ClientAnswer answer = s_.Ask(gateway, api::GetEvidence{});
      survey.regions[gateway.region].told.push_back(*api::DecodeEvidence(answer.values.at(0)));
    }
    s_.RunFor(milliseconds(300));
    survey.ended_at = s_.now() - began;
    return survey;
  }
  nlohmann::json StatusPageOf(ProcessId gateway) {
    return nlohmann::json::parse(s_.Ask(gateway, api::GetStatus{}).values.at(0));
  }
  // The observer's own clock is far from all of them, which must not matter.
  void ReadClocks(ProcessId gateway, std::vector<api::ClockReading>& clocks) {
    const WallTime asked(s_.now().time_since_epoch());
    const nlohmann::json status = StatusPageOf(gateway);
    const api::ClockOffset own =
        api::OffsetOfClock(status["clock"]["now_ms"], asked, WallTime(s_.now().time_since_epoch()));
    clocks.push_back({status["name"], gateway.region, own});
    for (const auto& [node, told] : status["clock"]["nodes"].items()) {
      const api::ClockOffset offset{milliseconds(told["ahead_at_least_ms"].get<std::int64_t>()),
                                    milliseconds(told["ahead_at_most_ms"].get<std::int64_t>())};
      clocks.push_back({node, gateway.region, own + offset});
    }
  }
  void StepClocksOf(std::uint16_t region, Duration step) {
    for (const std::uint32_t node : {1U, 2U, 3U}) s_.StepClock(Scenario::Node(region, node), step);
    for (const std::uint32_t one : {1U, 2U}) s_.StepClock(Scenario::Gateway(region, one), step);
  }
  std::int64_t LeadOfThirdMs() {
    return StatusPageOf(Scenario::Gateway(1))["clock"]["regions"].at("r3").value(
        "ahead_at_least_ms", 0);
  }

  api::RegionStanding StandingOf(std::uint16_t region) {
    if (!s_.cluster().IsUp(Scenario::Node(region, 1))) return api::RegionStanding::kNotReady;
    const api::ClientAnswer answer = Ready(region);
    return answer.status == Status::kOk ? api::StandingIn(answer.values.at(0))
                                        : api::RegionStanding::kNotReady;
  }
  std::vector<std::string> UnheardBy(std::uint16_t region) {
    if (StandingOf(region) != api::RegionStanding::kIsolated) return {};
    return nlohmann::json::parse(Ready(region).values.at(0))
        .value("unheard_by", std::vector<std::string>());
  }
  // Drives the watch of each region, and returns those that call themselves cut off in the end.
  std::vector<int> CutOffAfter(int beats) {
    std::vector<int> cut_off;
    for (int beat = 0; beat < beats; ++beat) {
      s_.RunFor(api::CutOffWatch::kBeat);
      cut_off.clear();
      for (std::uint16_t region = 1; region <= 3; ++region) {
        api::CutOffWatch& watch = watches_[region];
        const api::RegionStanding own = StandingOf(region);
        for (const auto& question : watch.Beat(
                 s_.now(), own, api::WitnessesFor(s_.topology(), {region}), UnheardBy(region))) {
          const RegionId asked = s_.topology().FindRegion(question.region)->id;
          if (s_.cluster().IsUp(Scenario::Node(asked.value, 1)) && region != mute_region_)
            watch.OnAnswer(question, StandingOf(asked.value));
        }
        if (!watch.WhyCutOff(s_.now()).empty()) cut_off.push_back(region);
      }
      EXPECT_LT(cut_off.size(), 2U);
    }
    return cut_off;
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
  std::uint16_t mute_region_ = 0;  // Its nodes can ask no other region.
  std::map<std::uint16_t, api::CutOffWatch> watches_;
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

TEST_F(VerdictsTest, ACutOffRegionLearnsSoUntilItIsTheSurvivor) {
  IsolateThird();
  EXPECT_THAT(CutOffAfter(10), testing::ElementsAre(3));
  s_.Heal();
  EXPECT_THAT(CutOffAfter(4), testing::IsEmpty());
  IsolateThird();
  EXPECT_THAT(CutOffAfter(10), testing::ElementsAre(3));
  Switch(1, false);
  Switch(2, false);
  EXPECT_THAT(CutOffAfter(6), testing::IsEmpty());
  EXPECT_EQ(Ready(3).status, Status::kOk);
}

TEST_F(VerdictsTest, ARegionThatIsCutOffOneWayLearnsSo) {
  for (const bool is_mute : {true, false}) {
    mute_region_ = is_mute ? 3 : 0;
    for (const ProcessId own : s_.cluster().gateways()) {
      for (const ProcessId other : s_.cluster().gateways()) {
        if (own.region == RegionId{3} && other.region != own.region)
          s_.Cut(is_mute ? own : other, is_mute ? other : own);
      }
    }
    EXPECT_THAT(CutOffAfter(10), testing::ElementsAre(3)) << is_mute;
    s_.Heal();
    EXPECT_THAT(CutOffAfter(4), testing::IsEmpty()) << is_mute;
  }
}

TEST_F(VerdictsTest, NoRegionIsCutOffOnceAllAreApart) {
  IsolateThird();
  EXPECT_THAT(CutOffAfter(10), testing::ElementsAre(3));
  s_.CutRegions(1, 2);
  EXPECT_THAT(CutOffAfter(10), testing::IsEmpty());
}

TEST_F(VerdictsTest, TheLossOfACutOffRegionThatDiedIsOnlyALowerBound) {
  Load(3);
  s_.RunFor(seconds(3));
  IsolateThird();
  s_.RunFor(seconds(10));
  Switch(3, false);
  const api::Inquiry inquiry = Inquire(Question::kFitForClients, 3);
  EXPECT_LT(inquiry.survey().RemainsIn({1}, {3}).mutations, 100U) << "About 200 are lost.";
  EXPECT_TRUE(inquiry.Judge().is_missing_partial);
}

TEST_F(VerdictsTest, ARegionWhoseClocksAreAnHourAheadIsNotSafe) {
  StepClocksOf(3, std::chrono::hours(1));
  s_.RunFor(seconds(3));
  const api::Verdict verdict = Inquire(Question::kFitForClients, 3).Judge();
  EXPECT_EQ(verdict.safety, Safety::kUnsafe);
  EXPECT_THAT(verdict.reasons, Contains(HasSubstr("clocks of r3 are at least 3599.9 s ahead")));
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 1), Safety::kSafe);
  EXPECT_THAT(LeadOfThirdMs(), testing::AllOf(testing::Gt(3'597'000), testing::Le(3'600'000)));
  Switch(2, false);
  EXPECT_NE(SafetyOf(Question::kFitToDrain, 1), Safety::kSafe);
  EXPECT_EQ(SafetyOf(Question::kFitToDrain, 3), Safety::kSafe);
  Switch(2, true);
  StepClocksOf(3, -std::chrono::hours(1));
  s_.RunFor(seconds(10));
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 3), Safety::kSafe);
  EXPECT_EQ(LeadOfThirdMs(), 0);
}

TEST_F(VerdictsTest, OneWrongClockCountsAgainstARegionOnlyWhileAnotherIsBetter) {
  s_.StepClock(Scenario::Node(1, 2), -seconds(30));
  s_.RunFor(seconds(2));
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 1), Safety::kUnsafe);
  s_.StepClock(Scenario::Node(2, 2), seconds(30));
  s_.StepClock(Scenario::Node(3, 2), seconds(90));
  s_.RunFor(seconds(2));
  const api::Verdict verdict = Inquire(Question::kFitForClients, 1).Judge();
  EXPECT_EQ(verdict.safety, Safety::kSafe);
  EXPECT_THAT(verdict.reasons, Contains(HasSubstr("in r1 is at least 29.9 s behind")));
}

TEST_F(VerdictsTest, MessagesThatAreHeldUpAreNoSkew) {
  const std::pair<ProcessId, ProcessId> ways[] = {{Scenario::Gateway(3), Scenario::Gateway(1)},
                                                  {Scenario::Node(1, 1), Scenario::Gateway(1)},
                                                  {Scenario::Gateway(1), Scenario::Node(1, 2)}};
  for (const auto& [from, to] : ways) s_.Hold(from, to);
  s_.RunFor(seconds(20));
  for (const auto& [from, to] : ways) s_.Release(from, to);
  for (int look = 0; look < 10; ++look) {
    EXPECT_EQ(LeadOfThirdMs(), 0);
    EXPECT_THAT(Survey(s_.now()).Clocks().Findings(s_.topology()), testing::IsEmpty());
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

TEST_F(VerdictsTest, ARegionOnLowDisksIsUnsafeForAsLongAsItsHealthCheckFails) {
  const auto set_room = [&](std::uint16_t region, DiskRoom room) {
    for (const std::uint32_t node : {1U, 2U, 3U}) s_.SetRoom(Scenario::Node(region, node), room);
    s_.RunFor(seconds(6));
  };
  set_room(1, DiskRoom::kLow);
  EXPECT_EQ(Ready(1).status, Status::kUnavailable);
  const api::Verdict verdict = Inquire(Question::kFitForClients, 1).Judge();
  EXPECT_EQ(verdict.safety, Safety::kUnsafe);
  EXPECT_THAT(verdict.reasons, Contains(HasSubstr("The disks of r1")));
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 2), Safety::kSafe);

  set_room(2, DiskRoom::kLow);
  set_room(3, DiskRoom::kLow);
  EXPECT_EQ(Ready(1).status, Status::kOk);
  EXPECT_EQ(SafetyOf(Question::kFitForClients, 1), Safety::kSafe);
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
