// Regions that are lost, return, come and go, as their runbooks say: the commands run as they
// stand.

#include <gtest/gtest.h>

#include <cstdlib>

#include "process/cluster.h"
#include "process/runbook.h"

namespace meridian::process_tests {
namespace {

constexpr std::size_t kRecordsThere = 3'000;

class RegionRunbooksTest : public ::testing::Test {
 protected:
  void Start(const std::vector<std::string>& options = {}) {
    ASSERT_TRUE(cluster_.Up(options));
    records_ = cluster_.WriteRecords(kRecordsThere);
    const auto loaded =
        cluster_.Meridian({"load", records_, "--format", "lines", "-n", "packages"});
    ASSERT_EQ(loaded.code, 0) << loaded.output;
  }
  void ExpectRecordsIn(const std::string& region) const {
    const auto verified = cluster_.Meridian(
        {"verify", records_, "--format", "lines", "-n", "packages", "--region", region});
    EXPECT_EQ(verified.code, 0) << verified.output;
  }

  Cluster cluster_;
  std::string records_;
};

TEST_F(RegionRunbooksTest, ARegionIsLostAndReturns) {
  ASSERT_NO_FATAL_FAILURE(Start());
  ASSERT_TRUE(Eventually([&] {  // its gateways and the others know of each other
    return cluster_.Meridian({"lag"}).output.find("unknown") == std::string::npos;
  }));
  for (const char* process : {"us-east-1", "us-east-2", "us-east-3", "us-east-gw-1"}) {
    ASSERT_EQ(cluster_.Meridian({"dev", "kill", process}).code, 0);
  }
  Runbook("a-region-is-lost").RunAll(cluster_);
  Runbook("a-region-returns").Run(cluster_, "Symptom");
  Runbook("a-region-returns").RunAll(cluster_);
  ExpectRecordsIn("us-east");
}

// Encrypted: it gets its keys with the same command.
TEST_F(RegionRunbooksTest, ARegionIsAddedAndRemoved) {
  ASSERT_NO_FATAL_FAILURE(Start({"--encrypted"}));
  ASSERT_EQ(cluster_.Meridian({"put", "before-it-came", "written in us-east"}).code, 0);
  Runbook("add-a-region").RunAll(cluster_);
  ExpectRecordsIn("sa-east");
  Runbook("remove-a-region").RunAll(cluster_);
  ExpectRecordsIn("eu-west");
}

TEST_F(RegionRunbooksTest, ARegionStaysAwayWhileADeleteIsCollected) {
  setenv("MERIDIAN_CUT_SECONDS", "1", 1);
  Start();
  unsetenv("MERIDIAN_CUT_SECONDS");
  ASSERT_FALSE(HasFatalFailure());
  ASSERT_EQ(cluster_.Put("us-east", "deleted-meanwhile", "old").status, 200);
  ASSERT_TRUE(
      Eventually([&] { return cluster_.Get("ap-south", "deleted-meanwhile").status == 200; }));
  const auto set_links = [&](const char* verb) {
    for (const char* other : {"us-east", "eu-west"}) {
      EXPECT_EQ(cluster_.Meridian({"dev", verb, "ap-south", other}).code, 0);
    }
  };
  set_links("cut");
  ASSERT_EQ(cluster_.Delete("us-east", "deleted-meanwhile").status, 200);
  ASSERT_EQ(cluster_.Put("ap-south", "written-meanwhile", "only ap-south had this").status, 200);
  const Runbook page("a-region-stays-away");
  for (const char* section : {"Confirm", "Why", "Act"}) page.Run(cluster_, section);
  for (const char* node :
       {"us-east-1", "us-east-2", "us-east-3", "eu-west-1", "eu-west-2", "eu-west-3"}) {
    ASSERT_TRUE(Eventually([&] { return cluster_.StatusNumber(node, "deleted/collected") != 0; },
                           std::chrono::seconds(60)));
  }
  EXPECT_EQ(cluster_.Get("ap-south", "deleted-meanwhile").status, 200);
  // The gateway still has the tombstone in its queue.
  ASSERT_EQ(cluster_.Meridian({"dev", "restart", "us-east-gw-1"}).code, 0);
  set_links("heal");
  page.Run(cluster_, "Verify");
  EXPECT_TRUE(Eventually([&] { return cluster_.StatusNumber("ap-south-1", "epoch") == 3; }));
  for (const char* region : {"us-east", "eu-west", "ap-south"}) {
    EXPECT_EQ(cluster_.Get(region, "deleted-meanwhile").status, 404) << region;
  }
  ExpectRecordsIn("ap-south");
}

}  // namespace
}  // namespace meridian::process_tests
