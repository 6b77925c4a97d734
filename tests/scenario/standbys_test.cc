// Written schedules for a home with standbys, on whole nodes and gateways. It begins in region 1.

#include <gmock/gmock.h>

#include <set>

#include "api/admin_event.h"
#include "api/home_report.h"
#include "sim/checkers/region_checker.h"
#include "sim/homes/home_census.h"
#include "support/standby_schedule.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using topology::Survives;

TEST(StandbysTest, AHomeFailsOverByItselfAndItsRegionReturnsAsAStandby) {
  for (const bool is_wiped : {false, true}) {
    StandbySchedule h;
    h.CountFrom(h.In(2));
    h.CountSomeMore();
    const homelog::CopyId before = h.StateOf(1).id;
    h.Kill(1);
    h.CountSomeMore();
    EXPECT_LT(h.longest_wait, seconds(10));
    h.Revive(1, is_wiped);
    h.s.RunFor(seconds(5));
    h.StopCounting();
    EXPECT_NE(h.Home(), 1);
    EXPECT_EQ(h.StateOf(1).id != before, is_wiped);
  }
}

TEST(StandbysTest, ClientsThatRetryAtEveryNodeDoNotHoldUpTheElection) {
  StandbySchedule h;
  h.Kill(1);
  const Instant killed = h.s.now();
  std::vector<HomeClients::Sent> all;
  for (const ProcessId node : h.s.cluster().nodes()) {
    if (node.region != RegionId{1}) all.push_back(h.Begin(node, {{"INCR", "n"}}));
  }
  for (const HomeClients::Sent& sent : all) h.Await(sent);
  EXPECT_LT(h.s.now() - killed, seconds(10));
  EXPECT_EQ(h.Say(h.In(2), {"GET", "n"}), "6");
}

TEST(StandbysTest, AHomeWhoseMachinesWentBackUnnoticedStopsInsteadOfDiverging) {
  StandbySchedule h(Survives::kNode, 2);
  for (std::size_t i = 0; i < 3; ++i) h.s.BackUp(h.Replica(1, i));
  EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "forgotten"}), "OK");
  h.AwaitWhole();
  h.Isolate(1);
  h.Kill(1);
  for (std::size_t i = 0; i < 3; ++i) h.s.RestoreDisk(h.Replica(1, i));
  h.Revive(1);
  h.s.RunFor(seconds(2));
  for (int i = 1; i <= 10; ++i) ASSERT_EQ(h.Say(h.In(1), {"INCR", "n"}), std::to_string(i));
  ASSERT_GT(h.StateOf(1).last.at.index, h.StateOf(2).last.at.index);
  h.s.Heal();
  h.AwaitThat([&] { return h.StateOf(1).condition == homelog::Condition::kDoubtful; });
  h.s.RunFor(seconds(2));
  EXPECT_EQ(h.Order(2, api::HomeOrder::kForce).status, api::Status::kOk);
  h.AwaitWhole();
  EXPECT_EQ(h.Say(h.In(1), {"GET", "k"}), "forgotten");
}

// A home that has restarted does not know that it has served, so it begins no log by itself.
void ForceALogOutOfNothing(bool restarts_home) {
  StandbySchedule h(Survives::kUnset);
  EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "all there is"}), "OK");
  topology::Topology next = h.s.topology();
  ++next.epoch.value;
  AddStandbys(next, 2, Survives::kNode);
  // The regions hear of the epoch, and nothing of each other's copies.
  h.s.cluster().network().SetRewrite([](const Message& message) {
    return ThreeReplicas::Is<wan::RegionHomeLog>(message) ? wan::Pack(wan::RegionHomeLog{})
                                                          : message.body;
  });
  ASSERT_EQ(h.s.Apply(h.In(1), next).status, api::Status::kOk);
  if (restarts_home) {
    h.Kill(1);
    h.Revive(1, false);
  }
  h.AwaitThat([&] { return !ReplicasOfHome(h.s.cluster(), {2}).empty(); });
  h.s.RunFor(seconds(2));
  EXPECT_EQ(h.Order(2, api::HomeOrder::kForce).status, api::Status::kOk);
  h.Keep<wan::RegionHomeLog>();
  h.s.RunFor(seconds(5));
  EXPECT_EQ(h.Order(1, api::HomeOrder::kForce).status == api::Status::kOk, restarts_home);
  h.AwaitWhole();
  EXPECT_EQ(h.Say(h.In(2), {"GET", "k"}), "all there is");
}

