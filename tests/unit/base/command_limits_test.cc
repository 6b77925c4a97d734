#include "base/command_limits.h"

#include <gmock/gmock.h>

namespace meridian {
namespace {

using testing::HasSubstr;

TEST(CommandLimitsTest, TheyGrowWithTheBudgetFromThoseOfRelease04) {
  const auto at = [](std::uint64_t mebibytes) {
    return CommandLimits{.growth = CommandLimits::GrowthAt(mebibytes << 20)};
  };
  EXPECT_EQ(at(128).word_bytes(), 8U << 20);
  EXPECT_EQ(at(256).home_written_rows(), 20'000U);
  EXPECT_GT(at(1024).home_reply_bytes(true), 24U << 20);
  EXPECT_GT(at(1024).home_written_rows(), 100'000U);
  EXPECT_GT(at(1024).words(), 1'000'000U);
  EXPECT_EQ(at(1 << 20).growth, at(1024).growth);
  EXPECT_EQ(CommandLimits::GrowthForValue(4 << 20), 0U);
  EXPECT_EQ(BudgetTextFor(CommandLimits::GrowthForValue(kLargestValueBytes)), "640M");
}

// It has the rows and the receipt twice, and a frame for each row.
TEST(CommandLimitsTest, TheVoteOnTheLargestTransactionFitsIntoAMessage) {
  const std::size_t entry =
      kLargestLimits.home_written_bytes() + kLargestLimits.home_reply_bytes(true);
  EXPECT_LT(2 * entry + 150 * kLargestLimits.home_written_rows(),
            kLargestMessageBytes - (12U << 20));
}

TEST(CommandLimitsTest, ARefusalIsMarkedOnceAndNamesOnlyWhatWouldHelp) {
  EXPECT_FALSE(IsOverLimit("ERR syntax error"));
  EXPECT_EQ(OverLimit(kLargestLimits.Exceeded("too much")), "too much (over a limit)");
  EXPECT_THAT(CommandLimits().Exceeded(""), HasSubstr("--memory"));
  EXPECT_THAT(ValueTooLarge(9, 8), HasSubstr("limits.value_bytes"));
  EXPECT_THAT(KeyTooLarge(1 << 20, kLargestKeyBytes), testing::Not(HasSubstr("raise")));
}

}  // namespace
}  // namespace meridian
