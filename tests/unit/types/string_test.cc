#include "types/string.h"

#include <gmock/gmock.h>

namespace meridian::types {
namespace {

TEST(StringOfTest, ACounterIsAddedOnlyToANumber) {
  EXPECT_EQ(StringOf("10", 5), "15");
  EXPECT_EQ(StringOf(std::nullopt, 5), "5");
  EXPECT_EQ(StringOf("010", 5), "010");
  EXPECT_EQ(StringOf("9223372036854775807", 1), "9223372036854775807");
  EXPECT_EQ(StringOf(std::nullopt, std::nullopt), std::nullopt);
  EXPECT_TRUE(AddsCounter("10") && AddsCounter(std::nullopt) && !AddsCounter("ten"));
}

}  // namespace
}  // namespace meridian::types
