// Logs that RocksDB has written, with every single bit flipped and every tail torn.

#include "io/rocksdb/record_log.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <vector>

#include "io/process/files.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/store_directory.h"
#include "io/scratch_directory.h"

namespace meridian::io {
namespace {

class RecordLogTest : public testing::Test {
 protected:
  void WriteLog(const std::vector<Bytes>& values) {
    const test::ScratchDirectory scratch;
    const auto disk = RocksdbStorage::Open({.path = scratch.path()});
    const std::string path = StoreDirectory(scratch.path()).Logs().at(0);
    for (const Bytes& value : values) {
      ASSERT_TRUE((*disk)->Apply({{1}, {{Column::kData, "key", value}}}));
      log_ = ReadFile(path).value();
      ends_.push_back(log_.size());
    }
  }
  LogReading Read(ByteView file) {
    records_ = 0;
    return ReadRecordLog(file, [&](ByteView) { ++records_; });
  }

  Bytes log_;
  std::vector<std::size_t> ends_;  // of the records
  std::size_t records_ = 0;        // that the last Read has shown
};

TEST_F(RecordLogTest, AnyFlippedBitIsDamageAndCostsOneRecord) {
  WriteLog({"first", Bytes(40, 'x'), "", "ends in zeros" + Bytes(30, '\0')});
  EXPECT_EQ(Read(log_).state, LogState::kWhole);
  EXPECT_EQ(records_, 4U);
  for (std::size_t bit = 0; bit < 8 * log_.size(); ++bit) {
    Bytes flipped = log_;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << bit % 8));
    ASSERT_EQ(Read(flipped).state, LogState::kDamaged) << bit;
    ASSERT_EQ(records_, 3U) << bit;
  }
}

TEST_F(RecordLogTest, ALogThatIsCutShortAnywhereIsTorn) {
  WriteLog({"first", Bytes(70'000, 'x'), "last"});
  for (std::size_t size = 1; size < log_.size(); size += size % 32768 < 99 ? 1U : 1633U) {
    const LogReading reading = Read(log_.substr(0, size));
    const auto whole = std::ranges::upper_bound(ends_, size);
    const std::size_t intact = whole == ends_.begin() ? 0 : whole[-1];
    ASSERT_EQ(reading.state, size == intact ? LogState::kWhole : LogState::kTorn) << size;
    ASSERT_EQ(reading.intact_bytes, intact) << size;
  }
  EXPECT_EQ(Read(log_.substr(0, 32768)).state, LogState::kTorn);
}

TEST_F(RecordLogTest, ZerosAreATearOnlyAtTheEnd) {
  WriteLog({"first", Bytes(70'000, 'x'), "last"});
  for (std::size_t from = 512; from + 512 < ends_[1]; from += 3584) {
    Bytes zeroed = log_;
    zeroed.replace(from, 512, 512, '\0');
    ASSERT_EQ(Read(zeroed).state, LogState::kDamaged) << from;
    ASSERT_EQ(records_, 2U) << from;
    zeroed.resize(from);
    zeroed.resize(log_.size());
    ASSERT_EQ(Read(zeroed).state, LogState::kTorn) << from;
    ASSERT_EQ(Read(zeroed).intact_bytes, ends_[0]) << from;
  }
  EXPECT_EQ(Read(log_ + Bytes(4096, '\0')).intact_bytes, log_.size());
  EXPECT_EQ(Read(log_ + Bytes(4096, '\0')).state, LogState::kTorn);
  EXPECT_EQ(Read(log_ + Bytes(100, 'g')).state, LogState::kDamaged);
}

TEST_F(RecordLogTest, RecordsThatEndNearTheEndOfABlockAreWhole) {
  for (std::size_t value = 32'730; value < 32'742; ++value) {
    WriteLog({Bytes(value, 'x'), "next"});
    EXPECT_EQ(Read(log_).state, LogState::kWhole) << value;
    EXPECT_EQ(records_, 2U) << value;
  }
}

}  // namespace
}  // namespace meridian::io
