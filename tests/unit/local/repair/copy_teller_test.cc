#include "local/repair/copy_teller.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class CopyTellerTest : public ::testing::Test {
 protected:
  CopyTellerTest() {
    node.replica.Apply({key, row, {}});
    node.Sync();
  }
  CopyTold Read(const CopyRead& read) {
    teller.OnRead(GatewayOf(1), read);
    const auto told = SentOf<CopyTold>(node.Sync());
    EXPECT_EQ(told.at(0).to, GatewayOf(1));
    return told.at(0).message;
  }
  // The places that the node says to have right.
  std::vector<std::uint32_t> Mend(const Restored& restored) {
    teller.OnMend(GatewayOf(1), {7, {restored}});
    return SentOf<CopyMended>(node.Sync()).at(0).message.done;
  }
  Restored Over(std::uint64_t expected, const crdt::Row& with) const {
    return {{crdt::StorageKey(key), {expected}, AuditCause::kMissingRow, false}, {key, with, {}}};
  }

  LocalNode node{1};
  AuditPeer mender{node.ring, node.turn, node.replica};
  CopyTeller teller{node.ring, node.turn, node.replica, mender};
  const crdt::RowKey key = KeyOf("milk");
  const crdt::Row row = Written({}, {kA, 1}, "milk");
  const crdt::PartitionKey partition = node.PartitionOf(key);
  const LeafName leaf{partition, static_cast<std::uint16_t>(crdt::LeafOf(key.token(), 2))};
  const std::uint8_t branch = static_cast<std::uint8_t>(leaf.leaf / 32U);
};

TEST_F(CopyTellerTest, TellsSumsOfEveryLevel) {
  const std::uint64_t sum = node.replica.trees().RootOf(partition);
  const CopyTold told = Read({7, {partition}, {partition}, {{partition, branch}}, {leaf}, {}, {}});
  EXPECT_EQ(told.id, 7U);
  EXPECT_EQ(told.roots.at(0).root.value, sum);
  EXPECT_EQ(told.branches.at(0).sums[branch].value, sum);
  EXPECT_EQ(told.leaves.at(0).sums[leaf.leaf % 32U].value, sum);
  EXPECT_EQ(told.sums.at(0).sum.value, sum);
}

TEST_F(CopyTellerTest, TellsRowsWithWhatWasSeenAndWholeRows) {
  const CopyTold told = Read({7, {}, {}, {}, {}, {{leaf, {}}}, {crdt::StorageKey(key), "none"}});
  ASSERT_EQ(told.pages.at(0).rows.size(), 1U);
  EXPECT_FALSE(told.pages[0].deviates);
  EXPECT_TRUE(told.seen.at(0).seen.Contains({kA, 1}));
  ASSERT_EQ(told.rows.size(), 1U);
  EXPECT_EQ(told.rows[0].row, row);
}

TEST_F(CopyTellerTest, WhatIsBeingFilledIsNotTold) {
  node.replica.log().MarkIncomplete(partition);
  const CopyTold told = Read({7,
                              {partition},
                              {partition},
                              {{partition, branch}},
                              {leaf},
                              {{leaf, {}}},
                              {crdt::StorageKey(key)}});
  EXPECT_TRUE(told.roots.empty() && told.branches.empty() && told.leaves.empty());
  EXPECT_TRUE(told.sums.empty() && told.pages.empty() && told.rows.empty());
}

TEST_F(CopyTellerTest, ALeafThatTheRegionTookForRightIsInDoubt) {
  node.disk.Erase(Column::kData, crdt::StorageKey(key));
  EXPECT_TRUE(Read({7, {}, {}, {}, {}, {{leaf, {}}}, {}}).pages.at(0).deviates);
  mender.Recount(leaf);
  EXPECT_TRUE(Read({8, {}, {}, {}, {}, {{leaf, {}}}, {}}).pages.at(0).deviates);
}

TEST_F(CopyTellerTest, ALostRowIsTakenAndARightOneIsLeft) {
  EXPECT_EQ(Mend(Over(5, row)), std::vector<std::uint32_t>{0}) << "it is right already";
  EXPECT_EQ(mender.counters().repairs[0], 0U);
  node.disk.Erase(Column::kData, crdt::StorageKey(key));
  EXPECT_TRUE(Mend(Over(5, row)).empty()) << "another copy was judged";
  EXPECT_EQ(Mend(Over(0, row)), std::vector<std::uint32_t>{0});
  EXPECT_EQ(mender.counters().repairs[0], 1U);
  EXPECT_EQ(Read({7, {}, {}, {}, {}, {}, {crdt::StorageKey(key)}}).rows.at(0).row, row);
}

TEST_F(CopyTellerTest, ACopyThatHasGoneOnIsRight) {
  node.replica.Apply({key, Written(row, {kA, 2}, "newer", row.context), {}});
  node.Sync();
  EXPECT_EQ(Mend(Over(0, row)), std::vector<std::uint32_t>{0});
  EXPECT_EQ(ValuesOf(node.Read(key)), std::vector<Bytes>{"newer"});
}

TEST_F(CopyTellerTest, AnAlteredValueIsRepairedThoughItsCopyKnowsMore) {
  node.replica.Apply({key, Written(row, {kB, 1}, "bread"), {}});
  node.Sync();
  crdt::Row right = row;
  right.versions.at(0).value = "cream";
  Restored restored = Over(HashOf(crdt::EncodeRow(node.Read(key))), right);
  restored.mend.cause = AuditCause::kContent;
  restored.mend.replaces = true;
  EXPECT_EQ(Mend(restored), std::vector<std::uint32_t>{0});
  EXPECT_EQ(ValuesOf(node.Read(key)), (std::vector<Bytes>{"bread", "cream"}));
}

}  // namespace
}  // namespace meridian::local
