#include "crdt/interval_list.h"

#include <gtest/gtest.h>

#include <bitset>
#include <stdexcept>

#include "base/random.h"

namespace meridian::crdt {
namespace {

using Intervals = std::vector<Interval>;
using Bits = std::bitset<32>;

IntervalList ListOf(const Intervals& intervals) {
  IntervalList list;
  for (const Interval& interval : intervals) list.Add(interval);
  return list;
}

Intervals RunsOf(const Bits& bits) {
  Intervals runs;
  for (std::uint64_t bit = 1; bit < bits.size(); ++bit) {
    if (bits[bit] && !bits[bit - 1]) runs.push_back({bit, bit});
    if (bits[bit]) runs.back().last = bit;
  }
  return runs;
}

bool IsInline(const IntervalList& list) {
  return static_cast<const void*>(list.data()) == &list;
}

TEST(IntervalListTest, AgreesWithABitmapAndAllocatesOnlyForSeveralIntervals) {
  Random random(1);
  for (int run = 0; run < 500; ++run) {
    IntervalList list;
    Bits bits;
    for (int step = 0; step < 20; ++step) {
      const std::uint64_t first = 1 + random.Below(24);
      const std::uint64_t last = first + random.Below(6);
      list.Add({first, last});
      for (std::uint64_t bit = first; bit <= last; ++bit) bits.set(bit);
      ASSERT_EQ(list, RunsOf(bits));
      ASSERT_EQ(IsInline(list), list.size() == 1);
    }
  }
}

TEST(IntervalListTest, ListsOfEverySizeAreComparedAndCopiedByValue) {
  const std::vector<Intervals> all{{}, {{1, 2}}, {{1, 3}}, {{1, 2}, {5, 6}}, {{1, 2}, {5, 7}}};
  for (const Intervals& left : all) {
    for (const Intervals& right : all) {
      IntervalList target = ListOf(left);
      IntervalList source = ListOf(right);
      EXPECT_EQ(target == source, left == right);
      target = source;
      source.Add({20, 21});
      EXPECT_EQ(target, right);
      EXPECT_EQ(target.empty(), right.empty());
    }
  }
}

TEST(IntervalListTest, ServesProgramsThatExpectAVector) {
  const IntervalList list = ListOf({{5, 6}, {1, 2}});
  const Intervals& vector = list;
  EXPECT_EQ(vector, (Intervals{{1, 2}, {5, 6}}));
  EXPECT_EQ(Intervals(list.cbegin(), list.cend()), vector);
  EXPECT_EQ(Intervals(list.rbegin(), list.rend()), (Intervals{list.back(), list.front()}));
  EXPECT_EQ(list.at(1), list[1]);
  EXPECT_THROW(list.at(2), std::out_of_range);
}

}  // namespace
}  // namespace meridian::crdt
