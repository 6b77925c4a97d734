// Homes under faults that are no clean failures.

#include <gmock/gmock.h>

#include "homelog/memory.h"
#include "support/standby_schedule.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using topology::Survives;

TEST(UncleanOutagesTest, AnOldHomeThatStartsBeforeItsGatewayGivesNoLockTwice) {
  StandbySchedule h(Survives::kNode, 2);
  h.Kill(1);
  h.s.RunFor(seconds(4));
  ASSERT_EQ(h.Order(2, api::HomeOrder::kForce).status, api::Status::kOk);
  ASSERT_EQ(h.Say(h.In(2), {"SETNX", "lock", "first"}), "1");
  // The second replica is the sequencer until the first has started too.
  const ProcessId first = h.Replica(1);
  for (const ProcessId process : h.ProcessesOf(1)) {
    if (process != first && process.role == Role::kNode) h.s.Restart(process);
  }
  h.s.RunFor(seconds(3));
  const HomeClients::Sent second = h.Begin(h.Replica(1, 1), {{"SETNX", "lock", "second"}});
  h.s.Restart(first);
  h.s.RunFor(seconds(3));
  h.s.Restart(Scenario::Gateway(1));
  EXPECT_EQ(h.Await(second), "0");
}

TEST(UncleanOutagesTest, AHomeWaitsOnlyOnceForAStandbyThatIsDown) {
  StandbySchedule h(Survives::kNode, 2);
  h.Kill(2);
  h.Kill(1);
  h.s.RunFor(seconds(10));
  h.Revive(1);
  h.s.RunFor(seconds(2));
  h.CountFrom(h.Replica(1, 1));
  h.CountSomeMore();
  EXPECT_LT(std::exchange(h.longest_wait, {}), homelog::kListensAfterStart + seconds(2));
  h.s.Crash(h.Replica(1));
  h.CountSomeMore();
  EXPECT_LT(h.longest_wait, seconds(2));
}

