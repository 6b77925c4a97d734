// RocksDB with more data than its cache holds: reads that must not wait, the threads that wait for
// them, and write stalls.

#include <gtest/gtest.h>
#include <rocksdb/env.h>

#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>
#include <algorithm>
#include <atomic>
#include <future>
#include <map>
#include <thread>

#include "base/fail_stop.h"
#include "base/prefetches.h"
#include "base/random.h"
#include "io/loop/prefetcher.h"
#include "io/process/files.h"
#include "io/rocksdb/lasting_storage.h"
#include "io/rocksdb/table_files.h"
#include "io/scratch_directory.h"

namespace meridian::io {
namespace {

// No table file can be made while this is shut, so memtables fill up.
class ShuttableEnv final : public rocksdb::EnvWrapper {
 public:
  ShuttableEnv() : EnvWrapper(rocksdb::Env::Default()) {}
  rocksdb::Status NewWritableFile(const std::string& name,
                                  std::unique_ptr<rocksdb::WritableFile>* file,
                                  const rocksdb::EnvOptions& options) override {
    if (name.ends_with(".sst")) is_shut_.wait(true);
    return EnvWrapper::NewWritableFile(name, file, options);
  }
  void SetShut(bool is_shut) {
    is_shut_ = is_shut;
    is_shut_.notify_all();
  }

 private:
  std::atomic<bool> is_shut_ = false;
};

class ColdStorageTest : public testing::Test {
 protected:
  ColdStorageTest() { Open(); }
  ~ColdStorageTest() override { env_.SetShut(false); }

  void Open() {
    disk_.reset();
    disk_ = OrStop(RocksdbStorage::Open({.path = directory_ / "data",
                                         .cache_bytes = 1 << 20,
                                         .data_buffer_bytes = 128 << 10,
                                         .env = env_in_use_,
                                         .open_files_max = 20}));
  }
  Bytes DrawKey() { return "key" + std::to_string(100'000 + random_.Below(20'000)); }
  WriteBatch DrawBatch() {
    WriteBatch batch{{++batches_}, {}};
    for (int i = 0; i < 50; ++i) {
      Write write{Column::kData, DrawKey(), std::nullopt};
      if (random_.OneIn(5)) {
        model_.erase(write.key);
      } else {
        write.value = model_[write.key] = std::to_string(random_.Next()) + Bytes(300, 'v');
      }
      batch.writes.push_back(std::move(write));
    }
    return batch;
  }
  std::optional<Bytes> Expected(const Bytes& key) const {
    const auto at = model_.find(key);
    return at == model_.end() ? std::nullopt : std::optional(at->second);
  }

  // These two return whether all was cached. What they have read must be right either way.
  bool CheckGet(const Storage& storage, const Bytes& key) {
    std::optional<Bytes> value;
    const bool hits = storage.GetCached(Column::kData, key, value);
    EXPECT_TRUE(!hits || value == Expected(key)) << key;
    return hits;
  }
  bool CheckScan(const Storage& storage, const ReadAhead& range) {
    std::vector<std::pair<Bytes, Bytes>> all(model_.lower_bound(range.from),
                                             model_.lower_bound(range.to));
    if (range.direction == Direction::kBackward) std::ranges::reverse(all);
    std::vector<std::pair<Bytes, Bytes>> read;
    const bool hits = storage.ScanCached(Column::kData, range.from, range.to, range.direction,
                                         [&](const Entry& entry) {
                                           read.emplace_back(entry.key, entry.value);
                                           return true;
                                         });
    if (!hits) all.resize(std::min(all.size(), read.size()));
    EXPECT_TRUE(read == all) << range.from;
    return hits;
  }
  ReadAhead DrawRange() {
    const Bytes from = DrawKey().substr(0, 7);
    const Direction direction = random_.OneIn(2) ? Direction::kForward : Direction::kBackward;
    return {Column::kData, from, from + "9999", 1000, SIZE_MAX, direction};
  }

