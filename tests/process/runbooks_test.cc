// The runbooks' commands, run as they stand where their symptoms are real.

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "base/fail_stop.h"
#include "client/topology_file.h"
#include "local/transfer/disk_owner.h"
#include "process/cluster.h"
#include "process/runbook.h"
#include "support/alter_rows.h"

namespace meridian::process_tests {
namespace {

namespace fs = std::filesystem;

class RunbooksTest : public ::testing::Test {
 protected:
  void Load(const Cluster& cluster, std::size_t count) {
    const std::string records = cluster.WriteRecords(count);
    const auto loaded = cluster.Meridian({"load", records, "--format", "lines", "-n", "packages"});
    ASSERT_EQ(loaded.code, 0) << loaded.output;
  }
  void Kill(const Cluster& cluster, const std::string& process) {
    const auto killed = cluster.Meridian({"dev", "kill", process});
    ASSERT_EQ(killed.code, 0) << killed.output;
  }
  std::string DataOf2(const Cluster& cluster) {
    return cluster.directory() + "/home/data/us-east-2";
  }
};

TEST_F(RunbooksTest, ANodeIsDown) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  Kill(cluster, "us-east-2");
  Runbook("a-node-is-down").RunAll(cluster);
}

TEST_F(RunbooksTest, HintsDoNotDrain) {
  Cluster cluster({"us-east"}, 5);
  ASSERT_TRUE(cluster.Up());
  for (const char* neighbour : {"us-east-2", "us-east-3"}) Kill(cluster, neighbour);
  const std::string records = cluster.WriteRecords(500);
  ASSERT_TRUE(Eventually([&] {  // from the moment they are taken for down
    cluster.Meridian({"load", records, "--format", "lines", "-n", "packages"});
    return cluster.Meridian({"status"}).output.find("keeps") != std::string::npos;
  }));
  Runbook("hints-do-not-drain").RunAll(cluster);
}

TEST_F(RunbooksTest, TheAuditFoundSomething) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  Load(cluster, 1000);
  Kill(cluster, "us-east-2");
  Result<std::size_t> altered = std::size_t{0};
  ASSERT_TRUE(Eventually([&] {  // once the killed process has let go of its directory
    altered = AlterRows(DataOf2(cluster), 20, Harm::kValue);
    return altered.has_value();
  })) << altered.error().message;
  ASSERT_TRUE(cluster.Up());
  Runbook("the-audit-found-something").RunAll(cluster);
}

TEST_F(RunbooksTest, ADiskIsLost) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  Load(cluster, 1000);
  Kill(cluster, "us-east-2");
  fs::remove_all(DataOf2(cluster));
  Runbook("a-disk-is-lost").RunAll(cluster);
}

TEST_F(RunbooksTest, LagGrows) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  Load(cluster, 100);
  ASSERT_EQ(cluster.Meridian({"dev", "cut", "us-east", "eu-west"}).code, 0);
  Load(cluster, 200);
  const Runbook page("lag-grows");
  for (const char* section : {"Confirm", "Why", "Act"}) page.Run(cluster, section);
  ASSERT_EQ(cluster.Meridian({"dev", "heal", "us-east", "eu-west"}).code, 0);
  page.Run(cluster, "Verify");
}

TEST_F(RunbooksTest, AProcessDoesNotStart) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up({"--encrypted"}));
  Kill(cluster, "us-east-2");
  fs::permissions(cluster.directory() + "/home/credentials/us-east-2.keys", fs::perms::others_read,
                  fs::perm_options::add);
  const auto refused = cluster.Meridian({"dev", "up"});
  ASSERT_EQ(refused.code, 1) << refused.output;
  EXPECT_NE(refused.output.find("is open to every user"), std::string::npos) << refused.output;
  Runbook("a-process-does-not-start").RunAll(cluster);
}

TEST_F(RunbooksTest, AChangeDoesNotEnd) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  Load(cluster, 1000);
  const auto port = [&](int kind) { return std::to_string(cluster.base_port() + kind * 10 + 4); };
  const std::string fourth = "us-east-4: {id: 4, rack: r4, host: 127.0.0.1, http: " + port(0) +
                             ", ring: " + port(1) + ", client: " + port(2) + ", weight: 100}";
  const auto applied = cluster.Shell(
      "sed -e 's/^epoch: 1$/epoch: 2/' -e 's/^\\( *\\)us-east-3:.*$/&\\n\\1" + fourth +
      "/' topology.yaml > next.yaml && meridian topology apply next.yaml --version 2 --yes");
  ASSERT_EQ(applied.code, 0) << applied.output;
  Runbook("a-change-does-not-end").RunAll(cluster);
}

// tests/process/figures_test.py has the symptom.
TEST_F(RunbooksTest, AClockIsWrong) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up());
  Runbook("a-clock-is-wrong").RunAll(cluster);
}

TEST_F(RunbooksTest, CertificatesEnd) {
  Cluster cluster({"us-east"});
  ASSERT_TRUE(cluster.Up({"--encrypted"}));
  const auto issued = cluster.Meridian(
      {"credentials", "issue", "--days", "5", "--dir", cluster.directory() + "/home/credentials"});
  ASSERT_EQ(issued.code, 0) << issued.output;
  Runbook("certificates-end").RunAll(cluster);
}

TEST_F(RunbooksTest, GiveUpAPlacement) {
  Cluster cluster({"us-east", "eu-west"});
  ASSERT_TRUE(cluster.Up());
  ASSERT_EQ(cluster.Meridian({"put", "cart", "milk", "--region", "eu-west"}).code, 0);
  Runbook("give-up-a-placement").RunAll(cluster);
  EXPECT_EQ(cluster.Meridian({"get", "cart", "--region", "us-east"}).code, 0);
}

// One disk of the previous format tells the empty ones that their system is not finalized.
void GivePreviousFormat(const Cluster& cluster) {
  const topology::Topology file = OrStop(client::LoadTopology(cluster.topology_file()));
  const topology::Region& region = file.regions.front();
  const ProcessId node = NodeProcess(region.id, region.nodes.front().id);
  const local::DiskOwner owner = local::DiskOwner::Of(file, node);
  const std::string path = cluster.directory() + "/home/data/" + owner.name;
  fs::create_directories(path);
  const auto disk = OrStop(io::RocksdbStorage::Open({.path = path}));
  Turn turn(node, *disk);
  local::SetDiskFormat(turn, owner, kPreviousFormat);
  OrStop(disk->Apply(turn.Take().writes));
  OrStop(disk->Close());
}

TEST_F(RunbooksTest, Upgrade) {
  Cluster cluster({"us-east", "eu-west"});
  GivePreviousFormat(cluster);
  ASSERT_TRUE(cluster.Up());
  Runbook("upgrade").RunAll(cluster);
}

}  // namespace
}  // namespace meridian::process_tests
