#include "node/home_backups/row_journals.h"

#include <gmock/gmock.h>

namespace meridian::node {
namespace {

TEST(RowJournalTest, ARowIsListedOnceAtItsLastChange) {
  RowJournal journal(1);
  journal.Note("a");
  journal.Note("b");
  const std::uint64_t read = journal.last();
  for (int i = 0; i < 100'000; ++i) journal.Note("a");
  EXPECT_TRUE(journal.HasAllAfter(0));
  EXPECT_EQ(journal.changes().size(), 2U);
  EXPECT_EQ(journal.changes().upper_bound(read)->second, "a");
}

TEST(RowJournalTest, ItForgetsTheOldestRowsAndSaysSo) {
  RowJournal journal(1);
  const Bytes padding(1000, 'k');
  std::uint64_t last_but_one = 0;
  for (std::size_t i = 0; i < RowJournal::kBytesMax / padding.size(); ++i) {
    last_but_one = journal.last();
    journal.Note(padding + std::to_string(i));
  }
  EXPECT_LT(journal.changes().size() * padding.size(), RowJournal::kBytesMax);
  EXPECT_FALSE(journal.HasAllAfter(0));
  EXPECT_TRUE(journal.HasAllAfter(last_but_one));
}

}  // namespace
}  // namespace meridian::node
