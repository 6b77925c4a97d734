// The pages that Prometheus reads, of a real node and a real gateway, judged by its own `promtool`:
// that they parse, and names, units and help.

#include <gtest/gtest.h>

#include <fstream>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

constexpr std::size_t kGateway = 9;  // its page is where that of a ninth node would be

class MetricsTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up()); }

  std::string PageOf(std::size_t process) const {
    return cluster_.Page("us-east", process, "/metrics").body;
  }
  void Check(const std::string& page) const {
    std::ofstream(cluster_.directory() + "/page") << page;
    const auto checked = cluster_.Shell("promtool check metrics < page");
    EXPECT_EQ(checked.code, 0) << checked.output;
    EXPECT_EQ(checked.output, "");
  }

  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(MetricsTest, PromtoolHasNothingAgainstThePages) {
  ASSERT_EQ(cluster_.Put("us-east", "milk", "2").status, 200);
  ASSERT_EQ(cluster_.Get("us-east", "milk").status, 200);
  const std::string node = PageOf(1);
  Check(node);
  for (const char* series :
       {"\nmeridian_build_info{version=",
        "\nmeridian_node_requests_total{operation=\"put\",status=\"ok\"} 1\n",
        "\nmeridian_node_request_duration_seconds_count{operation=\"get\"} 1\n",
        "\nmeridian_node_request_duration_seconds_bucket{operation=\"get\",le=\"+Inf\"} 1\n"}) {
    EXPECT_NE(node.find(series), std::string::npos) << series;
  }
  const std::string gateway = PageOf(kGateway);
  Check(gateway);
  EXPECT_NE(gateway.find("\nmeridian_gateway_lag_seconds{origin=\"eu-west\"}"), std::string::npos);
}

}  // namespace
}  // namespace meridian::process_tests
