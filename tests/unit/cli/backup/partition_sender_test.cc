// Restores one partition to three nodes that note what they get.

#include "cli/backup/partition_sender.h"

#include <gmock/gmock.h>

#include <array>
#include <barrier>
#include <future>

#include "base/fail_stop.h"
#include "io/scratch_directory.h"

namespace meridian::cli {
namespace {

class PartitionSenderTest : public testing::Test {
 protected:
  struct Node {
    std::size_t rows_max = SIZE_MAX;  // It takes no more of a page.
    std::size_t pages = 0;
    std::vector<Bytes> keys{};
  };

  PartitionSenderTest() {
    for (int i = 0; i < 2000; ++i)
      keys_.push_back(StorageKey(crdt::RowKey{{1}, {1}, std::to_string(i), {}}));
    std::ranges::sort(keys_);
    crdt::Row row;
    row.versions.emplace_back().dot = {Actor::Of({1}, {1}, 1), 1};
    row.versions[0].value = Bytes(1000, 'v');
    row.context.Add(row.versions[0].dot);
    PartitionWriter writer(folder_, 1, saved_.key, {});
    for (const Bytes& key : keys_)
      OrStop(writer.Add({OrStop(crdt::ParseStorageKey(key)), row, {}}));
    saved_.files = {OrStop(writer.Finish()).first};
  }

  Result<Bytes> Take(std::size_t number, const Bytes& encoded) {
    Node& node = nodes_.at(number);
    const auto page = OrStop(Decode<api::BackupPage>(encoded));
    EXPECT_EQ(page.after, node.keys.empty() ? Bytes() : node.keys.back());
    ++node.pages;
    for (std::size_t i = 0; i < page.rows.size(); ++i) {
      if (i == node.rows_max) return node.keys.back();
      node.keys.push_back(StorageKey(page.rows[i].key));
    }
    return page.to;
  }
  Result<std::uint64_t> Restore(PartitionSender::SendPage send = nullptr) {
    if (!send) send = std::bind_front(&PartitionSenderTest::Take, this);
    FetchedFiles files(folder_);
    const auto rows = OrStop(PartitionReader::Open(files, saved_));
    PartitionSender sender(saved_.key, *rows,
                           [&](const crdt::RowKey&) { return rows_read_++ < rows_wanted_; });
    Result<std::uint64_t> kept = sender.To({0, 1, 2}, send);
    is_unreadable_ = sender.is_backup_unreadable();
    return kept;
  }

  test::ScratchDirectory directory_;
  const BackupFolder folder_{directory_ / "backups"};
  SavedPartition saved_{{{1}, {0}}, {}, {}};
  std::vector<Bytes> keys_;
  std::array<Node, 3> nodes_;
  std::size_t rows_read_ = 0;
  std::size_t rows_wanted_ = SIZE_MAX;
  bool is_unreadable_ = false;
};

TEST_F(PartitionSenderTest, ARowIsReadOnceAndAllNodesTakeItSideBySide) {
  std::barrier<> together(3);
  const auto send = [&](std::size_t node, const Bytes& page) {
    together.arrive_and_wait();
    return Take(node, page);
  };
  EXPECT_EQ(OrStop(Restore(send)), 2000U);
  EXPECT_EQ(rows_read_, 2000U);
  for (const Node& node : nodes_) {
    EXPECT_TRUE(node.keys == keys_);
    EXPECT_EQ(node.pages, 3U);
  }
}

TEST_F(PartitionSenderTest, ANodeThatTakesPartOfAPageAloneGetsTheRest) {
  nodes_[1].rows_max = 200;
  EXPECT_EQ(OrStop(Restore()), 2000U);
  EXPECT_TRUE(nodes_[1].keys == keys_);
  EXPECT_EQ(nodes_[0].pages, 3U);
}

TEST_F(PartitionSenderTest, APartitionWhoseRowsAreAllLeftOutIsOneEmptyPage) {
  rows_wanted_ = 0;
  EXPECT_EQ(OrStop(Restore()), 0U);
  EXPECT_EQ(nodes_[2].pages, 1U);
  EXPECT_TRUE(nodes_[2].keys.empty());
}

TEST_F(PartitionSenderTest, ANodeThatFailsEndsTheTry) {
  const auto send = [&](std::size_t node, const Bytes& page) {
    return node == 1 ? Fail(ErrorCode::kIo, "gone") : Take(node, page);
  };
  EXPECT_EQ(Restore(send).error().message, "gone");
  EXPECT_FALSE(is_unreadable_);
  EXPECT_EQ(nodes_[2].pages, 1U);
}

TEST_F(PartitionSenderTest, NoNodeGetsTheLastPageOfRowsThatMissTheirRoot) {
  saved_.root = 1;
  EXPECT_EQ(Restore().error().code, ErrorCode::kCorrupt);
  EXPECT_TRUE(is_unreadable_);
  for (const Node& node : nodes_) EXPECT_EQ(node.pages, 2U);
}

TEST(NodeClaimsTest, AStreamGetsTheFreeNodesAtOnceAndTheOthersLater) {
  NodeClaims claims;
  std::vector<std::size_t> first = {0, 1, 2};
  std::vector<std::size_t> second = {2, 3, 4};
  EXPECT_THAT(claims.Claim(first), testing::ElementsAre(0, 1, 2));
  EXPECT_THAT(claims.Claim(second), testing::ElementsAre(3, 4));
  auto later = std::async(std::launch::async, [&] { return claims.Claim(second); });
  claims.Release({0, 1, 2});
  EXPECT_THAT(later.get(), testing::ElementsAre(2));
  EXPECT_TRUE(second.empty());
}

}  // namespace
}  // namespace meridian::cli
