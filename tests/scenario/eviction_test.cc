// A placement with `evict_above` stays near that size, and alike in all regions.

#include <gmock/gmock.h>

#include <cmath>
#include <cstdlib>
#include <list>

#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class SimulatedCache : public RedisRegions {
 public:
  static constexpr std::uint64_t kBytes = 256 << 10;

  static ClusterOptions WithCache(const TopologyShape& shape) {
    ClusterOptions options;
    options.topology = MakeTopology(shape);
    options.topology.placements.front().evict_above = kBytes;
    options.erase_at_once = 256;
    return options;
  }
  explicit SimulatedCache(ClusterOptions options) : RedisRegions(std::move(options)) {}

  // Returns the bytes that the region's first replicas show, as a part of the cache's size.
  double Fullness(RegionId region) {
    const topology::Ring& ring = s.cluster().ring(region);
    std::size_t bytes = 0;
    for (const NodeId node : ring.Nodes()) {
      Bytes open;
      types::KeyView view;
      const auto count = [&](const Entry& entry) {
        const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
        if (key.placement != PlacementId{1}) return false;
        if (ring.ListOf(ring.PartitionOfToken({1}, key.token()))->nodes.front() != node)
          return true;
        if (std::exchange(open, key.key) != key.key) view = {crdt::Policy::kLww, NowMs(1)};
        const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
        if (view.Add(key.element, row)) bytes += row.versions.back().value.value_or("").size();
        return true;
      };
      OrStop(s.cluster().at(NodeProcess(region, node)).disk().Scan(Column::kData, {}, {}, count));
    }
    return static_cast<double>(bytes) / kBytes;
  }
  void Write(int count, std::uint16_t region = 1) {
    for (int i = 0; i < count; ++i)
      ASSERT_EQ(Send(NodeOf(region), {{"SET", std::to_string(written++), Bytes(1024, 'v')}}),
                "+OK\r\n");
  }

  int written = 0;
};

// Writes the cache to five times its size in all regions, and returns the promise that it has
// broken.
std::string BrokenByCache(std::uint64_t seed, node::EvictionOptions eviction = {}) {
  Random random(seed);
  TopologyShape shape{.nodes = static_cast<std::uint32_t>(random.Between(1, 4)),
                      .partition_bits = static_cast<unsigned>(random.Between(0, 6)),
                      .regions = static_cast<std::uint16_t>(random.Between(1, 3))};
  shape.n = shape.pair_n = std::min(shape.nodes, 3U);
  ClusterOptions options = SimulatedCache::WithCache(shape);
  options.eviction = eviction;
  if (random.OneIn(2)) options.eviction.rows_of_a_turn = 100;
  if (random.OneIn(2)) options.cache.keeps = milliseconds(100);
  SimulatedCache cache(options);
  cache.s.Put(cache.NodeOf(1), "oldest", "kept", {.space = "pair"});
  for (std::size_t bytes = 0, step = 1; bytes < 5 * SimulatedCache::kBytes; ++step) {
    const ProcessId node = random.Pick(cache.s.cluster().nodes());
    const Bytes key = std::to_string(step);
    const Bytes value(random.Between(100, 2000), 'v');
    const bool is_hash = random.OneIn(4);
    const Bytes reply = cache.Send(node, {is_hash ? RedisWords{"HSET", key, "a", value, "b", value}
                                                  : RedisWords{"SET", key, value}});
    if (reply.starts_with('-')) return "failed: " + reply;
    bytes += value.size() * (is_hash ? 2 : 1);
    cache.Send(node, {{"EXISTS", std::to_string(random.Below(step))}});
    if (step % 400 == 0) {
      cache.s.Crash(node);
      cache.s.Restart(node);
      cache.s.RunFor(seconds(2));
    }
    if (step % 25 != 0 || bytes < SimulatedCache::kBytes) continue;
    const double fullness = cache.Fullness(node.region);
    if (fullness < 0.7 || fullness > 1.3) return "size: " + std::to_string(fullness);
  }
  if (cache.s.Get(cache.NodeOf(1), "oldest", {.space = "pair"}).values.empty())
    return "another placement has lost a key";
  const std::string differences = cache.s.RunUntilQuiet();
  return differences + cache.s.Violated();
}

