// DBSIZE and INFO keyspace: that they are right, and read no keys.

#include "base/random.h"
#include "node/listings/count_messages.h"
#include "sim/checkers/key_index_checker.h"
#include "support/many_keys.h"

namespace meridian::sim {
namespace {

std::string KeyspaceOf(ManyKeys& store, std::uint32_t node = 1) {
  const std::string page = store.Say(Scenario::Node(1, node), "INFO keyspace");
  EXPECT_THAT(page, testing::StartsWith("# Keyspace\r\n"));
  return page.substr(page.find('\n') + 1);
}

void ExpectCountWithoutReads(ManyKeys& store, int keys, int expiring) {
  const std::uint64_t rows = store.RowsReadBy([&] {
    EXPECT_EQ(store.Say(1, "DBSIZE"), std::to_string(keys));
    EXPECT_EQ(KeyspaceOf(store), "db0:keys=" + std::to_string(keys) +
                                     ",expires=" + std::to_string(expiring) + ",avg_ttl=0\r\n");
  });
  EXPECT_LT(rows, 10U);
}

TEST(KeyCountTest, ReadsNoKeysOfAnyType) {
  const std::pair<std::string, std::string> writes[] = {
      {"SET", "v"}, {"HSET", "a 1 b 2"}, {"INCRBY", "5"}, {"ZINCRBY", "1 m"}};
  for (const auto& [command, rest] : writes) {
    SCOPED_TRACE(command);
    ManyKeys store(1);
    EXPECT_EQ(KeyspaceOf(store), "");
    store.FillNeighbour(100);
    store.Fill(command, 400, rest);
    ExpectCountWithoutReads(store, 400, 0);
    store.Fill("EXPIRE", 300, "5");
    store.Fill("DEL", 100, "");
    ExpectCountWithoutReads(store, 300, 200);
    store.s.RunFor(std::chrono::seconds(7));
    ExpectCountWithoutReads(store, 100, 0);
  }
}

std::uint64_t RowsReadByIndex(ManyKeys& store) {
  store.s.RunFor(std::chrono::seconds(2));
  return store.s.cluster().ring_node(Scenario::Node(1, 1)).replica().keys().rows_read();
}

TEST(KeyCountTest, AReplacedFieldOrCountNeedsNoRecountUnlessItsKeyHasAHeader) {
  for (const auto& [command, rest] : {std::pair("HSET", "a 1"), std::pair("INCRBY", "5")}) {
    SCOPED_TRACE(command);
    ManyKeys store(1);
    for (int i = 0; i < 2; ++i) store.Fill(command, 50, rest);
    const std::uint64_t before = RowsReadByIndex(store);
    store.Fill(command, 50, rest);
    EXPECT_EQ(RowsReadByIndex(store), before);
    store.Fill("EXPIRE", 20, "1");
    store.s.RunFor(std::chrono::seconds(3));
    EXPECT_EQ(store.Say(1, "DBSIZE"), "30");
    store.Fill(command, 50, rest);
    ExpectCountWithoutReads(store, 50, 0);
  }
}

// One node, whose checkpoints are so rare that a test can work between two of them.
class KeyCountAfterRestartTest : public testing::Test {
 protected:
  static constexpr Duration kCheckpointInterval = std::chrono::seconds(160);

  static ClusterOptions Options() {
    ClusterOptions options = ManyKeys::QuietOptions(1);
    options.checkpoint_interval = kCheckpointInterval;
    return options;
  }
  KeyCountAfterRestartTest() {
    store_.FillNeighbour(1000);
    store_.Fill("SADD", 1000, "m");
    store_.Fill("EXPIRE", 100, "1000");
    store_.Say(1, "SET plain v");
    AwaitCheckpoint();
  }

