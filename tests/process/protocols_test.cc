// Two protocols in one system: its processes are replaced one after the other while clients write,
// by such as speak the protocol before, and then by new ones again.

#include <gtest/gtest.h>

#include <future>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

TEST(ProtocolsTest, ProcessesAreReplacedOneByOneWithoutAFailedRequest) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up({"--encrypted"}));
  const std::string records = cluster.WriteRecords(3000);
  ASSERT_EQ(cluster.Meridian({"load", records, "--format", "lines"}).code, 0);
  auto load = std::async(std::launch::async, [&] {
    // Large enough to be compressed in a region, where both sides understand it.
    return cluster.Bench({"-o", "mix", "--rate", "50", "--keys", "200", "--value-bytes", "40000",
                          "--seconds", "60"});
  });
  for (const std::string protocol : {"5", "6"}) {
    for (const std::string region : {"us-east", "eu-west"}) {
      for (const std::string process : {"-1", "-2", "-3", "-gw-1"}) {
        const auto replaced = cluster.Shell("MERIDIAN_PROTOCOL=" + protocol +
                                            " meridian dev restart " + region + process);
        ASSERT_EQ(replaced.code, 0) << replaced.output;
      }
    }
  }
  const auto ended = load.get();
  EXPECT_EQ(ended.code, 0) << ended.output;
  EXPECT_TRUE(Eventually([&] {
    return cluster.Meridian({"verify", records, "--format", "lines", "-r", "eu-west"}).code == 0;
  }));
  EXPECT_EQ(cluster.Meridian({"audit", "--timeout", "60"}).code, 0);
}

TEST(ProtocolsTest, ANewSystemIsFinalizedAndNoCeilingGoesBelowItsFormat) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  EXPECT_TRUE(Eventually([&] {
    const auto status = cluster.Meridian({"upgrade", "status"});
    return status.code == 0 && status.output.find("is finalized") != std::string::npos;
  }));
  for (const std::string process : {"us-east-1", "us-east-gw-1"}) {
    const auto replaced = cluster.Shell("MERIDIAN_PROTOCOL=2 meridian dev restart " + process);
    ASSERT_EQ(replaced.code, 0) << replaced.output;
    EXPECT_TRUE(Eventually([&] { return cluster.StatusNumber(process, "protocol") == 6; }));
  }
  EXPECT_EQ(cluster.Put("us-east", "cart", "milk").status / 100, 2);
  EXPECT_TRUE(Eventually([&] { return cluster.Get("eu-west", "cart").status == 200; }));
}

}  // namespace
}  // namespace meridian::process_tests