TEST(EvictionSwarmTest, SeedsKeepThePromises) {
  const char* const wanted = std::getenv("MERIDIAN_EVICTION_SEEDS");
  for (std::uint64_t seed = 1; seed <= (wanted == nullptr ? 6 : std::stoul(wanted)); ++seed)
    EXPECT_EQ(BrokenByCache(seed), "") << seed;
}

TEST(PlantedBugsInEvictionTest, ACacheThatEvictsTooEarlyOrTooLateIsFound) {
  EXPECT_THAT(BrokenByCache(1, {.begins_at_percent = 60, .kept_percent = 45}),
              testing::StartsWith("size: 0."));
  EXPECT_THAT(BrokenByCache(1, {.begins_at_percent = 200}), testing::StartsWith("size: 1."));
}

TEST(EvictionTest, TheOldestGoFirstUnlessTheyAreRead) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 1}));
  for (int round = 0; round < 10; ++round) {
    cache.Write(50);
    EXPECT_EQ(cache.Say(1, "EXISTS 0"), "1");
  }
  EXPECT_EQ(cache.Say(1, "EXISTS 1 2 3 100"), "0");
  EXPECT_EQ(cache.Say(1, "EXISTS 400 450 499"), "3");
}

TEST(EvictionTest, AKeyStaysWhileCommandsThatMayWriteUseIt) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 1}));
  for (const char* key : {"renewed", "scripted", "unchanged", "unused"})
    cache.Say(1, std::string("HSET ") + key + " field value");
  for (int round = 0; round < 10; ++round) {
    cache.Write(50);
    cache.Say(1, "EXPIRE renewed 3600");
    cache.Send(cache.NodeOf(1), {{"EVAL", "return redis.call('hlen', KEYS[1])", "1", "scripted"}});
    cache.Say(1, "HSETNX unchanged field other");
  }
  EXPECT_EQ(cache.Say(1, "EXISTS unused"), "0");
  EXPECT_EQ(cache.Say(1, "EXISTS renewed scripted unchanged"), "3");
}

TEST(EvictionTest, ATtlThatOneRegionRenewsKeepsItsKeyInAll) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 2}));
  cache.Say(1, "HSET session field value");
  for (int round = 0; round < 10; ++round) {
    cache.Write(50);
    cache.Say(1, "EXPIRE session 3600");
    cache.s.RunFor(seconds(1));
  }
  EXPECT_EQ(cache.Say(2, "EXISTS 0"), "0");
  EXPECT_EQ(cache.Say(2, "EXISTS session"), "1");
}

TEST(EvictionTest, KeysFromAClockThatWasAheadPushNoNewerOnesOut) {
  SimulatedCache cache(SimulatedCache::WithCache({.nodes = 1, .pair_n = 1, .regions = 1, .n = 1}));
  cache.s.StepClock(cache.NodeOf(1), std::chrono::hours(24));
  cache.Write(300);
  cache.s.StepClock(cache.NodeOf(1), -std::chrono::hours(24));
  cache.Write(150);
  cache.s.RunFor(seconds(5));
  EXPECT_EQ(cache.Say(1, "EXISTS 300 340 380 420 449"), "5");
  EXPECT_LT(cache.Fullness({1}), 1.3);
}

TEST(EvictionTest, NeitherOverwritesNorAFullDiskEvict) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 1}));
  for (int round = 0; round < 5; ++round, cache.written = 0) cache.Write(150);
  for (const ProcessId node : cache.s.cluster().nodes()) cache.s.SetRoom(node, DiskRoom::kLow);
  cache.s.RunFor(seconds(5));
  EXPECT_EQ(cache.Say(1, "DBSIZE"), "150");
}

