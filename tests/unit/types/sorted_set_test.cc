#include "types/sorted_set.h"

#include <gtest/gtest.h>

#include <cmath>

#include "support/typed_rows.h"

namespace meridian::types {
namespace {

// Each row is named by its owner. That of the register is empty.
std::optional<double> ScoreOfRows(const std::vector<std::pair<Bytes, crdt::Row>>& rows) {
  Score score;
  for (const auto& [owner, row] : rows) {
    const Bytes element = crdt::ElementOfName(Kind::kSortedSet, "ada") + owner;
    score.Add({}, crdt::ParseElement(element).value(), element, row);
  }
  return score.Value();
}

crdt::Row ScoreCell(double amount) {
  return CellAt(100, AmountOfScore(amount));
}

TEST(SortedSetTest, RowsInAnyOrderGiveTheSameDouble) {
  std::vector<std::pair<Bytes, crdt::Row>> rows = {{"", RowAt(100, "1")},
                                                   {"r1.1", ScoreCell(0.1)},
                                                   {"r1.2", ScoreCell(1e17)},
                                                   {"r1.3", ScoreCell(-1e17)}};
  EXPECT_EQ(ScoreOfRows(rows), 1 + ((0.1 + 1e17) - 1e17));
  std::ranges::reverse(rows);
  EXPECT_EQ(ScoreOfRows(rows), 1);
  EXPECT_FALSE(ScoreOfRows({}));
}

TEST(SortedSetTest, FoldingTheOldestCellsKeepsTheScore) {
  const crdt::Amount sum = AddAmounts(Kind::kSortedSet, AmountOfScore(0.1), AmountOfScore(0.2));
  const crdt::Fold fold{.closed = 3, .complete = 3, .folded = 3, .sum = sum, .last_ms = 100};
  std::vector<std::pair<Bytes, crdt::Row>> rows = {
      {"r1.1", ScoreCell(0.1)}, {"r2.1", ScoreCell(0.2)}, {"r3.1", ScoreCell(0.3)}};
  const std::optional<double> before = ScoreOfRows(rows);
  rows.emplace_back(crdt::kFoldOwner, RowAt(100, Encode(fold)));
  EXPECT_EQ(ScoreOfRows(rows), before);
}

TEST(SortedSetTest, ConcurrentScoresApplyInTheOrderOfTheirStamps) {
  const auto score_of = [](const std::vector<Bytes>& stored) {
    crdt::Row row;
    for (const Bytes& one : stored)
      row.versions.insert(row.versions.begin(), {{}, {row.versions.size() + 1}, one});
    return ScoreOfRows({{"", row}});
  };
  EXPECT_EQ(score_of({">900", ">5"}), 900);
  EXPECT_EQ(score_of({"<-inf", "<5"}), -HUGE_VAL);
  EXPECT_EQ(score_of({"900", ">5"}), 900);
  EXPECT_EQ(score_of({">900", "5"}), 5);
  EXPECT_EQ(score_of({">900", "5", ">7"}), 7);
}

TEST(SortedSetTest, IncrementsThatOverflowNeverMakeNaN) {
  EXPECT_EQ(
      ScoreOfRows(
          {{"", RowAt(100, "inf")}, {"r1.1", ScoreCell(-1e308)}, {"r1.2", ScoreCell(-1e308)}}),
      HUGE_VAL);
}

}  // namespace
}  // namespace meridian::types
