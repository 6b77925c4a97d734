// Under `merge: strict`, two regions that run a command at once end as if one had run it after the
// other, or the command is refused. The planted bug is `merge: loose`.

#include <set>

#include "redis/command_table.h"
#include "sim/checkers/redis_rest_checker.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

// In a command, # stands for the number of its region, and @ for the key.
struct StrictRace {
  std::string setup;
  std::string command;
  // The manual says that the reply counts only what its own region has seen.
  bool has_regional_reply = false;
};

// clang-format off
const std::vector<StrictRace> kStrictRaces = {
    {"", "SET @ v#"}, {"", "SET @ v# NX"}, {"SET @ v", "SET @ v# GET"}, {"", "SETNX @ v#"},
    {"", "SETEX @ 99999999 v#"}, {"", "PSETEX @ 99999999999 v#"}, {"", "MSET @ v#"},
    {"", "MSETNX @ v#"}, {"SET @ v", "GETDEL @"}, {"SET @ v", "GETSET @ v#"},
    {"SET @ v", "GETEX @ EX #00000000"}, {"SET @ v", "APPEND @ #"},
    {"SET @ vvv", "SETRANGE @ # x"}, {"SET @ v", "SETBIT @ 1# 1"},
    {"SET @ v", "BITFIELD @ INCRBY u8 0 #"}, {"SET @ v", "BITOP NOT @ @"},
    {"SET @ 5", "INCR @", true}, {"SET @ 5", "DECR @", true}, {"SET @ 5", "INCRBY @ #", true},
    {"SET @ 5", "DECRBY @ #", true}, {"SET @ 5", "INCRBYFLOAT @ #.5", true},
    {"SET @ v", "DEL @", true}, {"SET @ v", "UNLINK @", true}, {"SET @ v", "RENAME @ {@}#"},
    {"SET @ v", "RENAMENX @ {@}#"}, {"SET {@}1 a, SET {@}2 b", "COPY {@}# @"},
    {"SET @ v", "EXPIRE @ #00000000"}, {"SET @ v", "EXPIRE @ #00000000 NX"},
    {"SET @ v", "PEXPIRE @ #00000000000"}, {"SET @ v", "EXPIREAT @ #0000000000"},
    {"SET @ v", "PEXPIREAT @ #0000000000000"}, {"SET @ v EX 99999999", "PERSIST @", true},
    {"HSET @ f v", "HSET @ f v# g# v"}, {"HSET @ f v", "HMSET @ f v#"}, {"", "HSETNX @ f v#"},
    {"HSET @ f v g v", "HDEL @ f", true}, {"HSET @ f v", "HGETDEL @ FIELDS 1 f"},
    {"HSET @ f 5", "HINCRBY @ f #", true}, {"HSET @ f 5", "HINCRBYFLOAT @ f #.5", true},
    {"HSET @ f 5, HEXPIRE @ 99999999 FIELDS 1 f", "HINCRBY @ f #", true},
    {"HSET @ f v", "HSETEX @ EX 99999999 FIELDS 1 f v#"}, {"", "HSETEX @ FNX FIELDS 1 f v#"},
    {"HSET @ f v", "HEXPIRE @ #00000000 FIELDS 1 f"},
    {"HSET @ f v", "HPEXPIRE @ #00000000000 FIELDS 1 f"},
    {"HSET @ f v", "HEXPIREAT @ #0000000000 FIELDS 1 f"},
    {"HSET @ f v", "HPEXPIREAT @ #0000000000000 FIELDS 1 f"},
    {"HSET @ f v", "HGETEX @ EX #00000000 FIELDS 1 f"}, {"HSET @ f v", "HPERSIST @ FIELDS 1 f"},
    {"SADD @ m", "SADD @ n m#", true}, {"SADD @ m n", "SREM @ m", true}, {"SADD @ m", "SPOP @"},
    {"SADD @ m", "SMOVE @ {@}# m"}, {"SADD {@}1 a, SADD {@}2 b", "SUNIONSTORE @ {@}#"},
    {"SADD {@}1 a, SADD {@}2 b", "SINTERSTORE @ {@}#"},
    {"SADD {@}1 a, SADD {@}2 b", "SDIFFSTORE @ {@}#"}, {"ZADD @ 0 m", "ZADD @ # m"},
    {"ZADD @ 0 m", "ZADD @ NX # n"}, {"ZADD @ -9 m", "ZADD @ GT -# m"},
    {"ZADD @ 9 m", "ZADD @ LT # m"}, {"ZADD @ 0 m", "ZINCRBY @ # m", true},
    {"ZADD @ 0 m 1 n", "ZREM @ m", true}, {"ZADD @ 0 m 1 n", "ZPOPMIN @"},
    {"ZADD @ 0 m 1 n", "ZPOPMAX @"}, {"ZADD @ 0 m 1 n", "ZMPOP 1 @ MIN"},
    {"ZADD @ 0 m 1 n 2 o", "ZREMRANGEBYRANK @ 0 -2", true},
    {"ZADD @ 0 m 1 n", "ZREMRANGEBYSCORE @ 0 0", true},
    {"ZADD @ 0 m 0 n", "ZREMRANGEBYLEX @ - [m", true},
    {"ZADD {@}1 0 a, ZADD {@}2 0 b", "ZUNIONSTORE @ 1 {@}#"},
    {"ZADD {@}1 0 a, ZADD {@}2 0 b", "ZINTERSTORE @ 1 {@}#"},
    {"ZADD {@}1 0 a, ZADD {@}2 0 b", "ZDIFFSTORE @ 1 {@}#"},
    {"ZADD {@}1 0 a, ZADD {@}2 0 b", "ZRANGESTORE @ {@}# 0 9"}, {"", "GEOADD @ # # m#"},
    {"GEOADD {@}1 1 1 a, GEOADD {@}2 1 1 b", "GEORADIUS {@}# 1 1 9 km STORE @"},
    {"GEOADD {@}1 1 1 a, GEOADD {@}2 1 1 b", "GEOSEARCHSTORE @ {@}# FROMLONLAT 1 1 BYRADIUS 9 km"},
    {"GEOADD @ 1 1 a", "GEORADIUSBYMEMBER @ a 9 km"}, {"", "PFADD @ e#"},
    {"PFADD {@}1 a, PFADD {@}2 b", "PFMERGE @ {@}#"},
    {"SET @ 1", "EVAL \"return redis.call(unpack(ARGV))\" 1 @ GETDEL @"}};
