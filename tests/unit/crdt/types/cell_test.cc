#include "crdt/types/cell.h"

#include <gtest/gtest.h>

#include <limits>

namespace meridian::crdt {
namespace {

constexpr std::int64_t kLowest = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kHighest = std::numeric_limits<std::int64_t>::max();

TEST(CellTest, OfEachHalfTheLatestCounts) {
  Cell cell{4, 13, 0, 0};      // the owner went on
  cell.Merge({3, 12, 3, 12});  // beside a delete
  EXPECT_EQ(cell, (Cell{4, 13, 3, 12}));
  EXPECT_EQ(cell.Value(), 1);
  EXPECT_TRUE(cell.IsLive());
}

TEST(CellTest, WhatWasDeletedIsWorthNothing) {
  const Cell cell{3, 12, 3, 12};
  EXPECT_EQ(cell.Value(), 0);
  EXPECT_FALSE(cell.IsLive());
  EXPECT_TRUE((Cell{2, 0, 0, 0}).IsLive()) << "it was counted up and down";
}

TEST(CellTest, AnEarlierStateTakesNothingBackThoughItIsWorthMore) {
  Cell cell{5, -7, 0, 0};
  cell.Merge({4, 100, 0, 0});
  EXPECT_EQ(cell.Value(), -7);
}

TEST(CellTest, ACounterStaysAtTheEndOfItsRange) {
  EXPECT_EQ(Plus(kHighest, 1).amount, kHighest);
  EXPECT_EQ(Plus(kLowest, -1).amount, kLowest);
  EXPECT_EQ(Plus(kHighest, kLowest).amount, -1);
  EXPECT_EQ((Cell{2, kHighest, 1, -1}).Value(), kHighest);
  EXPECT_EQ((Cell{2, kLowest, 1, 1}).Value(), kLowest);
}

TEST(CellTest, SurvivesItsEncodingAndNothingElseIsOne) {
  const Cell cell{3, -12, 1, kHighest};
  EXPECT_EQ(DecodeCell(EncodeCell(cell)).value(), cell);
  EXPECT_FALSE(DecodeCell(EncodeCell(cell) + '\0'));
  EXPECT_FALSE(DecodeCell(""));
}

}  // namespace
}  // namespace meridian::crdt