TEST(StandbysTest, ALogThatWasForcedOutOfNothingErasesNoRows) {
  ForceALogOutOfNothing(true);
  ForceALogOutOfNothing(false);
}

TEST(StandbysTest, AHomeThatIsCutOffInEitherDirectionIsReplaced) {
  for (const bool is_mute : {false, true}) {
    StandbySchedule h;
    h.CountFrom(h.In(3));
    h.CountSomeMore();
    for (const ProcessId other : {Scenario::Gateway(2), Scenario::Gateway(3)}) {
      is_mute ? h.s.Cut(Scenario::Gateway(1), other) : h.s.Cut(other, Scenario::Gateway(1));
    }
    h.s.RunFor(seconds(1));
    h.CountSomeMore();
    EXPECT_NE(h.Home(), 1);
    EXPECT_LT(h.longest_wait, seconds(12));
    h.s.Heal();
    h.StopCounting();
  }
}

TEST(StandbysTest, NothingOfARequestIsSeenBeforeASecondRegionHasIt) {
  StandbySchedule h;
  const HomeClients::Sent worker = h.Begin(h.In(1), {{"BLPOP", "q", "0"}});
  h.s.RunFor(milliseconds(300));
  h.Isolate(1);
  const HomeClients::Sent push = h.Begin(h.In(1), {{"RPUSH", "q", "job"}});
  h.s.RunFor(milliseconds(50));
  const HomeClients::Sent read = h.Begin(h.In(1), {{"LLEN", "q"}});
  h.s.RunFor(seconds(9));
  for (const auto* const sent : {&worker, &push, &read}) EXPECT_TRUE(sent->replies->empty());
  EXPECT_EQ(h.Say(h.In(2), {"LLEN", "q"}), "0");
  h.s.Heal();
  EXPECT_EQ(h.Await(push), "1");
  EXPECT_EQ(h.Await(worker), "q job");
  h.AwaitWhole();
  EXPECT_EQ(h.StateOf(1).next_discard, 0U);
}

TEST(StandbysTest, RequestsOfOneBatchShareTheirMessages) {
  StandbySchedule h;
  EXPECT_EQ(h.Say(h.Replica(1), {"SET", "k", "first"}), "OK");
  h.Keep<wan::RegionHomeLog>();
  std::vector<HomeClients::Sent> all;
  all.reserve(100);
  for (int i = 0; i < 100; ++i) all.push_back(h.Begin(h.Replica(1), {{"INCR", "n"}}));
  for (const HomeClients::Sent& sent : all) h.Await(sent);
  EXPECT_EQ(h.Say(h.In(1), {"GET", "n"}), "100");
  EXPECT_LE(h.kept.size(), 30U);
}

TEST(StandbysTest, AMoveLosesAndRepeatsNothing) {
  for (const Survives survives : {Survives::kRegion, Survives::kNode}) {
    StandbySchedule h(survives, 2);
    h.CountFrom(h.In(3));
    h.CountSomeMore();
    EXPECT_THAT(h.Order(1, api::HomeOrder::kMove, "r3").message, testing::HasSubstr("no copy"));
    EXPECT_EQ(h.Order(1, api::HomeOrder::kMove, "r2").status, api::Status::kOk);
    h.AwaitThat([&] { return h.Home() == 2; });
    h.StopCounting();
    EXPECT_LT(h.longest_wait, seconds(1));
  }
}

TEST(StandbysTest, AnIsolatedHomeOfThreeUnderNodeStopsBeforeAnotherIsPromoted) {
  StandbySchedule h(Survives::kNode);
  h.Isolate(1);
  EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "lost"}), "OK");
  h.s.RunFor(seconds(5));
  const HomeClients::Sent late = h.Begin(h.In(1), {{"GET", "k"}});
  h.s.RunFor(seconds(5));
  EXPECT_EQ(h.Home(), 1);
  EXPECT_THAT(h.Order(2, api::HomeOrder::kForce).message, testing::HasSubstr("election"));
  EXPECT_EQ(h.Order(2, api::HomeOrder::kStand).status, api::Status::kOk);
  EXPECT_EQ(h.Say(h.In(3), {"SET", "k", "new"}), "OK");
  EXPECT_TRUE(late.replies->empty());
  h.s.Heal();
  EXPECT_EQ(h.Await(late), "new");
}

