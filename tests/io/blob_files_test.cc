// Large rows in blob files: what they save, that their garbage goes, and that damage is survived.

#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <future>
#include <map>
#include <set>
#include <thread>

#include "api/report.h"
#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "base/prefetches.h"
#include "base/random.h"
#include "io/rocksdb/blob_garbage.h"
#include "io/rocksdb/damaged_store.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/table_files.h"
#include "io/rocksdb/table_verifier.h"
#include "io/scratch_directory.h"
#include "support/flip_bit.h"

namespace meridian::io {
namespace {

class BlobFilesTest : public testing::Test {
 protected:
  static constexpr std::int64_t kLargeBytes = 8000;
  static constexpr std::size_t kBufferBytes = 256 << 10;

  BlobFilesTest() { Open(); }

  void Open() {
    disk_.reset();
    disk_ = OrStop(RocksdbStorage::Open(
        {.path = scratch_.path(), .cache_bytes = 1 << 20, .data_buffer_bytes = kBufferBytes}));
    OrStop(disk_->UseBlobFiles());
  }
  static Bytes KeyOf(std::uint64_t number) {
    Bytes key;
    AppendBigEndian(key, HashOf(std::to_string(number)));
    return key + "key";
  }
  void Put(std::uint64_t number, std::size_t bytes = kLargeBytes) {
    Bytes& value = rows_[KeyOf(number)] = {};
    while (value.size() < bytes) AppendBigEndian(value, random_.Next());
    OrStop(disk_->Apply({{1}, {{Column::kData, KeyOf(number), value}}}));
  }
  // Every second row is large.
  void FillAndClose() {
    for (std::uint64_t i = 0; i < 600; ++i) Put(i, i % 2 == 0 ? kLargeBytes : 100);
    Open();
    disk_.reset();
    ASSERT_GT(directory_.Blobs().size(), 4U);
  }
  std::int64_t Figure(const std::string& name) const {
    api::Report report("rocksdb_");
    disk_->Describe(report);
    const auto is_named = [&](const api::Metric& one) { return one.name.ends_with('_' + name); };
    return std::ranges::find_if(report.metrics().metrics, is_named)->value;
  }
  void ExpectAllRows() const {
    std::map<Bytes, Bytes> stored;
    OrStop(Skim(*disk_, {Column::kData, "", "", SIZE_MAX},
                [&](const Entry& entry) { stored.emplace(entry.key, entry.value); }));
    EXPECT_TRUE(stored == rows_);
  }
  // Returns how many rows a salvage does not find.
  std::size_t Lost() const {
    std::set<Bytes> found;
    DamagedStore(directory_).Read(Column::kData, [&](const Entry& entry) {
      EXPECT_TRUE(rows_.at(Bytes(entry.key)) == entry.value);
      found.emplace(entry.key);
    });
    return rows_.size() - found.size();
  }
  std::string Verified() {
    Open();
    std::promise<std::string> told;
    const TableVerifier verifier(*disk_, {.first = {}, .bytes_per_second = 1 << 30},
                                 [&](const Error& error) { told.set_value(error.message); });
    std::future<std::string> said = told.get_future();
    return said.wait_for(std::chrono::seconds(60)) == std::future_status::ready ? said.get() : "";
  }

  test::ScratchDirectory scratch_;
  StoreDirectory directory_{scratch_.path()};
  Random random_{1};
  std::map<Bytes, Bytes> rows_;
  std::unique_ptr<RocksdbStorage> disk_;
};

TEST_F(BlobFilesTest, StorageNeverCopiesALargeRowThatIsWrittenOnce) {
  for (std::uint64_t i = 0; i < 500; ++i) Put(i);
  const std::vector<std::string> first = directory_.Blobs();
  ASSERT_GT(first.size(), 8U);
  for (std::uint64_t i = 500; i < 2000; ++i) Put(i);
  EXPECT_THAT(directory_.Blobs(), testing::IsSupersetOf(first));
  EXPECT_EQ(Figure("blob_garbage_bytes"), 0);
  EXPECT_LT(Figure("table_bytes") - Figure("blob_bytes"), 2000 * kLargeBytes / 20);
  ExpectAllRows();
}

// Every file keeps a live row, so none would go by itself.
TEST_F(BlobFilesTest, StorageRewritesFilesOnceAThirdOfItIsGarbage) {
  for (std::uint64_t i = 0; i < 4000; ++i) Put(i % 10 == 0 ? 1000 + i : i % 100);
  const auto most =
      static_cast<std::int64_t>(rows_.size() * kLargeBytes * 3 / 2 + 6 * kBufferBytes);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(50);
  while (Figure("blob_bytes") > most) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline) << Figure("blob_bytes");
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  ExpectAllRows();
  Open();
  ExpectAllRows();
}

// The deletes are far too few to fill a memtable, and leave less than a third of garbage.
TEST_F(BlobFilesTest, StorageThatIsLowOnSpaceFreesWhatWasDeleted) {
  for (std::uint64_t i = 0; i < 2000; ++i) Put(i, i % 2 == 0 ? kLargeBytes : 2000);
  Open();
  const std::int64_t blobs = Figure("blob_bytes");
  const std::int64_t all = Figure("table_bytes");
  for (std::uint64_t i = 0; i < 2000; i += 5) {
    OrStop(disk_->Apply({{1}, {{Column::kData, KeyOf(i), std::nullopt}}}));
    rows_.erase(KeyOf(i));
  }
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(50);
  while (Figure("blob_bytes") > blobs * 86 / 100 || Figure("table_bytes") > all * 86 / 100) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline) << Figure("table_bytes") << " of " << all;
    disk_->NoteFreeSpace(16 << 20, true);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  ExpectAllRows();
}

