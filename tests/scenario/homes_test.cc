// Written schedules for a home in region 1, which has clients there and in region 2.

#include <gmock/gmock.h>

#include "sim/homes/home_census.h"
#include "support/home_clients.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class HomeSchedule : public HomeClients {
 public:
  explicit HomeSchedule(Plant plant = Plant::kNothing, bool is_restricted = false)
      : HomeClients(OptionsOf(plant, is_restricted)) {}
  explicit HomeSchedule(ClusterOptions options) : HomeClients(std::move(options)) {}

  std::string Queue() { return Say(b, {"LRANGE", "q", "0", "-1"}); }

  // The home has taken the first of two jobs for a client in region 2, which has no reply yet.
  Sent PopInFlight() {
    EXPECT_EQ(Say(a, {"RPUSH", "q", "one", "two"}), "2");
    Sent pop = Begin(far, {{"LPOP", "q"}});
    RunUntil([&] { return CensusOfHome(s.cluster(), a).sizes["q"] == 1; });
    EXPECT_TRUE(pop.replies->empty());
    return pop;
  }
  void CutBothWays(ProcessId one, ProcessId other) {
    s.Cut(one, other);
    s.Cut(other, one);
  }

  // These are the replicas of the home. The first is its sequencer.
  const ProcessId a = ReplicasOfHome(s.cluster())[0];
  const ProcessId b = ReplicasOfHome(s.cluster())[1];
  const ProcessId c = ReplicasOfHome(s.cluster())[2];
  const ProcessId far = Scenario::Node(2, 1);

 private:
  static ClusterOptions OptionsOf(Plant plant, bool is_restricted) {
    ClusterOptions options;
    options.plant = plant;
    options.topology = MakeTopology({.partition_bits = 2, .regions = 2});
    AddHome(options.topology, {1}, is_restricted);
    return options;
  }
};

// Returns the reply, and the counter's value afterwards.
std::string IncrementAcrossTheSequencersDeath(Plant plant) {
  HomeSchedule h(plant);
  h.s.Cut(h.a, Scenario::Gateway(1));
  const HomeSchedule::Sent increment = h.Begin(h.far, {{"INCR", "n"}});
  h.RunUntil([&] { return CensusOfHome(h.s.cluster(), h.a).sizes.contains("n"); });
  h.s.Crash(h.a);
  EXPECT_TRUE(increment.replies->empty());
  const std::string reply = h.Await(increment);
  return reply + ' ' + h.Say(h.c, {"GET", "n"});
}

TEST(HomesTest, TheNextSequencerAnswersWhatADeadOneHasRun) {
  EXPECT_EQ(IncrementAcrossTheSequencersDeath(Plant::kNothing), "1 1");
  EXPECT_EQ(IncrementAcrossTheSequencersDeath(Plant::kForgetHomeReceipts), "2 2");
}

std::string QueueAfterALateCopyOfAnEmptyPop(Plant plant) {
  HomeSchedule h(plant);
  h.Keep<wan::RegionHomeRequest>();
  EXPECT_EQ(h.Say(h.far, {"LPOP", "q"}), "nil");
  EXPECT_EQ(h.Say(h.c, {"RPUSH", "q", "job"}), "1");
  const Message copy = h.kept.at(0);
  h.Keep<wan::RegionHomeAnswer>();
  h.s.cluster().network().Send(copy);
  h.RunUntil([&] { return !h.kept.empty(); });
  return h.Queue();
}

TEST(HomesTest, ALateCopyOfAPopThatFoundNothingTakesNothing) {
  EXPECT_EQ(QueueAfterALateCopyOfAnEmptyPop(Plant::kNothing), "job");
  EXPECT_EQ(QueueAfterALateCopyOfAnEmptyPop(Plant::kSkipIdleReceipts), "");
}

std::string QueueAfterAClientHasLeftItsPop(Plant plant) {
  HomeSchedule h(plant);
  h.PopInFlight().connection->Close();
  h.s.RunFor(milliseconds(200));
  return h.Queue();
}

