// A DEL of a large hash races with another region's HINCRBY. Only the increment may survive.

#include "support/redis_regions.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::microseconds;
using std::chrono::seconds;

// Region 1 has counted to 12 in a large hash that both regions hold. It has then added 1, and that
// write is held up on its way.
class MarkedCountersRace : public RedisRegions {
 public:
  explicit MarkedCountersRace(std::uint32_t nodes) : RedisRegions(OptionsOf(2, nodes)) {
    std::string fields;
    for (int i = 0; i < 300; ++i) fields += " f" + std::to_string(i) + " v";
    Say(1, "HSET k" + fields + ", HINCRBY k n 12");
    Sync();
    s.Hold(Scenario::Gateway(1), Scenario::Gateway(2));
    EXPECT_EQ(Say(1, "HINCRBY k n 1"), "13");
    s.RunFor(std::chrono::milliseconds(200));
  }

  void ReleaseIncrement() { s.Release(Scenario::Gateway(1), Scenario::Gateway(2)); }

  // Runs until the row of the counter's cell has changed at the first node of region 2.
  void AwaitIncrement() {
    const auto cell = [&] { return RowsAt(NodeOf(2)).rbegin()->second; };
    const crdt::Row before = cell();
    for (int i = 0; i < 20'000 && cell() == before; ++i) s.RunFor(microseconds(100));
    ASSERT_NE(cell(), before);
  }

  std::string HashAtRest() {
    Sync();
    s.RunFor(seconds(3));
    std::string hash = Say(1, "HGETALL k");
    EXPECT_EQ(Say(2, "HGETALL k"), hash);
    return hash;
  }
};

TEST(MarkedCountersTest, OnlyTheConcurrentIncrementSurvives) {
  MarkedCountersRace race(1);
  EXPECT_EQ(race.Say(2, "DEL k"), "1");
  race.ReleaseIncrement();
  EXPECT_EQ(race.HashAtRest(), "n 1");
}

TEST(MarkedCountersTest, TheDeleteSurvivesACrashAtAnyMomentAfterTheIncrementHasArrived) {
  for (int delay_us = 0; delay_us < 4000; delay_us += 400) {
    MarkedCountersRace race(1);
    EXPECT_EQ(race.Say(2, "DEL k"), "1");
    race.ReleaseIncrement();
    race.AwaitIncrement();
    race.s.RunFor(microseconds(delay_us));
    race.s.Crash(race.NodeOf(2));
    race.s.Restart(race.NodeOf(2));
    EXPECT_EQ(race.HashAtRest(), "n 1") << delay_us;
  }
}

TEST(MarkedCountersTest, TheDeleteWaitsUntilAFullDiskHasRoom) {
  MarkedCountersRace race(1);
  EXPECT_EQ(race.Say(2, "DEL k"), "1");
  race.ReleaseIncrement();
  race.AwaitIncrement();
  race.s.SetRoom(race.NodeOf(2), DiskRoom::kNone);
  race.s.RunFor(seconds(5));
  race.s.Crash(race.NodeOf(2));
  race.s.SetRoom(race.NodeOf(2), DiskRoom::kPlenty);
  race.s.Restart(race.NodeOf(2));
  EXPECT_EQ(race.HashAtRest(), "n 1");
}

// Syncs are slow, so the sequencer has run the DEL and waits long for its vote.
TEST(MarkedCountersTest, AnIncrementThatArrivesDuringTheVoteDoesNotKeepTheDeletedCount) {
  MarkedCountersRace race(3);
  EXPECT_EQ(race.Say(2, "HSET k f0 w"), "0");
  const auto set_sync_time = [&](Duration time) {
    for (const std::uint32_t number : {1U, 2U, 3U}) {
      race.s.cluster().at(Scenario::Node(2, number)).SetSyncTime(time, time);
    }
  };
  set_sync_time(std::chrono::milliseconds(400));
  const auto reply = std::make_shared<Bytes>();
  std::make_shared<RedisConnection>(race.s.cluster(), race.NodeOf(2), RedisConnectionOptions{true})
      ->Send({{"DEL", "k"}}, [reply](std::size_t, const Bytes& bytes) { *reply = bytes; });
  race.s.RunFor(std::chrono::milliseconds(10));
  race.ReleaseIncrement();
  race.AwaitIncrement();
  race.s.RunFor(std::chrono::milliseconds(10));
  EXPECT_EQ(*reply, "");
  set_sync_time(microseconds(300));
  EXPECT_EQ(race.HashAtRest(), "n 1");
  EXPECT_EQ(*reply, ":1\r\n");
}

// Only the sequencer holds the count of 13, and it has not voted for its own offer yet.
TEST(MarkedCountersTest, AnIncrementThatArrivesDuringTheOfferDoesNotKeepTheDeletedCount) {
  MarkedCountersRace race(3);
  Scenario& s = race.s;
  EXPECT_EQ(race.Say(2, "HSET k f0 w"), "0");
  const ProcessId sequencer =
      NodeProcess({2}, s.cluster().ring({2}).ListOf({{1}, {0}})->nodes.at(0));
  s.cluster().network().SetRewrite([=](const Message& message) {
    const bool is_lost = message.to == sequencer
                             ? ThreeReplicas::Is<local::VoteCall>(message)
                             : ThreeReplicas::Is<local::Replicate, local::CatchUpRows>(message);
    return is_lost && message.to.region == RegionId{2} ? Bytes() : message.body;
  });
  race.ReleaseIncrement();
  s.RunFor(std::chrono::milliseconds(100));
  const LaterReply reply = BeginRedis(s, sequencer, {"DEL", "k"});
  s.RunFor(std::chrono::milliseconds(10));
  EXPECT_EQ(race.Say(1, "HINCRBY k n 1"), "14");
  s.RunFor(std::chrono::milliseconds(200));
  s.cluster().network().SetRewrite([](const Message& message) {
    return ThreeReplicas::Is<local::Replicate, local::CatchUpRows>(message) ? Bytes()
                                                                            : message.body;
  });
  EXPECT_EQ(AwaitRedis(s, reply), ":1\r\n");
  s.RunFor(seconds(10));
  s.cluster().network().SetRewrite({});
  s.RunFor(seconds(20));
  EXPECT_EQ(race.Say(1, "HGETALL k"), "n 1");
  EXPECT_EQ(race.Say(2, "HGETALL k"), "n 1");
}

// This is how applications harvest counters. No region may ever show the harvested count again.
TEST(MarkedCountersTest, ATransactionDeletesTheCountsThatItHasReadAtOnce) {
  MarkedCountersRace race(1);
  EXPECT_THAT(race.Say(2, "HGETALL k, DEL k"), testing::EndsWith("n 12 1"));
  race.s.RunFor(seconds(1));
  EXPECT_EQ(race.Say(1, "HGETALL k"), "n 1");
}

}  // namespace
}  // namespace meridian::sim
