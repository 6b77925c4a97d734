// Which Redis commands wait for a majority of the regions, over the whole command table.
//
// The region is cut off and has a write in each partition that no other region holds. So a command
// that waits times out, and any other is answered.

#include <gmock/gmock.h>

#include <cstdlib>
#include <set>

#include "redis/command_table.h"
#include "redis/resp_parser.h"
#include "sim/scenario.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {
namespace {

// A semicolon separates the commands of one client, and the last is the one that is judged. Keys
// with @ share a slot that no other line has, and those with # are in slots of their own. No key
// exists, so most of these find nothing to change.
// clang-format off
const std::vector<Bytes> kLinesThatWait = {
    "append @a ''", "copy @a @b", "decr @a", "decrby @a 0", "del @a", "del #a #b",
    "eval \"redis.call('del', KEYS[1])\" 1 @a", "expire @a 9", "expireat @a 9", "flushall",
    "flushdb", "getdel @a", "getex @a persist", "getset @a v", "hdel @a f", "hincrby @a f 0",
    "hincrbyfloat @a f 0", "hmset @a f v", "hset @a f v", "hsetnx @a f v", "incr @a", "incrby @a 0",
    "incrbyfloat @a 0", "meridian.incrby @a 0 id 0.x", "mset @a v", "mset #a v #b v", "msetnx @a v",
    "multi; get @a; del @a; exec", "multi; sinterstore @a @b @c; exec", "persist @a",
    "pexpire @a 9", "pexpireat @a 9", "psetex @a 9000 v", "rename @a @b", "renamenx @a @b",
    "sadd @a m", "sdiffstore @a @b", "set @a v xx", "setex @a 9 v", "setnx @a v",
    "setrange @a 0 ''", "sinterstore @a @b", "smove @a @b m", "spop @a", "srem @a m",
    "sunionstore @a @b", "unlink @a", "unlink #a #b", "zadd @a xx 1 m", "zdiffstore @a 1 @b",
    "zincrby @a 0 m", "zinterstore @a 1 @b", "zmpop 1 @a min", "zpopmax @a", "zpopmin @a",
    "zrangestore @a @b 0 1", "zrem @a m", "zremrangebylex @a - +", "zremrangebyrank @a 0 1",
    "zremrangebyscore @a 0 1", "zunionstore @a 1 @b", "bitfield @a get u1 0", "bitop or @a @b",
    "setbit @a 0 0", "geoadd @a xx 0 0 m", "georadius @a 0 0 1 m", "georadius @a 0 0 1 m store @b",
    "georadiusbymember @a m 1 m store @b", "geosearchstore @a @b frommember m byradius 1 m",
    "hexpire @a 9 fields 1 f", "hexpireat @a 9 fields 1 f", "hpexpire @a 9 fields 1 f",
    "hpexpireat @a 9 fields 1 f", "hpersist @a fields 1 f", "hgetdel @a fields 1 f",
    "hgetex @a persist fields 1 f", "hsetex @a fxx fields 1 f v", "pfadd @a", "pfmerge @a @b"};
const std::vector<Bytes> kLinesThatOnlyRead = {
    "dbsize", "eval \"return redis.call('get', KEYS[1])\" 1 @a", "eval 'return 1' 0",
    "eval \"if redis.call('get', KEYS[1]) then redis.call('del', KEYS[1]) end\" 1 @a",
    "eval_ro \"return redis.call('get', KEYS[1])\" 1 @a", "exists @a", "exists #a #b",
    "expiretime @a", "get @a", "getrange @a 0 1", "hexists @a f", "hget @a f", "hgetall @a",
    "hkeys @a", "hlen @a", "hmget @a f", "hrandfield @a", "hscan @a 0", "hstrlen @a f", "hvals @a",
    "keys *", "mget #a #b", "multi; get @a; exec", "multi; eval 'return 1' 1 @a; exec",
    "pexpiretime @a", "pttl @a", "randomkey", "scan 0", "scard @a", "sdiff #a #b", "sinter @a",
    "sintercard 1 @a", "sismember @a m", "smembers @a", "smismember @a m", "srandmember @a",
    "sscan @a 0", "strlen @a", "sunion @a", "touch @a", "ttl @a", "type @a", "watch @a", "zcard @a",
    "zcount @a 0 1", "zdiff 1 @a", "zinter 1 @a", "zintercard 1 @a", "zlexcount @a - +",
    "zmscore @a m", "zrandmember @a", "zrange @a 0 1", "zrangebylex @a - +", "zrangebyscore @a 0 1",
    "zrank @a m", "zrevrange @a 0 1", "zrevrangebylex @a + -", "zrevrangebyscore @a 1 0",
    "zrevrank @a m", "zscan @a 0", "zscore @a m", "zunion 2 #a #b", "bitcount @a",
    "bitfield_ro @a", "bitpos @a 1", "getbit @a 0", "geodist @a m n", "geohash @a m", "geopos @a m",
    "georadius_ro @a 0 0 1 m", "georadiusbymember_ro @a m 1 m",
    "geosearch @a frommember m byradius 1 m", "lcs @a @b", "lcs #a #b", "memory usage @a",
    "object encoding @a", "sort_ro @a", "wait 0 0", "httl @a fields 1 f", "hpttl @a fields 1 f",
    "hexpiretime @a fields 1 f", "hpexpiretime @a fields 1 f", "pfcount @a", "pfcount #a #b",
    "waitaof 0 0 0"};
// These are not about keys, or become an EVAL before they leave the connection.
const std::set<Bytes> kCommandsWithoutARule = {
    "auth", "client", "cluster", "command", "config", "discard", "echo", "evalsha", "evalsha_ro",
    "hello", "info", "meridian.session", "multi", "ping", "psubscribe", "publish", "pubsub",
    "punsubscribe", "quit", "readonly", "readwrite", "reset", "role", "script", "select",
    "sentinel", "spublish", "ssubscribe", "subscribe", "sunsubscribe", "time", "unsubscribe",
    "unwatch", "monitor", "slowlog", "meridian.reads"};
// clang-format on

std::vector<RedisWords> CommandsOfLine(const Bytes& line, std::size_t number) {
  std::vector<RedisWords> commands;
  for (std::size_t at = 0; at < line.size();) {
    const Bytes text = line.substr(at, line.find(';', at) - at);
    at += text.size() + 1;
    for (Bytes& word : commands.emplace_back(redis::SplitWords(text).value())) {
      if (word.starts_with('@')) word.insert(0, '{' + std::to_string(number) + '}');
      if (word.starts_with('#')) word += std::to_string(number);
    }
  }
  return commands;
}

class GlobalQuorumCommandsTest : public testing::Test {
 protected:
  static ClusterOptions Options() {
    ClusterOptions options;
    options.topology = MakeTopology({.partition_bits = 2});
    options.topology.namespaces[1].write_level = topology::WriteLevel::kGlobalQuorum;
    options.topology.namespaces[1].allow_flush = true;
    return options;
  }

