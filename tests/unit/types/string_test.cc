#include "types/string.h"

#include <gmock/gmock.h>

namespace meridian::types {
namespace {

TEST(ItemTest, ACounterIsAddedOnlyToANumber) {
  EXPECT_EQ(Item::Of("10", 5)->text(), "15");
  EXPECT_EQ(Item::Of(std::nullopt, 5)->text(), "5");
  EXPECT_EQ(Item::Of("010", 5)->text(), "010");
  EXPECT_EQ(Item::Of("9223372036854775807", 1)->text(), "9223372036854775807");
  EXPECT_FALSE(Item::Of(std::nullopt, std::nullopt));
  EXPECT_TRUE(AddsCounter("10") && AddsCounter(std::nullopt) && !AddsCounter("ten"));
}

TEST(ItemTest, DecimalsAddUpExactly) {
  EXPECT_EQ(Item::Of("10.50", AmountIn("0.1"))->text(), "10.6");
  EXPECT_EQ(Item::Of("5.0e3", AmountIn("-5000.25"))->text(), "-0.25");
  EXPECT_EQ(Item::Of("-1e-17", 0)->text(), "-0.00000000000000001");
  EXPECT_EQ(Sum("1.5", *AmountIn(".5")), 2);
  EXPECT_EQ(Sum("1.5", 1), std::nullopt);
  for (const char* const text : {"", "-", ".", "e5", "1e", "1e+", "1.2.3", "1 ", "0x1", "1e19"})
    EXPECT_FALSE(AmountIn(text)) << text;
}

}  // namespace
}  // namespace meridian::types
