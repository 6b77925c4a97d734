// Real stores with flipped bits and missing files: what is noticed, and what can still be read.

#include "io/rocksdb/damaged_store.h"

#include <gmock/gmock.h>
#include <rocksdb/env.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "base/big_endian.h"
#include "base/random.h"
#include "io/rocksdb/damage_status.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/store_inspection.h"
#include "io/rocksdb/table_files.h"
#include "io/rocksdb/table_verifier.h"
#include "io/scratch_directory.h"
#include "support/flip_bit.h"

namespace meridian::io {
namespace {

using testing::HasSubstr;

// A table of 500 rows, a table that deletes one of them, and a log that deletes another and adds
// 100 more.
class DamagedStoreTest : public testing::Test {
 protected:
  void SetUp() override {
    PutRows(500);
    Delete(rows_.begin()->first);
    Delete(rows_.rbegin()->first, 100);
    ASSERT_EQ(directory_.Tables().size(), 2U);
    table_ = directory_.Tables().front();
    log_ = directory_.Logs().back();
  }
  // Each opening turns the log into a table.
  std::unique_ptr<RocksdbStorage> Open() {
    const auto tell = [this](const Error& error) { Tell(error); };
    return std::move(RocksdbStorage::Open({.path = directory_.path(), .on_damage = tell}).value());
  }
  void PutRows(int count, std::unique_ptr<RocksdbStorage> disk = nullptr) {
    if (!disk) disk = Open();
    for (int i = 0; i < count; ++i) {
      Bytes key;
      AppendBigEndian(key, random_.Next());
      Bytes& value = rows_[key];
      while (value.size() < 200) AppendBigEndian(value, random_.Next());
      ASSERT_TRUE(disk->Apply({{1}, {{Column::kData, key, value}}}));
    }
  }
  void Delete(const Bytes& key, int more_rows = 0) {
    auto disk = Open();
    ASSERT_TRUE(disk->Apply({{1}, {{Column::kData, key, std::nullopt}}}));
    deleted_.insert(rows_.extract(key));
    PutRows(more_rows, std::move(disk));
  }

  // How many rows are missing from what can be read.
  std::size_t Lost() {
    const auto before = test::ContentsOfFiles(directory_.path());
    std::set<Bytes> found;
    resurrected_ = 0;
    DamagedStore(directory_).Read(Column::kData, [&](const Entry& entry) {
      const Bytes key(entry.key);
      if (deleted_.contains(key)) {
        ++resurrected_;
      } else {
        EXPECT_TRUE(rows_.contains(key) && rows_.at(key) == entry.value);
        found.insert(key);
      }
    });
    EXPECT_TRUE(before == test::ContentsOfFiles(directory_.path())) << "a file has changed";
    return rows_.size() - found.size();
  }
  std::string Damage() const { return InspectStore(directory_).damage; }
  std::string Manifest() const {
    const Bytes current = ReadFile(scratch_ / "CURRENT").value();
    return scratch_ / current.substr(0, current.size() - 1);
  }

  void Tell(const Error& error) {
    std::call_once(is_told_, [&] { told_.set_value(error.message); });
  }
  std::string Told() {
    std::future<std::string> told = told_.get_future();
    return told.wait_for(std::chrono::seconds(60)) == std::future_status::ready ? told.get() : "";
  }

