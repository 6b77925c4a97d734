#include "wan/shipping/log_ages.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

constexpr crdt::PartitionKey kFirst{kEverywhere, {0}};
constexpr crdt::PartitionKey kSecond{kEverywhere, {1}};

TEST(LogAgesTest, WhatNobodyHasReadIsAsOldAsItsWait) {
  LogAges ages;
  EXPECT_FALSE(ages.Oldest());
  ages.Update(At(5s).wall, kFirst, Seen(kA, 1, 9));
  ages.Update(At(8s).wall, kFirst, Seen(kA, 1, 12));
  ages.Update(At(8s).wall, kSecond, Seen(kA, 1, 2));
  EXPECT_EQ(ages.Oldest(), At(5s).wall);
  ages.Update(At(9s).wall, kFirst, {});
  EXPECT_EQ(ages.Oldest(), At(8s).wall);
}

TEST(LogAgesTest, WhatIsReadSaysHowOldTheRestIsAtMost) {
  LogAges ages;
  ages.Update(At(60s).wall, kFirst, Seen(kA, 1, 100));
  ages.OnRead(kFirst, {kA, 1}, At(10s).wall);
  ages.OnRead(kFirst, {kA, 40}, At(20s).wall);
  ages.Update(At(61s).wall, kFirst, Seen(kA, 41, 100));
  EXPECT_EQ(ages.Oldest(), At(20s).wall);
  ages.OnRead(kFirst, {kA, 90}, At(50s).wall);
  ages.Update(At(62s).wall, kFirst, Seen(kA, 91, 100));
  EXPECT_EQ(ages.Oldest(), At(50s).wall);
}

TEST(LogAgesTest, AHoleThatNobodyCanReadKeepsItsAge) {
  LogAges ages;
  ages.Update(At(5s).wall, kFirst, Seen(kA, 1, 100));
  ages.OnRead(kFirst, {kA, 100}, At(50s).wall);
  ages.Update(At(60s).wall, kFirst, Seen(kA, 7, 7));
  EXPECT_EQ(ages.Oldest(), At(5s).wall);
}

}  // namespace
}  // namespace meridian::wan
