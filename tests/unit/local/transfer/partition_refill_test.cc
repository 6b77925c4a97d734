#include "local/transfer/partition_refill.h"

#include <gtest/gtest.h>

#include "support/below_floor.h"

namespace meridian::local {
namespace {

class PartitionRefillTest : public BelowFloorFixture {
 protected:
  PartitionRefillTest() { pages.Start(stale.replica.actor()); }
  void Tell() { refill.OnTrimmed(At(0), NodeOf(2), {0, {{key, collected}}, NodeOf(2)}); }
  std::vector<Sent<FillRequest>> Asked() { return SentOf<FillRequest>(stale.Sync()); }

  PageScheduler pages{stale.turn, stale.replica};
  PartitionRefill refill{stale.turn, stale.replica, pages};
};

TEST_F(PartitionRefillTest, TrimmedDotsAreBelievedOnlyAfterThePages) {
  Tell();
  for (auto asked = Asked(); !asked.empty(); asked = Asked()) {
    EXPECT_FALSE(stale.Seen(keys[0]).Covers(collected));
    FillRows answer = AnswerTo(asked[0].message);
    ASSERT_TRUE(pages.OnRows(At(0), NodeOf(2), NodeOf(2), answer));
    EXPECT_FALSE(pages.OnRows(At(0), NodeOf(2), NodeOf(2), answer)) << "the same again";
  }
  EXPECT_TRUE(stale.Read(keys[0]).versions.empty());
  Tell();
  EXPECT_TRUE(Asked().empty());
}

TEST_F(PartitionRefillTest, ANodeOfAnotherRegionIsAskedThroughTheGatewayThatTold) {
  const ProcessId gateway{{1}, Role::kGateway, 1};
  refill.OnTrimmed(At(0), gateway, {0, {{key, collected}}, NodeProcess({2}, {3})});
  const auto asked = SentOf<FillElsewhere>(stale.End()).at(0);
  EXPECT_EQ(asked.to, gateway);
  EXPECT_EQ(asked.message.peer, NodeProcess({2}, {3}));
}

TEST_F(PartitionRefillTest, ASilentSourceIsGivenUpInTheEnd) {
  Tell();
  for (int second = 1; second < 200; ++second) refill.Tick(At(second * 1000));
  EXPECT_EQ(Asked().size(), 10U);
  EXPECT_EQ(refill.NextDeadline(), kNever);
}

TEST_F(PartitionRefillTest, WhatIsBeingFilledAnywayIsLeftAlone) {
  stale.replica.log().MarkIncomplete(key);
  Tell();
  EXPECT_TRUE(Asked().empty());
}

}  // namespace
}  // namespace meridian::local
