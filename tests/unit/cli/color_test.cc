#include "cli/color.h"

#include <gtest/gtest.h>

#include "cli/text.h"

namespace meridian::cli {
namespace {

TEST(ColorTest, ItTakesNoRoomAndIsGoneFromPlainText) {
  const std::string text = "us-east-2 " + Wrong("down") + " ü";
  EXPECT_EQ(WidthOf(text), 16U);
  EXPECT_EQ(Plain(text), "us-east-2 down ü");
  EXPECT_EQ(Plain("\033[2J stays"), "\033[2J stays");
}

TEST(ColorTest, AClippedLineEndsItsColour) {
  EXPECT_EQ(Clipped("is " + Wrong("down") + " now", 5), "is " + Wrong("do"));
  EXPECT_EQ(Clipped("über", 2), "üb");
  EXPECT_EQ(Clipped("whole", 5), "whole");
}

TEST(ColorTest, ATableIsAsWideWithItAsWithout) {
  const auto table = [](const std::string& state) {
    return Table({"name", "state", "pid"}).Add({"a", state, "1"}).Add({"b", "up", "22"}).Text();
  };
  EXPECT_EQ(Plain(table(Wrong("down"))), table("down"));
}

TEST(ColorTest, ATableEscapesAllButItsColor) {
  EXPECT_EQ(Table({"a"}).Add({Wrong("x") + "\n\033[31m"}).Text(),
            "a\n" + Wrong("x") + "\\n\\x1b[31m\n");
}

TEST(ColorTest, WhoAsksForItHasItAndWhoAsksForNoneHasNone) {
  EXPECT_TRUE(IsColored(Color::kAlways));
  EXPECT_FALSE(IsColored(Color::kNever));
}

}  // namespace
}  // namespace meridian::cli