// clang-format on

class StrictRegions {
 public:
  explicit StrictRegions(topology::Merge merge) : regions_(OptionsWith(merge)) {}

  // Returns the races whose outcome no order of their two commands explains.
  std::vector<std::string> Unexplained() {
    for (std::size_t i = 0; i < kStrictRaces.size(); ++i) {
      for (const char* const key : {"race", "up", "down"}) Run(1, kStrictRaces[i].setup, 0, key, i);
    }
    regions_.Sync();
    regions_.Isolate();
    std::vector<std::map<std::string, std::string>> replies(kStrictRaces.size());
    for (std::size_t i = 0; i < kStrictRaces.size(); ++i) {
      const auto run = [&](std::uint16_t region, int number, const char* key) {
        return Run(region, kStrictRaces[i].command, number, key, i);
      };
      replies[i]["race"] = run(1, 1, "race");
      replies[i]["race"] += '|' + run(2, 2, "race");
      replies[i]["up"] = run(1, 1, "up");
      replies[i]["up"] += '|' + run(1, 2, "up");
      replies[i]["down"] = '|' + run(1, 2, "down");
      replies[i]["down"].insert(0, run(1, 1, "down"));
    }
    regions_.Sync();
    std::vector<std::string> unexplained;
    for (std::size_t i = 0; i < kStrictRaces.size(); ++i) {
      const auto outcome = [&](const char* key) {
        return (kStrictRaces[i].has_regional_reply ? "" : replies[i][key]) + " -> " + Shown(key, i);
      };
      if (outcome("race") == outcome("up") || outcome("race") == outcome("down")) continue;
      unexplained.push_back(kStrictRaces[i].command + ": " + outcome("race"));
    }
    return unexplained;
  }

 private:
  static ClusterOptions OptionsWith(topology::Merge merge) {
    ClusterOptions options = RedisRegions::OptionsOf(2, 1);
    options.topology.namespaces[1].merge = merge;
    return options;
  }

