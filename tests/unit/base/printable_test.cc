#include "base/printable.h"

#include <gtest/gtest.h>

namespace meridian {
namespace {

TEST(PrintableTest, TextIsUnchanged) {
  const std::string text = "Zürich\u00a0東京 😀 C:\\new";
  EXPECT_EQ(Printable(text), text);
}

TEST(PrintableTest, ControlCharactersAreEscaped) {
  EXPECT_EQ(Printable(ByteView("\0\t\r\n\033\177", 6)), R"(\x00\t\x0d\n\x1b\x7f)");
  EXPECT_EQ(Printable("\u009b\u2028"), R"(\xc2\x9b\xe2\x80\xa8)");
}

TEST(PrintableTest, InvalidUtf8IsEscapedWithoutTheTextAfterIt) {
  EXPECT_EQ(Printable("\x9b \xe2\x82z \xc0\x9b \xc3"), R"(\x9b \xe2\x82z \xc0\x9b \xc3)");
}

TEST(PrintableTest, ADocumentKeepsItsLayoutAndStaysJson) {
  EXPECT_EQ(Printable("[\r\n\t\"\177\u009b\"]\n", TextLayout::kDocument),
            "[\r\n\t\"\\u007f\\u009b\"]\n");
  EXPECT_EQ(Printable("\r\033\xff", TextLayout::kDocument), R"(\x0d\x1b\xff)");
}

}  // namespace
}  // namespace meridian
