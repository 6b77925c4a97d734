#include "wan/feed/last_word_store.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class LastWordStoreTest : public ::testing::Test {
 protected:
  // What a gateway that has just started is told.
  std::vector<local::LastWord> ToldToANewOne() {
    LastWordStore after_restart(turn);
    after_restart.Load();
    after_restart.OnOrder(Gateway(kUs), {});
    const auto told = Sent<local::LastWords>(End());
    return told.empty() ? std::vector<local::LastWord>{} : told[0].second.words;
  }
  Output End() {
    Output output = turn.Take();
    disk.Apply(output.writes);
    return output;
  }

  MemoryDisk disk;
  Turn turn{Node(1), disk};
  LastWordStore store{turn};
};

TEST_F(LastWordStoreTest, ANewGatewayIsToldWhatTheOneBeforeItHeard) {
  EXPECT_TRUE(ToldToANewOne().empty());
  store.OnWords({{{kEu, 1000, 3}, {kAp, 2000, 0}}});
  End();
  store.OnWords({{{kEu, 5000, 0}}});
  End();
  EXPECT_EQ(ToldToANewOne(), (std::vector<local::LastWord>{{kEu, 5000, 0}, {kAp, 2000, 0}}));
}

TEST_F(LastWordStoreTest, WhatIsKnownIsNotWrittenAgain) {
  store.OnWords({{{kEu, 1000, 3}}});
  EXPECT_FALSE(End().writes.writes.empty());
  store.OnWords({{{kEu, 1000, 3}}});
  EXPECT_TRUE(End().writes.writes.empty());
}

TEST_F(LastWordStoreTest, AGatewayThatGoesOnIsToldNothing) {
  store.OnWords({{{kEu, 1000, 3}}});
  store.OnOrder(Gateway(kUs), {7, 1, 0});
  EXPECT_TRUE(Sent<local::LastWords>(End()).empty());
}

}  // namespace
}  // namespace meridian::wan
