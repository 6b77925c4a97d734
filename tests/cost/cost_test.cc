// Runs each case of cost_table.h at two sizes and on four kinds of keys, and compares the work.

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <set>

#include "cost/cost_table.h"
#include "cost/metered_node.h"
#include "cost/work.h"
#include "io/http/http_routes.h"
#include "redis/command_table.h"

namespace meridian::cost {
namespace {

// Both are well above the size up to which a key is read whole, and a batch still fits its limit.
constexpr std::size_t kSmallSize = 99;
constexpr std::size_t kLargeSize = 10 * kSmallSize;

enum class Keys : std::uint8_t {
  kPlain,
  kCounted,   // They have been incremented.
  kExpiring,  // They have a TTL, which was renewed.
  kChurned,   // They were overwritten, and as many members were deleted as are left.
  kInHome,    // They are plain, and their database has a home.
};
enum class Protocol : std::uint8_t { kRedis, kHttp };

void ReplaceAll(std::string& text, const std::string& old_part, const std::string& new_part) {
  std::string replaced;
  std::size_t from = 0;
  for (std::size_t at = 0; (at = text.find(old_part, from)) != std::string::npos;
       from = at + old_part.size()) {
    replaced += text.substr(from, at - from) + new_part;
  }
  text = replaced + text.substr(from);
}

bool HasError(const Bytes& replies) {
  return std::ranges::any_of(Split(replies, '\n'), [](const std::string& line) {
    return line.size() > 1 && line[0] == '-' && line[1] >= 'A' && line[1] <= 'Z';
  });
}

// A node with keys of one kind and size.
class Experiment {
 public:
  Experiment(Keys keys, std::size_t size) : keys_(keys), size_(size), node_(keys == Keys::kInHome) {
    Prepare(keys == Keys::kExpiring ? "<SET k# 1 EX 9000;>" : "MSET< k# 1>");
    if (keys == Keys::kCounted) Prepare("<INCR c#;>");
    if (keys == Keys::kChurned) Prepare("MSET< k# 2>;MSET< gone# 1>;DEL< gone#>");
    Prepare("SELECT 1;MSET a 1 b 1 c 1 d 1 e 1;SELECT 0");
  }

  Work Run(Protocol protocol, const CostCase& one) {
    ++cases_;
    const std::string request = Expand(WithKeys(one.request));
    const std::string before = WithKeys(one.before);
    node_.Reconnect();
    Prepare(before);
    node_.Pass(std::chrono::milliseconds(20));
    WorkDone() = {};
    if (protocol == Protocol::kRedis) {
      const Bytes replies = node_.Redis(request);
      if (one.counts_later_work) node_.Pass(std::chrono::milliseconds(20));
      const Work work = WorkDone();
      EXPECT_FALSE(replies.empty() || HasError(replies)) << one.request << replies.substr(0, 300);
      return work;
    }
    const auto [status, body] = node_.Http(request);
    const Work work = WorkDone();
    EXPECT_EQ(status, one.status) << one.request << ": " << body;
    for (const char* const failure : {R"("status":400)", R"("status":5)"}) {
      EXPECT_EQ(body.find(failure), std::string::npos) << one.request << body.substr(0, 300);
    }
    return work;
  }