  test::ScratchDirectory directory_;
  ShuttableEnv env_;
  rocksdb::Env* env_in_use_ = &env_;
  std::unique_ptr<RocksdbStorage> disk_;
  Random random_{7};
  std::map<Bytes, Bytes> model_;
  std::uint64_t batches_ = 0;
};

TEST_F(ColdStorageTest, ARowThatWasReadAheadNeedsNoCacheAndFollowsLaterWrites) {
  for (int round = 0; round < 100; ++round) ASSERT_TRUE(disk_->Apply(DrawBatch()));
  Open();
  std::vector<Bytes> keys;
  for (const auto& [key, value] : model_) {
    if (keys.size() < 500) keys.push_back(key);
  }
  for (const Bytes& key : keys) ASSERT_TRUE(disk_->GetAhead(Column::kData, key));
  ASSERT_TRUE(disk_->Apply({{++batches_}, {{Column::kData, keys[0], model_[keys[0]] = "new"}}}));
  disk_->ResizeCache(0);
  for (const Bytes& key : keys) EXPECT_TRUE(CheckGet(*disk_, key)) << key;
}

TEST_F(ColdStorageTest, AReadThatMustNotWaitIsRightOrSaysThatItMissed) {
  Prefetcher prefetcher(
      *disk_, [](std::uint64_t) {}, 4);
  std::map<bool, int> gets;
  std::map<bool, int> scans;
  for (int round = 0; round < 600 && !HasFailure(); ++round) {
    ASSERT_TRUE(disk_->Apply(DrawBatch()));
    prefetcher.Add({{1, {DrawRange(), {Column::kData, DrawKey()}}}});
    for (int i = 0; i < 30; ++i) ++gets[CheckGet(*disk_, DrawKey())];
    for (int i = 0; i < 10; ++i) ++scans[CheckScan(*disk_, DrawRange())];
  }
  for (const bool hits : {false, true}) {
    EXPECT_GT(gets[hits], 10);
    EXPECT_GT(scans[hits], 10);
  }
}

// The store reads its files as a node does, so the kernel's page cache counts too.
class PageCacheTest : public ColdStorageTest {
 protected:
  PageCacheTest() {
    env_in_use_ = nullptr;
    Open();
  }
  void DropPageCache() {
    for (const RocksdbStorage::Table& table : disk_->Tables()) {
      const int file = ::open(table.path.c_str(), O_RDONLY | O_CLOEXEC);
      if (file < 0) continue;  // It was compacted meanwhile.
      ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
      ::close(file);
    }
  }
  static void AwaitOpenTables() {
    while (IsTableBeingOpened()) std::this_thread::yield();
  }
  // Tells whether the file system of the tests can be read without waiting at all.
  bool HasNoWaitReads() {
    OrStop(WriteFile(directory_ / "probe", "x"));
    const int file = ::open((directory_ / "probe").c_str(), O_RDONLY | O_CLOEXEC);
    char byte = 0;
    const iovec one{&byte, 1};
    const bool has = ::preadv2(file, &one, 1, 0, RWF_NOWAIT) == 1;
    ::close(file);
    return has;
  }
};

TEST_F(PageCacheTest, AReadThatMustNotWaitNeverDoesAndIsRightOrSaysThatItMissed) {
  std::map<bool, int> reads;
  for (int round = 0; round < 20 && !HasFailure(); ++round) {
    for (int i = 0; i < 30; ++i) ASSERT_TRUE(disk_->Apply(DrawBatch()));
    if (round % 2 == 0) AwaitOpenTables();
    for (int i = 0; i < 300; ++i) {
      if (i % 50 == 0) DropPageCache();
      const Bytes key = DrawKey();
      const ReadAhead range = DrawRange();
      if (random_.OneIn(2)) {
        OrStop(disk_->Get(Column::kData, key));
        OrStop(Skim(*disk_, range));
      }
      const std::uint64_t blocking = BlockingReadBytes();
      ++reads[CheckGet(*disk_, key)];
      ++reads[CheckScan(*disk_, range)];
      ASSERT_EQ(BlockingReadBytes(), blocking);
    }
  }
  EXPECT_GT(reads[false], 10);
  EXPECT_GT(reads[true], 10);
  EXPECT_GT(BlockingReadBytes(), 0U);
}

TEST_F(PageCacheTest, WhatTheKernelHasCachedIsNoMiss) {
  if (!HasNoWaitReads()) GTEST_SKIP() << "this file system has no RWF_NOWAIT";
  disk_.reset();
  disk_ = OrStop(RocksdbStorage::Open({.path = directory_ / "data"}));
  for (int i = 0; i < 60; ++i) ASSERT_TRUE(disk_->Apply(DrawBatch()));
  ASSERT_TRUE(disk_->Close());
  disk_ =
      OrStop(RocksdbStorage::Open({.path = directory_ / "data"}));  // It flushes what it replays.
  ASSERT_FALSE(disk_->Tables().empty());
  for (const RocksdbStorage::Table& table : disk_->Tables()) OrStop(ReadFile(table.path));
  AwaitOpenTables();
  for (const auto& [key, value] : model_) ASSERT_TRUE(CheckGet(*disk_, key)) << key;
}

TEST_F(ColdStorageTest, APrefetchBringsItsRowsIntoTheCache) {
  for (int i = 0; i < 6; ++i) ASSERT_TRUE(disk_->Apply(DrawBatch()));
  ASSERT_TRUE(disk_->Close());
  Open();  // It flushes what it replays.
  const Bytes key = model_.begin()->first;
  const ReadAhead range{Column::kData, std::next(model_.begin(), 100)->first, "z", 1000};
  EXPECT_FALSE(CheckGet(*disk_, key));
  EXPECT_FALSE(CheckScan(*disk_, range));
  std::promise<std::uint64_t> done;
  Prefetcher prefetcher(*disk_, [&](std::uint64_t id) { done.set_value(id); });
  prefetcher.Add({{42, {{Column::kData, key}, range}}});
  EXPECT_EQ(done.get_future().get(), 42U);
  EXPECT_TRUE(CheckGet(*disk_, key));
  EXPECT_TRUE(CheckScan(*disk_, range));
}

TEST_F(ColdStorageTest, InAWriteStallOnlyTheSyncWaits) {
  {
    LastingStorage storage(*disk_, directory_ / "data",
                           {.low_bytes = 0, .none_bytes = 0, .stalled_bytes = 100'000});
    env_.SetShut(true);
    for (int i = 0; i < 1000 && !storage.IsStalled(); ++i) ASSERT_TRUE(storage.Apply(DrawBatch()));
    ASSERT_TRUE(storage.IsStalled());
    EXPECT_EQ(storage.Room(), DiskRoom::kPlenty);
    auto synced = std::async(std::launch::async, [&] { return storage.Sync().has_value(); });
    for (int i = 0; i < 50; ++i) {
      EXPECT_TRUE(storage.Apply(DrawBatch()));
      EXPECT_TRUE(CheckGet(storage, DrawKey()));
      EXPECT_TRUE(CheckScan(storage, DrawRange()));
    }
    EXPECT_EQ(synced.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
    env_.SetShut(false);
    EXPECT_TRUE(synced.get());
    ASSERT_TRUE(storage.Sync());
    EXPECT_FALSE(storage.IsStalled());
  }
  Open();
  std::map<Bytes, Bytes> stored;
  OrStop(Skim(*disk_, {Column::kData, "", "", SIZE_MAX},
              [&](const Entry& entry) { stored.emplace(entry.key, entry.value); }));
  EXPECT_TRUE(stored == model_);
}

// Each key has rows in a few of many files, whose filters have several partitions.
TEST_F(ColdStorageTest, ScansWithinOneKeyAndAcrossKeysFindEveryRow) {
  const auto draw_prefix = [&] { return "token" + std::to_string(10'000 + random_.Below(30'000)); };
  for (int round = 0; round < 1000; ++round) {
    WriteBatch batch{{++batches_}, {}};
    for (int i = 0; i < 50; ++i) {
      const Bytes key = draw_prefix() + std::to_string(random_.Below(4));
      batch.writes.push_back({Column::kData, key, model_[key] = std::to_string(random_.Next())});
    }
    ASSERT_TRUE(disk_->Apply(batch));
  }
  for (int i = 0; i < 10'000 && !HasFailure(); ++i) {
    const Bytes prefix = draw_prefix();
    const Bytes from = prefix + std::to_string(random_.Below(3));
    const Bytes to = (random_.OneIn(10) ? prefix.substr(0, 9) : prefix) + "\xff";
    const Direction direction = random_.OneIn(4) ? Direction::kBackward : Direction::kForward;
    const ReadAhead range{Column::kData, from, to, 1000, SIZE_MAX, direction};
    std::ptrdiff_t rows = 0;
    ASSERT_TRUE(Skim(*disk_, range, [&](const Entry&) { ++rows; }));
    EXPECT_EQ(rows, std::distance(model_.lower_bound(from), model_.lower_bound(to))) << from;
    CheckScan(*disk_, range);
  }
}

}  // namespace
}  // namespace meridian::io