  void AwaitCheckpoint() { store_.s.RunFor(kCheckpointInterval); }
  const local::Replica& replica() { return store_.s.cluster().ring_node(node_).replica(); }
  SimStorage& disk() { return store_.s.cluster().at(node_).disk(); }
  // Returns how many rows the index has read since the start.
  std::uint64_t RestartAndExpect(int keys, int expiring) {
    store_.Restart(node_);
    ExpectCountWithoutReads(store_, keys, expiring);
    Violations violations;
    EXPECT_GT(CheckKeyIndexes(store_.s.cluster(), violations), 0U);
    EXPECT_THAT(violations.list(), testing::IsEmpty());
    return replica().keys().rows_read();
  }
  std::map<Bytes, Bytes> Snapshots() {
    std::map<Bytes, Bytes> entries;
    OrStop(disk().Scan(Column::kTree, "key", "kez", [&](const Entry& entry) {
      return entries.emplace(entry.key, entry.value).second;
    }));
    return entries;
  }
  void ReplaceSnapshots(const std::map<Bytes, Bytes>& entries) {
    for (const auto& [key, value] : Snapshots()) {
      disk().Rot(Column::kTree, key, [](const Bytes&) { return Bytes(); });
    }
    for (const auto& entry : entries) {
      disk().Rot(Column::kTree, entry.first, [&](const Bytes&) { return entry.second; });
    }
  }
  // Takes the key's value away without logging a dot, as a page of a fill may.
  void HidePlain() {
    const Bytes storage_key = crdt::StorageKey({{1}, {2}, "plain", {}});
    const crdt::Row before = replica().Peek(storage_key);
    crdt::Row after = before;
    after.versions.clear();
    const_cast<local::Replica&>(replica()).Hide(storage_key, before, after);
    EXPECT_EQ(store_.Say(1, "EXISTS plain"), "0");
    store_.s.RunFor(std::chrono::seconds(1));
  }

