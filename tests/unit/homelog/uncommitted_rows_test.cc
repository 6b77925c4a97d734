#include "homelog/uncommitted_rows.h"

#include <gtest/gtest.h>

namespace meridian::homelog {
namespace {

TEST(UncommittedRowsTest, ARowIsKeptUntilItsLastWriteIsCommitted) {
  UncommittedRows rows(3);
  rows.Note(7, {{{{1}, "a"}, "v"}, {{{1}, "b"}, std::nullopt}});
  rows.Note(8, {{{{1}, "a"}, "w"}});
  EXPECT_EQ(rows.LastWriteOf({1}, "b"), 7U);
  EXPECT_EQ(rows.LastWriteOf({2}, "b"), 3U);
  rows.Forget(7);
  EXPECT_EQ(rows.LastWriteOf({1}, "a"), 8U);
  EXPECT_EQ(rows.LastWriteOf({1}, "b"), 3U);
}

TEST(UncommittedRowsTest, ALargeEntryCountsAsAWriteOfAllRows) {
  UncommittedRows rows;
  rows.Note(5, std::vector<Change>(UncommittedRows::kRowsOfAnEntryMax + 1));
  EXPECT_EQ(rows.LastWriteOf({1}, "other"), 5U);
}

}  // namespace
}  // namespace meridian::homelog
