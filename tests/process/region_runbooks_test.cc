// Regions that are lost, return, come and go, as their runbooks say: the commands run as they
// stand.

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace meridian::process_tests