  test::ScratchDirectory scratch_;
  StoreDirectory directory_{scratch_.path()};
  Random random_{1};
  std::map<Bytes, Bytes> rows_;
  std::map<Bytes, Bytes> deleted_;
  std::size_t resurrected_ = 0;  // by the last Lost
  std::string table_;
  std::string log_;
  std::once_flag is_told_;
  std::promise<std::string> told_;
};

TEST_F(DamagedStoreTest, AHealthyStoreIsReadExactly) {
  EXPECT_EQ(Damage() + DamageOfFamilies(directory_), "");
  EXPECT_EQ(Lost(), 0U);
  EXPECT_EQ(resurrected_, 0U);
}

// A block has 19 rows, and the steps over it may pass as many again.
TEST_F(DamagedStoreTest, ADamagedBlockCostsLittleMoreThanItsRows) {
  for (const std::uint64_t offset : {20U, 50'000U, 108'000U}) {
    test::FlipBit(table_, offset);
    EXPECT_THAT(Lost(), testing::AllOf(testing::Gt(0U), testing::Lt(60U))) << offset;
    EXPECT_EQ(resurrected_, 0U);
    test::FlipBit(table_, offset);
  }
}

TEST_F(DamagedStoreTest, ADamagedFilterIndexOrFooterCostsAtMostItsTable) {
  const std::uint64_t size = std::filesystem::file_size(table_);
  for (std::uint64_t back = 1; back < 2500; back += back < 54 ? 3 : 297) {
    test::FlipBit(table_, size - back, 7);
    EXPECT_LE(Lost(), 498U) << back;
    test::FlipBit(table_, size - back, 7);
  }
}

TEST_F(DamagedStoreTest, AMissingTableIsDamageAndCostsOnlyItsRows) {
  std::filesystem::remove(table_);
  EXPECT_EQ(Lost(), 498U);
  const auto opened = RocksdbStorage::Open({.path = directory_.path()});
  EXPECT_TRUE(!opened && opened.error().code == ErrorCode::kCorrupt);
}

TEST_F(DamagedStoreTest, ADamagedLogCostsOneRecord) {
  test::FlipBit(log_, std::filesystem::file_size(log_) / 2);
  EXPECT_THAT(Damage(), HasSubstr(log_));
  EXPECT_EQ(Lost(), 1U);
  EXPECT_EQ(resurrected_, 0U);
}

TEST_F(DamagedStoreTest, ATornLogIsDamageOnlyBeforeALaterOne) {
  std::filesystem::copy_file(log_, scratch_ / "kept");
  std::filesystem::resize_file(log_, std::filesystem::file_size(log_) - 7);
  EXPECT_EQ(Damage(), "");
  EXPECT_EQ(InspectStore(directory_).torn.size(), 1U);
  std::filesystem::copy_file(scratch_ / "kept", scratch_ / "999999.log");
  EXPECT_THAT(Damage(), HasSubstr("a later log has records"));
}

// The store is opened once more, takes a last row, and is closed in order.
class ClosedStoreTest : public DamagedStoreTest {
 protected:
  void SetUp() override {
    DamagedStoreTest::SetUp();
    const auto disk = Open();
    for (const char* key : {"first", "second"})
      ASSERT_TRUE(disk->Apply({{1}, {{Column::kData, key, Bytes(100, 'v')}}}));
    ASSERT_TRUE(disk->Close());
    log_ = directory_.Logs().back();
  }

