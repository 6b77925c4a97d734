// Under `merge: strict`, two regions that run a command at once end as if one had run it after the
// other, or the command is refused. The planted bug is `merge: loose`.

#include <set>

#include "redis/command_table.h"
#include "sim/checkers/redis_checker.h"
#include "sim/checkers/redis_rest_checker.h"
#include "sim/redis_workload.h"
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

ClusterOptions TwoRegionsWith(topology::Merge merge) {
  ClusterOptions options = RedisRegions::OptionsOf(2, 1);
  options.topology.namespaces[1].merge = merge;
  return options;
}

class StrictRegions {
 public:
  explicit StrictRegions(topology::Merge merge) : regions_(TwoRegionsWith(merge)) {}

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

TEST(StrictMergeTest, TheCheckerOfTheSwarmFindsWinnersAndNeedlessRefusals) {
  for (const bool is_strict : {false, true}) {
    RedisRegions regions(
        TwoRegionsWith(is_strict ? topology::Merge::kStrict : topology::Merge::kLoose));
    RedisWorkload clients(regions.s.cluster(), Random(1));
    clients.Start();
    regions.s.RunFor(std::chrono::seconds(10));
    clients.Stop();
    Violations as_it_is;
    Violations as_the_other;
    EXPECT_EQ(CheckStrictRefusals(clients.history(), is_strict, as_it_is) != 0, is_strict);
    CheckStrictRefusals(clients.history(), !is_strict, as_the_other);
    EXPECT_THAT(as_it_is.list(), testing::IsEmpty());
    EXPECT_THAT(as_the_other.list(),
                testing::Contains(testing::StartsWith(is_strict ? "refused without" : "a winner")));
  }
}

TEST(StrictMergeTest, AnIncrementThatCannotAddUpIsRefused) {
  RedisRegions regions(TwoRegionsWith(topology::Merge::kStrict));
  regions.Say(1, "SET {k}a 5, SET {k}b 007, HSET k n 5, SET {k}c -9000000000000000000");
  EXPECT_EQ(regions.Say(1, "INCRBY {k}c 9000000000000000000"), "0");
  for (const char* const command : {"INCRBYFLOAT {k}a 1e20", "INCRBYFLOAT {k}b 1",
                                    "HINCRBYFLOAT k n -1e20", "INCRBY {k}c 9000000000000000000"}) {
    EXPECT_THAT(regions.Say(1, command), testing::HasSubstr("merge: strict")) << command;
  }
  EXPECT_EQ(regions.Say(1, "MGET {k}a {k}b {k}c, HGET k n"), "5 007 0 5");
}

// The deleting region's answer to the increment never arrives.
TEST(StrictMergeTest, TheDeleteOfALargeKeyCoversItsCountsAtOnce) {
  struct Counted {
    const char* fill;
    const char* add;
    const char* read;
  };
  for (const auto [fill, add, read] : {Counted{"HSET k", "HINCRBY k 7 7", "HGET k 7"},
                                       Counted{"ZADD k", "ZINCRBY k 7 7", "ZSCORE k 7"}}) {
    RedisRegions regions(TwoRegionsWith(topology::Merge::kStrict));
    std::string all = fill;
    for (int i = 0; i < 600; ++i) all += ' ' + std::to_string(i / 2);
    regions.Say(1, all + ", " + add + ", " + add);
    regions.Sync();
    regions.s.Hold(Scenario::Gateway(1), Scenario::Gateway(2));
    EXPECT_EQ(regions.Say(1, add), "28");
    EXPECT_EQ(regions.Say(2, "DEL k"), "1");
    regions.s.RunFor(std::chrono::seconds(1));
    EXPECT_EQ(regions.Say(1, read), "7");
  }
}

TEST(StrictMergeTest, AHashWithTooManyCountsForOneStepIsDeletedInSlices) {
  RedisRegions regions(TwoRegionsWith(topology::Merge::kStrict));
  for (int first = 0; first < 21'000; first += 7000) {
    std::string fill = "HSET k";
    for (int i = first; i < first + 7000; ++i) fill += " f" + std::to_string(i) + " v";
    regions.Say(1, fill);
  }
  regions.Say(1, "HINCRBY k n 12");
  regions.Sync();
  regions.s.Hold(Scenario::Gateway(1), Scenario::Gateway(2));
  EXPECT_EQ(regions.Say(1, "HINCRBY k n 1"), "13");
  EXPECT_THAT(regions.Say(2, "DEL k, DEL k"), testing::HasSubstr("nothing was written"));
  RedisConnectionOptions may_slice;
  Bytes reply;
  std::make_shared<RedisConnection>(regions.s.cluster(), RedisRegions::NodeOf(2), may_slice)
      ->Send({{"DEL", "k"}}, [&](std::size_t, const Bytes& bytes) { reply = bytes; });
  regions.s.RunFor(std::chrono::seconds(3));
  EXPECT_EQ(reply, ":1\r\n");
  EXPECT_EQ(regions.Say(2, "EXISTS k"), "0");
  EXPECT_EQ(regions.Say(1, "HGETALL k"), "n 1");
}

TEST(StrictMergeTest, ADeletedHyperLogLogKeepsNoOldElements) {
  for (const std::size_t small_rows : {32U, 0U}) {
    ClusterOptions options = TwoRegionsWith(topology::Merge::kStrict);
    options.summaries.small_rows = small_rows;
    RedisRegions regions(options);
    std::string fill = "PFADD k";
    for (int i = 0; i < 300; ++i) fill += ' ' + std::to_string(i);
    regions.Say(1, fill + ", EXPIRE k 9000");
    regions.Sync();
    regions.Isolate();
    EXPECT_EQ(regions.Say(1, "DEL k"), "1");
    for (int i = 0; i < 8; ++i) regions.Say(1, "PFADD k x, EXPIRE k 5, DEL k");
    EXPECT_EQ(regions.Say(1, "PFADD k new"), "1");
    regions.s.RunFor(std::chrono::seconds(1));
    EXPECT_EQ(regions.Say(2, "PFADD k late, EXPIRE k 9999"), "1 1");
    regions.Sync();
    EXPECT_EQ(regions.Say(2, "PFCOUNT k, TTL k, PFADD k late"), "1 -1 1");
    regions.s.RunFor(std::chrono::seconds(100));
    EXPECT_EQ(regions.Say(1, "PFCOUNT k, DEL k"), "2 1");
    EXPECT_EQ(regions.AwaitNoRows(), "");
  }
}

TEST(StrictMergeTest, NorDoesOneThatWasStillAText) {
  RedisRegions regions(TwoRegionsWith(topology::Merge::kStrict));
  regions.Say(1, "PFADD old a b c");
  regions.Say(1, "PFADD new d e");
  const auto set = [&](const char* key, const char* from) {
    const std::string text = regions.Say(1, std::string("GET ") + from);
    EXPECT_EQ(regions.Send(RedisRegions::NodeOf(1), {{"SET", key, text}}), "+OK\r\n");
  };
  for (const char* const key : {"deleted", "replaced", "kept"}) set(key, "old");
  regions.Sync();
  regions.Isolate();
  EXPECT_EQ(regions.Say(1, "DEL deleted"), "1");
  set("replaced", "new");
  EXPECT_EQ(regions.Say(1, "PFADD kept y"), "1");
  for (const std::string key : {"deleted", "replaced", "kept"})
    EXPECT_EQ(regions.Say(2, "PFADD " + key + " x"), "1");
  regions.Sync();
  EXPECT_EQ(regions.Say(2, "EXISTS deleted"), "0");
  EXPECT_EQ(regions.Say(2, "PFCOUNT kept"), "5");
  EXPECT_EQ(regions.Say(2, "PFCOUNT replaced, PFADD replaced z, PFCOUNT replaced"), "2 1 3");
  regions.s.StepClock(RedisRegions::NodeOf(1), -std::chrono::seconds(60));
  set("deleted", "new");
  EXPECT_EQ(regions.Say(1, "PFADD deleted z, PFCOUNT deleted"), "1 3");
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
  Scenario s({3, 1, 1, 3, 0, 2, 3}, 5, Plant::kNothing, Origin::kFormat5);
  s.UpgradeAll();
  s.RunFor(std::chrono::seconds(10));
  ASSERT_EQ(s.Ask(Scenario::Node(1, 1), api::FinalizeUpgrade{}, 12'000).status, api::Status::kOk);
  EXPECT_THAT(MergesAroundALoss(s), testing::ElementsAre(topology::Merge::kUnset));
}

}  // namespace
}  // namespace meridian::sim
