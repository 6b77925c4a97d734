// Topology files that say other than what the ring goes by: who starts with one is told, and
// commands go by the ring.

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string TextOf(const std::string& file) {
  std::ifstream in(file);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

std::string Replaced(std::string text, const std::string& what, const std::string& with) {
  return text.replace(text.find(what), what.size(), with);
}

class TopologyInForceTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up()); }

  // The topology file with a namespace more.
  std::string WithCarts(std::uint64_t epoch) const {
    const std::string text =
        Replaced(TextOf(cluster_.topology_file()), "epoch: 1", "epoch: " + std::to_string(epoch));
    return Replaced(text, "limits:",
                    "  carts: {id: 3, placement: everywhere, policy: siblings}\n"
                    "limits:");
  }

  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(TopologyInForceTest, WhoStartsWithAnEditedFileIsToldThatItDoesNotHold) {
  ASSERT_EQ(cluster_.Meridian({"dev", "down"}).code, 0);
  const std::string edited = WithCarts(1);
  std::ofstream(cluster_.topology_file()) << edited;
  const auto up = cluster_.Meridian({"dev", "up"});
  EXPECT_EQ(up.code, 0);
  EXPECT_THAT(up.output, HasSubstr("namespace carts is added"));
  EXPECT_THAT(up.output, HasSubstr("meridian topology apply " + cluster_.topology_file()));
  for (const char* name : {"us-east-1", "eu-west-3", "us-east-gw-1"}) {
    const std::string log = cluster_.directory() + "/home/logs/" + name + ".log";
    EXPECT_TRUE(Eventually([&] {
      return TextOf(log).find("namespace carts is added") != std::string::npos;
    })) << name;
  }
  const auto put = cluster_.Meridian({"put", "milk", "2", "-n", "carts"});
  EXPECT_EQ(put.code, 2);
  EXPECT_THAT(put.output, HasSubstr("there is no namespace 'carts'; there are default, packages"));
}

TEST_F(TopologyInForceTest, CommandsGoByWhatWasAppliedFromAnotherFile) {
  const std::string next = cluster_.directory() + "/next.yaml";
  std::ofstream(next) << WithCarts(2);
  const auto applied = cluster_.Meridian({"topology", "apply", next, "--version", "2", "--watch"});
  ASSERT_EQ(applied.code, 0) << applied.output;
  EXPECT_EQ(cluster_.Meridian({"put", "milk", "2", "-n", "carts"}).code, 0);
  EXPECT_THAT(cluster_.Meridian({"get", "milk", "-n", "carts"}).output, HasSubstr("2"));
  const std::string records = cluster_.WriteRecords(10);
  const auto loaded = cluster_.Meridian({"load", records, "--format", "lines", "-n", "carts"});
  EXPECT_EQ(loaded.code, 0) << loaded.output;
}

TEST_F(TopologyInForceTest, AWebPageMayWriteOnceItsOriginIsApplied) {
  const io::HttpCall write{"PUT",
                           "/kv/cart",
                           {"Origin: https://app.example.com", "Content-Type: text/plain"},
                           R"({"value": "milk"})"};
  EXPECT_EQ(cluster_.Ask("eu-west", 1, write).status, 403);
  const std::string next = cluster_.directory() + "/next.yaml";
  std::ofstream(next) << WithCarts(2) + "cors: [https://app.example.com]\n";
  EXPECT_THAT(cluster_.Meridian({"topology", "plan", next}).output, HasSubstr("cors"));
  const auto applied = cluster_.Meridian({"topology", "apply", next, "--version", "2", "--watch"});
  ASSERT_EQ(applied.code, 0) << applied.output;
  EXPECT_TRUE(Eventually([&] { return cluster_.Ask("eu-west", 1, write).status == 200; }));
}

}  // namespace
}  // namespace meridian::process_tests
