// Conditional writes of real processes: many clients at once, while a node is killed and another
// stands still.

#include <gtest/gtest.h>

#include <map>
#include <sstream>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

constexpr int kKeys = 60;

// For each key three clients create it at once, each at another node. "KEY NODE STATUS", a line
// each.
std::string CreateAll(const Cluster& cluster, const std::string& meanwhile) {
  std::string script = "cd " + cluster.directory() + "; ";
  script += "for k in $(seq " + std::to_string(kKeys) + "); do ";
  for (std::size_t node = 1; node <= 3; ++node) {
    const std::string number = std::to_string(node);
    script += "curl -s -m 8 -o /dev/null -w \"$k " + number + " %{http_code}\\n\" -X PUT " +
              cluster.Address("us-east", node) + "/kv/lock-$k?Timeout-Ms=3000" +
              " -H 'If-None-Match: *' -d '{\"value\": \"" + number + "\"}' >> said & ";
  }
  script += "[ $k = 20 ] && { " + meanwhile + "; } > /dev/null; sleep 0.02; done; wait; cat said";
  return cluster.Shell(script).output;
}

TEST(ConditionalTest, OfAllThatCreateAKeyOneWinsWhileANodeIsKilled) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  const std::string said = CreateAll(cluster, "meridian dev kill us-east-2");
  std::map<std::string, std::string> winners;
  std::size_t lost = 0;
  std::istringstream lines(said);
  for (std::string key, node, status; lines >> key >> node >> status;) {
    if (status == "412") ++lost;
    if (status != "200") continue;
    EXPECT_TRUE(winners.emplace(key, node).second) << "two have created " << key;
  }
  EXPECT_GE(winners.size(), 20U) << said;
  EXPECT_GE(lost, 40U) << said;
  for (const auto& [key, node] : winners) {
    const io::HttpReply reply = cluster.Page("us-east", 1, "/kv/lock-" + key);
    EXPECT_NE(reply.body.find("{\"value\":\"" + node + '"'), std::string::npos)
        << key << " was created by " << node << ": " << reply.body;
  }
}

TEST(ConditionalTest, TheCommandLineSaysWhetherItHeld) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  const auto first = cluster.Meridian({"put", "leader", "a", "--if-absent"});
  ASSERT_EQ(first.code, 0) << first.output;
  const std::string context = first.output.substr(9, first.output.find('\n') - 9);
  EXPECT_EQ(cluster.Meridian({"put", "leader", "b", "--if-absent"}).code, 1);
  EXPECT_EQ(cluster.Meridian({"put", "leader", "b", "--if", context, "--raw"}).code, 0);
  const auto late = cluster.Meridian({"put", "leader", "c", "--if", context});
  EXPECT_EQ(late.code, 1);
  EXPECT_NE(late.output.find("it has changed since"), std::string::npos) << late.output;
  EXPECT_EQ(cluster.Meridian({"get", "leader", "--raw"}).output, "b");
  EXPECT_EQ(cluster.Meridian({"del", "leader", "--if", context}).code, 1);
  EXPECT_EQ(cluster.Meridian({"del", "leader", "--if-present"}).code, 0);
  EXPECT_EQ(cluster.Meridian({"del", "leader", "--if-present"}).code, 1);
  EXPECT_EQ(cluster.Meridian({"put", "leader", "c", "--if-absent", "--context", "x"}).code, 2);
}

TEST(ConditionalTest, TheCommandLineDoesNotTakeAConditionToAnotherRegion) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  const auto first = cluster.Meridian({"put", "taken", "a", "-r", "eu-west"});
  ASSERT_EQ(first.code, 0) << first.output;
  const std::string context = first.output.substr(9, first.output.find('\n') - 9);
  for (const char* node : {"us-east-1", "us-east-2", "us-east-3"}) {
    ASSERT_EQ(cluster.Meridian({"dev", "kill", node}).code, 0);
  }
  for (const std::string& write : std::vector<std::string>{
           "put free b --if-absent", "put taken b --if-present", "put taken b --if=" + context,
           "del taken --if-present", "del taken --if=" + context}) {
    const auto ended = cluster.Shell("meridian " + write + " --timeout-ms 400");
    EXPECT_EQ(ended.code, 4) << write << '\n' << ended.output;
    EXPECT_NE(ended.output.find("us-east"), std::string::npos) << ended.output;
  }
  EXPECT_EQ(cluster.Meridian({"get", "taken", "--raw", "-r", "eu-west"}).output, "a");
  EXPECT_EQ(cluster.Meridian({"get", "free"}).code, 1);
  EXPECT_EQ(cluster.Meridian({"put", "plain", "b"}).code, 0);
}

}  // namespace
}  // namespace meridian::process_tests
