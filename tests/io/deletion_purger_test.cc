// Scans of a key whose rows were erased: they are right, and soon stop meeting deletion markers.

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "api/report.h"
#include "base/fail_stop.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/scratch_directory.h"

namespace meridian::io {
namespace {

class DeletionPurgerTest : public testing::Test {
 protected:
  static constexpr int kRows = 9000;

  DeletionPurgerTest() { Open(); }

  void Open() {
    disk_.reset();
    disk_ = OrStop(RocksdbStorage::Open({.path = directory_ / "data"}));
  }
  static Bytes RowOf(int number) { return "one token s" + std::to_string(10'000 + number); }
  // Leaves every 3,000th row.
  void FillAndErase() {
    WriteBatch puts{{1}, {}};
    WriteBatch erasures{{2}, {}};
    for (int i = 1; i <= kRows; ++i) {
      puts.writes.push_back({Column::kData, RowOf(i), "value"});
      if (i % 3000 != 1500) erasures.writes.push_back({Column::kData, RowOf(i), std::nullopt});
    }
    OrStop(disk_->Apply(puts));
    OrStop(disk_->Apply(erasures));
  }
  std::int64_t SlowScans() const {
    api::Report report("");
    disk_->Describe(report);
    return std::ranges::find(report.metrics().metrics, "rocksdb_scans_past_deletions_total",
                             &api::Metric::name)
        ->value;
  }
  // Returns whether the scan met many markers.
  bool ScanMeetsMarkers(Direction direction) const {
    const std::int64_t before = SlowScans();
    std::vector<Bytes> rows;
    const auto add = [&](const Entry& entry) {
      rows.emplace_back(entry.key);
      return true;
    };
    if (direction == Direction::kForward) {
      OrStop(disk_->Scan(Column::kData, "one token s", "one token t", add));
    } else {
      OrStop(disk_->ScanBack(Column::kData, "one token s", "one token t", add));
      std::ranges::reverse(rows);
    }
    EXPECT_EQ(rows, (std::vector<Bytes>{RowOf(1500), RowOf(4500), RowOf(7500)}));
    return SlowScans() != before;
  }
  void ExpectPurge(Direction direction) const {
    EXPECT_TRUE(ScanMeetsMarkers(direction));
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(50);
    while (ScanMeetsMarkers(direction)) {
      ASSERT_LT(std::chrono::steady_clock::now(), deadline);
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }

  test::ScratchDirectory directory_;
  std::unique_ptr<RocksdbStorage> disk_;
};

TEST_F(DeletionPurgerTest, StorageDropsMarkersThatAScanMeetsInMemory) {
  FillAndErase();
  ExpectPurge(Direction::kForward);
}

TEST_F(DeletionPurgerTest, StorageDropsMarkersThatABackwardScanMeets) {
  FillAndErase();
  ExpectPurge(Direction::kBackward);
}

TEST_F(DeletionPurgerTest, StorageClosesDuringAPurgeAndDropsTheMarkersLater) {
  FillAndErase();
  EXPECT_TRUE(ScanMeetsMarkers(Direction::kForward));
  OrStop(disk_->Close());
  Open();
  FillAndErase();
  ExpectPurge(Direction::kForward);
}

TEST_F(DeletionPurgerTest, StorageGoesOnPurgingAfterARecovery) {
  FillAndErase();
  EXPECT_TRUE(ScanMeetsMarkers(Direction::kForward));
  EXPECT_TRUE(OrStop(disk_->Recover()));
  FillAndErase();
  ExpectPurge(Direction::kForward);
}

}  // namespace
}  // namespace meridian::io