TEST(StandbysTest, OfTwoForcesThatDoNotKnowOfEachOtherTheLaterWins) {
  for (const auto& [first, second] : {std::pair<std::uint16_t, std::uint16_t>(1, 2), {2, 1}}) {
    StandbySchedule h(Survives::kRegion, 2);
    h.Isolate(1);
    for (const std::uint16_t region : {first, second}) {
      h.s.RunFor(seconds(7));
      ASSERT_EQ(h.Order(region, api::HomeOrder::kForce).status, api::Status::kOk);
      ASSERT_EQ(h.Say(h.In(region), {"SET", "forced", std::to_string(region)}), "OK");
    }
    h.s.Heal();
    h.AwaitWhole();
    EXPECT_EQ(h.Say(h.In(first), {"GET", "forced"}), std::to_string(second));
  }
}

TEST(StandbysTest, AForcedPromotionTellsItsLossAndTheOldHomeListsIt) {
  StandbySchedule h(Survives::kNode, 2);
  const auto clock_ms = [&] {
    return EpochMilliseconds(h.s.cluster().at(h.Replica(1)).Now().wall);
  };
  EXPECT_EQ(h.Say(h.In(1), {"RPUSH", "q", "kept"}), "1");
  const std::uint64_t kept_ms = clock_ms();
  EXPECT_THAT(h.Order(2, api::HomeOrder::kForce).message, testing::HasSubstr("r1 is its home"));
  h.s.RunFor(seconds(2));
  h.Isolate(1);
  const std::uint64_t lost_ms = clock_ms();
  EXPECT_EQ(h.Await(h.Begin(h.In(1), {{"RPUSH", "q", "lost"}, {"LLEN", "q"}})), "2");
  h.Kill(1);
  h.s.RunFor(seconds(4));
  const auto report = *Decode<api::HomeReport>(h.Order(2, api::HomeOrder::kForce).values.at(0));
  EXPECT_THAT(report.inherited_ms, testing::AllOf(testing::Ge(kept_ms), testing::Le(lost_ms)));
  EXPECT_EQ(h.Say(h.In(3), {"RPUSH", "q", "new"}), "2");
  h.s.Heal();
  h.Revive(1);
  h.AwaitWhole();
  EXPECT_EQ(h.Say(h.In(1), {"LRANGE", "q", "0", "-1"}), "kept new");
  const auto page =
      *Decode<api::DiscardedPage>(h.Order(1, api::HomeOrder::kDiscarded).values.at(1));
  ASSERT_EQ(page.writes.size(), 1U);
  EXPECT_THAT(page.writes[0].written.value().commands,
              testing::ElementsAre(RedisWords{"RPUSH", "q", "lost"}));
}

TEST(StandbysTest, ACopyIsGivenUpOnlyIfMostOfItsDisksAreLost) {
  for (const std::size_t lost : {1U, 2U}) {
    StandbySchedule h;
    h.CountFrom(h.In(2));
    h.CountSomeMore();
    const homelog::CopyId before = h.StateOf(1).id;
    for (std::size_t i = 0; i < lost; ++i) h.s.Crash(h.Replica(1, i));
    for (std::size_t i = 0; i < lost; ++i) h.s.LoseDisk(h.Replica(1, i));
    for (std::size_t i = 0; i < lost; ++i) h.s.Restart(h.Replica(1, i));
    h.s.RunFor(seconds(10));
    h.StopCounting();
    EXPECT_EQ(h.StateOf(1).id == before, lost == 1);
    EXPECT_EQ(h.Home() == 1, lost == 1);
  }
}

TEST(StandbysTest, OneLossEndsOneCopyHoweverLateANodeIsFilled) {
  for (const std::size_t late : {0U, 1U}) {
    StandbySchedule h;
    std::set<homelog::CopyId> ids = {h.StateOf(2).id};
    const auto watch = [&](Duration length) {
      for (const Instant end = h.s.now() + length; h.s.now() < end; h.s.RunFor(milliseconds(20)))
        ids.insert(StateOn(CopyOfHomeOn(h.s.cluster(), h.Replica(2, 2))).id);
    };
    for (std::size_t i = 0; i < 2; ++i) h.s.Crash(h.Replica(2, i));
    for (std::size_t i = 0; i < 2; ++i) h.s.LoseDisk(h.Replica(2, i));
    for (std::size_t i = 0; i < 2; ++i) h.s.Restart(h.Replica(2, i));
    const ProcessId node = h.Replica(2, late);
    while (!h.s.cluster().ring_node(node).replica().HasStarted()) h.s.RunFor(milliseconds(1));
    h.s.RunFor(milliseconds(2));
    h.s.SetRoom(node, DiskRoom::kNone);
    watch(seconds(8));
    h.s.SetRoom(node, DiskRoom::kPlenty);
    watch(seconds(8));
    h.AwaitWhole();
    EXPECT_EQ(ids.size(), 2U) << late;
  }
}

