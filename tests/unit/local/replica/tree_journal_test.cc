#include "local/replica/tree_journal.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

TEST(TreeJournalTest, ReplaysAPartitionFromAnEntryOnAndKeepsItsNumbersRising) {
  LocalNode node(1);
  const crdt::PartitionKey partition = node.PartitionOf(kMilk);
  TreeJournal journal(node.turn);
  for (std::uint16_t leaf = 1; leaf <= 3; ++leaf) {
    journal.Add({partition, leaf, {7, 0}});
    journal.Flush();
  }
  node.Sync();
  const auto changes = TreeJournal(node.turn).Replay(partition, 2).value();
  ASSERT_EQ(changes.size(), 2U);
  EXPECT_EQ(changes.front().leaf, 2);

  journal.EraseBelow(journal.open());
  node.Sync();
  TreeJournal again(node.turn);
  EXPECT_EQ(again.open(), 4U);
  EXPECT_EQ(again.EndReplay().size(), 1U);
  EXPECT_FALSE(again.Replay(partition, 4));
}

}  // namespace
}  // namespace meridian::local
