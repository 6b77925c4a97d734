// Updates that commute, from regions that are cut off from each other, through expiry, compaction
// and garbage collection. Single pairs of them are in sim/checkers/pair_checker.cc.

#include "api/pages.h"
#include "local/collection/loser_sweeper.h"
#include "support/redis_regions.h"
#include "types/string.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

// Each test runs with keys that are read whole, and with keys that have summaries and kept sums.
class CommutingUpdatesTest : public testing::TestWithParam<std::size_t> {
 protected:
  static ClusterOptions Options() {
    ClusterOptions options = RedisRegions::OptionsOf(2, 1, {GetParam()});
    options.folds = {2, 1};
    return options;
  }

  void ExpectEverywhere(const std::string& commands, const std::string& replies) {
    EXPECT_EQ(regions_.Say(1, commands), replies) << commands;
    EXPECT_EQ(regions_.Say(2, commands), replies) << commands;
  }
  // Returns how many values, timers and live cells a node has of the key.
  std::size_t LiveVersions() {
    std::size_t live = 0;
    for (const auto& [element, row] : regions_.RowsAt(RedisRegions::NodeOf(2))) {
      const std::optional<crdt::Element> name = crdt::ParseElement(element);
      if (!name || name->owner == crdt::kFoldOwner) continue;
      for (const crdt::Version& version : row.versions) {
        if (version.value && (!name->IsCell() || crdt::DecodeCell(*version.value)->IsLive()))
          ++live;
      }
    }
    return live;
  }

  RedisRegions regions_{Options()};
};

INSTANTIATE_TEST_SUITE_P(SmallRows, CommutingUpdatesTest, testing::Values(32, 0));

TEST_P(CommutingUpdatesTest, FloatsAddUpAndAreCompacted) {
  regions_.Isolate();
  for (int i = 0; i < 10; ++i) {
    regions_.Say(1, "INCRBYFLOAT k 0.1");
    regions_.Say(2, "INCRBYFLOAT k -0.25");
  }
  EXPECT_EQ(regions_.Say(1, "INCRBYFLOAT k 0.125"), "1.125");
  regions_.Sync();
  ExpectEverywhere("GET k", "-1.375");
  regions_.s.RunFor(seconds(100));
  EXPECT_EQ(crdt::FoldOf(regions_.RowsAt(RedisRegions::NodeOf(2))["cF"]).sum,
            types::AmountIn("-1.375"));
  ExpectEverywhere("GET k", "-1.375");
  EXPECT_THAT(regions_.Say(2, "INCR k"), testing::HasSubstr("not an integer"));
  EXPECT_EQ(regions_.Say(2, "INCRBYFLOAT k 0.375, INCR k"), "-1 0");
  EXPECT_EQ(regions_.Say(2, "INCRBYFLOAT k 1e20"), "100000000000000000000");
  EXPECT_EQ(regions_.Say(2, "GET k"), "100000000000000000000");
}

TEST_P(CommutingUpdatesTest, IncrementsOfAFieldAddUpAndEndWithItsTtl) {
  for (const char* const setup :
       {"HSETEX k EX 200 FIELDS 1 n 1", "HSET k n 1, HEXPIRE k 200 FIELDS 1 n",
        "HINCRBY k n 1, HEXPIRE k 200 FIELDS 1 n"}) {
    SCOPED_TRACE(setup);
    regions_.Say(1, setup);
    regions_.Sync();
    regions_.Isolate();
    EXPECT_EQ(regions_.Say(1, "HINCRBY k n 2"), "3");
    EXPECT_EQ(regions_.Say(2, "HINCRBYFLOAT k n 0.5"), "1.5");
    regions_.Sync();
    regions_.s.RunFor(seconds(100));
    ExpectEverywhere("HGETALL k, HLEN k, TTL k, HEXPIRE k 900 NX FIELDS 1 n", "n 3.5 1 -1 0");
    regions_.s.RunFor(seconds(100));
    ExpectEverywhere("HGET k n, HLEN k, EXISTS k", "nil 0 0");
    regions_.s.RunFor(seconds(100));
    EXPECT_EQ(LiveVersions(), 0U);
    ExpectEverywhere("HGET k n", "nil");
  }
}

