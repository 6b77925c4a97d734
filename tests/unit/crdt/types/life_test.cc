#include <gmock/gmock.h>

#include "crdt/types/counter.h"
#include "crdt/types/life.h"

namespace meridian::crdt {
namespace {

Row RowOf(const std::vector<Bytes>& values, std::uint64_t stamp_ms = 100) {
  Row row;
  for (const Bytes& value : values) row.versions.push_back({{}, {stamp_ms << 16}, value});
  return row;
}

TEST(LifeTest, AnEndHidesNothingFromAClockThatHasNotPassedIt) {
  const Life life{{200}, 900};
  EXPECT_EQ(life.HorizonAt(199), 0U);
  EXPECT_EQ(life.HorizonAt(200), 200U);
  EXPECT_EQ(life.HorizonAt(900), 900U);
  EXPECT_TRUE(WithoutEnded(RowOf({"milk"}, 199), 200).versions.empty());
  EXPECT_FALSE(WithoutEnded(RowOf({"milk"}, 200), 200).versions.empty());
}

TEST(LifeTest, OfConcurrentEndsTheLongestWins) {
  EXPECT_EQ(LifeOf(RowOf({Encode(Life{{}, 300}), Encode(Life{{}, 0})})).ends_ms, 0U);
  const Life prolonged = LifeOf(RowOf({Encode(Life{{200}, 300}), Encode(Life{{}, 800})}));
  EXPECT_EQ(prolonged.HorizonAt(799), 0U);
}

TEST(LifeTest, ACellBeginsAnewAndStillKnowsWhatItHad) {
  const Row after = RowOf({EncodeCell({4, 13, 0, 0, {3, 12, 200}})}, 250);
  EXPECT_EQ(CellOf(after, 200).Value(), 1);
  EXPECT_EQ(CellOf(after, 0).Value(), 13) << "the end was put off elsewhere";
}

TEST(LifeTest, WhatBothSidesSawEndStaysEnded) {
  EXPECT_EQ(LifeOf(RowOf({Encode(Life{{}, 61}), Encode(Life{{60, 120, 180}, 240})})).HorizonAt(200),
            180U);
}

}  // namespace
}  // namespace meridian::crdt
