// A real Redis that moves into a region, and out of it again.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "process/redis_ports.h"

namespace meridian::process_tests {
namespace {

class OldRedis {
 public:
  explicit OldRedis(const Cluster& cluster) : cluster_(cluster), port_(cluster.base_port() + 99) {
    cluster_.Shell("redis-server --port " + std::to_string(port_) +
                   " --save '' --bind 127.0.0.1 --daemonize yes --pidfile " + cluster.directory() +
                   "/redis.pid --dir " + cluster.directory());
    EXPECT_TRUE(Eventually([&] { return Say("ping") == "PONG\n"; }));
  }
  ~OldRedis() { Say("shutdown nosave"); }
  OldRedis(const OldRedis&) = delete;
  OldRedis& operator=(const OldRedis&) = delete;

  std::string Say(const std::string& command) const {
    return cluster_.Shell("redis-cli -p " + std::to_string(port_) + ' ' + command).output;
  }
  std::string Url(int database) const {
    return "redis://127.0.0.1:" + std::to_string(port_) + '/' + std::to_string(database);
  }

 private:
  const Cluster& cluster_;
  const int port_;
};

TEST(RedisCopyTest, WhatARedisHasMovesInAndOutAgain) {
  RedisPorts ports;
  ASSERT_TRUE(ports.cluster.Up());
  const OldRedis old(ports.cluster);
  old.Say(
      "eval \"for i = 1, 3000 do redis.call('set', 'k' .. i, i) redis.call('hset', 'big', i, "
      "i) end\" 0");
  old.Say("set ends milk ex 1000");
  old.Say("sadd tags a b");
  old.Say("rpush queue job");

  const auto in = ports.cluster.Meridian(
      {"import", old.Url(0), "--checkpoint", ports.cluster.directory() + "/import.at"});
  EXPECT_EQ(in.code, 1) << in.output;
  EXPECT_THAT(in.output, testing::HasSubstr("copied 3,003 keys; 1 are left out"));
  EXPECT_THAT(in.output, testing::HasSubstr("key queue: its type, list, is not supported"));
  EXPECT_EQ(ports.Redis(2, "get k3000"), "3000\n");
  EXPECT_EQ(ports.Redis(2, "hlen big"), "3000\n");
  EXPECT_THAT(ports.Redis(2, "ttl ends"), testing::MatchesRegex("(1000|[7-9][0-9][0-9])\n"));

  const auto out = ports.cluster.Meridian({"export", old.Url(1)});
  EXPECT_EQ(out.code, 0) << out.output;
  EXPECT_EQ(old.Say("-n 1 dbsize"), "3003\n");
  EXPECT_EQ(old.Say("-n 1 hget big 77"), "77\n");
  EXPECT_THAT(old.Say("-n 1 ttl ends"), testing::MatchesRegex("(1000|[7-9][0-9][0-9])\n"));
  EXPECT_EQ(old.Say("-n 1 smembers tags | sort"), "a\nb\n");

  const auto wrong = ports.cluster.Meridian({"import", "old-cache:6379"});
  EXPECT_EQ(wrong.code, 2);
  EXPECT_THAT(wrong.output, testing::HasSubstr("invalid Redis URL"));
}

}  // namespace
}  // namespace meridian::process_tests