  std::string Run(std::uint16_t region, const std::string& pattern, int number, const char* key,
                  std::size_t race) {
    if (pattern.empty()) return {};
    const std::string name = key + std::to_string(race);
    std::string text;
    for (const char c : pattern)
      text += c == '#' ? std::to_string(number) : c == '@' ? name : std::string(1, c);
    std::string reply = regions_.Say(region, text);
    const std::size_t named = reply.find(name);
    return named == std::string::npos ? reply : reply.erase(named, name.size());
  }

  std::string Shown(const char* key, std::size_t race) {
    std::vector<Bytes> replies;
    for (const RedisWords& read : ReadsOfKey(key + std::to_string(race)))
      replies.push_back(regions_.Send(RedisRegions::NodeOf(2), {read}));
    return DescribeKey(replies);
  }

  RedisRegions regions_;
};

TEST(StrictMergeTest, EveryCommandThatWritesIsRaced) {
  std::set<ByteView> raced{"evalsha", "meridian.incrby"};  // These are EVAL and INCRBY.
  for (const StrictRace& race : kStrictRaces)
    raced.insert(redis::FindCommand(race.command.substr(0, race.command.find(' ')))->name);
  for (const redis::RedisCommand& command : redis::AllCommands()) {
    const bool merges = command.use == redis::Use::kWrites && !command.Has(redis::kNeedsHome);
    EXPECT_TRUE(!merges || raced.contains(command.name)) << command.name;
  }
}

TEST(StrictMergeTest, EveryRaceEndsAsOneOfItsOrdersWould) {
  EXPECT_THAT(StrictRegions(topology::Merge::kStrict).Unexplained(), testing::IsEmpty());
}

TEST(StrictMergeTest, TwoWinnersAndLostEditsAreFound) {
  const std::vector<std::string> found = StrictRegions(topology::Merge::kLoose).Unexplained();
  for (const char* const command : {"SET @ v# NX", "ZPOPMIN", "APPEND", "SUNIONSTORE", "EVAL"})
    EXPECT_THAT(found, testing::Contains(testing::StartsWith(command)));
}

// Returns what the nodes of two regions know of a database whose file has no `merge`, before and
// after the second region has lost all its disks.
std::set<topology::Merge> MergesAroundALoss(Scenario& s) {
  std::set<topology::Merge> merges;
  const auto note = [&] {
    s.RunFor(std::chrono::seconds(10));
    for (const ProcessId node : s.cluster().nodes()) {
      const topology::Ring& ring = s.cluster().ring_node(node).ring();
      EXPECT_TRUE(ring.Supports(Capability::kMergeChoice));
      merges.insert(ring.topology().FindNamespace("last")->merge);
    }
  };
  note();
  const std::vector<ProcessId> lost{Scenario::Node(2, 1), Scenario::Node(2, 2),
                                    Scenario::Node(2, 3)};
  for (const ProcessId node : lost) s.Crash(node);
  s.Crash(Scenario::Gateway(2, 1));
  for (const ProcessId node : lost) s.LoseDisk(node);
  for (const ProcessId node : lost) s.Restart(node);
  s.Restart(Scenario::Gateway(2, 1));
  note();
  return merges;
}

TEST(StrictMergeTest, AllRegionsOfANewSystemKnowThatNobodyHasChosen) {
  Scenario s({3, 1, 1, 3, 0, 2, 3}, 5, Plant::kNothing, Origin::kNew);
  EXPECT_THAT(MergesAroundALoss(s), testing::ElementsAre(topology::Merge::kUndecided));
}

TEST(StrictMergeTest, AnUpgradedSystemGoesOnMergingWithItsOldFile) {
  Scenario s({3, 1, 1, 3, 0, 2, 3}, 5, Plant::kNothing, Origin::kFormat4);
  s.UpgradeAll();
  s.RunFor(std::chrono::seconds(10));
  ASSERT_EQ(s.Ask(Scenario::Node(1, 1), api::FinalizeUpgrade{}, 12'000).status, api::Status::kOk);
  EXPECT_THAT(MergesAroundALoss(s), testing::ElementsAre(topology::Merge::kUnset));
}

}  // namespace
}  // namespace meridian::sim
