// Clients of Redis, as Debian has them, against two real regions.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "process/redis_ports.h"

namespace meridian::process_tests {
namespace {

class RedisTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    ports_ = std::make_unique<RedisPorts>();
    ASSERT_TRUE(ports_->cluster.Up());
  }
  static void TearDownTestSuite() { ports_.reset(); }

  static std::unique_ptr<RedisPorts> ports_;
};
std::unique_ptr<RedisPorts> RedisTest::ports_;

TEST_F(RedisTest, WhatIsSetInOneRegionIsReadInTheOther) {
  EXPECT_EQ(ports_->Redis(1, "set greeting hello"), "OK\n");
  EXPECT_EQ(ports_->Redis(2, "get greeting"), "hello\n") << "at once, at every node of the region";
  EXPECT_TRUE(Eventually([&] { return ports_->Redis(4, "get greeting") == "hello\n"; }));
}

TEST_F(RedisTest, BothRegionsCount) {
  EXPECT_EQ(ports_->Redis(1, "set visits 100"), "OK\n");
  EXPECT_TRUE(Eventually([&] { return ports_->Redis(5, "get visits") == "100\n"; }));
  for (int i = 0; i < 5; ++i) {
    ports_->Redis(1, "incr visits");
    ports_->Redis(6, "incrby visits 2");
  }
  EXPECT_TRUE(Eventually([&] { return ports_->Redis(3, "get visits") == "115\n"; }));
  EXPECT_TRUE(Eventually([&] { return ports_->Redis(4, "get visits") == "115\n"; }));
}

TEST_F(RedisTest, RedisCliFindsItsWay) {
  EXPECT_EQ(ports_->Redis(1, "-3 hset cart milk 2 bread 1"), "2\n");
  EXPECT_EQ(ports_->Redis(2, "-3 --json hgetall cart"), "{\"bread\":\"1\",\"milk\":\"2\"}\n");
  EXPECT_EQ(ports_->Redis(3, "--scan --pattern 'car*'"), "cart\n");
  EXPECT_THAT(ports_->Redis(1, "lpush queue job"), testing::HasSubstr("a queue needs one owner"));
  EXPECT_THAT(ports_->Redis(1, "info server"), testing::HasSubstr("redis_version:7."));
}

TEST_F(RedisTest, AScanOfASetGoesOnAtAnotherNode) {
  ports_->Redis(1, "sadd large $(seq 1000 1512)");
  EXPECT_EQ(ports_->Redis(
                2, "sscan large " + std::to_string(std::stoull(ports_->Redis(1, "sscan large 0")))),
            "0\n1512\n");
}

TEST_F(RedisTest, RedisBenchmarkRuns) {
  const auto ended =
      ports_->cluster.Shell("redis-benchmark -p " + std::to_string(ports_->PortOf(1)) +
                            " -t set,get,incr,sadd,hset,mset -n 1000 -r 1000 -P 16 -c 10 -q");
  EXPECT_EQ(ended.code, 0);
  for (const char* const test : {"SET: ", "GET: ", "INCR: ", "SADD: ", "HSET: ", "MSET "}) {
    EXPECT_THAT(ended.output, testing::HasSubstr(test));
  }
  EXPECT_THAT(ended.output, testing::Not(testing::HasSubstr("rror")));
}

TEST(RedisSecurityTest, AnEncryptedPortWantsAnAccessToken) {
  RedisPorts ports;
  ASSERT_TRUE(ports.cluster.Up({"--encrypted"}));
  const std::string keys = ports.cluster.directory() + "/home/credentials";
  const auto told = ports.cluster.Shell("meridian credentials token web --role read --dir " + keys);
  ASSERT_EQ(told.code, 0) << told.output;
  const std::string token = told.output.substr(0, told.output.find('\n'));
  const std::string tls = "--tls --cacert " + keys + "/admin.keys --no-auth-warning ";
  EXPECT_THAT(ports.Redis(1, tls + "get a"), testing::HasSubstr("NOAUTH"));
  EXPECT_EQ(ports.Redis(1, tls + "--pass " + token + " get a"), "\n");
  EXPECT_EQ(ports.Redis(1, tls + "--user web --pass " + token + " ping"), "PONG\n");
  EXPECT_THAT(ports.Redis(1, tls + "--pass " + token + " set a 1"), testing::HasSubstr("NOPERM"));
  EXPECT_THAT(ports.Redis(1, tls + "--pass bad get a"), testing::HasSubstr("WRONGPASS"));
  EXPECT_THAT(ports.Redis(1, "get a"), testing::HasSubstr("this port is encrypted"));
}

}  // namespace
}  // namespace meridian::process_tests
