// Nodes whose data is not in memory, and whose disks fall behind. Any read that waits for the disk,
// of an entry that is not cached at that moment, is a violation here.

#include "support/redis_talk.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;

class ColdDiskTest : public testing::Test, protected RedisRegions {
 protected:
  ColdDiskTest() : RedisRegions(ColdOptions()) {}
  void TearDown() override { EXPECT_EQ(s.Violated(), ""); }

  // The scrubber would keep so few rows warm.
  static ClusterOptions ColdOptions() {
    ClusterOptions options = OptionsOf(2, 3);
    options.cache.keeps = options.cache.excuses = milliseconds(300);
    options.audit.rebuild.interval = std::chrono::hours(1);
    return options;
  }

  void Cool() { s.RunFor(seconds(1)); }
  // This empties the caches of decoded rows as well.
  void RestartAll() {
    Cool();
    for (const ProcessId node : s.cluster().nodes()) {
      if (s.cluster().IsUp(node)) s.Crash(node);
    }
    for (const ProcessId node : s.cluster().nodes()) s.Restart(node);
    s.RunFor(seconds(3));
  }
  void ForEachNode(void (SimProcess::*set)(bool), bool value) {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      (s.cluster().at(Scenario::Node(1, node)).*set)(value);
    }
  }
  bool AllAreAlive() {
    const local::Liveness& liveness = s.cluster().ring_node(NodeOf(1)).liveness();
    return liveness.StateOf({2}) == local::PeerState::kAlive &&
           liveness.StateOf({3}) == local::PeerState::kAlive;
  }
};

TEST_F(ColdDiskTest, CommandsOnSmallAndLargeKeysNeverWait) {
  std::string members = "SADD set";
  std::string fields = "HSET map";
  for (int i = 0; i < 1500; ++i) {
    members += " m" + std::to_string(i);
    fields += " f" + std::to_string(i) + " 1";
  }
  const std::vector<std::pair<std::string, std::string>> conversation = {
      {members, "1500"},         {fields, "1500"},           {"SET text ada", "OK"},
      {"GET text", "ada"},       {"INCR count", "1"},        {"INCR count", "2"},
      {"SCARD set", "1500"},     {"SREM set m7 m1400", "2"}, {"SCARD set", "1498"},
      {"HINCRBY map f9 2", "3"}, {"HLEN map", "1500"},       {"HGET map f9", "3"},
      {"DEL map", "1"},          {"EXISTS map", "0"},        {"PEXPIRE set 10", "1"},
      {"SCARD set", "0"},        {"PEXPIRE text 10", "1"},   {"GET text", "nil"}};
  for (const auto& [command, reply] : conversation) {
    EXPECT_EQ(Say(1, command), reply) << command.substr(0, 30);
    RestartAll();
  }
  EXPECT_EQ(AwaitNoRows("text"), "");
  EXPECT_EQ(AwaitNoRows("set"), "");
}

TEST_F(ColdDiskTest, AGetFetchesOnlyTheValueAndOtherCommandsFetchTheFirstElementsWithIt) {
  ASSERT_EQ(Say(1, "SET text ada"), "OK");
  ASSERT_EQ(Say(1, "HSET hash name ada"), "1");
  s.RunFor(seconds(20));
  // For each prefetch that is about the key, this has how many of its reads are.
  const auto fetches_of = [&](const std::string& command, const std::string& key) {
    RestartAll();
    const auto fetches = std::make_shared<std::vector<std::ptrdiff_t>>();
    const auto note = [fetches, key](const Prefetch& prefetch) {
      const auto reads = std::ranges::count_if(prefetch.reads, [&](const ReadAhead& read) {
        return read.column == Column::kData && read.from.find(key) != Bytes::npos;
      });
      if (reads != 0) fetches->push_back(reads);
    };
    for (std::uint32_t node = 1; node <= 3; ++node) {
      s.cluster().at(Scenario::Node(1, node)).cache().WatchFetches(note);
    }
    EXPECT_EQ(Say(1, command), "ada");
    return *fetches;
  };
  EXPECT_EQ(fetches_of("GET text", "text"), std::vector<std::ptrdiff_t>{1});
  EXPECT_EQ(fetches_of("HGET hash name", "hash"), std::vector<std::ptrdiff_t>{2});
}

