#include "local/ordered/receipts.h"

#include <gtest/gtest.h>

namespace meridian::local {
namespace {

using namespace std::chrono_literals;

constexpr CommandId kOneCommand{{2}, 7};
constexpr CommandId kOtherCommand{{1}, 9};

TEST(KeptReceiptsTest, AreFoundByTheirCommands) {
  Receipts receipts;
  receipts.Add(Instant(1s), {kOneCommand, 5000}, "one");
  receipts.Add(Instant(1s), {kOtherCommand, 5000}, "two");
  ASSERT_NE(receipts.Find(kOneCommand), nullptr);
  EXPECT_EQ(*receipts.Find(kOneCommand), "one");
  EXPECT_EQ(receipts.Find({{2}, 9}), nullptr);
}

TEST(KeptReceiptsTest, OutlastTheTimeForTriesOnANodeWithAnotherClock) {
  Receipts first;
  first.Add(Instant(100s), {kOneCommand, 5000}, "one");
  Receipts second;
  second.TakeOver(Instant(3s), first.ForVote(Instant(102s)));
  EXPECT_EQ(second.ForVote(Instant(6s)).size(), 1U);
  EXPECT_TRUE(second.ForVote(Instant(8s)).empty());
  EXPECT_EQ(second.Find(kOneCommand), nullptr);
}

TEST(KeptReceiptsTest, OneThatIsAcknowledgedIsInNoFurtherVote) {
  Receipts receipts;
  receipts.Add(Instant(1s), {kOneCommand, 5000}, "one");
  receipts.Add(Instant(1s), {kOtherCommand, 5000}, "two");
  receipts.Erase(kOneCommand);
  const std::vector<Receipt> kept = receipts.ForVote(Instant(1s));
  ASSERT_EQ(kept.size(), 1U);
  EXPECT_EQ(kept[0].command, kOtherCommand);
}

}  // namespace
}  // namespace meridian::local
