#include "local/salvage/salvage.h"

#include <gtest/gtest.h>

#include <vector>

#include "local/transfer/disk_check.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

class SalvageTest : public testing::Test {
 protected:
  static DiskIdentity Identity() {
    DiskIdentity identity(DiskOwner::Of(SmallTopology(), NodeOf(1)));
    identity.Offer({"incarnation", EncodeVersioned(1, std::uint32_t{40})});
    return identity;
  }
  Result<Done> Write(const WriteBatch& batch) {
    if (is_full_) return Fail(ErrorCode::kIo, "no space left");
    disk_.Apply(batch);
    return Done{};
  }
  void Take(const crdt::Row& row) {
    salvage_.TakeRow({crdt::StorageKey(kMilk), crdt::EncodeRow(row)});
  }

  MemoryDisk disk_;
  bool is_full_ = false;
  Salvage salvage_{SmallTopology(), Identity(), disk_,
                   [this](const WriteBatch& batch) { return Write(batch); }};
};

TEST_F(SalvageTest, StatesOfARowAreJoinedAndOnlyTheirDotsAreSeen) {
  const crdt::Row old = Written({}, {kA, 1}, "old");
  Take(Written(old, {kA, 3}, "new", old.context));
  Take(old);
  salvage_.TakeRow({crdt::StorageKey(kMilk), "garbage"});
  salvage_.TakeRow({"no key", crdt::EncodeRow(old)});
  EXPECT_EQ(salvage_.Finish()->undecodable, 2U);
  LocalNode node(1, disk_);
  EXPECT_EQ(ValuesOf(node.Read(kMilk)), std::vector<Bytes>{"new"});
  EXPECT_TRUE(node.Seen(kMilk).Contains({kA, 3}));
  EXPECT_FALSE(node.Seen(kMilk).Contains({kA, 2}));
  EXPECT_TRUE(node.replica.Lacks(node.PartitionOf(kMilk)));
  EXPECT_GT(node.replica.actor().incarnation(), 40U);
}

TEST_F(SalvageTest, AHintIsKeptAsItWas) {
  Hint hint{5000, 2, Written({}, {kA, 4}, "kept"), {}, {{2}}};
  hint.listed.Add({kA, 2});
  const Bytes stored = EncodeVersioned(1, hint);
  salvage_.TakeHint({crdt::StorageKey(kMilk), stored});
  EXPECT_EQ(salvage_.Finish()->hints, 1U);
  EXPECT_EQ(*disk_.Get(Column::kHint, crdt::StorageKey(kMilk)), stored);
}

TEST_F(SalvageTest, TheDiskIsItsOwnersAndCountsAsLostEvenIfNoPeerAnswers) {
  ASSERT_TRUE(salvage_.Finish());
  EXPECT_TRUE(RequireOwnDisk(disk_, Identity().self()));
  LocalNode node(1, disk_);
  EXPECT_EQ(ClaimDisk(node.turn, Identity().self()), kOldestFormat);
  DiskCheck check(node.ring, node.turn, node.replica, {}, 1);
  check.Start(At(0));
  check.Tick(At(5000));
  EXPECT_TRUE(check.judged() && check.must_fill());
}

TEST_F(SalvageTest, AFailedWriteFailsTheWhole) {
  Take(Written({}, {kA, 1}, "small"));
  is_full_ = true;
  Take(Written({}, {kB, 1}, Bytes(1 << 20, 'x')));
  is_full_ = false;
  EXPECT_FALSE(salvage_.Finish());
}

}  // namespace
}  // namespace meridian::local
