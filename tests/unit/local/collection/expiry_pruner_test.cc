#include "local/collection/expiry_pruner.h"

#include <gtest/gtest.h>

#include "local/collection/log_trimmer.h"
#include "local/replica/log_keys.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

class ExpiryPrunerTest : public testing::Test {
 protected:
  // Replaces the value, and returns the entry that the expiry index gets for it.
  Expiry Renew(std::uint64_t expires_ms) {
    const crdt::Row row = node_.Read(kMilk);
    crdt::Change change{{kA, ++sequence_}, {expires_ms << 16}, "session", row.context, {}};
    change.expires_ms = expires_ms;
    node_.replica.Apply({kMilk, crdt::Updated(row, std::move(change)), {}});
    node_.Sync();
    return {expires_ms, {kA, sequence_}};
  }
  // Leaves entries as release 0.3 did, for versions and for timers.
  void AddStale(std::uint64_t count, const crdt::RowKey& row = kMilk) {
    for (std::uint64_t i = 1; i <= count; ++i) {
      const Expiry expiry{1000 + i, {i % 2 == 0 ? kB : Actor{}, ++stale_}};
      node_.turn.Put(Column::kDead, ExpiryKey(key_, expiry), LogValue(StorageKey(row)));
    }
    node_.Sync();
  }
  std::size_t Entries() const { return node_.disk.Count(Column::kDead); }
  bool Has(const Expiry& expiry) const {
    return node_.disk.Get(Column::kDead, ExpiryKey(key_, expiry))->has_value();
  }
  void Step() {
    now_.monotonic = pruner_.NextDeadline();
    pruner_.Tick(now_);
    node_.Sync();
  }
  void Prune() {
    pruner_.Add(now_, key_);
    for (int steps = 0; steps < 100 && pruner_.NextDeadline() != kNever; ++steps) Step();
    EXPECT_EQ(pruner_.NextDeadline(), kNever);
  }

  LocalNode node_{1};
  ExpiryPruner pruner_{node_.turn, node_.replica};
  const crdt::PartitionKey key_ = node_.PartitionOf(kMilk);
  Moment now_ = At(0);
  std::uint64_t sequence_ = 0;
  std::uint64_t stale_ = 0;
};

TEST_F(ExpiryPrunerTest, ARenewalLeavesNothingToPrune) {
  for (std::uint64_t ms = 1; ms <= 50; ++ms) EXPECT_TRUE(Has(Renew(ms)));
  Prune();
  EXPECT_EQ(Entries(), 1U);
  EXPECT_EQ(pruner_.pruned(), 0U);
}

TEST_F(ExpiryPrunerTest, OnlyTheLiveEntryStays) {
  const Expiry live = Renew(1500);
  AddStale(1000);
  AddStale(10, KeyOf("a row that is gone"));
  Prune();
  EXPECT_EQ(Entries(), 1U);
  EXPECT_TRUE(Has(live));
  EXPECT_EQ(pruner_.pruned(), 1010U);
}

TEST_F(ExpiryPrunerTest, ATurnTakesOnePageAndWritesMayComeBetween) {
  Renew(5000);
  AddStale(3 * ExpiryPruner::kEntriesAtOnce);
  pruner_.Add(now_, key_);
  Step();
  EXPECT_EQ(pruner_.pruned(), ExpiryPruner::kEntriesAtOnce);
  const Expiry live = Renew(6000);
  Prune();
  EXPECT_EQ(Entries(), 1U);
  EXPECT_TRUE(Has(live));
}

TEST_F(ExpiryPrunerTest, EntriesThatAreDueStayForTheCollector) {
  AddStale(10);
  node_.replica.log().RaiseCut(key_, {}, 1005);
  Prune();
  EXPECT_EQ(Entries(), 4U);
}

TEST_F(ExpiryPrunerTest, ARowThatCannotBeReadKeepsItsEntries) {
  AddStale(10);
  node_.turn.Put(Column::kData, StorageKey(kMilk), "damaged");
  node_.Sync();
  Prune();
  EXPECT_EQ(Entries(), 10U);
}

TEST_F(ExpiryPrunerTest, NothingIsWrittenToAFullDisk) {
  AddStale(10);
  node_.replica.SetRoom(DiskRoom::kNone);
  pruner_.Add(now_, key_);
  Step();
  EXPECT_EQ(Entries(), 10U);
  node_.replica.SetRoom(DiskRoom::kPlenty);
  Step();
  EXPECT_EQ(Entries(), 0U);
}

// Between two starts, the disk was rolled back to a release that leaves entries behind.
TEST_F(ExpiryPrunerTest, EachStartMakesAPassAfterItsFirstCut) {
  Renew(5000);
  for (int start = 0; start < 2; ++start) {
    AddStale(10);
    LogTrimmer trimmer(node_.turn, node_.replica, {});
    trimmer.OnCut(now_, key_, {}, 0);
    trimmer.Tick(now_);
    node_.Sync();
    EXPECT_EQ(Entries(), 1U);
  }
}

}  // namespace
}  // namespace meridian::local