TEST(EvictionTest, ItLosesToAConcurrentWrite) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 2}));
  cache.Write(200);
  cache.Sync();
  cache.Isolate();
  EXPECT_EQ(cache.Say(2, "SET 0 new"), "OK");
  cache.Write(150);
  cache.s.RunFor(seconds(2));
  EXPECT_EQ(cache.Say(1, "GET 0"), "nil");
  cache.Sync();
  EXPECT_EQ(cache.Say(1, "GET 0"), "new");
}

// The second region sends these, and then the updates, while the first evicts what it has of them.
struct EvictedKey {
  const char* name;
  const char* before;
  const char* during_cut;
  const char* read;
  const char* result;
};

class WholeEvictionTest : public testing::TestWithParam<EvictedKey> {};

TEST_P(WholeEvictionTest, AConcurrentUpdateGoesWithItsKey) {
  const EvictedKey& key = GetParam();
  ClusterOptions options = SimulatedCache::WithCache({.regions = 2});
  options.cut_interval = seconds(2);
  options.line_beat = seconds(1);
  SimulatedCache cache(options);
  cache.Say(2, key.before);
  cache.Sync();
  cache.Isolate();
  cache.Write(400);
  cache.s.RunFor(seconds(2));
  ASSERT_EQ(cache.Say(1, "EXISTS k"), "0");
  ASSERT_EQ(cache.Say(2, "EXISTS k"), "1");
  cache.Say(2, key.during_cut);
  cache.Sync();
  for (const std::uint16_t region : {std::uint16_t{1}, std::uint16_t{2}})
    EXPECT_EQ(cache.Say(region, key.read), key.result) << region;
  if (cache.Say(1, "EXISTS k") == "1") return;
  cache.Say(2, key.before);
  const std::string created = cache.Say(2, key.read);
  EXPECT_NE(created, key.result);
  cache.Sync();
  EXPECT_EQ(cache.Say(1, key.read), created);
  cache.Write(400);
  EXPECT_EQ(cache.AwaitNoRows(), "");
}

INSTANTIATE_TEST_SUITE_P(
    Types, WholeEvictionTest,
    testing::Values(EvictedKey{"Hash", "HSET k a 1 b 2", "HSET k a 3", "HLEN k", "0"},
                    EvictedKey{"CountedField", "HSET k a 1 b 2", "HINCRBY k a 3", "HLEN k", "0"},
                    EvictedKey{"RenewedHash", "HSET k a 1 b 2, EXPIRE k 900",
                               "HSET k a 3, EXPIRE k 9000", "HLEN k", "0"},
                    EvictedKey{"Set", "SADD k a b", "SADD k c", "SCARD k", "0"},
                    EvictedKey{"SortedSet", "ZADD k 1 a 2 b", "ZINCRBY k 5 a", "ZCARD k", "0"},
                    EvictedKey{"HyperLogLog", "PFADD k a b c", "PFADD k d", "PFCOUNT k", "0"},
                    EvictedKey{"Counter", "INCRBY k 1000", "INCR k", "GET k", "nil"},
                    EvictedKey{"Number", "SET k 1000", "DECR k", "GET k", "nil"},
                    EvictedKey{"NewHash", "HSET k a 1 b 2", "DEL k, HSET k c 1 d 2 e 3", "HLEN k",
                               "3"},
                    EvictedKey{"NewNumber", "SET k 1000", "SET k 50, DECR k", "GET k", "49"}),
    [](const auto& one) { return one.param.name; });

TEST(EvictionTest, AnEarlierNumberDoesNotShowWithoutItsIncrements) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 2}));
  cache.Isolate();
  cache.Say(2, "SET k 1000");
  cache.Say(2, "DECRBY k 400");
  cache.s.RunFor(seconds(1));
  cache.Say(1, "SET k 1000");
  cache.Write(400);
  cache.s.RunFor(seconds(2));
  ASSERT_EQ(cache.Say(1, "GET k"), "nil");
  cache.Sync();
  EXPECT_EQ(cache.Say(2, "GET k"), "nil");
}