TEST_P(CommutingUpdatesTest, AFieldBeginsAnewAfterItsTtl) {
  for (int window = 0; window < 3; ++window) {
    regions_.Isolate();
    ExpectEverywhere("HINCRBY k n 1, HTTL k FIELDS 1 n, HEXPIRE k 30 FIELDS 1 n", "1 -1 1");
    regions_.Sync();
    ExpectEverywhere("HGET k n", "2");
    regions_.s.RunFor(seconds(30));
  }
  const api::Increment plain{RedisRegions::On(crdt::FieldElement("n")), 5};
  EXPECT_THAT(regions_.Ask(1, plain).values, testing::ElementsAre("5"));
  api::List backward{RedisRegions::On(), api::Kind::kMap};
  backward.reverse = true;
  EXPECT_EQ(Decode<api::ElementPage>(regions_.Ask(1, backward).values.at(0))->elements.at(0).count,
            5);
  regions_.s.RunFor(seconds(100));
  ExpectEverywhere("HGET k n, HTTL k FIELDS 1 n", "5 -1");
}

TEST_P(CommutingUpdatesTest, ARenewalKeepsTheFieldButNotOverAnotherValue) {
  regions_.Say(1, "HSETEX k EX 50 FIELDS 3 a old b old c old");
  regions_.Sync();
  regions_.Isolate();
  regions_.Say(1, "HSET k a new, HDEL k b");
  regions_.s.RunFor(seconds(1));
  EXPECT_EQ(regions_.Say(2, "HEXPIRE k 200 FIELDS 3 a b c"), "1 1 1");
  regions_.Sync();
  regions_.s.RunFor(seconds(150));
  ExpectEverywhere("HGETALL k, HTTL k FIELDS 1 a", "a new c old -1");
  regions_.s.RunFor(seconds(50));
  ExpectEverywhere("HGETALL k, HLEN k", "a new 1");
}

TEST_P(CommutingUpdatesTest, ACountEndsWithATtlThatItsRegionHeardOfLate) {
  struct Limiter {
    const char* count;
    const char* expire;
  };
  for (const auto [count, expire] :
       {Limiter{"INCR k", "EXPIRE k 2"}, Limiter{"INCRBYFLOAT k 1", "EXPIRE k 2"},
        Limiter{"HINCRBY k n 1", "EXPIRE k 2"}, Limiter{"ZINCRBY k 1 n", "EXPIRE k 2"},
        Limiter{"HINCRBY k n 1", "HEXPIRE k 2 FIELDS 1 n"}}) {
    SCOPED_TRACE(std::string(count) + ", " + expire);
    EXPECT_EQ(regions_.Say(1, count), "1");
    regions_.Sync();
    regions_.Isolate();
    regions_.Say(1, expire);
    regions_.s.RunFor(seconds(3));
    EXPECT_EQ(regions_.Say(2, count), "2");
    regions_.Sync();
    ExpectEverywhere("EXISTS k", "0");
  }
}

// The second round begins after a delete that both regions know, so both use its era.
TEST_P(CommutingUpdatesTest, APlainCounterThatBeganAfterAnUnheardTtlKeepsItsIncrements) {
  const api::OnKey counter = RedisRegions::On(crdt::CounterElement());
  for (int round = 0; round < 2; ++round) {
    regions_.Isolate();
    regions_.Ask(1, api::Increment{counter, 100});
    regions_.Ask(1, api::Expire{RedisRegions::On(), 2000, {}, api::Kind::kCounter});
    regions_.s.RunFor(seconds(3));
    for (int i = 0; i < 2; ++i) regions_.Ask(2, api::Increment{counter, 1});
    EXPECT_EQ(regions_.Say(2, "INCR k"), "3");
    regions_.Sync();
    ExpectEverywhere("GET k", "3");
    regions_.Ask(1, api::Clear{counter, api::Kind::kCounter});
    regions_.Sync();
  }
}

