// Real nodes whose table files, logs and MANIFESTs have flipped bits.

#include <gmock/gmock.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

#include "io/process/files.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/store_directory.h"
#include "process/cluster.h"
#include "process/runbook.h"
#include "support/flip_bit.h"

namespace meridian::process_tests {
namespace {

using testing::HasSubstr;

class DamagedDiskTest : public testing::Test {
 protected:
  static constexpr std::size_t kRecords = 400;

  void Start(std::size_t nodes) {
    cluster_.emplace(std::vector<std::string>{"us-east"}, nodes);
    if (nodes == 1) Must("sed -i 's/us-east: 3/us-east: 1/' topology.yaml");
    ASSERT_TRUE(cluster_->Up());
    Must("meridian load --format lines " + cluster_->WriteRecords(kRecords));
    ASSERT_TRUE(Eventually([&] { return AllAreAt(nodes); }));
  }
  void Must(const std::string& line) {
    const Cluster::Ended ended = cluster_->Shell(line);
    ASSERT_EQ(ended.code, 0) << line << '\n' << ended.output;
  }
  io::StoreDirectory Store(std::size_t node) const {
    return io::StoreDirectory(cluster_->directory() + "/home/data/us-east-" + std::to_string(node));
  }
  // Of a node that is down. Opening its store turns the log into tables.
  std::string LargestTable(std::size_t node) const {
    EXPECT_TRUE(Eventually(
        [&] { return io::RocksdbStorage::Open({.path = Store(node).path()}).has_value(); }));
    // The table of the Merkle trees can be larger than that of the records.
    return std::ranges::max(Store(node).Tables(), {}, [](const auto& path) {
      const Bytes content = io::ReadFile(path).value();
      return content.find("value of") == Bytes::npos ? 0 : content.size();
    });
  }
  static void FlipMiddle(const std::string& path) {
    test::FlipBit(path, std::filesystem::file_size(path) / 2);
  }

  // How many records this node finds at level `one`. None may have a wrong value.
  std::size_t FoundAt(std::size_t node) {
    std::size_t found = 0;
    missing_ = 0;
    for (std::size_t i = 0; i < kRecords; ++i) {
      const std::string number = std::to_string(i);
      const io::HttpReply reply =
          cluster_->Page("us-east", node, "/kv/record%2F" + number + "?Consistency=one");
      if (reply.status == 404) ++missing_;
      if (reply.status != 200) continue;
      EXPECT_THAT(reply.body, HasSubstr("value of record " + number + " x"));
      ++found;
    }
    return found;
  }
  bool AllAreAt(std::size_t nodes) {
    for (std::size_t node = 1; node <= nodes; ++node) {
      if (FoundAt(node) != kRecords) return false;
    }
    return true;
  }
  void ExpectSalvagedWithoutAMiss(std::size_t node) {
    EXPECT_TRUE(Eventually([&] {
      const bool has_all = FoundAt(node) == kRecords;
      EXPECT_EQ(missing_, 0U);
      const std::string metrics = cluster_->Page("us-east", node, "/metrics").body;
      const auto says = [&](const char* line) { return metrics.find(line) != std::string::npos; };
      return has_all && says("\nmeridian_node_damaged_stores 1\n") &&
             says("\nmeridian_node_partitions_filling 0\n") && says("\nmeridian_node_serves 1\n");
    }));
  }
  // What a start that must fail says.
  std::string Refusal(const std::string& name, const std::string& more = "") {
    const Cluster::Ended ended = cluster_->Shell(
        "timeout 60 meridiand --topology topology.yaml --secret home/secret --name " + name +
        " --data home/data/us-east-1 " + more);
    EXPECT_EQ(ended.code, 2) << ended.output;
    return ended.output;
  }

