// Scans that step from a healthy table file into a damaged one, in a level of several files.

#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "io/process/files.h"
#include "io/rocksdb/rocksdb_options.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/rocksdb_versions.h"
#include "io/scratch_directory.h"
#include "support/flip_bit.h"

namespace meridian::io {
namespace {

class DamagedTableTest : public testing::Test {
 protected:
  static constexpr std::size_t kTables = 3;
  static constexpr std::size_t kRowsPerTable = 500;

  void SetUp() override {
    const RocksdbStorage::Options options{.path = scratch_.path()};
    std::vector<rocksdb::ColumnFamilyDescriptor> columns = ColumnFamilies(options);
    // These small files are to have several partitions of their index and filter, as large ones do.
    columns.front()
        .options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()
        ->metadata_block_size = 64;
    std::vector<rocksdb::ColumnFamilyHandle*> families;
    std::unique_ptr<rocksdb::DB> database;
    ASSERT_TRUE(
        OpenDatabase(database, DatabaseOptions(options), options.path, columns, &families).ok());
    for (rocksdb::ColumnFamilyHandle* const family : families) {
      if (family->GetName() == "data") WriteLevel(*database, family);
    }
    for (rocksdb::ColumnFamilyHandle* const family : families) {
      EXPECT_TRUE(database->DestroyColumnFamilyHandle(family).ok());
    }
    ASSERT_FALSE(middle_.empty());
  }

  // Returns offsets in the middle file's filter, index and footer.
  std::vector<std::size_t> OffsetsBehindTheData() const {
    std::vector<std::size_t> offsets;
    const std::size_t size = ReadFile(middle_).value().size();
    for (std::size_t at = middle_data_bytes_; at < size; at += 41) offsets.push_back(at);
    return offsets;
  }
  void FlipBitAt(std::size_t offset) const { test::FlipBit(middle_, offset); }
  Result<std::unique_ptr<const Storage>> OpenReadOnly() const {
    return RocksdbStorage::OpenReadOnly(scratch_.path(), {Column::kData});
  }

  // Flips a bit in the first or last data block of the middle file, and opens the store.
  std::unique_ptr<RocksdbStorage> OpenDamaged(bool in_first_block) const {
    Bytes content = ReadFile(middle_).value();
    char& byte = content.at(in_first_block ? 20 : middle_data_bytes_ - 20);
    byte = static_cast<char>(static_cast<unsigned char>(byte) ^ 1U);
    EXPECT_TRUE(WriteFile(middle_, content));
    return std::move(RocksdbStorage::Open({.path = scratch_.path()}).value());
  }

 private:
  // Each flush is moved to the last level, where one iterator goes from file to file.
  void WriteLevel(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* family) {
    rocksdb::ColumnFamilyMetaData files;
    for (std::size_t row = 1; row <= kTables * kRowsPerTable; ++row) {
      ASSERT_TRUE(database.Put({}, family, std::to_string(10'000 + row), Bytes(200, 'v')).ok());
      if (row % kRowsPerTable != 0) continue;
      ASSERT_TRUE(database.Flush({}, family).ok());
      database.GetColumnFamilyMetaData(family, &files);
      ASSERT_TRUE(database
                      .CompactFiles({}, family, {files.levels.front().files.at(0).name},
                                    files.levels.back().level)
                      .ok());
    }
    database.GetColumnFamilyMetaData(family, &files);
    ASSERT_EQ(files.levels.back().files.size(), kTables);
    middle_ = scratch_.path().string() + files.levels.back().files[1].name;
    rocksdb::TablePropertiesCollection properties;
    ASSERT_TRUE(database.GetPropertiesOfAllTables(family, &properties).ok());
    middle_data_bytes_ = properties.at(middle_)->data_size;
    ASSERT_GE(properties.at(middle_)->index_partitions, 3U);
  }

  test::ScratchDirectory scratch_;
  std::string middle_;
  std::uint64_t middle_data_bytes_ = 0;
};

TEST_F(DamagedTableTest, AForwardScanReportsTheFirstBlockOfALaterFile) {
  std::size_t rows = 0;
  const Result<Done> scanned =
      OpenDamaged(true)->Scan(Column::kData, "", "", [&](const Entry&) { return ++rows != 0; });
  ASSERT_FALSE(scanned) << "it succeeded with " << rows << " rows";
  EXPECT_EQ(scanned.error().code, ErrorCode::kCorrupt);
  EXPECT_EQ(rows, kRowsPerTable);
}

TEST_F(DamagedTableTest, DamageInAnIndexOrFilterNeverPassesForMissingRows) {
  std::size_t failed_reads = 0;
  for (const std::size_t offset : OffsetsBehindTheData()) {
    SCOPED_TRACE(offset);
    FlipBitAt(offset);
    if (const auto disk = OpenReadOnly()) {
      std::vector<Bytes> keys;
      for (std::size_t row = 1; row <= kTables * kRowsPerTable; row += 7) {
        const auto value =
            (*disk)->Get(Column::kData, keys.emplace_back(std::to_string(10'000 + row)));
        ASSERT_TRUE(!value || value->has_value());
        failed_reads += value ? 0U : 1U;
        bool is_found = false;
        const Result<Done> sought =
            (*disk)->Scan(Column::kData, keys.back(), "", [&](const Entry& entry) {
              is_found = entry.key == keys.back();
              return false;
            });
        ASSERT_TRUE(!sought || is_found);
      }
      const auto values = (*disk)->MultiGet(Column::kData, keys);
      ASSERT_TRUE(!values || std::ranges::count(*values, Bytes(200, 'v')) == std::ssize(keys));
      for (const auto scan : {&Storage::Scan, &Storage::ScanBack}) {
        std::size_t rows = 0;
        const Result<Done> scanned =
            (**disk.*scan)(Column::kData, "", "", [&](const Entry&) { return ++rows != 0; });
        ASSERT_TRUE(!scanned || rows == kTables * kRowsPerTable) << rows;
      }
    }
    FlipBitAt(offset);
  }
  EXPECT_GT(failed_reads, 0U);
}

TEST_F(DamagedTableTest, ABackwardScanReportsTheLastBlockOfAnEarlierFile) {
  std::size_t rows = 0;
  const Result<Done> scanned = OpenDamaged(false)->ScanBack(
      Column::kData, "", "", [&](const Entry&) { return ++rows != 0; });
  ASSERT_FALSE(scanned) << "it succeeded with " << rows << " rows";
  EXPECT_EQ(scanned.error().code, ErrorCode::kCorrupt);
  // RocksDB looks one row ahead when it goes backwards.
  EXPECT_GE(rows, kRowsPerTable - 1);
  EXPECT_LE(rows, kRowsPerTable);
}

}  // namespace
}  // namespace meridian::io