  // Opens the store as release 0.5 does, which leaves the inventory where it is.
  void OpenAndKeepInventory() {
    const Bytes inventory = ReadFile(scratch_ / "CLOSED").value();
    PutRows(10);
    ASSERT_TRUE(WriteFile(scratch_ / "CLOSED", inventory));
  }
};

TEST_F(ClosedStoreTest, AnyFileThatIsShorterOrMissingIsDamage) {
  for (const std::string& path : {log_, Manifest(), table_, std::string(scratch_ / "CLOSED"),
                                  std::string(scratch_ / "CURRENT")}) {
    const Bytes whole = ReadFile(path).value();
    // Some of these cuts lie exactly between two records.
    for (std::size_t cut = 1; cut <= std::min<std::size_t>(whole.size(), 300); ++cut) {
      std::filesystem::resize_file(path, whole.size() - cut);
      ASSERT_THAT(Damage(), HasSubstr(path)) << cut;
    }
    if (!path.ends_with("CLOSED")) {
      std::filesystem::remove(path);
      EXPECT_THAT(Damage(), HasSubstr(path));
    }
    ASSERT_TRUE(WriteFile(path, whole));
    EXPECT_EQ(Damage(), "");
  }
}

TEST_F(ClosedStoreTest, ALogThatEndsInZerosIsDamage) {
  const std::uint64_t size = std::filesystem::file_size(log_);
  std::filesystem::resize_file(log_, size / 2);
  std::filesystem::resize_file(log_, size);
  EXPECT_THAT(Damage(), HasSubstr(log_));
}

TEST_F(ClosedStoreTest, ALostIdentityHidesNoDamage) {
  std::filesystem::resize_file(scratch_ / "IDENTITY", 0);
  std::filesystem::resize_file(log_, 0);
  EXPECT_THAT(Damage(), HasSubstr(log_));
}

TEST_F(ClosedStoreTest, AfterTheNextStartALogMayBeTornAgain) {
  OpenAndKeepInventory();
  log_ = directory_.Logs().back();
  std::filesystem::resize_file(log_, std::filesystem::file_size(log_) - 7);
  EXPECT_EQ(Damage(), "");
  EXPECT_EQ(InspectStore(directory_).torn.size(), 1U);
}

TEST_F(ClosedStoreTest, ItsInventorySaysNothingAboutAnotherStore) {
  for (const std::string& name : FilesIn(directory_.path())) {
    if (name != "CLOSED") std::filesystem::remove(scratch_ / name);
  }
  OpenAndKeepInventory();
  EXPECT_EQ(Damage(), "");
}

TEST_F(ClosedStoreTest, AnInventoryKeepsItsEncoding) {
  ASSERT_TRUE(WriteFile(scratch_ / "IDENTITY", "id"));
  ASSERT_TRUE(WriteFile(scratch_ / "CURRENT", "MANIFEST-1\n"));
  ASSERT_TRUE(WriteFile(scratch_ / "CLOSED", "\1\2id\13MANIFEST-1\n\1\10IDENTITY\5"));
  EXPECT_THAT(Damage(), HasSubstr("IDENTITY has 2 bytes, and had 5"));
}

TEST_F(DamagedStoreTest, AMissingLogIsNoticed) {
  std::filesystem::remove(log_);
  EXPECT_THAT(Damage(), HasSubstr("log is missing"));
}

// Without a MANIFEST, tables cannot hide each other's rows. The log still can.
TEST_F(DamagedStoreTest, ADamagedOrMissingManifestCostsNoRow) {
  const std::string manifest = Manifest();
  const auto expect_all = [&](const std::string& words) {
    EXPECT_THAT(Damage(), HasSubstr(words));
    EXPECT_EQ(Lost(), 0U);
    EXPECT_EQ(resurrected_, 1U);
  };
  std::filesystem::resize_file(manifest, std::filesystem::file_size(manifest) - 3);
  expect_all(manifest);
  test::FlipBit(manifest, 10);
  expect_all("byte 0 of " + manifest);
  std::filesystem::remove(manifest);
  expect_all("No such file");
  test::FlipBit(scratch_ / "CURRENT", 2);
  expect_all("names no MANIFEST");
  std::filesystem::remove(scratch_ / "CURRENT");
  expect_all("CURRENT: No such file");
}

TEST_F(DamagedStoreTest, TheVerifierFindsDamageThatNoReadReports) {
  const std::uint64_t in_filter = std::filesystem::file_size(table_) - 1900;
  test::FlipBit(table_, in_filter);
  ASSERT_EQ(Lost(), 0U);
  const auto disk = Open();
  const TableVerifier verifier(*disk, {.first = {}}, [this](const Error& error) { Tell(error); });
  EXPECT_THAT(Told(), HasSubstr("verifying " + table_));
}

TEST_F(DamagedStoreTest, TheVerifierFindsAMissingTable) {
  const auto disk = Open();
  std::filesystem::remove(table_);
  const TableVerifier verifier(*disk, {.first = {}}, [this](const Error& error) { Tell(error); });
  EXPECT_THAT(Told(), HasSubstr(table_ + ": No such file"));
}

// The file then stands for this process's memory, whose first page answers every read with EIO.
void GiveBadSector(const std::string& path) {
  std::filesystem::remove(path);
  std::filesystem::create_symlink("/proc/self/mem", path);
}

TEST_F(DamagedStoreTest, TheVerifierFindsABadSector) {
  const auto disk = Open();
  GiveBadSector(table_);
  const TableVerifier verifier(*disk, {.first = {}}, [this](const Error& error) { Tell(error); });
  EXPECT_THAT(Told(), HasSubstr(table_ + ": Input/output error"));
}

// Returns how each way to read the file ends, in the words of the installed RocksDB.
std::vector<rocksdb::Status> ReadInEveryWay(const std::string& path) {
  char byte = 0;
  rocksdb::Slice read;
  std::unique_ptr<rocksdb::SequentialFile> in_order;
  rocksdb::Status status = rocksdb::Env::Default()->NewSequentialFile(path, &in_order, {});
  std::vector<rocksdb::Status> all = {status.ok() ? in_order->Read(1, &read, &byte) : status};
  const auto own_env = NewTableReadingEnv();
  for (rocksdb::Env* const env : {rocksdb::Env::Default(), own_env.get()}) {
    std::unique_ptr<rocksdb::RandomAccessFile> file;
    status = env->NewRandomAccessFile(path, &file, {});
    all.push_back(status.ok() ? file->Read(0, 1, &read, &byte) : status);
  }
  return all;
}

TEST_F(DamagedStoreTest, EveryFailedReadOfATableMeansDamageButNoOtherFailure) {
  GiveBadSector(table_);
  for (const auto& status : ReadInEveryWay(table_)) {
    EXPECT_TRUE(MeansDamage(status)) << status.ToString();
  }
  std::filesystem::remove(table_);
  std::vector<rocksdb::Status> missing = ReadInEveryWay(table_);
  std::uint64_t size = 0;
  missing.push_back(rocksdb::Env::Default()->GetFileSize(table_, &size));
  for (const auto& status : missing) EXPECT_TRUE(MeansDamage(status)) << status.ToString();
  using rocksdb::Status;
  EXPECT_TRUE(MeansDamage(Status::IOError("While pread: 1.sst", "Structure needs cleaning")));
  EXPECT_FALSE(MeansDamage(Status::IOError("While fdatasync: 1.log", "Input/output error")));
  EXPECT_FALSE(MeansDamage(
      Status::IOError("While open a file for random read: 1.sst", "Too many open files")));
  EXPECT_FALSE(MeansDamage(ReadInEveryWay(scratch_ / "no-store/CURRENT").front()));
}

// RocksDB moves the first two tables down without reading them, and then merges the next four in.
TEST_F(DamagedStoreTest, ACompactionTellsOfDamageThoughNothingIsWritten) {
  test::FlipBit(table_, 50'000);
  for (int table = 4; table <= 6; ++table) PutRows(100);
  const auto disk = Open();
  EXPECT_THAT(Told(), HasSubstr("checksum mismatch"));
}

}  // namespace
}  // namespace meridian::io