// The fellow may have settled since its question, on a doubt of this node's earlier start.
TEST(StandbysTest, ANodeWaitsAWhileForItsFellowsAnswerBeforeItDoubts) {
  StandbySchedule h;
  const homelog::CopyId before = h.StateOf(2).id;
  const ProcessId writer = std::min(h.Replica(2, 0), h.Replica(2, 1));
  const ProcessId fellow = std::max(h.Replica(2, 0), h.Replica(2, 1));
  bool was_asked = false;
  h.s.cluster().network().SetRewrite([&](const Message& message) {
    const auto call = UnpackIf<local::SuspicionCall>(message.body);
    if (!call || message.from != fellow || !call->is_answer) return message.body;
    was_asked = true;
    return local::Pack(local::SuspicionCall{.is_answer = true});
  });
  for (const ProcessId node : {writer, fellow}) h.s.Crash(node);
  for (const ProcessId node : {writer, fellow}) h.s.LoseDisk(node);
  for (const ProcessId node : {writer, fellow}) h.s.Restart(node);
  h.RunUntil([&] { return was_asked; });
  h.s.RunFor(milliseconds(1500));
  EXPECT_FALSE(IsDoubted(CopyOfHomeOn(h.s.cluster(), writer)));
  EXPECT_EQ(h.StateOf(2, 2).id, before);
  h.AwaitThat([&] { return h.StateOf(2, 2).id != before; });
  h.AwaitWhole();
}

TEST(StandbysTest, ANodeThatRestartsAfterItsDoubtStillTellsASlowFellow) {
  StandbySchedule h;
  const homelog::CopyId before = h.StateOf(2).id;
  const ProcessId writer = std::min(h.Replica(2, 0), h.Replica(2, 1));
  const ProcessId fellow = std::max(h.Replica(2, 0), h.Replica(2, 1));
  bool is_slow = true;
  h.s.cluster().network().SetRewrite([&](const Message& message) {
    const auto call = UnpackIf<local::SuspicionCall>(message.body);
    if (!is_slow || !call || message.to != fellow || !call->doubt) return message.body;
    return local::Pack(local::SuspicionCall{.is_answer = true});
  });
  for (const ProcessId node : {writer, fellow}) h.s.Crash(node);
  for (const ProcessId node : {writer, fellow}) h.s.LoseDisk(node);
  for (const ProcessId node : {writer, fellow}) h.s.Restart(node);
  h.AwaitThat([&] { return h.StateOf(2, 2).id != before; });
  h.s.RunFor(seconds(5));
  const homelog::CopyId renewed = h.StateOf(2, 2).id;
  h.s.Crash(writer);
  is_slow = false;
  h.s.Restart(writer);
  h.s.RunFor(seconds(10));
  h.AwaitWhole();
  EXPECT_EQ(h.StateOf(2, 2).id, renewed);
}

TEST(StandbysTest, AFailoverWithinARegionCausesNoElection) {
  StandbySchedule h(Survives::kRegion, 2);
  h.CountFrom(h.In(3));
  h.CountSomeMore();
  const homelog::Term term = h.StateOf(1).promised;
  h.s.Crash(h.Replica(1));
  h.CountSomeMore();
  h.s.SetRoom(h.Replica(2), DiskRoom::kNone);
  h.s.RunFor(seconds(1));
  h.CountSomeMore();
  h.s.Restart(h.Replica(1));
  h.s.SetRoom(h.Replica(2), DiskRoom::kPlenty);
  h.StopCounting();
  EXPECT_EQ(h.StateOf(1).promised, term);
  EXPECT_LT(h.longest_wait, seconds(5));
}