  ManyKeys store_{Options()};
  const ProcessId node_ = ManyKeys::NodeOf(1);
};

TEST_F(KeyCountAfterRestartTest, AStartReadsNoKeys) {
  EXPECT_EQ(RestartAndExpect(1001, 100), 0U);
  std::multiset<Bytes> keys;
  EXPECT_LT(store_.RowsReadBy([&] { store_.Scan("0", keys); }), 100U);
  EXPECT_FALSE(keys.empty());
}

TEST_F(KeyCountAfterRestartTest, ACrashReadsOnlyWhatHasChangedSinceTheCheckpoint) {
  store_.Say(1, "SET new v");
  store_.Say(1, "HSET other a 1");
  store_.Say(1, "DEL plain");
  EXPECT_LT(RestartAndExpect(1002, 100), 20U);
  AwaitCheckpoint();
  EXPECT_EQ(RestartAndExpect(1002, 100), 0U);
}

TEST_F(KeyCountAfterRestartTest, AChangeWithoutADotIsNotLost) {
  HidePlain();
  EXPECT_LT(RestartAndExpect(1000, 100), 20U);
}

TEST_F(KeyCountAfterRestartTest, KeysExpireWhileTheNodeIsDown) {
  store_.s.StepClock(node_, std::chrono::seconds(2000));
  EXPECT_LT(RestartAndExpect(901, 0), 500U);
  AwaitCheckpoint();
  store_.s.Crash(node_);
  store_.s.StepClock(node_, -std::chrono::seconds(2000));
  store_.s.Restart(node_);
  RestartAndExpect(1001, 100);
}

// Release 0.3 leaves the snapshots as they are, whatever it does to the rows.
TEST_F(KeyCountAfterRestartTest, ASnapshotOfAnEarlierCheckpointIsNotUsed) {
  const std::map<Bytes, Bytes> earlier = Snapshots();
  HidePlain();
  AwaitCheckpoint();
  ReplaceSnapshots(earlier);
  RestartAndExpect(1000, 100);
  store_.Fill("DEL", 300, "");
  AwaitCheckpoint();
  ReplaceSnapshots(earlier);
  RestartAndExpect(700, 0);
}

TEST_F(KeyCountAfterRestartTest, ADiskWithoutSnapshotsIsReadOnceWithoutBeingAsked) {
  ReplaceSnapshots({});
  EXPECT_GT(RestartAndExpect(1001, 100), 2000U);
  AwaitCheckpoint();
  EXPECT_EQ(RestartAndExpect(1001, 100), 0U);
}

TEST(KeyCountTest, FollowsAClockThatStepsBack) {
  ManyKeys store(1);
  store.Say(1, "SET k v EX 100");
  store.s.StepClock(ManyKeys::NodeOf(1), std::chrono::seconds(200));
  EXPECT_EQ(store.Say(1, "DBSIZE"), "0");
  store.s.StepClock(ManyKeys::NodeOf(1), -std::chrono::seconds(200));
  EXPECT_EQ(store.Say(1, "DBSIZE"), "1");
}

// The replica that has missed the deletes shows more keys, and is asked first for some partitions.
TEST(KeyCountTest, HasWhatAQuorumHasAcknowledged) {
  ClusterOptions options = ManyKeys::QuietOptions(3);
  options.catch_up_interval = std::chrono::hours(1);
  ManyKeys store(options);
  store.Fill("SET", 800, "v");
  store.s.Crash(Scenario::Node(1, 2));
  store.s.RunFor(std::chrono::seconds(10));
  store.Fill("DEL", 700, "");
  store.s.Restart(Scenario::Node(1, 2));
  for (int i = 0; i < 10; ++i) {
    store.s.RunFor(std::chrono::milliseconds(200));
    EXPECT_EQ(store.Say(1, "DBSIZE"), "100");
  }
  EXPECT_EQ(store.Say(Scenario::Node(1, 2), "DBSIZE"), "100");
}

TEST(KeyCountTest, InfoAnswersWhileNodesAreSilentOrDown) {
  ManyKeys store(3);
  store.Fill("SET", 800, "v");
  store.s.Pause(Scenario::Node(1, 2));
  EXPECT_EQ(store.Say(1, "DBSIZE"), "800");
  store.s.Crash(Scenario::Node(1, 3));
  const Instant asked = store.s.now();
  EXPECT_THAT(KeyspaceOf(store), testing::StartsWith("db0:keys=800,"));
  EXPECT_LT(store.s.now() - asked, std::chrono::milliseconds(350));
  store.s.RunFor(std::chrono::seconds(20));
  EXPECT_THAT(store.Say(1, "INFO"), testing::HasSubstr("db0:keys=800,"));
  EXPECT_THAT(store.Say(1, "DBSIZE"), testing::StartsWith("CLUSTERDOWN"));
}

// An earlier release takes the question for a command of an unknown version.
TEST(KeyCountTest, ListsThePartitionsWhoseReplicasCannotCount) {
  ClusterOptions options = ManyKeys::QuietOptions(6);
  options.topology = MakeTopology({6, 1, 1, 1, 4, 1, 3});
  ManyKeys store(options);
  store.Fill("SET", 1500, "v");
  for (const std::uint32_t first_old : {6U, 4U, 2U}) {
    store.s.cluster().network().SetRewrite([first_old](const Message& message) {
      std::optional<local::Forward> forward = UnpackIf<local::Forward>(message.body);
      const bool is_count = forward && forward->request[0] == node::CountQuestion::kVersion;
      if (!is_count || message.to.number < first_old) return message.body;
      forward->request[0] = 1;
      return local::Pack(*forward);
    });
    const std::uint64_t rows = store.RowsReadBy([&] { EXPECT_EQ(store.Say(1, "DBSIZE"), "1500"); });
    EXPECT_EQ(rows >= 100, first_old != 6) << first_old;
  }
}

TEST(KeyCountTest, AgreesWithKeysAfterEachRandomCommand) {
  const std::vector<std::string> commands = {
      "SET $k v",      "SET $k v PX 30", "DEL $k",         "INCR $k",     "SADD $k a b c",
      "SREM $k a b c", "HSET $k f v",    "HINCRBY $k n 1", "HDEL $k f n", "ZINCRBY $k 1 m",
      "ZREM $k m",     "PEXPIRE $k 40",  "PEXPIRE $k 900", "PERSIST $k"};
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Random random(seed);
    ClusterOptions options = ManyKeys::QuietOptions(1);
    options.cut_interval = options.line_beat = std::chrono::milliseconds(100);
    options.checkpoint_interval = std::chrono::milliseconds(160);
    if (seed != 1) options.key_index = {random.Between(0, 8), random.Between(1, 8)};
    ManyKeys store(options);
    for (int i = 0; i < 200; ++i) {
      const Bytes key = "key" + std::to_string(random.Below(24));
      store.Send(ManyKeys::NodeOf(1), CommandsOf(random.Pick(commands), key));
      if (random.OneIn(10)) store.Restart(ManyKeys::NodeOf(1));
      const auto listed = [&] {
        return std::ssize(ElementsOfReply(store.Send(ManyKeys::NodeOf(1), {{"KEYS", "*"}})));
      };
      const std::int64_t before = listed();
      const std::int64_t counted = std::stol(store.Say(1, "DBSIZE"));
      ASSERT_LE(counted, before) << "seed " << seed << ", step " << i;
      ASSERT_GE(counted, listed()) << "seed " << seed << ", step " << i;
      Violations violations;
      ASSERT_GT(CheckKeyIndexes(store.s.cluster(), violations), 0U);
      ASSERT_THAT(violations.list(), testing::IsEmpty()) << "seed " << seed << ", step " << i;
    }
  }
}

}  // namespace
}  // namespace meridian::sim