  std::optional<Cluster> cluster_;
  std::size_t missing_ = 0;  // at the last FoundAt
};

TEST_F(DamagedDiskTest, ARunningNodeRestartsItselfAndTheRunbookClearsTheAlert) {
  ASSERT_NO_FATAL_FAILURE(Start(3));
  Must("meridian dev kill us-east-2");
  FlipMiddle(LargestTable(2));
  cluster_->Shell("meridian dev up");
  ExpectSalvagedWithoutAMiss(2);
  Runbook("a-disk-is-damaged").RunAll(*cluster_);
  Must("meridian dev kill us-east-1 && meridian dev kill us-east-3");
  EXPECT_EQ(FoundAt(2), kRecords);
}

TEST_F(DamagedDiskTest, AllReplicasAreDamagedAtOnceAndNothingIsLost) {
  ASSERT_NO_FATAL_FAILURE(Start(3));
  Must("meridian dev down");
  FlipMiddle(Store(1).Logs().back());
  std::filesystem::remove(LargestTable(2));
  // As when the oldest of several logs is missing.
  ASSERT_TRUE(io::RocksdbStorage::Open({.path = Store(3).path()})
                  .value()
                  ->Apply({{1}, {{Column::kMeta, "owner", std::nullopt}}}));

  const auto before = test::ContentsOfFiles(Store(1).path());
  EXPECT_THAT(Refusal("us-east-2"), HasSubstr("belongs to us-east-1"));
  if (Store(1).FreeBytes() >> 30 < 250) {  // A salvage leaves a quarter of the reserve free.
    EXPECT_THAT(Refusal("us-east-1", "--disk-reserve-mb 1048576"), HasSubstr("more free space"));
  }
  EXPECT_TRUE(before == test::ContentsOfFiles(Store(1).path()));

  ASSERT_TRUE(cluster_->Up());
  for (std::size_t node = 1; node <= 3; ++node) ExpectSalvagedWithoutAMiss(node);
  const auto kept = test::ContentsOfFiles(Store(1).DamagedStores().at(0));
  for (const auto& [name, content] : before) {
    EXPECT_TRUE(name == "OWNER" || name == "LOCK" || name == "CLOSED" || kept.at(name) == content)
        << name;
  }
}

TEST_F(DamagedDiskTest, ASoleCopyStartsOnATornLogAndKeepsADamagedOneUntilItIsSalvaged) {
  ASSERT_NO_FATAL_FAILURE(Start(1));
  EXPECT_EQ(cluster_->Delete("us-east", "record%2F7").status / 100, 2);
  Must("meridian dev kill us-east-1 && meridian dev down");
  std::ofstream(Store(1).Logs().back(), std::ios::app)
      << "crc!\x01\x10\x01 torn" << Bytes(9000, '\0');
  ASSERT_TRUE(cluster_->Up());
  EXPECT_THAT(Refusal("us-east-1", "--salvage"), HasSubstr("in use"));
  Must("meridian dev down");
  EXPECT_THAT(Refusal("us-east-1", "--salvage"), HasSubstr("no damage is known"));

  // A read meets this; the node ends, and does not come back.
  ASSERT_TRUE(cluster_->Up());
  Must("meridian dev down");
  const std::string table = LargestTable(1);
  FlipMiddle(table);
  EXPECT_THAT(Refusal("us-east-1"), HasSubstr("checksum mismatch"));
  const auto before = test::ContentsOfFiles(Store(1).path());
  const std::string refusal = Refusal("us-east-1");
  EXPECT_THAT(refusal, HasSubstr("the only replica of everywhere"));
  EXPECT_TRUE(before == test::ContentsOfFiles(Store(1).path()));

  const std::size_t command = refusal.find("run `") + 5;
  Must(refusal.substr(command, refusal.find('`', command) - command));
  ASSERT_TRUE(cluster_->Up());
  EXPECT_THAT(FoundAt(1), testing::AllOf(testing::Gt(kRecords - 60), testing::Lt(kRecords - 1)));
  EXPECT_EQ(cluster_->Get("us-east", "record%2F7").status, 404);
  EXPECT_EQ(cluster_->Put("us-east", "milk", "2").status, 200);
}

TEST_F(DamagedDiskTest, ASoleCopyRefusesALogThatWasCutShortAfterACleanStop) {
  ASSERT_NO_FATAL_FAILURE(Start(1));
  Must("meridian dev down");
  const std::string log = Store(1).Logs().back();
  std::filesystem::resize_file(log, std::filesystem::file_size(log) - 7);
  const auto before = test::ContentsOfFiles(Store(1).path());
  const std::string refusal = Refusal("us-east-1");
  EXPECT_THAT(refusal, HasSubstr("when the node stopped"));
  EXPECT_TRUE(before == test::ContentsOfFiles(Store(1).path()));

  const std::size_t command = refusal.find("run `") + 5;
  Must(refusal.substr(command, refusal.find('`', command) - command));
  ASSERT_TRUE(cluster_->Up());
  EXPECT_EQ(FoundAt(1), kRecords) << "only the checkpoint of the stop was cut";
}

TEST_F(DamagedDiskTest, LargeValuesGoToBlobFilesAndAreSalvagedFromThere) {
  cluster_.emplace(std::vector<std::string>{"us-east"}, 1);
  Must("sed -i 's/us-east: 3/us-east: 1/' topology.yaml");
  {
    std::ofstream records(cluster_->directory() + "/large");
    for (std::size_t i = 0; i < kRecords; ++i) {
      records << "record/" << i << "\tvalue of record " << i << ' ' << Bytes(40'000, 'x') << '\n';
    }
  }
  const std::string up = " MERIDIAN_MEMORY=128M meridian dev up --topology topology.yaml";
  Must(up + " && meridian load --format lines large");
  Must("meridian dev down");
  const std::size_t blobs = Store(1).Blobs().size();
  ASSERT_GT(blobs, 0U);
  std::filesystem::remove(Store(1).path() + "/CURRENT");
  Must(
      "meridiand --topology topology.yaml --secret home/secret --name us-east-1 "
      "--data home/data/us-east-1 --salvage");
  EXPECT_EQ(io::StoreDirectory(Store(1).DamagedStores().at(0)).Blobs().size(), blobs);
  ASSERT_TRUE(cluster_->Up());
  EXPECT_TRUE(Eventually([&] { return AllAreAt(1); }));
}

}  // namespace
}  // namespace meridian::process_tests
