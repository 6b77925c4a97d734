// The topology commands and residency against real regions of one node each.

#include <gmock/gmock.h>

#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "client/blocking_client.h"
#include "client/topology_file.h"
#include "io/process/files.h"
#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;
using testing::Not;

class TopologyCommandsTest : public ::testing::Test {
 protected:
  // The file has no epoch. Only eu-west holds `patients`, and only us-east-1 serves Redis.
  void SetUp() override {
    Edit("epoch: 1\n", "# ours\nmerge: loose\n");
    Edit("us-east: 3, eu-west: 3\\}\\}",
         "us-east: 1, eu-west: 1}}\n  europe: {id: 2, replicas: {eu-west: 1}, restricted: true}");
    Edit("(us-east-1: .*)weight: 100", "$1redis: " + RedisPort());
    Edit("limits:",
         "  shop: {id: 3, placement: everywhere, policy: lww}\n"
         "  patients: {id: 4, placement: europe}\nlimits:");
    ASSERT_TRUE(cluster_.Up());
  }
  void Edit(const std::string& pattern, const std::string& with) const {
    const std::string text = *io::ReadFile(cluster_.topology_file());
    std::ofstream(cluster_.topology_file()) << std::regex_replace(text, std::regex(pattern), with);
  }
  std::string RedisPort() const { return std::to_string(cluster_.base_port() + 61); }
  // The output of a line that must succeed.
  std::string Do(const std::string& line) const {
    const Cluster::Ended ended = cluster_.Shell(line);
    EXPECT_EQ(ended.code, 0) << line << '\n' << ended.output;
    return ended.output;
  }

  Cluster cluster_{{"us-east", "eu-west"}, 1};
};

TEST_F(TopologyCommandsTest, CommandsGoByTheNewestTopologyWhenTheFirstRegionIsLost) {
  Do("meridian dev kill us-east-gw-1 && meridian put only-there v");
  Do("meridian dev kill us-east-1");
  EXPECT_THAT(Do("meridian put k v"), HasSubstr("this goes to eu-west"));
  Do("meridian topology take-over eu-west --alone");
  Do("meridian region remove us-east --dead --out next.yaml && sed -i /^epoch/d next.yaml");
  Do("meridian topology apply next.yaml --yes --watch");
  for (const char* command : {"status", "lag", "topology status", "hot", "get k"}) {
    EXPECT_THAT(Do(std::string("meridian ") + command), Not(HasSubstr("us-east"))) << command;
  }
  // It returns with epoch 1, by which it is the region that decides.
  cluster_.Shell("meridian dev up --patience 5");
  EXPECT_THAT(Do("meridian topology show"), HasSubstr("state: removed"));
  Do("meridian region rescue us-east --timeout 60");
  EXPECT_THAT(Do("meridian get only-there"), HasSubstr("v\n"));
}

TEST_F(TopologyCommandsTest, AnEditedFileChangesOnlyWhatItSays) {
  const std::string redis = "redis-cli -p " + RedisPort();
  Do(redis + " -n 0 set owner packages && " + redis + " -n 1 set owner shop");
  Edit("  packages: .*\n", "");
  EXPECT_THAT(Do("meridian topology apply topology.yaml --yes"), HasSubstr("epoch 1 to 2"));
  EXPECT_EQ(Do(redis + " -n 1 get owner"), "shop\n");
  EXPECT_THAT(cluster_.Shell(redis + " get owner").output, HasSubstr("no namespace"));

  Do("sed 's/^    id: 2$/&\\n    state: drained/' topology.yaml > drained.yaml");
  Do("meridian topology apply drained.yaml");
  Edit("limits:", "  new: {id: 2, placement: everywhere, policy: lww}\nlimits:");
  EXPECT_EQ(cluster_.Shell("meridian topology apply topology.yaml --version 3").code, 1);
  EXPECT_THAT(Do("meridian topology apply topology.yaml --watch"), HasSubstr("Redis database 2"));
  EXPECT_EQ(cluster_.Shell("meridian get owner -n new").code, 1) << "it is empty";
  EXPECT_THAT(cluster_.Page("eu-west", 1, "/ready/region").body, HasSubstr("drained"));

  EXPECT_THAT(Do("meridian topology show | tee shown.yaml"), HasSubstr("epoch: 4"));
  Do("sed -i /^epoch/d shown.yaml");
  for (const std::string file : {"shown.yaml", "topology.yaml"}) {
    EXPECT_THAT(Do("meridian topology plan " + file), HasSubstr("nothing changes"));
  }
}