TEST_F(BlobFilesTest, StorageReadsThatMustNotWaitNeverDoAndAreRightOrMiss) {
  FillAndClose();
  Open();
  std::map<bool, int> hits;
  for (int i = 0; i < 2000; ++i) {
    const Bytes key = KeyOf(2 * random_.Below(300));
    if (i > 100 && random_.OneIn(2)) OrStop(disk_->Get(Column::kData, key));
    const std::uint64_t blocking = BlockingReadBytes();
    std::optional<Bytes> value;
    const auto take = [&](const Entry& entry) {
      value = entry.value;
      return true;
    };
    const bool has_hit =
        i % 2 == 0 ? disk_->GetCached(Column::kData, key, value)
                   : disk_->ScanCached(Column::kData, key, key + '\0', Direction::kForward, take);
    ASSERT_EQ(BlockingReadBytes(), blocking);
    ASSERT_TRUE(!has_hit || value == rows_.at(key)) << i;
    ++hits[has_hit];
  }
  EXPECT_GT(hits[false], 10);
  EXPECT_GT(hits[true], 800);
}

TEST_F(BlobFilesTest, StorageWithoutAManifestLosesNoRow) {
  FillAndClose();
  std::filesystem::remove(scratch_ / "CURRENT");
  EXPECT_EQ(Lost(), 0U);
}

// The places are in a record's checksum, in its key and in a value.
TEST_F(BlobFilesTest, StorageLosesOnlyTheRowOfADamagedRecord) {
  FillAndClose();
  const std::string blob = directory_.Blobs().front();
  for (const bool has_manifest : {true, false}) {
    if (!has_manifest) std::filesystem::remove(scratch_ / "CURRENT");
    for (const std::uint64_t offset : {59U, 65U, 50'000U}) {
      test::FlipBit(blob, offset);
      EXPECT_EQ(Lost(), 1U) << offset;
      test::FlipBit(blob, offset);
    }
  }
}

TEST_F(BlobFilesTest, StorageLosesOnlyTheRowsOfAMissingFileAndItsVerifierSaysSo) {
  FillAndClose();
  const std::string blob = directory_.Blobs().front();
  const std::size_t rows = std::filesystem::file_size(blob) / kLargeBytes;
  std::filesystem::remove(blob);
  EXPECT_EQ(Lost(), rows);
  EXPECT_THAT(Verified(), testing::HasSubstr(blob + ": No such file"));
}

TEST_F(BlobFilesTest, StorageHasTheChecksumOfEachFile) {
  FillAndClose();
  const std::string blob = directory_.Blobs().back();
  test::FlipBit(blob, 5000);
  EXPECT_THAT(Verified(), testing::HasSubstr("verifying " + blob));
}

TEST(BlobGarbageTest, NothingIsRewrittenWhileLessThanAThirdOfTheStoreIsGarbage) {
  const std::vector<BlobFileUse> files(100, {60, 40});
  EXPECT_EQ(BlobFilesToRewrite(files, 2100, 10), 0U);
  EXPECT_NE(BlobFilesToRewrite(files, 1900, 10), 0U);
  EXPECT_EQ(BlobFilesToRewrite(files, 0, 2100), 0U);
  EXPECT_EQ(BlobFilesToRewrite({}, 0, 10), 0U);
}

TEST(BlobGarbageTest, OneCompactionMovesABoundedPartAndStopsAtTheLastGarbage) {
  std::vector<BlobFileUse> files(100, {10, 90});
  EXPECT_EQ(BlobFilesToRewrite(files, 0, 10), 8U);
  EXPECT_EQ(BlobFilesToRewrite(files, 100, 10), 40U);
  std::fill(files.begin() + 30, files.end(), BlobFileUse{10, 0});
  EXPECT_EQ(BlobFilesToRewrite(files, 100, 10), 30U);
}

}  // namespace
}  // namespace meridian::io
