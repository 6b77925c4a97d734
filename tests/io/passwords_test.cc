#include "io/security/passwords.h"

#include <gmock/gmock.h>

namespace meridian::io {
namespace {

TEST(PasswordsTest, EachLineIsAPasswordHoweverTheFileWasSaved) {
  for (const char* text :
       {"old one\nné#e", "old one\n\nné#e\n", "\xEF\xBB\xBFold one\r\nné#e\r\n"}) {
    const Result<Passwords> passwords = Passwords::Parse(text);
    ASSERT_TRUE(passwords) << text;
    EXPECT_TRUE(passwords->Contains("old one"));
    EXPECT_TRUE(passwords->Contains("né#e"));
    for (const char* wrong : {"", "old", "old one\r", "Old one", "old one!", text})
      EXPECT_FALSE(passwords->Contains(wrong)) << wrong;
  }
}

TEST(PasswordsTest, WhatLooksLikeACommentIsRefused) {
  for (const char* text :
       {"#production\nhidden", "hidden\n; old", "\xEF\xBB\xBF// new\nhidden", "hidden\n-- old",
        "/* new */\nhidden", "<!-- new -->", "hidden\n\xEF\xBB\xBF#new", " #new", "\t#new"})
    EXPECT_FALSE(Passwords::Parse(text)) << text;
  EXPECT_TRUE(Passwords::Parse("/hid#den;\n--hidden"));
}

TEST(PasswordsTest, MistakesAreRefusedWithoutQuotingThePassword) {
  const std::vector<std::pair<Result<Passwords>, std::string>> cases = {
      {Passwords::Parse("\r\n"), "is empty"},
      {Passwords::Parse("hidden \n"), "with a space"},
      {Passwords::Parse("# Redis\nhidden"), "remove the comments"},
      {Passwords::Parse({"\xFF\xFEh\0i\0", 6}), "UTF-16"},
      {Passwords::Parse(std::string(4097, 'x')), "more than 4096 bytes"},
      {Passwords::Load("hidden"), "file:PATH or env:NAME"},
      {Passwords::Load("env:MERIDIAN_ABSENT"), "MERIDIAN_ABSENT is not set"},
      {Passwords::Load("env:hidden"), "is not set"},
      {Passwords::Load("file:/absent"), "cannot read /absent"}};
  for (const auto& [passwords, complaint] : cases) {
    ASSERT_FALSE(passwords) << complaint;
    EXPECT_THAT(passwords.error().message, ::testing::HasSubstr(complaint));
    EXPECT_THAT(passwords.error().message, ::testing::Not(::testing::HasSubstr("hidden")));
  }
}

}  // namespace
}  // namespace meridian::io
