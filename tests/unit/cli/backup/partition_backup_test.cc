// Chains of backups of one partition, from a node that is a map.

#include "cli/backup/partition_backup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <zstd.h>

#include <set>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "base/random.h"
#include "io/process/files.h"
#include "io/scratch_directory.h"

namespace meridian::cli {
namespace {

class PartitionBackupTest : public testing::Test {
 protected:
  static constexpr crdt::PartitionKey kPartition{{1}, {0}};
  static constexpr Actor kWriter = Actor::Of({1}, {1}, 1);

  void Change(int writes) {
    for (int i = 0; i < writes; ++i) {
      const crdt::RowKey key{
          {1}, {1}, "k" + std::to_string(random_.Below(100)), Bytes(random_.Below(30), 'e')};
      const crdt::Dot dot{kWriter, ++minted_};
      seen_.Add(dot);
      rows_.erase(StorageKey(key));
      if (random_.OneIn(3)) continue;
      crdt::Row& row = rows_[StorageKey(key)];
      row.context.Add(dot);
      row.versions.emplace_back().dot = dot;
      row.versions.back().value = std::to_string(random_.Next()) + Bytes(value_bytes_, 'v');
    }
  }

  Result<api::RootedPage> PageAfter(const Bytes& after, const crdt::SeenVector& known) {
    api::RootedPage rooted{{kPartition, seen_, after, {}, {}}};
    for (auto at = rows_.upper_bound(after); at != rows_.end() && rooted.page.to.empty(); ++at) {
      rooted.root_share += api::RootShareOf(at->first, at->second);
      rooted.page.rows.push_back({OrStop(crdt::ParseStorageKey(at->first)), at->second, {}});
      crdt::Version& version = rooted.page.rows.back().row.versions[0];
      if (known.Contains(version.dot)) version.value = Bytes();
      if (rooted.page.rows.size() == 100) rooted.page.to = at->first;
    }
    return rooted;
  }
  Result<BackedUp> Try(PartitionBackup::FetchPage fetch = nullptr) {
    if (!fetch) fetch = std::bind_front(&PartitionBackupTest::PageAfter, this);
    PartitionBackup backup(folder_, ++number_, saved_);
    Result<BackedUp> result = backup.From({"node", fetch}, seen_);
    has_failed_locally_ = backup.has_failed_locally();
    return result;
  }
  void BackUp() {
    const BackedUp result = OrStop(Try());
    EXPECT_EQ(result.rows, rows_.size());
    saved_ = result.saved;
  }
  WholeKeys ReadBack() {
    WholeKeys all;
    std::set<Bytes> earlier_keys;
    steps_ = 0;
    OrStop(ForWholeKeys(folder_, saved_, [&](const crdt::SeenVector& seen, const WholeKeys& rows) {
      EXPECT_EQ(seen, seen_);
      std::set<Bytes> keys;
      for (const auto& row : rows) keys.insert(OrStop(crdt::ParseStorageKey(row.first)).key);
      for (const Bytes& key : keys) EXPECT_TRUE(earlier_keys.insert(key).second) << key;
      all.insert(rows.begin(), rows.end());
      ++steps_;
      return Done{};
    }));
    return all;
  }

  test::ScratchDirectory directory_;
  const BackupFolder folder_{directory_ / "backups"};
  Random random_{3};
  std::size_t value_bytes_ = 100;
  WholeKeys rows_;
  crdt::SeenVector seen_;
  std::uint64_t minted_ = 0;
  std::uint64_t number_ = 0;
  SavedPartition saved_{kPartition, {}, {}};
  bool has_failed_locally_ = false;
  int steps_ = 0;
};

TEST_F(PartitionBackupTest, EveryBackupOfALongChainHoldsWhatTheNodeHad) {
  Change(2000);
  for (std::size_t run = 0; run < kChainFilesMax + 8; ++run) {
    Change(static_cast<int>(random_.Below(200)) + 1);
    BackUp();
    ASSERT_LE(saved_.files.size(), kChainFilesMax);
    ASSERT_TRUE(ReadBack() == rows_) << run;
  }
}

TEST_F(PartitionBackupTest, ARestoreGetsALargePartitionInStepsOfWholeKeys) {
  value_bytes_ = 3000;
  Change(3000);
  BackUp();
  EXPECT_TRUE(ReadBack() == rows_);
  EXPECT_GT(steps_, 2);
}

TEST_F(PartitionBackupTest, AFileIsOneFrameOfZstd) {
  value_bytes_ = 1000;
  Change(2000);
  BackUp();
  const BackupFile& file = saved_.files.at(0);
  const Bytes frame = OrStop(io::ReadFile(folder_.PathOf(NameOfFile(file))));
  EXPECT_EQ(HashOf(frame), file.checksum);
  Bytes content(file.bytes, ' ');
  EXPECT_EQ(ZSTD_decompress(content.data(), content.size(), frame.data(), frame.size()),
            file.bytes);
}

TEST_F(PartitionBackupTest, AFileThatListsAllGoneRowsFirstIsRead) {
  Change(1000);
  BackUp();
  const WholeKeys before = rows_;
  Change(1000);
  PartitionWriter writer(folder_, ++number_, kPartition, seen_);
  for (const auto& [key, row] : before) {
    if (!rows_.contains(key)) OrStop(writer.Add({OrStop(crdt::ParseStorageKey(key)), {}, {}}));
  }
  ASSERT_TRUE(writer.has_rows());
  for (const auto& [key, row] : rows_) {
    OrStop(writer.Add({OrStop(crdt::ParseStorageKey(key)), row, {}}));
  }
  saved_.files.push_back(OrStop(writer.Finish()).first);
  saved_.root.reset();
  EXPECT_TRUE(ReadBack() == rows_);
}

TEST_F(PartitionBackupTest, ANodeThatFailsHalfwayLeavesNoFile) {
  value_bytes_ = 2000;
  Change(1000);
  const auto fail_later = [&](const Bytes& after, const crdt::SeenVector& known) {
    return after.empty() ? PageAfter(after, known) : Fail(ErrorCode::kIo, "gone");
  };
  EXPECT_FALSE(Try(fail_later));
  EXPECT_FALSE(has_failed_locally_);
  EXPECT_TRUE(io::FileExists(folder_.path() + "/1"));
  EXPECT_THAT(io::FilesIn(folder_.path() + "/1"), testing::IsEmpty());
}

TEST_F(PartitionBackupTest, NothingIsBuiltOnAChainThatIsDamagedOrIncomplete) {
  for (int run = 0; run < 2; ++run) {
    Change(500);
    BackUp();
  }
  const BackupFile last = saved_.files.back();
  saved_.files.pop_back();
  EXPECT_THAT(Try().error().message, testing::HasSubstr("do not match its Merkle root"));
  EXPECT_TRUE(has_failed_locally_);
  saved_.files.push_back(last);
  OrStop(io::TruncateFile(folder_.PathOf(NameOfFile(last)), 100));
  EXPECT_THAT(Try().error().message, testing::HasSubstr("is damaged"));
  EXPECT_TRUE(has_failed_locally_);
  OrStop(io::Remove(folder_.PathOf(NameOfFile(last))));
  EXPECT_EQ(Try().error().code, ErrorCode::kCorrupt);
}

}  // namespace
}  // namespace meridian::cli
