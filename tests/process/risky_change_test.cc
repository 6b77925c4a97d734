// Changes of a topology that may lose something are done only when somebody agrees.

#include <gmock/gmock.h>

#include <fstream>
#include <regex>
#include <sstream>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;
using testing::Not;

class RiskyChangeTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up()); }

  // A file of its own with epoch 2 and every match replaced.
  std::string Edited(const std::string& pattern, const std::string& with) const {
    std::ifstream in(cluster_.topology_file());
    std::stringstream text;
    text << in.rdbuf();
    const std::string next = std::regex_replace(text.str(), std::regex("epoch: 1"), "epoch: 2");
    const std::string name = cluster_.directory() + "/next.yaml";
    std::ofstream(name) << std::regex_replace(next, std::regex(pattern), with);
    return name;
  }
  std::string WithFourthNode() const {
    const auto port = [&](int kind) {
      return std::to_string(cluster_.base_port() + kind * 10 + 4);
    };
    return Edited("    gateways:", "      us-east-4: {id: 4, rack: r4, host: 127.0.0.1, http: " +
                                       port(0) + ", ring: " + port(1) + ", client: " + port(2) +
                                       ", weight: 100}\n    gateways:");
  }
  Cluster::Ended Apply(const std::string& file, const std::string& more = "") const {
    return cluster_.Shell("meridian topology apply " + file + " --version 2 " + more +
                          " --topology topology.yaml");
  }

  Cluster cluster_{{"us-east"}};
};

TEST_F(RiskyChangeTest, ANamespaceGoesOnlyWhenSomebodyAgrees) {
  ASSERT_EQ(cluster_.Meridian({"put", "milk", "2", "-n", "packages"}).code, 0);
  const std::string without = Edited("  packages:.*\n", "");
  const auto planned = cluster_.Meridian({"topology", "plan", without});
  EXPECT_THAT(planned.output, HasSubstr("namespace packages is removed"));
  const auto refused = Apply(without);
  EXPECT_EQ(refused.code, 2);
  EXPECT_THAT(refused.output, HasSubstr("namespace packages is removed"));
  EXPECT_THAT(refused.output, HasSubstr("add --yes"));
  // `script` gives it a terminal, and there it asks.
  const std::string asked =
      "script -qec 'meridian topology apply " + without + " --version 2' /dev/null";
  const auto declined = cluster_.Shell("echo n | " + asked);
  EXPECT_EQ(declined.code, 1) << declined.output;
  EXPECT_THAT(declined.output, HasSubstr("[y/N]"));
  EXPECT_EQ(cluster_.Meridian({"get", "milk", "-n", "packages"}).code, 0) << "it is still there";
  const auto agreed = cluster_.Shell("echo y | " + asked);
  EXPECT_EQ(agreed.code, 0) << agreed.output;
  EXPECT_EQ(cluster_.Meridian({"get", "milk", "-n", "packages"}).code, 2);
}

TEST_F(RiskyChangeTest, ANodeThatNobodyReachesIsToldBeforeAnythingIsDecided) {
  const std::string four = WithFourthNode();
  const auto refused = Apply(four);
  EXPECT_EQ(refused.code, 2);
  EXPECT_THAT(refused.output, HasSubstr("node us-east-4 cannot be reached: nothing answers at"));
  EXPECT_THAT(cluster_.Page("us-east", 1, "/topology").body, HasSubstr("\"epoch\":1"));
  // A process that waits to join is one that can be reached.
  ASSERT_EQ(cluster_.Shell("cp " + four + " " + cluster_.topology_file()).code, 0);
  ASSERT_TRUE(cluster_.Up());
  const auto applied = Apply(four, "--watch --timeout 120");
  EXPECT_EQ(applied.code, 0) << applied.output;
  EXPECT_THAT(applied.output, Not(HasSubstr("risks")));
}

}  // namespace
}  // namespace meridian::process_tests