class ColdGetsTest : public ColdDiskTest {
 protected:
  struct Lookups {
    std::size_t in_vain = 0;
    std::size_t by_readers = 0;
  };

  ColdGetsTest() {
    for (std::size_t i = 0; i < kKeys; ++i) EXPECT_EQ(Say(1, "SET " + KeyOf(i) + " v"), "OK");
    s.RunFor(seconds(20));
    RestartAll();
    for (std::uint32_t node = 1; node <= 3; ++node) {
      CacheOf(node).WatchFetches([this](const Prefetch& prefetch) {
        for (const ReadAhead& read : prefetch.reads)
          fetched_ += read.column == Column::kData && read.rows_max == 0 ? 1U : 0U;
      });
    }
    Get(16);  // The store turns out to be cold.
  }

  static std::string KeyOf(std::size_t number) { return "{slot}" + std::to_string(number); }
  SimCache& CacheOf(std::uint32_t node) { return s.cluster().at(Scenario::Node(1, node)).cache(); }
  std::size_t MissedRows() {
    return CacheOf(1).missed_rows() + CacheOf(2).missed_rows() + CacheOf(3).missed_rows();
  }
  // Reads so many keys that have not been read since the restart.
  Lookups Get(std::size_t keys) {
    const Lookups before{MissedRows(), fetched_};
    for (std::size_t i = 0; i < keys; ++i) EXPECT_EQ(Say(1, "GET " + KeyOf(next_++)), "v");
    return {MissedRows() - before.in_vain, fetched_ - before.by_readers};
  }
  // The rows are then in the cache of the disk, but not among the decoded ones.
  void WarmUp() {
    for (std::uint32_t node = 1; node <= 3; ++node) CacheOf(node).Configure({}, Random(1));
  }

  static constexpr std::size_t kKeys = 400;
  static constexpr std::size_t kReadsPerProbe = MissPredictor::kReadsPerProbe;
  std::size_t next_ = 0;
  std::size_t fetched_ = 0;
};

TEST_F(ColdGetsTest, EachLooksItsRowUpOnceExceptForASample) {
  const Lookups lookups = Get(10 * kReadsPerProbe);
  EXPECT_EQ(lookups.by_readers, 10 * kReadsPerProbe);
  EXPECT_EQ(lookups.in_vain, 10U);
}

TEST_F(ColdGetsTest, AStoreThatHasBecomeWarmSoonNeedsNoReader) {
  WarmUp();
  EXPECT_GT(Get(5 * kReadsPerProbe).by_readers, 0U);
  EXPECT_EQ(Get(100).by_readers, 0U);
}

TEST_F(ColdGetsTest, ARowThatIsInMemoryDoesNotQueueForADiskThatHangs) {
  ForEachNode(&SimProcess::SetReadsHang, true);
  RedisTalk stuck(s, NodeOf(1));
  stuck.Begin({{"GET", KeyOf(next_++)}});
  s.RunFor(milliseconds(60));
  WarmUp();
  EXPECT_EQ(Get(10).by_readers, 0U);
  EXPECT_TRUE(stuck.IsWaiting());
  ForEachNode(&SimProcess::SetReadsHang, false);
  EXPECT_THAT(stuck.Await(), testing::ElementsAre("v"));
}

TEST_F(ColdDiskTest, CatchingUpAndAuditingNeverWait) {
  Isolate();
  s.Crash(Scenario::Node(1, 3));
  for (int i = 0; i < 300; ++i) {
    ASSERT_EQ(s.Put(NodeOf(1), "key" + std::to_string(i), "v").status, Status::kOk);
  }
  RestartAll();
  Sync();
  RestartAll();
  EXPECT_THAT(s.Audit(1), testing::IsEmpty());
  EXPECT_THAT(s.Get(NodeOf(2), "key299").values, testing::ElementsAre("v"));
}

