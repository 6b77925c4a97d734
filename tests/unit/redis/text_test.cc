#include "redis/text.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

TEST(RedisTextTest, ReadsNumbersOnlyAsRedisWritesThem) {
  EXPECT_EQ(IntegerIn("0"), 0);
  EXPECT_EQ(IntegerIn("-12"), -12);
  EXPECT_EQ(IntegerIn("9223372036854775807"), INT64_MAX);
  for (const ByteView text :
       {"", "-", "-0", "012", "+1", " 1", "1 ", "1.0", "9223372036854775808", "x"}) {
    EXPECT_EQ(IntegerIn(text), std::nullopt) << text;
  }
}

TEST(RedisTextTest, MatchesPatternsAsKeysDoes) {
  for (const auto& [pattern, text] :
       std::vector<std::pair<ByteView, ByteView>>{{"*", ""},
                                                  {"user:*", "user:7"},
                                                  {"u?er", "user"},
                                                  {"[a-c]x", "bx"},
                                                  {"[^a]x", "bx"},
                                                  {"\\*", "*"},
                                                  {"*a*b", "xaxbxb"},
                                                  {"a[\\]]", "a]"},
                                                  {"[b-a]", "a"}}) {
    EXPECT_TRUE(Matches(pattern, text)) << pattern << ' ' << text;
  }
  for (const auto& [pattern, text] : std::vector<std::pair<ByteView, ByteView>>{{"", "a"},
                                                                                {"user:*", "use"},
                                                                                {"[a-c]x", "dx"},
                                                                                {"[^a]x", "ax"},
                                                                                {"\\*", "a"},
                                                                                {"a", "ab"},
                                                                                {"*a", "ab"},
                                                                                {"[", ""}}) {
    EXPECT_FALSE(Matches(pattern, text)) << pattern << ' ' << text;
  }
}

TEST(RedisTextTest, MatchesALongTextWithManyStarsAtOnce) {
  const Bytes stars = "a*a*a*a*a*a*a*a*a*a*a*a*a*a*b";
  EXPECT_FALSE(Matches(stars, Bytes(5'000, 'a')));
}

TEST(RedisTextTest, KnowsWhatAllMatchesBeginWith) {
  EXPECT_EQ(PrefixOf("user:*:x"), "user:");
  EXPECT_EQ(PrefixOf("user"), "user");
  EXPECT_EQ(PrefixOf("[ab]"), "");
}

}  // namespace
}  // namespace meridian::redis
