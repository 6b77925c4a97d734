// Clients of Redis of other makers, from npm and Debian, against two real regions: what each does
// is in tests/redis.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "process/redis_ports.h"

namespace meridian::process_tests {
namespace {

constexpr const char* kScripts = MERIDIAN_SOURCE_DIR "/tests/redis/";

TEST(RedisClientsTest, LiveTheirLives) {
  RedisPorts ports("redis_cluster: true\n");
  ASSERT_TRUE(ports.cluster.Up());
  const auto run = [&](const std::string& line) { return ports.cluster.Shell(line); };
  const auto port = [&](int node) { return ' ' + std::to_string(ports.PortOf(node)); };
  const std::string scripts = kScripts;

  const auto lives = run("node " + scripts + "life_cycles.mjs" + port(1) + port(2) + port(3));
  EXPECT_EQ(lives.code, 0) << lives.output << "(scripts/install-dependencies installs them)";
  const auto php = run("php " + scripts + "life_cycle.php" + port(2));
  EXPECT_EQ(php.code, 0) << php.output;

  // Logged in here, and so there as well; also when nothing is left of this region.
  auto login = run("timeout 30 node " + scripts + "session.mjs login" + port(1) + port(4));
  ASSERT_EQ(login.code, 0) << login.output;
  login.output.pop_back();
  for (const char* const process : {"us-east-1", "us-east-2", "us-east-3", "us-east-gw-1"}) {
    ASSERT_EQ(ports.cluster.Meridian({"dev", "kill", process}).code, 0);
  }
  EXPECT_EQ(
      run("node " + scripts + "session.mjs stay" + port(5) + " '" + login.output + "'").output,
      "ada\n");
}

TEST(RedisClientsTest, LocksTaggedCachesAndIteratorsWork) {
  RedisPorts ports;
  ASSERT_TRUE(ports.cluster.Up());
  ASSERT_TRUE(Eventually([&] { return ports.Redis(1, "zcard none") == "0\n"; }));
  const std::string both = std::to_string(ports.PortOf(1)) + ' ' + std::to_string(ports.PortOf(2));
  for (const char* const script : {"libraries.mjs ", "symfony.php "}) {
    const std::string runner = script[0] == 'l' ? "node " : "php ";
    const auto ran = ports.cluster.Shell("timeout 120 " + runner + kScripts + script + both);
    EXPECT_EQ(ran.code, 0) << script << ran.output;
  }
}

TEST(RedisClientsTest, KeyvsSuitePassesAndTheExporterFindsItUp) {
  RedisPorts ports;
  ASSERT_TRUE(ports.cluster.Up());
  const std::string port = std::to_string(ports.PortOf(1));
  const auto keyv =
      ports.cluster.Shell("timeout 120 node " + std::string(kScripts) + "keyv_suite.mjs " + port);
  EXPECT_EQ(keyv.code, 0) << keyv.output;

  const std::string web = "127.0.0.1:" + std::to_string(ports.PortOf(9));
  const auto scraped = ports.cluster.Shell(
      "prometheus-redis-exporter -redis.addr 127.0.0.1:" + port + " -web.listen-address " + web +
      " & curl -s --noproxy '*' --retry 20 --retry-delay 1 --retry-connrefused " + web +
      "/metrics; kill $!");
  EXPECT_NE(scraped.output.find("\nredis_up 1\n"), std::string::npos) << scraped.output;
}

}  // namespace
}  // namespace meridian::process_tests
