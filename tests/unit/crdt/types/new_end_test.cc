#include "crdt/types/new_end.h"

#include <gtest/gtest.h>

namespace meridian::crdt {
namespace {

constexpr Actor kEast = Actor::Of({1}, {1}, 1);
constexpr Actor kWest = Actor::Of({2}, {1}, 1);

Version EndingAt(std::uint64_t expires_ms) {
  return {{kEast, 1}, {7}, "milk", expires_ms};
}

bool IsTaken(EndRule rule, std::uint64_t before, std::uint64_t after) {
  return NewEnd{after, rule}.Follows(EndingAt(before).expires_ms);
}

TEST(NewEndTest, TheRuleSaysWhetherItIsTaken) {
  for (const std::uint64_t before : {0U, 500U}) EXPECT_TRUE(IsTaken(EndRule::kAlways, before, 900));
  EXPECT_TRUE(IsTaken(EndRule::kIfNone, 0, 900));
  EXPECT_FALSE(IsTaken(EndRule::kIfNone, 500, 900));
  EXPECT_TRUE(IsTaken(EndRule::kIfSome, 500, 0));
  EXPECT_FALSE(IsTaken(EndRule::kIfSome, 0, 900));
}

TEST(NewEndTest, WhatNeverEndsDoesSoLast) {
  EXPECT_TRUE(IsTaken(EndRule::kIfLater, 500, 900));
  EXPECT_TRUE(IsTaken(EndRule::kIfLater, 500, 0));
  EXPECT_FALSE(IsTaken(EndRule::kIfLater, 500, 500));
  EXPECT_FALSE(IsTaken(EndRule::kIfLater, 0, 900));
  EXPECT_TRUE(IsTaken(EndRule::kIfEarlier, 0, 900));
  EXPECT_TRUE(IsTaken(EndRule::kIfEarlier, 900, 500));
  EXPECT_FALSE(IsTaken(EndRule::kIfEarlier, 500, 900));
  EXPECT_TRUE(IsTaken(EndRule::kIfSooner, 900, 500));
  EXPECT_FALSE(IsTaken(EndRule::kIfSooner, 0, 500));
}

TEST(NewEndTest, TheLastWriteIsWhatReadersAreShown) {
  Row row;
  row.context.Add({kEast, 1});
  row.context.Add({kWest, 1});
  row.versions = {{{kEast, 1}, {7}, "milk", 500}, {{kWest, 1}, {3}, "bread", 0}};
  EXPECT_EQ(LastWriteIn(row, 100)->value, "milk");
  EXPECT_EQ(LastWriteIn(row, 500), nullptr) << "an older value does not come back";
  row.versions[0].value.reset();
  EXPECT_EQ(LastWriteIn(row, 100)->value, "bread");
  EXPECT_EQ(LastWriteIn({}, 100), nullptr);
}

// The row after its value was given this end by region West.
Row GivenEnd(const Row& row, std::uint64_t expires_ms) {
  const Version& shown = *LastWriteIn(row, 0);
  Change change{{kWest, 1}, shown.stamp, shown.value, {}, {}, true, expires_ms};
  return Updated(row, std::move(change));
}

TEST(NewEndTest, WhatIsWrittenAtTheSameTimeIsShownAsIfThereWereNoNewEnd) {
  const Row before = Updated({}, {{kEast, 1}, {7}, "milk", {}, {}});
  const Row ending = GivenEnd(before, 900);
  const Row later = Updated(before, {{kEast, 2}, {8}, "bread", {}, {}, true});
  for (const Row& joined : {Join(ending, later), Join(later, ending)}) {
    EXPECT_EQ(LastWriteIn(joined, 100)->value, "bread");
    EXPECT_EQ(LastWriteIn(joined, 100)->expires_ms, 0U);
  }
  // Older, and not seen by West.
  const Row older = Updated({}, {{Actor::Of({3}, {1}, 1), 1}, {5}, "tea", {}, {}});
  EXPECT_EQ(LastWriteIn(Join(ending, older), 100)->value, "milk");
  EXPECT_EQ(Join(ending, before), ending);
}

}  // namespace
}  // namespace meridian::crdt