  // The writes are in another namespace, so that a flush finds no key.
  void CutOffWithWritesOfItsOwn() {
    s_.CutRegions(1, 2);
    s_.CutRegions(1, 3);
    for (int i = 0; i < 20; ++i) {
      ASSERT_EQ(s_.Put(here_, std::to_string(i), "v").status, api::Status::kOk);
    }
  }

  // Runs the lines side by side, and returns the last reply of each.
  std::vector<Bytes> Run(const std::vector<Bytes>& lines) {
    std::vector<Bytes> replies(lines.size());
    for (std::size_t i = 0; i < lines.size(); ++i) {
      std::make_shared<RedisConnection>(s_.cluster(), here_, RedisConnectionOptions{})
          ->Send(CommandsOfLine(lines[i], i),
                 [&replies, i](std::size_t, const Bytes& reply) { replies[i] = reply; });
    }
    s_.RunFor(std::chrono::seconds(7));
    return replies;
  }

  Scenario s_{Options()};
  const ProcessId here_ = Scenario::Node(1, 1);
};

TEST(GlobalQuorumTableTest, EveryCommandIsInTheTable) {
  std::set<Bytes> names = kCommandsWithoutARule;
  for (const auto* const lines : {&kLinesThatWait, &kLinesThatOnlyRead}) {
    for (const Bytes& line : *lines) names.insert(CommandsOfLine(line, 0).back().front());
  }
  for (const redis::RedisCommand& command : redis::AllCommands()) {
    if (command.Has(redis::kNeedsHome)) continue;  // The next test has these.
    EXPECT_EQ(names.erase(Bytes(command.name)), 1U) << command.name << " needs a line";
  }
  EXPECT_THAT(names, testing::IsEmpty());
}

TEST_F(GlobalQuorumCommandsTest, WhatNeedsAHomeIsRefusedWithoutWaiting) {
  CutOffWithWritesOfItsOwn();
  std::vector<Bytes> lines;
  for (const redis::RedisCommand& command : redis::AllCommands()) {
    if (!command.Has(redis::kNeedsHome)) continue;
    lines.emplace_back(command.name);
    for (int word = 1; word < std::abs(command.arity); ++word) lines.back() += " 1";
  }
  ASSERT_FALSE(lines.empty());
  const std::vector<Bytes> replies = Run(lines);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    EXPECT_THAT(replies[i], testing::ContainsRegex("^-ERR .*home")) << lines[i];
  }
}

