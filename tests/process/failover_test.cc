// The commands and health checks of a failover, on real processes.

#include <gmock/gmock.h>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;

void ExpectSaid(const Cluster::Ended& ended, int code, const std::string& words) {
  EXPECT_EQ(ended.code, code) << ended.output;
  EXPECT_THAT(ended.output, HasSubstr(words));
}

void KillRegion(const Cluster& cluster, const std::string& region) {
  for (const char* process : {"-gw-1", "-1", "-2", "-3"})
    EXPECT_EQ(cluster.Meridian({"dev", "kill", region + process}).code, 0);
}

TEST(FailoverTest, TheLastRegionIsDrainedAndAStaleOneIsOpenedOnlyByForce) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  const auto answers = [&](const char* region, int status) {
    return Eventually(
        [&] { return cluster.Page(region, 1, "/ready/region?max_lag=2.5").status == status; });
  };
  ExpectSaid(cluster.Meridian({"region", "drain", "us-east"}), 0, "safe:");
  ExpectSaid(cluster.Meridian({"region", "drain", "eu-west"}), 1, "--force");
  EXPECT_TRUE(answers("eu-west", 200));
  EXPECT_TRUE(Eventually([&] {
    return cluster.Meridian({"region", "status"}).output.find("drained") != std::string::npos;
  }));
  EXPECT_EQ(cluster.Page("us-east", 1, "/ready/node").status, 200);
  EXPECT_EQ(cluster.Page("us-east", 1, "/ready/region?max_lag=soon").status, 400);
  ExpectSaid(cluster.Meridian({"region", "undrain", "us-east"}), 0, "is decided");

  KillRegion(cluster, "us-east");
  KillRegion(cluster, "eu-west");
  for (const char* process : {"eu-west-1", "eu-west-2", "eu-west-3", "eu-west-gw-1"})
    cluster.Meridian({"dev", "restart", process});
  EXPECT_TRUE(Eventually([&] {
    return cluster.Page("eu-west", 1, "/ready/region").body.find("undrain --force") !=
           std::string::npos;
  }));
  ExpectSaid(cluster.Meridian({"region", "undrain", "eu-west", "--wait", "0"}), 1,
             "us-east does not answer");
  ExpectSaid(cluster.Meridian({"region", "undrain", "eu-west", "--force"}), 0, "stale");
  EXPECT_TRUE(answers("eu-west", 200));
  EXPECT_THAT(cluster.Page("eu-west", 1, "/ready/region").body, HasSubstr("isolated"));
}

TEST(FailoverTest, ForcingAnEmptyRegionFailsUntilAllItsNodesRun) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  KillRegion(cluster, "us-east");
  KillRegion(cluster, "eu-west");
  ASSERT_EQ(cluster.Shell(R"(rm -r "$MERIDIAN_HOME"/data/eu-west-[123])").code, 0);
  for (const char* process : {"eu-west-1", "eu-west-2"})
    cluster.Meridian({"dev", "restart", process});
  const auto advises = [&](const char* words) {
    return Eventually([&] {
      return cluster.Page("eu-west", 1, "/status").body.find(words) != std::string::npos;
    });
  };
  const std::vector<std::string> force{"region", "undrain", "eu-west", "--force",
                                       "--fail-if-loading"};
  EXPECT_TRUE(advises("; start eu-west-3"));
  ExpectSaid(cluster.Meridian({"region", "undrain", "eu-west", "--force"}), 0, "; start eu-west-3");
  ExpectSaid(cluster.Meridian(force), 1, "; start eu-west-3");
  cluster.Meridian({"dev", "restart", "eu-west-3"});
  EXPECT_TRUE(Eventually([&] { return cluster.Meridian(force).code == 0; }));
  EXPECT_THAT(cluster.Page("eu-west", 1, "/status").body, HasSubstr(R"("loading":false)"));
}

TEST(FailoverTest, GlobalQuorumGoesAroundACutLinkAndPastALostRegion) {
  Cluster cluster({"us-east", "eu-west", "ap-south"});
  ASSERT_TRUE(cluster.Up({"--encrypted"}));
  const auto put = [&](const char* value, const char* level) {
    return cluster
        .Meridian({"put", value, value, "-r", "us-east", "--level", level, "--timeout-ms", "20000"})
        .code;
  };
  ASSERT_EQ(cluster.Meridian({"dev", "cut", "us-east", "eu-west"}).code, 0);
  EXPECT_EQ(put("around", "each_quorum"), 0);
  ExpectSaid(cluster.Meridian({"region", "check", "eu-west", "--wait", "30"}), 0,
             "their rows agree");
  ASSERT_EQ(cluster.Meridian({"dev", "heal", "us-east", "eu-west"}).code, 0);
  KillRegion(cluster, "ap-south");
  EXPECT_EQ(put("past", "global_quorum"), 0);
  KillRegion(cluster, "us-east");
  ExpectSaid(cluster.Meridian({"get", "past", "-r", "eu-west"}), 0, "past");
  EXPECT_EQ(
      cluster.Meridian({"put", "alone", "v", "-r", "eu-west", "--level", "global_quorum"}).code, 5);
}

TEST(FailoverTest, AnUndoInARegionThatLacksTheMistakeIsNoSuccess) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  const std::string backup = cluster.directory() + "/backup";
  ASSERT_EQ(cluster.Meridian({"put", "ada", "old", "-r", "eu-west", "--level", "each_quorum"}).code,
            0);
  ExpectSaid(cluster.Meridian({"backup", backup, "-r", "eu-west"}), 0, "backup");
  ASSERT_EQ(cluster.Meridian({"dev", "cut", "us-east", "eu-west"}).code, 0);
  ASSERT_EQ(cluster.Meridian({"put", "ada", "new", "-r", "us-east"}).code, 0);
  const std::vector<std::string> undo{"restore", backup, "--key", "ada"};
  ExpectSaid(cluster.Meridian({"restore", backup, "--key", "ada", "--dry-run"}), 1, "not undone");
  ExpectSaid(cluster.Meridian(undo), 1, "eu-west lacks 1 ");
  ASSERT_EQ(cluster.Meridian({"dev", "heal", "us-east", "eu-west"}).code, 0);
  ExpectSaid(cluster.Meridian({"region", "check", "eu-west", "--wait", "60"}), 0, "safe");
  ExpectSaid(cluster.Meridian(undo), 0, "1 rewritten");
}

}  // namespace
}  // namespace meridian::process_tests