TEST_F(ColdDiskTest, RequestsOfOneKeyKeepTheirOrder) {
  for (int i = 0; i < 20; ++i) {
    const Bytes key = "key" + std::to_string(i);
    s.BeginPut(NodeOf(1), key, "first", {.space = "last"});
    s.BeginPut(NodeOf(1), key, "second", {.space = "last"});
    EXPECT_THAT(s.Get(NodeOf(1), key, {.space = "last"}).values, testing::ElementsAre("second"));
  }
  Sync();
}

TEST_F(ColdDiskTest, WhileReadsHangWarmKeysAreServedAndColdOnesAreSoonRefusedAtOnce) {
  ASSERT_EQ(s.Put(NodeOf(1), "warm", "v").status, Status::kOk);
  ASSERT_EQ(s.Get(NodeOf(1), "warm").status, Status::kOk);
  ForEachNode(&SimProcess::SetReadsHang, true);
  std::vector<Scenario::Later> parked(40);
  for (std::size_t i = 0; i < parked.size(); ++i) {
    parked[i] = s.BeginPut(NodeOf(1), "cold" + std::to_string(i), "v");
  }
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(s.Get(NodeOf(1), "warm", {.timeout_ms = 10}).status, Status::kOk);
    s.RunFor(milliseconds(100));
  }
  for (const Scenario::Later& answer : parked) {
    EXPECT_EQ(answer->value_or(api::ClientAnswer{}).status, Status::kOverloaded);
    EXPECT_FALSE(answer->value_or(api::ClientAnswer{}).maybe);
  }
  const Instant asked = s.now();
  EXPECT_EQ(s.Get(NodeOf(1), "cold").status, Status::kOverloaded);
  EXPECT_LT(s.now() - asked, milliseconds(2));
  EXPECT_TRUE(AllAreAlive());

  ForEachNode(&SimProcess::SetReadsHang, false);
  Cool();
  EXPECT_EQ(s.Get(NodeOf(1), "cold0").status, Status::kNotFound);
}

TEST_F(ColdDiskTest, InAWriteStallReadsGoOnAndWritesAreRefusedAtOnce) {
  ASSERT_EQ(Say(1, "SET text ada"), "OK");
  ASSERT_EQ(s.Put(NodeOf(1), "milk", "2 l").status, Status::kOk);
  Cool();
  ForEachNode(&SimProcess::SetStalled, true);
  s.RunFor(seconds(20));
  const Instant asked = s.now();
  EXPECT_EQ(s.Put(NodeOf(1), "tea", "green").status, Status::kOverloaded);
  EXPECT_LT(s.now() - asked, milliseconds(2));
  EXPECT_THAT(Say(1, "SET text bob"), testing::HasSubstr("behind with its writes"));
  EXPECT_EQ(s.Get(NodeOf(1), "milk").status, Status::kOk);
  EXPECT_EQ(Say(1, "GET text"), "ada");
  EXPECT_TRUE(AllAreAlive());

  ForEachNode(&SimProcess::SetStalled, false);
  EXPECT_EQ(s.Put(NodeOf(1), "tea", "green").status, Status::kOk);
  Sync();
}

TEST_F(ColdDiskTest, RedisWritesWaitForAShortStallAndAreDoneOnce) {
  ASSERT_EQ(Say(1, "INCR count"), "1");
  for (std::uint32_t node = 1; node <= 3; ++node) {
    ForEachNode(&SimProcess::SetStalled, true);
    s.cluster().queue().After(seconds(2), [this] { ForEachNode(&SimProcess::SetStalled, false); });
    const Instant asked = s.now();
    EXPECT_EQ(Send(Scenario::Node(1, node),
                   {{"INCR", "count"}, {"SET", "other", "v"}, {"INCRBY", "count", "9"}}),
              ":" + std::to_string(1 + 10 * node) + "\r\n");
    EXPECT_GE(s.now() - asked, seconds(2));
    EXPECT_LT(s.now() - asked, milliseconds(2500));
  }
  Sync();
  EXPECT_EQ(Say(2, "GET count"), "31");
}

}  // namespace
}  // namespace meridian::sim
