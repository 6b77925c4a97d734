// A restart costs what was written lately, and long background passes keep their place through it.

#include <nlohmann/json.hpp>

#include "local/replica/tree_journal.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

class RestartedNode : public RedisRegions {
 public:
  explicit RestartedNode(ClusterOptions options) : RedisRegions(std::move(options)) {}

  void Fill(const std::string& prefix, int keys, const RedisWords& options = {}) {
    for (int first = 0; first < keys; first += 200) {
      std::vector<RedisWords> sets;
      for (int i = first; i < first + 200; ++i) {
        sets.push_back({"SET", prefix + std::to_string(i), "v"});
        sets.back().insert(sets.back().end(), options.begin(), options.end());
      }
      ASSERT_EQ(Send(NodeOf(1), sets), "+OK\r\n");
    }
  }
  // Returns the number of rows of any column that the start has read.
  std::uint64_t Restart() {
    s.Crash(NodeOf(1));
    const std::uint64_t before = disk().rows_read();
    s.Restart(NodeOf(1));
    return disk().rows_read() - before;
  }
  std::vector<Bytes> JournalKeys() {
    std::vector<Bytes> keys;
    const Bytes prefix(local::kTreeJournalPrefix);
    OrStop(disk().Scan(Column::kTree, prefix, prefix + '\xff', [&](const Entry& entry) {
      keys.emplace_back(entry.key);
      return true;
    }));
    return keys;
  }
  void ExpectExactTrees() {
    const local::Replica& replica = node().replica();
    for (const crdt::PartitionKey key : replica.log().partitions()) {
      for (std::size_t leaf = 0; leaf < crdt::MerkleTree::kLeaves; ++leaf) {
        ASSERT_TRUE(replica.trees().LeafMatches(key, leaf, replica.trees().Recount(key, leaf)));
      }
    }
  }
  nlohmann::json Status() { return nlohmann::json::parse(s.Status(NodeOf(1))); }
  SimStorage& disk() { return s.cluster().at(NodeOf(1)).disk(); }
  const node::RingNode& node() { return s.cluster().ring_node(NodeOf(1)); }
};

ClusterOptions OneNodeOptions() {
  ClusterOptions options = RedisRegions::OptionsOf(1, 1);
  options.checkpoint_interval = seconds(10);
  options.erase_at_once = 20;
  return options;
}

