#include "local/ordered/majorities.h"

#include <gtest/gtest.h>

namespace meridian::local {
namespace {

TEST(MajoritiesTest, NeedsMoreThanHalf) {
  Majorities three(Majorities::Groups{{{1}, {2}, {3}}});
  three.Record({1});
  three.Record({1});
  EXPECT_FALSE(three.IsMet());
  three.Record({3});
  EXPECT_TRUE(three.IsMet());
  Majorities two(Majorities::Groups{{{1}, {2}}});
  two.Record({1});
  EXPECT_FALSE(two.IsMet());
}

TEST(MajoritiesTest, NeedsThatOfEachGroup) {
  Majorities both(Majorities::Groups{{{1}, {2}, {4}}, {{1}, {2}, {3}}});
  both.Record({4});
  both.Record({3});
  both.Record({1});
  EXPECT_TRUE(both.IsMet());
  Majorities again(Majorities::Groups{{{1}, {4}, {5}}, {{1}, {2}, {3}}});
  again.Record({4});
  again.Record({5});
  again.Record({1});
  EXPECT_FALSE(again.IsMet());
  EXPECT_TRUE(again.CanBeMet([](NodeId node) { return node == NodeId{3}; }));
  EXPECT_FALSE(again.CanBeMet([](NodeId) { return false; }));
}

TEST(MajoritiesTest, NobodyMeetsNoGroup) {
  EXPECT_FALSE(Majorities().IsMet());
}

}  // namespace
}  // namespace meridian::local
