#include "wan/audit/page_copies.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

const local::LeafPage kPage{{{kEverywhere, {0}}, 5}, {}};

local::RowPrint PrintOfKey(const Bytes& key, std::uint64_t content, bool live = true) {
  return {key, {content}, true, {}, {{{kA, 1}, {content}, live}}};
}

local::CopyTold Listing(std::vector<local::RowPrint> rows, const Bytes& to = {}) {
  local::CopyTold told;
  told.pages = {{kPage, to, false, std::move(rows)}};
  return told;
}

std::vector<Bytes> KeysOf(const PageCopies& page) {
  std::vector<Bytes> keys;
  for (const RowCopies& row : page.rows) keys.push_back(row.prints[0].storage_key);
  return keys;
}

TEST(PageCopiesTest, EqualCopiesAreToldOnce) {
  const NodeAnswers answers{{{1}, Listing({PrintOfKey("a", 7), PrintOfKey("b", 8)})},
                            {{2}, Listing({PrintOfKey("a", 7)})},
                            {{3}, Listing({PrintOfKey("a", 9)})}};
  const PageCopies page = CopiesOf(kPage, {}, answers).value();
  EXPECT_EQ(page.nodes, (std::vector<NodeId>{{1}, {2}, {3}}));
  ASSERT_EQ(KeysOf(page), (std::vector<Bytes>{"a", "b"}));
  EXPECT_EQ(page.rows[0].prints.size(), 2U);
  EXPECT_EQ(page.rows[0].of, (std::vector<std::uint8_t>{1, 1, 2}));
  EXPECT_EQ(page.rows[1].of, (std::vector<std::uint8_t>{1, 0, 0}));
  EXPECT_EQ(CopyAt(page.rows[1], 2), nullptr);
}

TEST(PageCopiesTest, APageEndsWhereTheFirstOfAllEnds) {
  const NodeAnswers answers{{{1}, Listing({PrintOfKey("a", 7), PrintOfKey("b", 8)})},
                            {{2}, Listing({PrintOfKey("a", 7)}, "b")}};
  EXPECT_EQ(KeysOf(*CopiesOf(kPage, "c", answers)), std::vector<Bytes>{"a"});
  EXPECT_EQ(CopiesOf(kPage, "c", answers)->to, "b");
  EXPECT_FALSE(CopiesOf({{{kEverywhere, {0}}, 6}, {}}, {}, answers));
}

TEST(PageCopiesTest, OnlyRowsThatDifferAreLeft) {
  const auto page_of = [](std::vector<local::RowPrint> rows) {
    return CopiesOf(kPage, {}, {{{1}, Listing(std::move(rows))}}).value();
  };
  const auto marks = MarksOf(page_of({PrintOfKey("same", 1), PrintOfKey("altered", 2),
                                      PrintOfKey("deleted", 3), PrintOfKey("lost", 4)}),
                             {1});
  ASSERT_EQ(marks.size(), 4U);
  PageCopies mine =
      page_of({PrintOfKey("altered", 20), PrintOfKey("deleted", 30, false),
               PrintOfKey("gone", 5, false), PrintOfKey("new", 6), PrintOfKey("same", 1)});
  KeepDiffering(marks, {1}, mine);
  EXPECT_EQ(KeysOf(mine), (std::vector<Bytes>{"altered", "deleted", "new"}));
  EXPECT_EQ(mine.unmatched.size(), 3U);
}

TEST(PageCopiesTest, ARowWithoutALiveVersionHasNoMark) {
  EXPECT_EQ(MarkOf(PrintOfKey("a", 7, false)), 0U);
  EXPECT_NE(MarkOf(PrintOfKey("a", 7)), MarkOf(PrintOfKey("b", 7)));
}

}  // namespace
}  // namespace meridian::wan
