// Overwrites, renews and deletes the same keys for long, and counts the entries of every column.

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>

#include "base/fail_stop.h"
#include "cost/metered_node.h"

namespace meridian::cost {
namespace {

using namespace std::chrono_literals;

// Each line is one use of a key. K is the key, and R the number of the round.
constexpr std::array kRedisUses = {
    "SET K R",
    "SET K R EX 2592000",
    "SET K R NX;EXPIRE K 2592000",
    "SET K R EX 2592000;PERSIST K",
    "SET K R EX 2592000;DEL K",
    "SET K.R 1 EX 5",
    "SET K.R 1 EX 2592000;DEL K.R",
    "INCR K",
    "INCR K;EXPIRE K 2592000",
    "INCR K;EXPIRE K 2592000;DEL K",
    "INCR K.R;EXPIRE K.R 5",
    "HSET K a R b R;HINCRBY K c 1;EXPIRE K 2592000",
    "HSET K R 1;HINCRBY K cR 1;EXPIRE K 2592000;HDEL K R cR",
    "HSET K.R a 1;EXPIRE K.R 2592000;DEL K.R",
    "SADD K a R;EXPIRE K 2592000;SREM K R",
    "SADD K.R a b;EXPIRE K.R 5",
    "ZADD K R a;ZINCRBY K 1 b;EXPIRE K 2592000",
    "ZADD K R R;ZREMRANGEBYRANK K 0 -3",
};
constexpr std::array kHttpUses = {
    R"(PUT /kv/K?TTL=2592000 {"value":"R"})",
    "PUT /set/K/a?TTL=2592000",
    R"(PUT /map/K/a?TTL=2592000 {"value":"R"})",
    R"(POST /counter/K {"id":"G.R"})",
    R"(POST /map/K/a {"id":"G.R"})",
};

struct Tally {
  std::size_t entries = 0;
  std::size_t bytes = 0;
};

// Each line is one job in a home, behind a backlog of several pages.
constexpr std::array kHomeUses = {
    "LPUSH list R;RPOP list",
    "ZADD delayed R R;ZPOPMIN delayed",
    "HSET job.R data 1;LPUSH wait R;LMOVE wait active RIGHT LEFT;RPOP active;DEL job.R",
    "XADD stream MAXLEN 80 R-1 a 1;XREADGROUP GROUP all one STREAMS stream >;XACK stream all R-1",
};

class ChurnedNode {
 public:
  explicit ChurnedNode(bool is_home = false) : node_(is_home) {}

