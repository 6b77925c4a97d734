#include "io/rocksdb/rocksdb_options.h"

#include <gtest/gtest.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "io/rocksdb/rocksdb_versions.h"
#include "io/scratch_directory.h"

namespace meridian::io {
namespace {

constexpr std::size_t kMegabyte = std::size_t{1} << 20;

TEST(StaggeredBufferTest, NeighboursAreFullAtDifferentMoments) {
  constexpr std::uint32_t kRing = 5;
  for (std::uint32_t first = 1; first <= 200; ++first) {
    std::vector<std::size_t> sizes;
    for (std::uint32_t i = 0; i < kRing; ++i) sizes.push_back(StaggeredBufferBytes(first + i));
    std::ranges::sort(sizes);
    EXPECT_GE(sizes.front(), 32 * kMegabyte);
    EXPECT_LT(sizes.back(), 40 * kMegabyte);
    for (std::size_t i = 1; i < sizes.size(); ++i) {
      EXPECT_GE(sizes[i] - sizes[i - 1], kMegabyte) << "of " << first << " and four more";
    }
  }
}

// A filter has 10 bits a row, and a file of the smallest rows more than a million of them.
TEST(ColumnFamiliesTest, TheCacheHasRoomForTheLargestFilter) {
  const auto data = ColumnFamilies({}).front();
  const std::string options = data.options.table_factory->GetPrintableOptions();
  EXPECT_NE(options.find("num_shard_bits : 0"), std::string::npos) << options;
}

TEST(ColumnFamiliesTest, TheIndexTakesFewBytesOfTheCacheForABlock) {
  const test::ScratchDirectory scratch;
  const std::string path = scratch.path() / "table.sst";
  const rocksdb::Options options({}, ColumnFamilies({}).front().options);
  rocksdb::SstFileWriter writer({}, options);
  ASSERT_TRUE(writer.Open(path).ok());
  for (std::uint64_t row = 0; row < 4000; ++row) {
    const std::string key = std::to_string(1'000'000'000'000 + row * 7919) + "-name";
    ASSERT_TRUE(writer.Put(key, std::string(1000, 'v')).ok());
  }
  ASSERT_TRUE(writer.Finish().ok());
  rocksdb::SstFileReader reader(options);
  ASSERT_TRUE(reader.Open(path).ok());
  const auto table = reader.GetTableProperties();
  EXPECT_LT(table->index_size, 10 * table->num_data_blocks);
}

TEST(ColumnFamiliesTest, AHundredFilesInLevel0SlowWritesAndDoNotStopThem) {
  const test::ScratchDirectory scratch;
  const rocksdb::Options options(DatabaseOptions({}), ColumnFamilies({}).back().options);
  std::unique_ptr<rocksdb::DB> db;
  ASSERT_TRUE(OpenDatabase(db, options, (scratch.path() / "data").string()).ok());
  const auto property = [&](const std::string& name) {
    std::uint64_t value = 0;
    EXPECT_TRUE(db->GetIntProperty(name, &value));
    return value;
  };
  // Without threads nothing is compacted. The next store that opens starts them again.
  options.env->SetBackgroundThreads(0, rocksdb::Env::LOW);
  rocksdb::FlushOptions at_once;
  at_once.allow_write_stall = true;
  for (int file = 0; file < 100; ++file) {
    ASSERT_EQ(property(rocksdb::DB::Properties::kIsWriteStopped), 0U) << file;
    ASSERT_TRUE(db->Put({}, "key", "value").ok());
    ASSERT_TRUE(db->Flush(at_once).ok());
  }
  EXPECT_GT(property(rocksdb::DB::Properties::kActualDelayedWriteRate), 0U);
}

}  // namespace
}  // namespace meridian::io
