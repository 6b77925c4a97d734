#include "base/double_text.h"

#include <gtest/gtest.h>

#include <cmath>

namespace meridian {
namespace {

TEST(DoubleTextTest, ReadsWhatRedisReads) {
  EXPECT_EQ(DoubleIn("+1.5e3"), 1500);
  EXPECT_EQ(DoubleIn("0x10"), 16);
  EXPECT_EQ(DoubleIn("-inf"), -HUGE_VAL);
  for (const char* const text : {"", " 1", "1 ", "nan", "1e999", "1e-999", "one"}) {
    EXPECT_FALSE(DoubleIn(text)) << text;
  }
  EXPECT_FALSE(DoubleIn(ByteView("1\0", 2)));
}

TEST(DoubleTextTest, BothFormsReadBackExactly) {
  EXPECT_EQ(FullText(100000), "100000");
  EXPECT_EQ(FullText(0.1), "0.10000000000000001");
  for (const double number : {0.1, -1.7976931348623157e308, 5e-324, HUGE_VAL}) {
    EXPECT_EQ(DoubleIn(FullText(number)), number);
    EXPECT_EQ(DoubleIn(ShortestText(number)), number);
  }
}

}  // namespace
}  // namespace meridian
