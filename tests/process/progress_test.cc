// Progress and advice come from who knows: the nodes that gain, those of each region, and the
// topology in force.

#include <gmock/gmock.h>
#include <stdlib.h>

#include <fstream>
#include <regex>
#include <sstream>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class ProgressTest : public ::testing::Test {
 protected:
  // The topology file as epoch 2, with every match replaced; a file of its own.
  static std::string Edited(const Cluster& cluster, const std::string& pattern,
                            const std::string& with) {
    std::ifstream in(cluster.topology_file());
    std::stringstream text;
    text << in.rdbuf();
    const std::string next = std::regex_replace(text.str(), std::regex("epoch: 1"), "epoch: 2");
    const std::string name = cluster.directory() + "/next.yaml";
    std::ofstream(name) << std::regex_replace(next, std::regex(pattern), with);
    return name;
  }
  // With a fourth node in a region, which is the `index`th of the file.
  static std::string WithNode(const Cluster& cluster, const std::string& region, int index) {
    const auto port = [&](int kind) {
      return std::to_string(cluster.base_port() + index * 30 + kind * 10 + 4);
    };
    return Edited(cluster, "(      " + region + "-3:.*\n)",
                  "$1      " + region + "-4: {id: 4, rack: r4, host: 127.0.0.1, http: " + port(0) +
                      ", ring: " + port(1) + ", client: " + port(2) + ", weight: 100}\n");
  }
};

TEST_F(ProgressTest, ANodeThatJoinsTellsHowFarItIs) {
  // So slow that it is seen on its way.
  ASSERT_EQ(::setenv("MERIDIAN_MOVE_MB_PER_SECOND", "1", 1), 0);
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  const std::string records = cluster.WriteRecords(15'000);
  const auto loaded = cluster.Meridian({"load", records, "--format", "lines", "-n", "packages"});
  ASSERT_EQ(loaded.code, 0) << loaded.output;
  const std::string four = WithNode(cluster, "us-east", 0);
  ASSERT_EQ(cluster.Shell("cp " + four + " topology.yaml").code, 0);
  ASSERT_TRUE(cluster.Up());
  ASSERT_EQ(::unsetenv("MERIDIAN_MOVE_MB_PER_SECOND"), 0);
  const auto applied = cluster.Meridian({"topology", "apply", four, "--version", "2", "--watch"});
  EXPECT_EQ(applied.code, 0) << applied.output;
  EXPECT_THAT(applied.output,
              ContainsRegex("waiting for us-east-4; [0-9]+ of [1-9][0-9]* partitions"));
  EXPECT_THAT(applied.output, Not(HasSubstr("0 of 0 partitions")));
}

TEST_F(ProgressTest, ANodeThatWasRemovedIsNotMissed) {
  Cluster cluster({"us-east"}, 4);
  ASSERT_TRUE(cluster.Up());
  const std::string three = Edited(cluster, "      us-east-4:.*\n", "");
  const auto applied = cluster.Meridian({"topology", "apply", three, "--version", "2", "--watch"});
  ASSERT_EQ(applied.code, 0) << applied.output;
  ASSERT_EQ(cluster.Meridian({"dev", "kill", "us-east-4"}).code, 0);
  const auto status = cluster.Meridian({"status"});
  EXPECT_EQ(status.code, 0) << status.output;
  EXPECT_THAT(status.output, Not(HasSubstr("dev up")));
}

TEST_F(ProgressTest, WithTheFirstRegionDeadAPlanStillAsksTheOther) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  const std::string next = WithNode(cluster, "eu-west", 1);
  for (const char* node : {"us-east-1", "us-east-2", "us-east-3"}) {
    ASSERT_EQ(cluster.Meridian({"dev", "kill", node}).code, 0);
  }
  const auto plan = cluster.Meridian({"topology", "plan", next});
  EXPECT_EQ(plan.code, 0) << plan.output;
  EXPECT_THAT(plan.output, HasSubstr("no node of us-east answers, where changes are decided"));
  EXPECT_THAT(plan.output, HasSubstr("replicas move"));
  EXPECT_THAT(plan.output, Not(HasSubstr("bytes unknown")));
}

}  // namespace
}  // namespace meridian::process_tests