TEST_F(TopologyCommandsTest, RestrictedRowsStayInTheirRegionAndClientsGoThere) {
  Do("meridian put ada secret -n patients");
  const io::HttpReply refused = cluster_.Page("us-east", 1, "/ns/patients/kv/ada");
  EXPECT_EQ(refused.status, 400);
  EXPECT_THAT(refused.body, HasSubstr(R"("regions":["eu-west"])"));
  EXPECT_EQ(cluster_.Shell("meridian get ada -n patients --region us-east").code, 2);
  for (const std::string path : {"/ns/patients/kv/ada", "/ns/patients/ring/ada", "/hot",
                                 "/ns/patients/keys", "/ns/patients/conflicts/ada"}) {
    EXPECT_EQ(cluster_.Page("us-east", 1, "/at/eu-west-1" + path).status, 403) << path;
    EXPECT_EQ(cluster_.Page("eu-west", 1, "/at/eu-west-1" + path).status, 200) << path;
  }
  EXPECT_EQ(cluster_.Page("us-east", 1, "/at/eu-west-1/status").status, 200);
  EXPECT_EQ(cluster_.Page("us-east", 1, "/at/eu-west-1/kv/none").status, 404);

  topology::Topology file = *client::LoadTopology(cluster_.topology_file());
  for (const bool is_known : {true, false}) {
    if (!is_known) file.namespaces.pop_back();
    const auto client = client::BlockingClient::Open(file, {.region = {1}});
    const client::Options patient{.timeout = std::chrono::seconds(30)};
    EXPECT_THAT((*client)->Increment("patients", "visits", 2, patient).values,
                testing::ElementsAre(is_known ? "2" : "4"));
    EXPECT_THAT((*client)->Get("patients", "ada", patient).values, testing::ElementsAre("secret"));
  }

  Do("meridian load " + cluster_.WriteRecords(500) + " --format lines");
  EXPECT_THAT(Do("meridian region add sa-east --like eu-west --out next.yaml"),
              HasSubstr("europe is restricted"));
  EXPECT_THAT(Do("meridian topology plan next.yaml"),
              testing::ContainsRegex("other regions send it about [0-9.]+ [kK]B"));
  Do("sed -i 's/{eu-west: 1}/{eu-west: 1, us-east: 1}/' topology.yaml");
  EXPECT_THAT(cluster_.Shell("meridian topology apply topology.yaml --yes").output,
              HasSubstr("europe is restricted, so region us-east cannot"));
}

TEST_F(TopologyCommandsTest, ARegionGivesAPlacementUpOnceTheOtherHoldsAllOfIt) {
  const std::string sed = "sed -i 's/{us-east: 1, eu-west: 1}/{eu-west: 1}/' next.yaml";
  Do("meridian upgrade finalize && meridian dev kill eu-west-gw-1 && meridian put unshipped v");
  Do("meridian topology show | sed /^epoch/d > next.yaml && " + sed);
  EXPECT_THAT(Do("meridian topology apply next.yaml --yes"), HasSubstr("us-east gives up"));
  const Cluster::Ended waits = cluster_.Shell("meridian topology status --watch --timeout 8");
  EXPECT_EQ(waits.code, 1);
  EXPECT_THAT(waits.output, HasSubstr("giving up placement everywhere"));
  EXPECT_THAT(cluster_.Shell("meridian region status").output,
              HasSubstr("giving up placement everywhere; waiting for eu-west"));
  EXPECT_THAT(cluster_.Shell("meridian region check eu-west --wait 0").output,
              HasSubstr("default has no copy elsewhere"));
  Do("meridian dev up && meridian topology status --watch --timeout 60");
  EXPECT_THAT(Do("meridian get unshipped"), HasSubstr("v\n"));
  EXPECT_THAT(Do("meridian topology show"), Not(HasSubstr("us-east: 1")));
  EXPECT_THAT(cluster_.Shell("meridian get unshipped --region us-east").output,
              HasSubstr("eu-west"));
}

}  // namespace
}  // namespace meridian::process_tests