TEST(HomesTest, AJobGoesBackToTheFrontIfItsClientLeaves) {
  EXPECT_EQ(QueueAfterAClientHasLeftItsPop(Plant::kNothing), "one two");
  EXPECT_EQ(QueueAfterAClientHasLeftItsPop(Plant::kKeepPops), "two");
}

TEST(HomesTest, AWaiterThatHasLeftPassesItsTurnOn) {
  HomeSchedule h;
  const HomeSchedule::Sent first = h.Begin(h.b, {{"BLPOP", "q", "0"}});
  h.s.RunFor(milliseconds(50));
  const HomeSchedule::Sent second = h.Begin(h.far, {{"BLPOP", "q", "0"}});
  h.s.RunFor(milliseconds(100));
  first.connection->Close();
  EXPECT_EQ(h.Say(h.c, {"RPUSH", "q", "job"}), "1");
  EXPECT_EQ(h.Await(second), "q job");
  EXPECT_EQ(h.Queue(), "");
}

TEST(HomesTest, AJobGoesBackAMinuteAfterItsNodeHasDied) {
  HomeSchedule h;
  h.PopInFlight();
  h.s.Crash(h.far);
  h.s.RunFor(seconds(59));
  EXPECT_EQ(h.Queue(), "two");
  h.s.RunFor(seconds(7));
  EXPECT_EQ(h.Queue(), "one two");
  EXPECT_EQ(CensusOfHome(h.s.cluster(), h.a).complaint, std::nullopt);
}

TEST(HomesTest, AJobGoesBackWhenItsNodeWritesAgainAfterARestart) {
  HomeSchedule h;
  h.PopInFlight();
  h.s.Crash(h.far);
  h.s.Restart(h.far);
  h.s.RunFor(seconds(3));
  EXPECT_EQ(h.Say(h.far, {"LPOP", "q"}), "one");
}

TEST(HomesTest, AJobGoesBackAlthoughTheHomesClocksStepBack) {
  for (const Duration step : {Duration(std::chrono::hours(5)), Duration(seconds(55))}) {
    HomeSchedule h;
    h.PopInFlight();
    h.s.Crash(h.far);
    for (const ProcessId node : {h.a, h.b, h.c}) h.s.StepClock(node, -step);
    h.s.RunFor(seconds(72));
    EXPECT_EQ(h.Queue(), "one two");
  }
}

TEST(HomesTest, AFirstTryThatHasRunAndLostItsReplyIsNotCalledRefused) {
  HomeSchedule h;
  EXPECT_EQ(h.Say(h.a, {"RPUSH", "q", "job"}), "1");
  h.Keep<wan::RegionHomeRequest>();
  h.s.Cut(Scenario::Gateway(1), Scenario::Gateway(2));
  const HomeSchedule::Sent both = h.Begin(h.far, {{"LPOP", "q"}, {"INCR", "n"}});
  h.RunUntil([&] { return CensusOfHome(h.s.cluster(), h.a).sizes.contains("n"); });
  h.s.Pause(h.far);
  for (const ProcessId node : {h.a, h.b, h.c}) h.s.StepClock(node, std::chrono::minutes(2));
  h.s.RunFor(seconds(7));
  h.s.Heal();
  h.s.cluster().network().Send(Message(h.kept.at(0)));
  h.s.RunFor(seconds(1));
  h.s.Resume(h.far);
  EXPECT_THAT(h.Await(both), testing::HasSubstr("perhaps done: its reply was not delivered"));
}

TEST(HomesTest, ABlockingPopThatWasGivenUpOnceIsNeverCalledRefused) {
  ClusterOptions options;
  options.topology = MakeTopology({.partition_bits = 4, .regions = 2});
  options.topology.decided_by = {2};
  AddHome(options.topology, {1});
  HomeSchedule h(options);
  EXPECT_EQ(h.Say(h.a, {"RPUSH", "q", "job"}), "1");
  h.s.Cut(Scenario::Gateway(1), Scenario::Gateway(2));
  const HomeSchedule::Sent pop = h.Begin(h.far, {{"BLPOP", "q", "0"}});
  h.s.RunFor(seconds(32));
  topology::Topology next = h.s.topology();
  ++next.epoch.value;
  next.placements.back().restricted = true;
  ASSERT_EQ(h.s.Apply(h.far, next).status, api::Status::kOk);
  EXPECT_THAT(h.Await(pop), testing::HasSubstr("perhaps done: namespace 'jobs' is not held"));
}

