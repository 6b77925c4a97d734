#include "types/counter_tally.h"

#include <gtest/gtest.h>

namespace meridian::types {
namespace {

class CounterTallyTest : public testing::Test {
 protected:
  static Bytes CellNamed(const Bytes& owner) { return crdt::CounterElement() + owner; }
  static crdt::Row RowWith(Bytes value, std::uint64_t deadline_ms = 0) {
    const crdt::Dot dot{Actor::Of({1}, {1}, 1), 1};
    const crdt::Stamp stamp{1 << 16};
    return {{}, {{dot, stamp, std::move(value), 0, {stamp, deadline_ms}}}};
  }
  static crdt::Row CellWith(std::int64_t amount, std::uint64_t deadline_ms = 0) {
    return RowWith(crdt::EncodeCell({1, amount, 0, 0}), deadline_ms);
  }

  CounterTally tally_{{crdt::Policy::kLww, 1}, Kind::kCounter};
};

TEST_F(CounterTallyTest, ASumNearTheEndOfItsRangeIsNotKnown) {
  tally_.Add(CellNamed("i0.a"), CellWith(INT64_MAX));
  EXPECT_EQ(tally_.Value(), INT64_MAX);
  EXPECT_TRUE(tally_.HasValue());
  tally_.Add(CellNamed("i0.b"), CellWith(1));
  EXPECT_FALSE(tally_.HasValue());
}

TEST_F(CounterTallyTest, AFoldStandsForItsCellsAndItsChangeIsNotFollowed) {
  const crdt::Row fold = RowWith(Encode(crdt::Fold{9, 9, 9, 100, 1}));
  tally_.Add(CellNamed("F"), fold);
  tally_.Add(CellNamed("i5.folded"), CellWith(100));
  tally_.Add(CellNamed("i50.open"), CellWith(-3));
  EXPECT_EQ(tally_.Value(), 97);
  EXPECT_TRUE(tally_.IsFolded(CellNamed("i5.folded")));
  EXPECT_FALSE(tally_.IsFolded(CellNamed("i50.open")));
  EXPECT_FALSE(tally_.Replace(CellNamed("F"), fold, fold));
}

TEST_F(CounterTallyTest, ItFollowsTheExpiryOfAllCellsButNotOfSome) {
  tally_.Add(CellNamed("i0.a"), CellWith(1, 10));
  tally_.Add(CellNamed("i0.b"), CellWith(2, 20));
  EXPECT_FALSE(tally_.AdvanceTo(15));
  ASSERT_TRUE(tally_.AdvanceTo(20));
  EXPECT_EQ(tally_.Value(), std::nullopt);
  ASSERT_TRUE(tally_.Replace(CellNamed("i0.c"), {}, CellWith(4)));
  EXPECT_EQ(tally_.Value(), 4);
}

}  // namespace
}  // namespace meridian::types
