// Two real regions, of which one has lost rows on all of its nodes: `meridian repair` finds them,
// brings them back and says so.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "process/cluster.h"
#include "support/alter_rows.h"

namespace meridian::process_tests {
namespace {

class RepairTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Up());
    records_ = cluster_.WriteRecords(2000);
    const auto loaded = cluster_.Meridian(
        {"load", records_, "--format", "lines", "-n", "packages", "-r", "us-east"});
    ASSERT_EQ(loaded.code, 0) << loaded.output;
    ExpectAllIn("eu-west");
  }
  void ExpectAllIn(const std::string& region) {
    const auto verify = cluster_.Meridian(
        {"verify", records_, "--format", "lines", "-n", "packages", "-r", region, "--wait", "30"});
    EXPECT_EQ(verify.code, 0) << verify.output;
  }
  // Alike on all nodes of eu-west, which then takes what it has for right.
  void AlterAll(std::size_t count, Harm harm) {
    for (const char* const node : {"eu-west-1", "eu-west-2", "eu-west-3"}) {
      ASSERT_EQ(cluster_.Meridian({"dev", "kill", node}).code, 0);
    }
    for (const std::string node : {"eu-west-1", "eu-west-2", "eu-west-3"}) {
      Result<std::size_t> altered = std::size_t{0};
      ASSERT_TRUE(Eventually([&] {  // once the killed process has let go of its directory
        altered = AlterRows(cluster_.directory() + "/home/data/" + node, count, harm);
        return altered.has_value();
      })) << altered.error().message;
      ASSERT_EQ(*altered, count);
    }
    ASSERT_TRUE(cluster_.Up());
    // Found, or found already by the nodes' own pass: a thousand rows a second.
    const auto audit = cluster_.Meridian({"audit", "--region", "eu-west", "--rebuild"});
    ASSERT_LE(audit.code, 1) << audit.output;
    // Standing comparisons, which would mend before the test looks, begin half a minute later.
    for (const char* const gateway : {"us-east-gw-1", "eu-west-gw-1"}) {
      ASSERT_EQ(cluster_.Meridian({"dev", "kill", gateway}).code, 0);
    }
    ASSERT_TRUE(cluster_.Up());
  }

  Cluster cluster_{{"us-east", "eu-west"}};
  std::string records_;
};

TEST_F(RepairTest, WhatAWholeRegionLostIsFoundAndBroughtBack) {
  const auto equal = cluster_.Meridian({"repair", "diff", "us-east", "eu-west"});
  EXPECT_EQ(equal.code, 0) << equal.output;
  EXPECT_NE(equal.output.find("0 rows differ"), std::string::npos) << equal.output;
  AlterAll(20, Harm::kErase);
  Cluster::Ended diff;
  ASSERT_TRUE(Eventually([&] {  // once the gateways have heard of each other
    diff = cluster_.Meridian({"repair", "diff", "us-east", "eu-west", "-n", "packages", "--json"});
    return diff.code == 1;
  })) << diff.output;
  // Behind the progress of a machine that is slow.
  const auto json =
      nlohmann::json::parse(diff.output.substr(diff.output.find("{\n")), nullptr, false);
  ASSERT_TRUE(json.is_object()) << diff.output;
  ASSERT_EQ(json["rows"].size(), 20U) << diff.output;
  EXPECT_EQ(json["rows"][0]["cause"], "missing_row");
  EXPECT_EQ(json["rows"][0]["region"], "eu-west");
  const auto run = cluster_.Meridian({"repair", "run", "eu-west", "us-east"});
  EXPECT_EQ(run.code, 0) << run.output;
  EXPECT_NE(run.output.find("20 rows differ, 20 repaired"), std::string::npos) << run.output;
  ExpectAllIn("eu-west");
  const auto status = cluster_.Meridian({"repair", "status"});
  EXPECT_EQ(status.code, 0) << status.output;
  EXPECT_NE(status.output.find("20 missing_row"), std::string::npos) << status.output;
}

TEST_F(RepairTest, WhatCannotBeComparedIsNoSuccess) {
  EXPECT_EQ(cluster_.Meridian({"repair", "diff", "us-east"}).code, 2);
  EXPECT_EQ(cluster_.Meridian({"repair", "diff", "us-east", "us-east"}).code, 2);
  EXPECT_EQ(cluster_.Meridian({"repair", "diff", "us-east", "mars"}).code, 2);
  EXPECT_EQ(cluster_.Meridian({"repair", "run", "us-east", "eu-west", "-n", "none"}).code, 2);
  ASSERT_EQ(cluster_.Meridian({"dev", "kill", "eu-west-gw-1"}).code, 0);
  ASSERT_TRUE(Eventually([&] {
    return cluster_.Meridian({"repair", "diff", "us-east", "eu-west"}).code == 4;
  }));
  EXPECT_EQ(cluster_.Meridian({"repair", "status"}).code, 4);
}

}  // namespace
}  // namespace meridian::process_tests