TEST(HomesTest, ADeliveryIsConfirmedWithoutAFurtherCommand) {
  HomeSchedule h;
  EXPECT_EQ(h.Await(h.PopInFlight()), "one");
  h.s.RunFor(milliseconds(20));
  h.s.Crash(h.far);
  h.s.RunFor(milliseconds(200));
  EXPECT_EQ(CensusOfHome(h.s.cluster(), h.a).complaint, std::nullopt);
  EXPECT_EQ(h.Queue(), "two");
}

TEST(HomesTest, APipelineFromAnotherRegionCostsOneRoundTrip) {
  HomeSchedule h;
  std::vector<RedisWords> pipeline;
  pipeline.reserve(20);
  for (int i = 0; i < 20; ++i) pipeline.push_back({"SET", "key" + std::to_string(i), "v"});
  pipeline.insert(pipeline.end(), {{"MULTI"},
                                   {"RPUSH", "q", "job"},
                                   {"INCR", "n"},
                                   {"EXEC"},
                                   {"EVAL", "return redis.call('INCR', 'n')", "0"},
                                   {"MGET", "key0", "key19", "n"}});
  h.Keep<wan::RegionHomeRequest, wan::RegionHomeAnswer>();
  EXPECT_EQ(h.Await(h.Begin(h.far, pipeline)), "v v 2");
  h.s.RunFor(seconds(2));
  ASSERT_EQ(h.kept.size(), 2U);
  EXPECT_EQ(h.kept[0].to, Scenario::Gateway(1));
  EXPECT_EQ(h.kept[1].to, Scenario::Gateway(2));
}

// A sync takes much longer than all messages together, so the time says how many follow each other:
// that of the push, and that of the pop.
TEST(HomesTest, AWaiterGetsItsJobAfterTwoSyncs) {
  HomeSchedule h;
  const Duration sync = milliseconds(20);
  for (const ProcessId node : {h.a, h.b, h.c}) h.s.cluster().at(node).SetSyncTime(sync, sync);
  std::vector<std::int64_t> syncs;
  for (int i = 0; i < 12; ++i) {
    const HomeSchedule::Sent worker = h.Begin(h.b, {{"BLPOP", "q", "0"}});
    h.s.RunFor(milliseconds(430));
    const Instant pushed = h.s.now();
    h.Begin(h.c, {{"RPUSH", "q", "job"}});
    EXPECT_EQ(h.Await(worker), "q job");
    syncs.push_back((h.s.now() - pushed) / sync);
  }
  // A few meet a sync of background work.
  std::ranges::sort(syncs);
  EXPECT_EQ(syncs.front(), 2);
  EXPECT_EQ(syncs[8], 2);
}

TEST(HomesTest, AnIdleWorkerAsksEverySecondAndWritesNothing) {
  HomeSchedule h;
  const HomeSchedule::Sent worker = h.Begin(h.far, {{"BLPOP", "q", "0"}});
  h.s.RunFor(seconds(6));  // Just after a takeover, it has to probe once more.
  const auto seen = [&] {
    const crdt::PartitionKey home{kHomePlacement, h.s.topology().PartitionOfHome(kHomePlacement)};
    return h.s.cluster().ring_node(h.a).replica().log().Seen(home).ToString();
  };
  const std::string before = seen();
  h.Keep<wan::RegionHomeRequest, local::VoteCall>();
  h.s.RunFor(seconds(12));
  EXPECT_EQ(seen(), before);
  EXPECT_EQ(std::ranges::count_if(h.kept, ThreeReplicas::Is<local::VoteCall>), 0);
  EXPECT_THAT(h.kept.size(), testing::AllOf(testing::Ge(10U), testing::Le(12U)));
  EXPECT_EQ(h.Say(h.c, {"RPUSH", "q", "job"}), "1");
  EXPECT_EQ(h.Await(worker), "q job");
}

