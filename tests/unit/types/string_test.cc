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

}  // namespace
}  // namespace meridian::types
