// The processes of a system are restarted one after the other while clients write.

#include <gtest/gtest.h>

#include <future>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

TEST(RollingRestartTest, ProcessesAreReplacedOneByOneWithoutAFailedRequest) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up({"--encrypted"}));
  const std::string records = cluster.WriteRecords(3000);
  ASSERT_EQ(cluster.Meridian({"load", records, "--format", "lines"}).code, 0);
  auto load = std::async(std::launch::async, [&] {
    // Large enough to be compressed in a region.
    return cluster.Bench({"-o", "mix", "--rate", "50", "--keys", "200", "--value-bytes", "40000",
                          "--seconds", "40"});
  });
  for (const std::string region : {"us-east", "eu-west"}) {
    for (const std::string process : {"-1", "-2", "-3", "-gw-1"}) {
      const auto replaced = cluster.Meridian({"dev", "restart", region + process});
      ASSERT_EQ(replaced.code, 0) << replaced.output;
    }
  }
  const auto ended = load.get();
  EXPECT_EQ(ended.code, 0) << ended.output;
  EXPECT_TRUE(Eventually([&] {
    return cluster.Meridian({"verify", records, "--format", "lines", "-r", "eu-west"}).code == 0;
  }));
  EXPECT_EQ(cluster.Meridian({"audit", "--timeout", "60"}).code, 0);
}

}  // namespace
}  // namespace meridian::process_tests