TEST(HomesTest, ADeposedSequencerServesNoStaleReadOfAnUndeclaredKey) {
  HomeSchedule h;
  const RedisWords read = {"EVAL_RO", "return redis.call('GET', 'hidden')", "1", "declared"};
  EXPECT_EQ(h.Say(h.a, {"SET", "hidden", "old"}), "OK");
  EXPECT_EQ(h.Say(h.a, read), "old");
  h.CutBothWays(h.a, h.b);
  h.CutBothWays(h.a, h.c);
  EXPECT_EQ(h.Say(h.b, {"SET", "hidden", "new"}), "OK");
  const HomeSchedule::Sent own = h.Begin(h.a, {read});
  // The gateway still hears the old sequencer, and asks it first.
  EXPECT_EQ(h.Say(h.far, read), "new");
  EXPECT_TRUE(own.replies->empty());
  h.s.Heal();
  EXPECT_EQ(h.Await(own), "new");
}

TEST(HomesTest, ANewSequencerExpiresKeysAndCollectsGarbage) {
  HomeSchedule h;
  for (const char* const key : {"deleted", "expiring"}) {
    RedisWords push(22, Bytes(1500, 'x'));
    push[0] = "RPUSH";
    push[1] = key;
    EXPECT_EQ(h.Say(h.b, push), "20");
  }
  const std::vector<RedisWords> last = {{"SET", "kept", "v"},
                                        {"SET", "brief", "v", "PX", "3000"},
                                        {"PEXPIRE", "expiring", "3000"},
                                        {"DEL", "deleted"}};
  EXPECT_EQ(h.Await(h.Begin(h.b, last)), "1");
  h.s.Crash(h.a);
  EXPECT_EQ(CensusOfHome(h.s.cluster(), h.b).pages, 20U);
  h.s.RunFor(seconds(10));
  const HomeCensus census = CensusOfHome(h.s.cluster(), h.b);
  EXPECT_EQ(census.complaint, std::nullopt);
  EXPECT_EQ(census.pages, 0U);
  EXPECT_THAT(census.sizes, testing::ElementsAre(testing::Key("kept")));
}

TEST(HomesTest, NothingOfARestrictedHomeCrossesItsBorder) {
  for (const bool is_restricted : {false, true}) {
    HomeSchedule h(Plant::kNothing, is_restricted);
    h.Keep<wan::RegionHomeRequest, wan::RegionHomeAnswer, wan::RegionPublication>();
    EXPECT_EQ(h.Say(h.b, {"RPUSH", "q", "job"}), "1");
    EXPECT_EQ(h.Say(h.b, {"PUBLISH", "news", "secret"}), "0");
    EXPECT_EQ(h.kept.empty(), is_restricted);
    EXPECT_THAT(h.Say(h.far, {"LPOP", "q"}),
                testing::HasSubstr(is_restricted ? "is not held in region r2" : "job"));
    EXPECT_EQ(h.kept.empty(), is_restricted);
    EXPECT_EQ(h.Queue(), is_restricted ? "job" : "");
  }
}

TEST(HomesTest, AGatewayIgnoresARequestFromOutsideToARestrictedHome) {
  HomeSchedule open;
  open.Keep<wan::RegionHomeRequest>();
  EXPECT_EQ(open.Say(open.far, {"RPUSH", "q", "job"}), "1");
  for (const bool is_restricted : {false, true}) {
    HomeSchedule h(Plant::kNothing, is_restricted);
    h.s.cluster().network().Send(open.kept.at(0));
    h.s.RunFor(milliseconds(200));
    EXPECT_EQ(h.Queue(), is_restricted ? "" : "job");
  }
}

}  // namespace
}  // namespace meridian::sim