// Each round is a window of a limiter. Its count is created in either region, and all have one era.
TEST_P(CommutingUpdatesTest, APlainCountEndsWithATtlThatItsRegionHeardOfLate) {
  const api::OnKey counter = RedisRegions::On(crdt::CounterElement());
  for (const std::uint16_t creator : std::array<std::uint16_t, 4>{1, 2, 2, 1}) {
    regions_.Ask(creator, api::Increment{counter, 1});
    regions_.Sync();
    regions_.Isolate();
    regions_.Ask(1, api::Expire{RedisRegions::On(), 2000, {}, api::Kind::kCounter});
    regions_.s.RunFor(seconds(3));
    for (int i = 0; i < 2; ++i) regions_.Ask(2, api::Increment{counter, 1});
    EXPECT_EQ(regions_.Say(2, "INCR k"), "4");
    regions_.Sync();
    ExpectEverywhere("EXISTS k", "0");
  }
  regions_.s.RunFor(seconds(120));
  EXPECT_EQ(LiveVersions(), 0U);
}

TEST_P(CommutingUpdatesTest, ACountEndsAlthoughItsTimerWasDroppedForLaterOnes) {
  regions_.Say(1, "INCR k");
  regions_.Sync();
  regions_.Isolate();
  for (int window = 0; window < 8; ++window) {
    regions_.Say(1, "INCR k, EXPIRE k 1");
    regions_.s.RunFor(seconds(2));
  }
  EXPECT_EQ(regions_.Say(2, "INCR k"), "2");
  regions_.Sync();
  ExpectEverywhere("EXISTS k", "0");
  regions_.s.RunFor(seconds(120));
  EXPECT_EQ(LiveVersions(), 0U);
}

TEST_P(CommutingUpdatesTest, TheBestScoreOutlastsTheSweepOfLosers) {
  regions_.Isolate();
  regions_.Say(1, "ZADD k GT 900 a");
  regions_.s.RunFor(seconds(1));
  regions_.Say(2, "ZADD k GT 5 a");
  regions_.Sync();
  const Bytes member = crdt::ElementOfName(crdt::Kind::kSortedSet, "a");
  EXPECT_EQ(
      local::WinnerOverOthers(regions_.s.topology(), crdt::StorageKey({{1}, {2}, "k", member}),
                              regions_.RowsAt(RedisRegions::NodeOf(1))[member]),
      nullptr);
  ExpectEverywhere("ZADD k GT CH 800 a, ZRANGE k 0 -1 WITHSCORES", "0 a 900");
  EXPECT_EQ(regions_.Say(2, "ZADD k 3 a, ZSCORE k a"), "0 3");
}

TEST(CommutingUpdatesFormatTest, NothingNewIsStoredBeforeFormat6) {
  ClusterOptions options = RedisRegions::OptionsOf(1, 1);
  options.origin = Origin::kFormat5;
  RedisRegions regions(options);
  regions.s.UpgradeAll();
  regions.s.RunFor(seconds(5));
  EXPECT_EQ(regions.Say(1, "HINCRBY k n 1, HINCRBY k n 1, HINCRBYFLOAT k f 0.5"), "1 2 0.5");
  EXPECT_EQ(regions.Say(1, "HEXPIRE k 99 FIELDS 1 f"), "1");
  EXPECT_EQ(regions.Say(1, "ZADD z GT 5 a"), "1");
  const auto rows = regions.RowsAt(RedisRegions::NodeOf(1));
  EXPECT_EQ(rows.size(), 2U);
  for (const auto& [element, row] : rows)
    EXPECT_FALSE(crdt::HasTimers(row) || row.versions.at(0).lineage.began_ms != 0);
  EXPECT_EQ(regions.RowsAt(RedisRegions::NodeOf(1), "z").begin()->second.versions.at(0).value, "5");
}

}  // namespace
}  // namespace meridian::sim