  // K, R and G are replaced where no other capital stands beside them.
  std::string Filled(const std::string& use, const std::string& key) const {
    const std::map<char, std::string> values = {{'K', key},
                                                {'R', std::to_string(10'000 + rounds_)},
                                                {'G', std::to_string(node_.NowSeconds())}};
    const auto is_capital = [&](std::size_t at) {
      return at < use.size() && use[at] >= 'A' && use[at] <= 'Z';
    };
    std::string filled;
    for (std::size_t i = 0; i < use.size(); ++i) {
      const bool is_alone = values.contains(use[i]) && !is_capital(i - 1) && !is_capital(i + 1);
      filled += is_alone ? values.at(use[i]) : std::string(1, use[i]);
    }
    return filled;
  }

  void Redis(const std::string& pipeline) {
    const Bytes replies = "\n" + node_.Redis(pipeline);
    ASSERT_EQ(replies.find("\n-"), Bytes::npos) << pipeline << replies;
  }

  // Any number of rounds takes the same time, because counters begin new rows as time passes. The
  // rest after them is long enough for the feed to be trimmed, and for ids to be compacted.
  void Churn(int rounds) {
    // Each partition has some entries from its first key on.
    for (int i = 0; i < 100; ++i) Redis("SET lasting" + std::to_string(i) + " 1");
    for (; rounds_ < rounds; ++rounds_) {
      int keys = 0;
      const auto next_key = [&] { return "key" + std::to_string(++keys); };
      for (const char* const use : kRedisUses) Redis(Filled(use, next_key()));
      for (const char* const use : kHttpUses) {
        const auto [status, body] = node_.Http(Filled(use, next_key()));
        ASSERT_EQ(status, 200U) << use << body;
      }
      // One mark deletes a large key, which has a summary and a counter.
      std::string large = "HINCRBY large count 1;HSET large";
      for (int i = 0; i < 40; ++i) large += " f" + std::to_string(i) + " 1";
      Redis(large + ";EXPIRE large 2592000;DEL large");
      node_.Pass(Duration(200s) / rounds);
    }
    node_.Pass(8min);
  }

  void RunJobs(int jobs) {
    Redis("XGROUP CREATE stream all 0 MKSTREAM");
    for (int i = 0; i < 200; ++i) {
      Redis(Filled("LPUSH list R;LPUSH wait R;ZADD delayed R R", ""));
      ++rounds_;
    }
    for (int job = 0; job < jobs; ++job, ++rounds_) {
      for (const char* const use : kHomeUses) Redis(Filled(use, ""));
      if (job % 100 == 0) node_.Pass(1s);
    }
    node_.Pass(8min);
  }

  // The columns `meta` and `tree` hold several kinds of entries, which begin with their names.
  std::map<std::string, Tally> Census() const {
    static constexpr std::array<const char*, kColumnCount> kNames = {"data", "log",  "hint",
                                                                     "meta", "tree", "dead"};
    std::map<std::string, Tally> census;
    for (std::size_t i = 0; i < kColumnCount; ++i) {
      const auto column = static_cast<Column>(i);
      OrStop(node_.disk().Scan(column, {}, {}, [&](const Entry& entry) {
        const bool is_named = column == Column::kMeta || column == Column::kTree;
        Tally& tally = census[kNames.at(i) + (is_named ? ' ' + Bytes(entry.key.substr(0, 4)) : "")];
        ++tally.entries;
        tally.bytes += entry.key.size() + entry.value.size();
        return true;
      }));
    }
    return census;
  }

  MeteredNode& node() { return node_; }

 private:
  MeteredNode node_;
  int rounds_ = 0;
};

TEST(GrowthTest, TenTimesTheWritesLeaveNoMoreOnTheDisk) {
  static constexpr std::size_t kBranchesOfAllTrees = std::size_t{16} * 32;
  const auto census_after = [](int rounds) {
    ChurnedNode churned;
    churned.Churn(rounds);
    return churned.Census();
  };
  std::map<std::string, Tally> less = census_after(10);
  for (const auto& [name, more] : census_after(100)) {
    // A branch of a Merkle tree is stored once a key has been in it.
    if (name == "tree leaf" || name == "tree ttll") {
      EXPECT_LE(more.entries, kBranchesOfAllTrees) << name;
      continue;
    }
    EXPECT_LE(more.entries, less[name].entries) << name;
    if (name == "tree sums") continue;  // Its last entry stays, and has what that turn changed.
    // Larger sequence numbers and counts take a byte more.
    EXPECT_LE(more.bytes, less[name].bytes * 11 / 10 + more.entries) << name;
  }
  EXPECT_GT(less["dead"].entries, 0U);
  EXPECT_GT(less["meta time"].entries, 0U);
}

TEST(GrowthTest, TenTimesTheJobsLeaveNoMoreInAHome) {
  const auto census_after = [](int jobs) {
    ChurnedNode churned(/*is_home=*/true);
    churned.RunJobs(jobs);
    return churned.Census();
  };
  std::map<std::string, Tally> less = census_after(100);
  std::map<std::string, Tally> more = census_after(1000);
  // Each of the five trees may reach into one page more.
  for (const char* const name : {"data", "log", "dead"}) {
    EXPECT_LE(more[name].entries, less[name].entries + 5) << name;
    EXPECT_LE(more[name].bytes, less[name].bytes * 11 / 10) << name;
  }
  EXPECT_GT(less["data"].entries, 20U);
}

TEST(GrowthTest, ARenewedTtlHasOneEntryAtAllTimes) {
  ChurnedNode churned;
  const MemoryDisk& disk = churned.node().disk();
  churned.Redis("SET renewed text;SADD members a");
  for (int round = 0; round < 100; ++round) {
    churned.Redis("SET rewritten 1 EX 2592000;EXPIRE renewed 2592000;EXPIRE members 2592000");
    ASSERT_EQ(disk.Count(Column::kDead), 3U) << round;
    ASSERT_EQ(churned.Census()["meta time"].entries, 1U) << round;
    churned.node().Pass(500ms);
  }
  churned.Redis("DEL rewritten renewed members");
  churned.node().Pass(5min);
  EXPECT_EQ(disk.Count(Column::kDead), 0U);
  EXPECT_EQ(disk.Count(Column::kData), 0U);
  EXPECT_EQ(disk.Count(Column::kLog), 0U);
}

}  // namespace
}  // namespace meridian::cost