 private:
  std::string Expand(std::string text) const {
    ReplaceAll(text, "%n", std::to_string(size_));
    ReplaceAll(text, "%g", std::to_string(node_.NowSeconds()));
    for (std::size_t open = 0; (open = text.find('<')) != std::string::npos;) {
      const std::size_t length = text.find('>', open) + 1 - open;
      std::string repeated;
      for (std::size_t i = 0; i < size_; ++i) {
        std::string one = text.substr(open + 1, length - 2);
        ReplaceAll(one, "#", std::to_string(10'000 + i).substr(1));
        repeated += one;
      }
      text.replace(open, length, repeated);
    }
    return text;
  }

  // All keys are in one slot, so that commands on several of them are atomic.
  std::string WithKeys(std::string text) {
    node_.Reconnect();
    for (const std::string name : {"stream", "str", "counter", "ids", "idmap", "hash", "set2",
                                   "set", "zset2", "zset", "list"}) {
      for (const char sign : {'$', '@'}) {
        if (text.find(sign + name) == std::string::npos) continue;
        const std::string key = "{t}" + name + (sign == '@' ? '.' + std::to_string(cases_) : "");
        if (made_.insert(key).second) Make(name.substr(0, name.find('2')), key);
        ReplaceAll(text, sign + name, key);
      }
    }
    return text;
  }

  // The first use of an index builds it, so that is done here.
  void Make(const std::string& type, const std::string& key) {
    if (type.starts_with("id")) return MakeWithIds(type == "idmap", key);
    struct Steps {
      const char* fill;
      const char* count;
      const char* churn;
      const char* index;
    };
    static const std::map<std::string, Steps> kSteps = {
        {"str", {"SET K 1", "INCR K", "<SET K 1;>", ""}},
        {"counter", {"INCR K", "INCR K", "<INCR K;>", ""}},
        {"hash",
         {"HSET K< m# 1#>", "HINCRBY K m0003 1", "HSET K< a# 1>;HDEL K< a#>", "HRANDFIELD K"}},
        {"set", {"SADD K< m#>", "", "SADD K< a#>;SREM K< a#>", "SRANDMEMBER K"}},
        {"zset",
         {"ZADD K< # m#>", "ZINCRBY K 1 m0003", "ZADD K< 0 a#>;ZREM K< a#>",
          "ZRANK K m0003;ZRANDMEMBER K"}},
        {"list", {"RPUSH K< m#>", "", "", ""}},
        // The last write removes the receipt that holds the long reply before it.
        {"stream",
         {"XGROUP CREATE K g 0 MKSTREAM;<XADD K 1-* a #;>XREADGROUP GROUP g c STREAMS K >", "", "",
          "XGROUP CREATECONSUMER K g d"}},
    };
    const auto prepare = [&](std::string commands) {
      ReplaceAll(commands, " K", ' ' + key);
      Prepare(commands);
    };
    const Steps& steps = kSteps.at(type);
    prepare(steps.fill);
    if (keys_ == Keys::kCounted) prepare(steps.count);
    if (keys_ == Keys::kChurned) prepare(steps.churn);
    if (keys_ == Keys::kExpiring) prepare("EXPIRE K 8000;EXPIRE K 9000");
    prepare(steps.index);
  }

  void MakeWithIds(bool is_map, const std::string& key) {
    if (is_map) Prepare("HSET " + key + " a 1 z 1");
    const std::string increment = R"({"op":"increment","id":"%g.made#","key":")" + key +
                                  (is_map ? R"(","field":"f"})" : R"("})");
    EXPECT_EQ(node_.Http(Expand(Batch(increment))).status, 200U);
    if (keys_ == Keys::kExpiring) Prepare("EXPIRE " + key + " 9000");
    Prepare((is_map ? "HRANDFIELD " : "GET ") + key);
  }

  void Prepare(const std::string& commands) {
    const Bytes replies = node_.Redis(Expand(commands));
    EXPECT_FALSE(HasError(replies)) << commands << ": " << replies.substr(0, 300);
  }

  Keys keys_;
  std::size_t size_;
  MeteredNode node_;
  std::set<std::string> made_;
  std::size_t cases_ = 0;
};

struct Measure {
  const char* name;
  std::uint64_t Work::*count;
  std::uint64_t noise;  // So much depends on where a key happens to lie, and not on its size.
};
constexpr std::array<Measure, 5> kMeasures = {{
    {"rows read", &Work::rows_read, 100},
    {"rows written", &Work::rows_written, 5},
    {"comparisons", &Work::comparisons, 500},
    {"allocations", &Work::allocations, 300},
    {"bytes allocated", &Work::bytes_allocated, 30'000},
}};

// The factors leave room for the depth of search trees. One class worse would be 10 and 100. Linear
// work is taken to be at least one unit for each thing, since the row cache may hide all reads.
std::uint64_t AllowedAfter(std::uint64_t less, Growth growth) {
  return growth == Growth::kLinear ? 20 * std::max<std::uint64_t>(less, kSmallSize) : 2 * less;
}

void Compare(Keys keys, Protocol protocol, const std::vector<CostCase>& cases) {
  Experiment small(keys, kSmallSize);
  Experiment large(keys, kLargeSize);
  for (const CostCase& one : cases) {
    const Work less = small.Run(protocol, one);
    const Work more = large.Run(protocol, one);
    for (const auto& [name, count, noise] : kMeasures) {
      if (more.*count <= AllowedAfter(less.*count, one.growth) + noise) continue;
      ADD_FAILURE() << one.before << (one.before.empty() ? "" : ", then ") << one.request << ": "
                    << less.*count << ' ' << name << ", and " << more.*count
                    << " at ten times the size";
    }
  }
}

class CostTest : public testing::TestWithParam<Keys> {};

TEST_P(CostTest, RedisCommandsCostWhatTheTableSays) {
  Compare(GetParam(), Protocol::kRedis, RedisCases());
}

TEST_P(CostTest, HttpRoutesCostWhatTheTableSays) {
  Compare(GetParam(), Protocol::kHttp, HttpCases());
}

std::string NameOfKeys(const testing::TestParamInfo<Keys>& keys) {
  return std::array{"Plain", "Counted", "Expiring", "Churned"}.at(keys.index);
}

INSTANTIATE_TEST_SUITE_P(Keys, CostTest,
                         testing::Values(Keys::kPlain, Keys::kCounted, Keys::kExpiring,
                                         Keys::kChurned),
                         NameOfKeys);

TEST(CostTableTest, HomeCommandsCostWhatTheTableSays) {
  Compare(Keys::kInHome, Protocol::kRedis, HomeCases());
}

TEST(CostTableTest, EveryMeasureGrowsWithTheWork) {
  const CostCase copy{Growth::kLinear, "COPY $hash {t}copy"};
  const Work less = Experiment(Keys::kPlain, kSmallSize).Run(Protocol::kRedis, copy);
  const Work more = Experiment(Keys::kPlain, kLargeSize).Run(Protocol::kRedis, copy);
  for (const auto& [name, count, noise] : kMeasures) {
    EXPECT_GT(more.*count, AllowedAfter(less.*count, Growth::kConstant) + noise) << name;
  }
}

// A page of a scan has at least 512 rows, which the sizes of the table are too small to show.
TEST(CostTableTest, AScanStepsOverDeletedMembers) {
  constexpr std::size_t deleted = 6000;
  std::string members;
  for (std::size_t i = 0; i < deleted; ++i) members += " a" + std::to_string(i);
  MeteredNode node;
  node.Redis("SADD k z" + members + ";SREM k" + members);
  node.Redis("SSCAN k 0");  // The first one has the key indexed.
  node.Pass(std::chrono::milliseconds(200));
  WorkDone() = {};
  EXPECT_EQ(node.Redis("SSCAN k 0"), "*2\r\n$1\r\n0\r\n*1\r\n$1\r\nz\r\n");
  EXPECT_LT(WorkDone().rows_read, deleted / 3);
}

TEST(CostTableTest, AScanStepsOverTheGapsBetweenFewMembers) {
  constexpr std::size_t members = 10'000;
  std::string all;
  std::string removed;
  for (std::size_t i = 0; i < members; ++i) {
    const std::string name = ' ' + std::to_string(members + i);
    all += name;
    if (i % 1000 != 0) removed += name;
  }
  MeteredNode node;
  node.Redis("SADD k" + all + ";SREM k" + removed + ";SSCAN k 0");
  node.Pass(std::chrono::milliseconds(200));
  WorkDone() = {};
  EXPECT_TRUE(node.Redis("SSCAN k 0").starts_with("*2\r\n$1\r\n0\r\n*10\r\n"));
  EXPECT_LT(WorkDone().rows_read, members / 4);
}

// The counters share a slot, and together they have more rows than one step may read.
TEST(CostTableTest, AFlushOfCountersWithManyIdsWritesEachRowOnce) {
  constexpr std::size_t counters = 21;
  constexpr std::size_t ids = 990;
  MeteredNode node;
  for (std::size_t counter = 0; counter < counters; ++counter) {
    std::string operations;
    for (std::size_t id = 0; id < ids; ++id) {
      operations += R"({"op":"increment","key":"{t})" + std::to_string(counter) + R"(","id":"0.)" +
                    std::to_string(id) + R"("},)";
    }
    operations.pop_back();
    ASSERT_EQ(node.Http(R"(POST /batch {"operations":[)" + operations + "]}").status, 200U);
  }
  ASSERT_EQ(node.Redis("GET {t}0"), "$3\r\n990\r\n");
  WorkDone() = {};
  EXPECT_EQ(node.Redis("FLUSHDB"), "+OK\r\n");
  EXPECT_LT(WorkDone().rows_written, 4 * counters * ids);  // The log and the feed name each too.
  EXPECT_EQ(node.Redis("DBSIZE"), ":0\r\n");
}

TEST(CostTableTest, HasEveryRedisCommand) {
  std::set<const redis::RedisCommand*> measured;
  std::vector<CostCase> cases = RedisCases();
  std::ranges::move(HomeCases(), std::back_inserter(cases));
  for (CostCase& one : cases) {
    std::erase_if(one.request, [](char sign) { return sign == '<' || sign == '>'; });
    for (const std::string& command : Split(one.request, ';')) {
      measured.insert(redis::FindCommand(Split(command, ' ').front()));
    }
  }
  for (const redis::RedisCommand& command : redis::AllCommands()) {
    EXPECT_TRUE(measured.contains(&command)) << "add " << command.name << " to cost_table.cc";
  }
}

// HEAD does the work of GET.
TEST(CostTableTest, HasEveryHttpRoute) {
  const std::vector<CostCase> cases = HttpCases();
  for (const io::OfferedPath& offered : io::OfferedPaths()) {
    const std::vector<std::string> pattern = Split(std::string(offered.path), '/');
    for (std::string method : Split(std::string(offered.methods), ' ')) {
      std::erase(method, ',');
      const auto is_it = [&](const CostCase& one) {
        const std::vector<std::string> words = Split(one.request, ' ');
        const auto matches = [](const std::string& wanted, const std::string& segment) {
          return wanted.starts_with('{') || wanted == segment;
        };
        return words[0] == method &&
               std::ranges::equal(pattern, Split(Split(words[1], '?').front(), '/'), matches);
      };
      EXPECT_TRUE(method == "HEAD" || std::ranges::any_of(cases, is_it))
          << "add " << method << ' ' << offered.path << " to cost_table.cc";
    }
  }
}

}  // namespace
}  // namespace meridian::cost
