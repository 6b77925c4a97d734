// How often a command for a home with standbys waits for the WAN. The home is in region 1.

#include <gmock/gmock.h>

#include "support/standby_schedule.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using topology::Survives;

// A one-way trip takes 20 to 25 ms, and all else next to nothing.
std::int64_t RoundTripsOf(StandbySchedule& h, ProcessId node, const RedisWords& words) {
  h.s.RunFor(milliseconds(200));
  const Instant sent = h.s.now();
  h.Say(node, words);
  return (h.s.now() - sent) / milliseconds(40);
}

TEST(RoundTripsTest, AtTheHomeOnlyAWriteThatSurvivesARegionTakesOne) {
  for (const Survives survives : {Survives::kRegion, Survives::kNode}) {
    StandbySchedule h(survives);
    EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "first"}), "OK");
    EXPECT_EQ(RoundTripsOf(h, h.In(1), {"SET", "k", "v"}), survives == Survives::kRegion ? 1 : 0);
    EXPECT_EQ(RoundTripsOf(h, h.In(1), {"GET", "k"}), 0);
    EXPECT_EQ(RoundTripsOf(h, h.In(1), {"DBSIZE"}), 0);
  }
}

TEST(RoundTripsTest, EachNodeOfAStandbyWaitsForOne) {
  StandbySchedule h;
  for (std::uint32_t number = 1; number <= 3; ++number) {
    const ProcessId node = Scenario::Node(2, number);
    h.Say(node, {"GET", "k"});
    for (const RedisWords& words :
         {RedisWords{"INCR", "n"}, {"GET", "n"}, {"RPUSH", "q", "job"}, {"BLPOP", "q", "0"}}) {
      EXPECT_EQ(RoundTripsOf(h, node, words), 1) << words[0] << " at " << number;
    }
  }
  EXPECT_EQ(h.Say(h.In(3), {"GET", "n"}), "3");
}

TEST(RoundTripsTest, AReadWaitsOnlyForTheUncommittedWritesThatItSees) {
  StandbySchedule h;
  EXPECT_EQ(h.Say(h.In(1), {"MSET", "a", "old", "b", "old"}), "OK");
  h.Isolate(1);
  h.Begin(h.In(1), {{"MSET", "a", "new", "created", "new"}});
  h.s.RunFor(milliseconds(50));
  EXPECT_EQ(h.Say(h.In(1), {"GET", "b"}), "old");
  EXPECT_EQ(h.Say(h.In(1), {"EXISTS", "absent"}), "0");
  std::vector<HomeClients::Sent> waiting;
  for (const RedisWords& words : {RedisWords{"GET", "a"},
                                  {"EXISTS", "b", "created"},
                                  {"DBSIZE"},
                                  {"SCAN", "0"},
                                  {"WATCH", "absent"}}) {
    waiting.push_back(h.Begin(h.In(1), {words}));
  }
  h.s.RunFor(seconds(1));
  for (const HomeClients::Sent& sent : waiting) EXPECT_TRUE(sent.replies->empty());
  h.s.Heal();
  EXPECT_EQ(h.Await(waiting[0]), "new");
  EXPECT_EQ(h.Await(waiting[2]), "3");
}

TEST(RoundTripsTest, AReadWaitsForAFlushAndForWhatAnEarlierSequencerHasWritten) {
  for (const bool takes_over : {false, true}) {
    StandbySchedule h;
    h.space = "bulk";  // It may be flushed.
    EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "old"}), "OK");
    h.Isolate(1);
    h.Begin(h.Replica(1, 2), {takes_over ? RedisWords{"DEL", "k"} : RedisWords{"FLUSHDB"}});
    h.s.RunFor(milliseconds(100));
    if (takes_over) h.s.Crash(h.Replica(1));
    const HomeClients::Sent read = h.Begin(h.Replica(1, 2), {{"EXISTS", "k"}});
    h.s.RunFor(seconds(2));
    EXPECT_TRUE(read.replies->empty()) << takes_over;
    h.s.Heal();
    EXPECT_EQ(h.Await(read), "0");
  }
}

TEST(RoundTripsTest, AHomeThatIsCutOffAnswersNoReadAfterItsLease) {
  StandbySchedule h;
  EXPECT_EQ(h.Say(h.In(1), {"SET", "k", "old"}), "OK");
  h.Isolate(1);
  EXPECT_EQ(h.Say(h.In(2), {"SET", "k", "new"}), "OK");
  const HomeClients::Sent read = h.Begin(h.In(1), {{"GET", "k"}});
  h.s.RunFor(seconds(2));
  h.s.Heal();
  EXPECT_EQ(h.Await(read), "new");
}

TEST(RoundTripsTest, AStandbyReleasesNoAnswerWhoseEntryItLacks) {
  StandbySchedule h;
  h.Say(h.In(2), {"GET", "n"});
  bool loses_entries = true;
  int early = 0;
  h.s.cluster().network().SetRewrite([&](const Message& message) {
    const auto answer = UnpackIf<wan::RegionHomeAnswer>(message.body);
    early += answer && !answer->hold.empty() ? 1 : 0;
    const bool is_lost = loses_entries && ThreeReplicas::Is<wan::RegionHomeLog>(message);
    return is_lost ? wan::Pack(wan::RegionHomeLog{}) : message.body;
  });
  const HomeClients::Sent write = h.Begin(h.In(2), {{"INCR", "n"}});
  h.s.RunFor(milliseconds(900));
  EXPECT_EQ(early, 1);
  EXPECT_TRUE(write.replies->empty());
  loses_entries = false;
  EXPECT_EQ(h.Await(write), "1");
}

}  // namespace
}  // namespace meridian::sim