TEST(EvictionTest, AReadAtAnyReplicaKeepsItsKeyInAllRegions) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 2}));
  cache.Say(1, "MSET ordered v nearest1 v nearest2 v nearest3 v unused v");
  for (int round = 0; round < 20; ++round) {
    cache.Write(25);
    cache.s.RunFor(milliseconds(200));
    cache.Say(2, "GET ordered");
    for (const std::uint32_t node : {1U, 2U, 3U})
      cache.Send(Scenario::Node(2, node),
                 {{"MERIDIAN.READS", "NEAREST"}, {"GET", "nearest" + std::to_string(node)}});
  }
  cache.Sync();
  EXPECT_EQ(cache.Say(1, "EXISTS unused"), "0");
  EXPECT_EQ(cache.Say(1, "EXISTS ordered nearest1 nearest2 nearest3"), "4");
}

// Returns by how much the hit rate of a skewed load in two regions is below that of one exact LRU.
double HitRateBelowLru(node::EvictionOptions eviction) {
  static constexpr int kReads = 8000;
  static constexpr double kKeys = 4000;
  ClusterOptions options =
      SimulatedCache::WithCache({.nodes = 1, .pair_n = 1, .regions = 2, .n = 1});
  options.eviction = eviction;
  SimulatedCache cache(options);
  Random random(1);
  std::list<std::string> lru;
  int lead = 0;
  for (int i = 0; i < kReads; ++i) {
    const auto rank =
        static_cast<int>(std::pow(kKeys, static_cast<double>(random.Below(1000)) / 1000));
    const std::string key = std::to_string(rank);
    const auto region = static_cast<std::uint16_t>(1 + rank % 2);
    const bool hits = cache.Say(region, "EXISTS " + key) == "1";
    if (!hits) cache.Send(cache.NodeOf(region), {{"SET", key, Bytes(2044, 'v')}});
    lead += static_cast<int>(lru.remove(key)) - (hits ? 1 : 0);
    lru.push_front(key);
    if (lru.size() > SimulatedCache::kBytes / 2048) lru.pop_back();
    cache.s.RunFor(milliseconds(10));
  }
  return static_cast<double>(lead) / kReads;
}

TEST(EvictionSwarmTest, TheHitRateOfTwoRegionsIsThatOfOneLru) {
  EXPECT_LT(HitRateBelowLru({}), 0.01);
}

TEST(PlantedBugsInEvictionTest, RegionsThatKeepTheirReadsToThemselvesAreFound) {
  EXPECT_GT(HitRateBelowLru({.announced_max = 0}), 0.01);
}

TEST(EvictionTest, ANodeCountsTheKeysThatExpireOnIt) {
  SimulatedCache cache(SimulatedCache::WithCache({.regions = 1}));
  for (const char* const text :
       {"SET a v EX 1", "INCR b, EXPIRE b 1", "HSET c f v g v, EXPIRE c 1", "SET d 5 EX 1, INCR d",
        "SET deleted v EX 1", "DEL deleted", "SET lasting v"})
    cache.Say(1, text);
  cache.s.RunFor(seconds(3));
  EXPECT_EQ(cache.s.cluster().ring_node(cache.NodeOf(1)).expired_keys(), 4U);
}

TEST(EvictionTest, ASmallerSizeTakesEffectWithoutAWriteAndThenNothingIsRead) {
  ClusterOptions options = SimulatedCache::WithCache({.partition_bits = 4, .regions = 1});
  options.audit.rebuild.interval = std::chrono::hours(1);  // The scrubber would read all the time.
  SimulatedCache cache(options);
  cache.Write(200);
  topology::Topology next = cache.s.topology();
  ++next.epoch.value;
  next.placements.front().evict_above /= 4;
  ASSERT_EQ(cache.s.Apply(cache.NodeOf(1), next).message, "");
  cache.s.RunFor(seconds(20));
  EXPECT_NEAR(cache.Fullness({1}), 0.25, 0.04);
  const SimStorage& disk = cache.s.cluster().at(cache.NodeOf(1)).disk();
  const std::uint64_t read = disk.rows_read();
  cache.s.RunFor(seconds(5));
  EXPECT_LT(disk.rows_read() - read, 30U);
}

}  // namespace
}  // namespace meridian::sim