TEST(StandbysTest, ARunningHomeGetsStandbysAndThenLeavesItsRegion) {
  StandbySchedule h(Survives::kUnset);
  for (int part = 0; part < 5; ++part) {
    RedisWords words = {"MSET"};
    for (int i = 0; i < 1000; ++i)
      words.insert(words.end(), {std::to_string(part * 1000 + i), "v"});
    EXPECT_EQ(h.Say(h.In(1), words), "OK");
  }
  h.CountFrom(h.In(3));
  h.Change([](topology::Placement& home) {
    home.replicas = {{{1}, 3}, {{2}, 3}, {{3}, 3}};
    home.survives = Survives::kRegion;
  });
  h.AwaitThat([&] { return h.StateOf(1).last.voters.ids.size() == 3; });
  h.Change([](topology::Placement& home) {
    home.replicas.erase({1});
    home.home = {2};
  });
  h.AwaitThat([&] { return h.s.cluster().ring({1}).WasReleased(kHomePlacement); });
  h.StopCounting();
  EXPECT_EQ(h.Say(h.In(1), {"DBSIZE"}), "5001");
  h.AwaitThat([&] { return CopyOfHomeOn(h.s.cluster(), h.In(1)).empty(); });
}

TEST(StandbysTest, TheLargestTransactionReachesTheStandbys) {
  StandbySchedule h;
  RedisWords words = {"MSET"};
  for (int i = 0; i < 7; ++i) words.insert(words.end(), {std::to_string(i), Bytes(1 << 20, 'x')});
  EXPECT_EQ(h.Say(h.In(1), words), "OK");
  h.Kill(1);
  EXPECT_EQ(h.Say(h.In(2), {"STRLEN", "6"}), "1048576");
}

TEST(StandbysTest, CopiesArePrivateAndAreCollectedWithoutTheOtherRegions) {
  StandbySchedule h;
  EXPECT_EQ(h.Say(h.In(1), {"SET", "gone", "v"}), "OK");
  h.Isolate(3);
  EXPECT_EQ(h.Say(h.In(1), {"DEL", "gone"}), "1");
  const auto has_tombstone = [&](std::uint16_t region) {
    bool is_found = false;
    OrStop(h.s.cluster()
               .at(h.Replica(region))
               .disk()
               .Scan(Column::kData, {}, {}, [&](const Entry& entry) {
                 return !(is_found = entry.key.ends_with("gone"));
               }));
    return is_found;
  };
  EXPECT_TRUE(has_tombstone(1));
  h.AwaitThat([&] { return !has_tombstone(1) && !has_tombstone(2); });
  h.s.Heal();
  h.AwaitWhole();
  h.AwaitThat([&] { return h.StateOf(1).last.at.index - h.StateOf(1).floor <= 2; });
  Violations violations;
  CheckRegionsAreEqual(h.s.cluster(), violations);
  EXPECT_THAT(violations.list(), testing::IsEmpty());
  EXPECT_EQ(h.s.Violated(), "");
}

std::vector<std::string> OutcomesLoggedAt(Scenario& s, ProcessId node) {
  const Result<api::EventPage> page =
      Decode<api::EventPage>(s.Ask(node, api::GetEvents{api::GetEvents::kLimitMax}).values.at(0));
  std::vector<std::string> outcomes;
  for (const auto& [id, event] : page->events) {
    outcomes.push_back(api::NameOf(event.outcome) + (':' + event.message));
  }
  return outcomes;
}

api::Command LoggedHomeOrder() {
  return api::WithCaller({}, api::OrderHome{"queues", api::HomeOrder::kDiscarded});
}

// The sequencer can change after the operator's command has looked for it.
TEST(StandbysTest, ANodeThatIsNotTheSequencerDoesNotLogTheOrderThatItTurnsAway) {
  StandbySchedule h;
  h.s.RunFor(seconds(3));
  EXPECT_THAT(h.s.Ask(h.Replica(1, 1), LoggedHomeOrder()).message,
              testing::HasSubstr("not the home's sequencer"));
  EXPECT_EQ(h.s.Ask(h.Replica(1), LoggedHomeOrder()).status, api::Status::kOk);
  h.s.RunFor(seconds(3));
  EXPECT_THAT(OutcomesLoggedAt(h.s, h.Replica(1, 1)), testing::ElementsAre("started:"));
}

TEST(StandbysTest, AnOrderThatTheSequencerCannotFinishIsLoggedWithThatReason) {
  StandbySchedule h;
  h.s.RunFor(seconds(3));
  const ProcessId sequencer = h.Replica(1);
  for (const ProcessId other : {h.Replica(1, 1), h.Replica(1, 2)}) h.s.Crash(other);
  EXPECT_EQ(h.s.Ask(sequencer, LoggedHomeOrder(), 10'000).status, api::Status::kUnavailable);
  EXPECT_THAT(OutcomesLoggedAt(h.s, sequencer),
              testing::ElementsAre(testing::HasSubstr("have not confirmed")));
}

}  // namespace
}  // namespace meridian::sim
