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

}  // namespace
}  // namespace meridian::process_tests