TEST(RestartCostTest, AStartAfterACrashUnderLoadReadsNoDataRows) {
  RestartedNode region(OneNodeOptions());
  region.Fill("old", 10'000);
  region.s.RunFor(seconds(11));
  region.Fill("new", 600);
  region.Fill("brief", 600, {"PX", "60000"});
  EXPECT_LT(region.Restart(), 3000U);
  EXPECT_EQ(region.node().replica().trees().recounted_rows(), 0U);
  region.ExpectExactTrees();
  region.Restart();
  region.ExpectExactTrees();
}

TEST(RestartCostTest, ErasingExpiredValuesCostsAStartNothing) {
  RestartedNode region(OneNodeOptions());
  region.Fill("old", 2000);
  region.Fill("brief", 1000, {"PX", "12000"});
  for (int i = 0; i < 600 && region.Status()["deleted"]["expired"] < 500; ++i) {
    region.s.RunFor(std::chrono::milliseconds(100));
  }
  ASSERT_GE(region.Status()["deleted"]["expired"], 500);
  region.Restart();
  EXPECT_EQ(region.node().replica().trees().recounted_rows(), 0U);
  region.ExpectExactTrees();
}

TEST(RestartCostTest, TheJournalOfTheTreesKeepsOneEntryAtRest) {
  RestartedNode region(OneNodeOptions());
  region.Fill("key", 200);
  region.s.RunFor(seconds(11));
  region.Fill("key", 2000);
  EXPECT_GT(region.JournalKeys().size(), 5U);
  region.Restart();
  region.s.RunFor(seconds(11));
  EXPECT_EQ(region.JournalKeys().size(), 1U);
}

TEST(RestartCostTest, AJournalWithAMissingOrDamagedEntryIsNotBelieved) {
  for (const Bytes& replacement : {Bytes(), Bytes("\1\xff")}) {
    RestartedNode region(OneNodeOptions());
    region.Fill("key", 200);
    region.s.RunFor(seconds(11));
    region.Fill("key", 2000);
    region.s.Crash(region.NodeOf(1));
    const std::vector<Bytes> keys = region.JournalKeys();
    region.disk().Rot(Column::kTree, keys.at(keys.size() / 2),
                      [&](const Bytes&) { return replacement; });
    region.s.Restart(region.NodeOf(1));
    EXPECT_EQ(region.node().replica().trees().recounted_rows(), 2000U);
    region.ExpectExactTrees();
    region.s.RunFor(seconds(1));
    region.Fill("more", 200);
    region.Restart();
    region.ExpectExactTrees();
  }
}

TEST(RestartCostTest, TheScrubberEndsItsPassAlthoughTheNodeKeepsRestarting) {
  ClusterOptions options = OneNodeOptions();
  options.audit.rebuild.rows_per_step = 100;
  options.rows_between_saves = 100;
  RestartedNode region(options);
  region.Fill("key", 2000);
  region.Restart();
  int restarts = 0;
  for (; restarts < 10 && region.node().audit().rebuild().passes() == 0; ++restarts) {
    region.Restart();
    region.s.RunFor(seconds(6));
    EXPECT_THAT(region.node().audit().Figures().findings, testing::Each(0U));
  }
  EXPECT_GT(restarts, 2);
  EXPECT_LT(restarts, 10);
}

// Each restart forgets what was overwritten, and the log is too long to be looked through in a run.
std::size_t LogRowsAfterRestarts(std::size_t rows_between_saves) {
  ClusterOptions options = OneNodeOptions();
  options.erase_at_once = 4;
  options.rows_between_saves = rows_between_saves;
  RestartedNode region(options);
  region.Fill("key", 5800);
  region.Fill("last", 200);
  region.Fill("last", 200);
  for (int restarts = 0; restarts < 12; ++restarts) {
    region.Restart();
    region.s.RunFor(seconds(12));
  }
  std::size_t rows = 0;
  OrStop(region.disk().Scan(Column::kLog, {}, {}, [&](const Entry&) { return ++rows != 0; }));
  return rows;
}

TEST(RestartCostTest, TheLogIsTrimmedAlthoughTheNodeKeepsRestarting) {
  EXPECT_EQ(LogRowsAfterRestarts(50), 6000U);
  EXPECT_GT(LogRowsAfterRestarts(SIZE_MAX), 6000U) << "a stored place would not be needed";
}

// Without writes, this node would erase 100 values a second.
TEST(RestartCostTest, ExpiryKeepsUpWithTheWrites) {
  ClusterOptions options = OneNodeOptions();
  options.erase_at_once = 4;
  options.checkpoint_interval = seconds(2);
  RestartedNode region(options);
  const int bursts = 150;
  for (int burst = 0; burst < bursts; ++burst) {
    for (int i = 0; i < 10; ++i) {
      std::vector<RedisWords> sets(20);
      for (std::size_t j = 0; j < sets.size(); ++j) {
        const std::string key = std::to_string(burst) + '-' + std::to_string(i) + '-';
        sets[j] = {"SET", key + std::to_string(j), "v", "PX", "100"};
      }
      ASSERT_EQ(region.Send(region.NodeOf(1), sets), "+OK\r\n");
      region.s.RunFor(std::chrono::milliseconds(20));
    }
  }
  EXPECT_GT(region.Status()["deleted"]["collected"], bursts * 200 * 2 / 3);
}

}  // namespace
}  // namespace meridian::sim
