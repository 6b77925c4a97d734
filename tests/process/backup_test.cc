// `meridian backup`, `restore` and `changes` against two real regions.

#include <gmock/gmock.h>
#include <filesystem>
#include <fstream>
#include <future>
#include <nlohmann/json.hpp>
#include <thread>

#include "io/process/files.h"
#include "process/cluster.h"
#include "support/alter_rows.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;

class BackupAndFeedTest : public testing::Test {
 protected:
  std::string Do(const std::string& line, int code = 0) {
    const Cluster::Ended ended =
        cluster_.Shell("cd " + cluster_.directory() + " && meridian " + line);
    EXPECT_EQ(ended.code, code) << line << '\n' << ended.output;
    return ended.output;
  }
  void Load(std::size_t records, const std::string& prefix) {
    Do("load " + cluster_.WriteRecords(records, prefix) +
       " --format lines -n packages -r us-east --window 32");
  }
  void AwaitEqual() {
    EXPECT_TRUE(Eventually(
        [&] {
          return cluster_.Meridian({"region", "check", "eu-west"}).code == 0;
        },
        std::chrono::seconds(90)));
    Do("repair diff us-east eu-west");
  }
  // Over the WAN, since its gateway started.
  std::uint64_t BytesToWest() {
    const auto status =
        nlohmann::json::parse(cluster_.Page("eu-west", 1, "/at/eu-west-gw-1/status").body);
    std::uint64_t bytes = 0;
    for (const auto& link : status.at("links")) bytes += link.value("bytes_received", 0U);
    return bytes;
  }

  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(BackupAndFeedTest, AWipedRegionIsRestoredAndIsSentOnlyWhatHasChanged) {
  ASSERT_TRUE(cluster_.Up());
  Do("put gone soon --level each_quorum");
  Load(20'000, "first");
  AwaitEqual();
  const std::uint64_t all_bytes = BytesToWest();
  auto load = std::async(std::launch::async, [&] { Load(1000, "meanwhile"); });
  Do("backup saved -r eu-west");
  load.get();
  EXPECT_THAT(Do("backup saved -r eu-west"), HasSubstr("backup 2 of eu-west"));
  Do("del gone");
  Load(1000, "since");

  Do("dev cut us-east eu-west");
  for (const std::string process : {"eu-west-1", "eu-west-2", "eu-west-3", "eu-west-gw-1"}) {
    Do("dev kill " + process);
    std::filesystem::remove_all(cluster_.directory() + "/home/data/" + process);
  }
  ASSERT_TRUE(cluster_.Up());
  Do("restore saved");
  EXPECT_EQ(cluster_.Get("eu-west", "gone").status, 503) << "it may have been deleted since";
  Do("region undrain --force eu-west");
  EXPECT_EQ(cluster_.Get("eu-west", "gone").status, 200) << "as of the backup";
  Do("dev heal us-east eu-west");
  AwaitEqual();
  EXPECT_EQ(cluster_.Get("eu-west", "gone").status, 404);
  EXPECT_LT(BytesToWest(), all_bytes / 2);
  std::printf("WAN: %zu bytes for all, %zu after the restore\n", all_bytes, BytesToWest());
}

TEST_F(BackupAndFeedTest, KeysAreRestoredAndADamagedBackupIsNot) {
  ASSERT_TRUE(cluster_.Up());
  for (const char* const line :
       {"put k milk -n packages", "counter add k 7 -n packages", "set add k tea -n packages",
        "backup saved", "put k oops -n packages", "counter add k 3 -n packages",
        "set delete k -n packages", "backup saved"})
    Do(line);
  EXPECT_THAT(Do("restore saved -n packages"), HasSubstr("0 rewritten, 2 unchanged"));
  EXPECT_THAT(Do("restore saved --backup 1 -n packages"),
              HasSubstr("2 rewritten, 0 unchanged, 1 deleted"));
  EXPECT_EQ(Do("counter get k -n packages"), "7\n");
  EXPECT_THAT(Do("get k -n packages"), HasSubstr("milk"));
  Do("set has k tea -n packages", 1);
  Do("restore saved --backup 1 -n packages --key k --undelete");
  Do("set has k tea -n packages");
  EXPECT_THAT(Do("conflicts k -n packages", 3), HasSubstr("several types"));

  Do("backup saved -r eu-west", 2);
  const std::string first = cluster_.directory() + "/saved/1/";
  std::ofstream(first + io::FilesIn(first).front(), std::ios::app) << '!';
  EXPECT_THAT(Do("restore saved", 1), HasSubstr("is damaged"));
  Do("backup saved --full");
  Do("restore saved --check");
}

TEST_F(BackupAndFeedTest, RowsThatOneDiskHasLostAreTakenFromAnotherReplica) {
  ASSERT_TRUE(cluster_.Up());
  Load(3000, "all");
  // After a checkpoint, the next start takes its trees from there and not from the rows.
  std::this_thread::sleep_for(std::chrono::seconds(12));
  Do("dev kill us-east-2");
  Result<std::size_t> erased = std::size_t{0};
  ASSERT_TRUE(Eventually([&] {
    erased = AlterRows(cluster_.directory() + "/home/data/us-east-2", 300, Harm::kErase);
    return erased.has_value();
  }));
  ASSERT_EQ(*erased, 300U);
  ASSERT_TRUE(cluster_.Up());
  EXPECT_THAT(Do("backup saved -r us-east"), HasSubstr(": 3,000 rows"));
}

TEST_F(BackupAndFeedTest, AFeedThatIsReadWhileNodesAreKilledHasEveryKey) {
  ASSERT_EQ(
      cluster_.Shell("sed -i 's/policy: lww/&, changes: 24h/' " + cluster_.topology_file()).code,
      0);
  ASSERT_TRUE(cluster_.Up());
  EXPECT_THAT(Do("changes", 2), HasSubstr("has no feed"));
  std::set<std::string> keys;
  const auto has_read = [&](std::size_t count) {
    std::istringstream lines(
        cluster_.Meridian({"changes", "-n", "packages", "--cursor", cluster_.directory() + "/at"})
            .output);
    for (std::string line; std::getline(lines, line) && line.starts_with('{');) {
      const auto change = nlohmann::json::parse(line);
      change.contains("deleted") ? void(keys.erase(change.value("key", "")))
                                 : void(keys.insert(change.value("key", "")));
    }
    return keys.size() == count;
  };
  for (std::size_t node = 1; node <= 2; ++node) {
    auto load = std::async(std::launch::async, [&] { Load(1500, "at-" + std::to_string(node)); });
    has_read(0);
    Do("dev kill us-east-" + std::to_string(node));
    load.get();
    EXPECT_TRUE(Eventually([&] { return has_read(1500 * node); })) << keys.size();
    ASSERT_TRUE(cluster_.Up());
  }
  Do("del -n packages '" + *keys.begin() + "'");
  EXPECT_TRUE(Eventually([&] { return has_read(2999); })) << keys.size();
}

}  // namespace
}  // namespace meridian::process_tests