TEST_F(GlobalQuorumCommandsTest, AWriteWaitsEvenIfItChangesNothing) {
  CutOffWithWritesOfItsOwn();
  const std::vector<Bytes> replies = Run(kLinesThatWait);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    EXPECT_THAT(replies[i], testing::HasSubstr("no majority of the regions")) << kLinesThatWait[i];
  }
}

TEST_F(GlobalQuorumCommandsTest, AFlushOfAnEmptyDatabaseWaits) {
  CutOffWithWritesOfItsOwn();
  EXPECT_THAT(Run({"flushdb", "flushall"}),
              testing::Each(testing::HasSubstr("no majority of the regions")));
}

TEST_F(GlobalQuorumCommandsTest, TheWaitEndsWithAMajority) {
  s_.CutRegions(1, 3);
  const std::vector<Bytes> replies = Run(kLinesThatWait);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    if (kLinesThatWait[i].starts_with("rename")) {
      EXPECT_EQ(replies[i], "-ERR no such key\r\n");
    } else {
      EXPECT_THAT(replies[i], testing::MatchesRegex("[+:$*][^E]*")) << kLinesThatWait[i];
    }
  }
}

TEST_F(GlobalQuorumCommandsTest, WhatOnlyReadsNeverWaits) {
  CutOffWithWritesOfItsOwn();
  const std::vector<Bytes> replies = Run(kLinesThatOnlyRead);
  for (std::size_t i = 0; i < replies.size(); ++i) {
    EXPECT_THAT(replies[i], testing::MatchesRegex("[+:$*][^E]*")) << kLinesThatOnlyRead[i];
  }
}

TEST_F(GlobalQuorumCommandsTest, AScriptThatIsGivenUpTellsWhy) {
  CutOffWithWritesOfItsOwn();
  EXPECT_THAT(Run({"eval \"redis.call('del', KEYS[1]) redis.call('keys', '*')\" 1 @a"}).front(),
              testing::HasSubstr("nothing was written"));
}

TEST_F(GlobalQuorumCommandsTest, TheRuleHoldsForNativeWritesToo) {
  CutOffWithWritesOfItsOwn();
  const auto on = [](Bytes element = {}) {
    return api::OnKey{"last", "absent", {.timeout_ms = 200}, std::move(element)};
  };
  const std::vector<api::KeyCommand> writes = {
      api::Expire{on(), 9000},
      api::Expire{on(), 9000, api::EndRule::kAlways, api::Kind::kSet},
      api::WriteIf{on(), api::Condition::kPresent, {}, "v"},
      api::Clear{on(), api::Kind::kSet},
      api::Delete{on(api::MemberElement("m")), {}},
      api::Delete{on(), {}}};
  for (std::size_t i = 0; i < writes.size(); ++i) {
    EXPECT_THAT(s_.Ask(here_, writes[i]).message, testing::HasSubstr("no majority of the regions"))
        << i;
  }
}

}  // namespace
}  // namespace meridian::sim