TEST(UncleanOutagesTest, AReplacedStandbyVotesUntilItsSuccessorIsComplete) {
  ClusterOptions options;
  options.topology = MakeTopology({.partition_bits = 4, .regions = 4});
  AddHome(options.topology, {1});
  AddStandbys(options.topology, 3, Survives::kRegion);
  StandbySchedule h(options);
  h.AwaitWhole();
  for (int i = 0; i < 20; ++i)
    ASSERT_EQ(h.Say(h.In(1), {"SET", std::to_string(i), Bytes(100'000, 'v')}), "OK");
  h.s.cluster().network().SetRate(500'000);
  h.Change([](topology::Placement& home) { home.replicas = {{{1}, 3}, {{2}, 3}, {{4}, 3}}; });
  h.AwaitThat([&] { return !h.StateOf(1).last.voters.HasRegion({3}); });
  EXPECT_EQ(h.StateOf(4).condition, homelog::Condition::kComplete);
  h.AwaitThat([&] { return h.s.cluster().ring({3}).WasReleased(kHomePlacement); });
  h.Kill(1);
  EXPECT_EQ(h.Say(h.In(2), {"DBSIZE"}), "20");
}

// The answers take nine seconds of each link, which is more than a lease.
TEST(UncleanOutagesTest, DistantReadersThatFillTheLinksCauseNoElection) {
  StandbySchedule h;
  const Bytes page(75'000, 'v');
  ASSERT_EQ(h.Say(h.In(1), {"SET", "page", page}), "OK");
  const homelog::Term term = h.StateOf(1).promised;
  h.s.cluster().network().SetRate(500'000);
  h.CountFrom(h.In(1));
  std::vector<HomeClients::Sent> reads;
  reads.reserve(120);
  for (int i = 0; i < 120; ++i)
    reads.push_back(h.Begin(h.In(i % 2 == 0 ? 2 : 3), {{"GET", "page"}}));
  for (const HomeClients::Sent& read : reads) ASSERT_EQ(h.Await(read).size(), page.size());
  h.StopCounting();
  EXPECT_EQ(h.StateOf(1).promised, term);
  EXPECT_LT(h.longest_wait, milliseconds(1500));
}

void SetRoomOfRegion(StandbySchedule& h, std::uint16_t region, DiskRoom room) {
  for (std::size_t place = 0; place < 3; ++place) h.s.SetRoom(h.Replica(region, place), room);
}

TEST(UncleanOutagesTest, AHomeLeavesLowDisksAndEveryRegionLogsThat) {
  StandbySchedule h(Survives::kNode, 2);
  ASSERT_EQ(h.Say(h.In(3), {"INCR", "n"}), "1");
  SetRoomOfRegion(h, 1, DiskRoom::kLow);
  h.s.RunFor(seconds(6));
  EXPECT_EQ(h.Say(h.In(1), {"INCR", "n"}), "2");
  const api::EventPage page = h.s.cluster().admin_log(h.In(3)).Events({});
  ASSERT_EQ(page.events.size(), 1U);
  EXPECT_EQ(page.events[0].second.detail, "queues from r1 to r2, by a handover");
}

TEST(UncleanOutagesTest, AHomeIsNotMovedToDisksThatItWouldLeaveAgain) {
  StandbySchedule h;
  const homelog::Term term = h.StateOf(1).promised;
  SetRoomOfRegion(h, 2, DiskRoom::kLow);
  h.s.RunFor(seconds(6));
  const api::ClientAnswer refused = h.Order(1, api::HomeOrder::kMove, "r2");
  EXPECT_EQ(refused.status, api::Status::kConflict);
  EXPECT_THAT(refused.message, testing::HasSubstr("the disks of r2"));
  EXPECT_EQ(*Decode<std::vector<RegionId>>(h.Order(1, api::HomeOrder::kReport).values.at(3)),
            std::vector<RegionId>{{2}});
  h.s.RunFor(seconds(15));
  EXPECT_EQ(h.StateOf(1).promised, term);

  SetRoomOfRegion(h, 2, DiskRoom::kPlenty);
  h.s.RunFor(seconds(3));
  EXPECT_EQ(h.Order(1, api::HomeOrder::kMove, "r2").status, api::Status::kOk);
  h.AwaitThat([&] { return h.Home() == 2; });
}

TEST(UncleanOutagesTest, AHomeMovesToLowDisksIfNoOthersAreBetter) {
  StandbySchedule h;
  for (const ProcessId node : h.s.cluster().nodes()) h.s.SetRoom(node, DiskRoom::kLow);
  h.s.RunFor(seconds(6));
  EXPECT_EQ(h.Order(1, api::HomeOrder::kMove, "r2").status, api::Status::kOk);
  h.s.RunFor(seconds(15));
  EXPECT_EQ(h.Home(), 2);
}

TEST(UncleanOutagesTest, ANodeThatWasUnfilledForLongDoesNotSendTheHomeAway) {
  StandbySchedule h(Survives::kNode, 2);
  ASSERT_EQ(h.Say(h.In(3), {"INCR", "n"}), "1");
  h.s.Crash(h.Replica(1, 2));
  h.s.Crash(h.Replica(1));
  h.s.LoseDisk(h.Replica(1));
  h.s.Restart(h.Replica(1));
  h.s.RunFor(seconds(10));
  h.s.Restart(h.Replica(1, 2));
  h.s.RunFor(seconds(15));
  EXPECT_EQ(h.Say(h.In(3), {"INCR", "n"}), "2");
  EXPECT_EQ(h.Home(), 1);
}

TEST(UncleanOutagesTest, AHomeStaysIfItsStandbysAreNoBetterOff) {
  StandbySchedule h;
  ASSERT_EQ(h.Say(h.In(3), {"RPUSH", "jobs", "a", "b"}), "2");
  const homelog::Term term = h.StateOf(1).promised;
  for (const ProcessId node : h.s.cluster().nodes()) h.s.SetRoom(node, DiskRoom::kScarce);
  h.s.RunFor(seconds(20));
  EXPECT_EQ(h.StateOf(1).promised, term);
  EXPECT_THAT(h.Say(h.In(2), {"RPUSH", "jobs", "c"}), testing::HasSubstr("nearly full"));
  EXPECT_EQ(h.Say(h.In(2), {"LPOP", "jobs"}), "a");
  EXPECT_THAT(h.Order(1, api::HomeOrder::kReport).values.at(1), testing::HasSubstr("nearly full"));
}

TEST(UncleanOutagesTest, AFirstStandbyThatIsSilentDoesNotStopTheHome) {
  for (const Survives before : {Survives::kUnset, Survives::kNode}) {
    StandbySchedule h(before, 1);
    h.CountFrom(h.In(1));
    h.CountSomeMore();
    h.Kill(2);
    h.Change([](topology::Placement& home) {
      home.replicas[{2}] = 3;
      home.survives = Survives::kRegion;
    });
    h.s.RunFor(seconds(3));
    h.CountSomeMore();
    EXPECT_LT(h.longest_wait, seconds(3));
    h.Revive(2);
    h.StopCounting();
  }
}

TEST(UncleanOutagesTest, LateVotesBringNothingBackToAWipedRegion) {
  StandbySchedule h;
  ASSERT_EQ(h.Say(h.In(1), {"SET", "lock", "first"}), "OK");
  std::vector<Message> late;
  h.s.cluster().network().Watch([&](const Message& message) {
    const bool is_of_nodes = message.from.role == Role::kNode && message.to.role == Role::kNode;
    if (is_of_nodes && message.to.region == RegionId{1}) late.push_back(message);
  });
  h.s.RunFor(seconds(2));
  h.s.cluster().network().Watch({});
  h.Kill(1);
  h.s.RunFor(seconds(1));
  h.Isolate(1);
  h.Revive(1, true);
  h.s.RunFor(seconds(3));
  for (const Message& message : late) h.s.cluster().network().Send(message);
  h.s.RunFor(seconds(5));
  for (std::size_t place = 0; place < 3; ++place)
    EXPECT_EQ(h.StateOf(1, place).condition, homelog::Condition::kBlank);
  h.s.Heal();
  h.AwaitWhole();
  EXPECT_EQ(h.Say(h.In(1), {"GET", "lock"}), "first");
}

}  // namespace
}  // namespace meridian::sim
