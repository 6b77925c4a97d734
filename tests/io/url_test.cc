#include <gmock/gmock.h>

#include "io/redis/redis_url.h"
#include "io/url/url_decoding.h"
#include "io/url/url_encoding.h"

namespace meridian::io {
namespace {

TEST(UrlTest, EveryByteComesBack) {
  Bytes bytes;
  for (int i = 0; i < 256; ++i) bytes.push_back(static_cast<char>(i));
  EXPECT_EQ(*PercentDecode(PercentEncoded(bytes)), bytes);
  EXPECT_EQ(PercentEncoded("aZ9-._~ /+\xff"), "aZ9-._~%20%2F%2B%FF");
  EXPECT_EQ(PercentEncoded(ByteView("abc").substr(0, 0)), "");
  EXPECT_EQ(*PercentDecode("../a+b%2f{c}"), "../a+b/{c}");
}

TEST(UrlTest, AStrayPercentSignIsRefusedEverywhere) {
  for (const std::string text : {"50%", "%4", "%zz", "%-1", "%+1"}) {
    EXPECT_FALSE(PercentDecode(text)) << text;
    EXPECT_FALSE(ParseQuery("a=" + text)) << text;
    const auto url = redis::ParseRedisUrl("redis://:hidden" + text + "@host");
    ASSERT_FALSE(url) << text;
    EXPECT_THAT(url.error().message, testing::HasSubstr("%25"));
    EXPECT_THAT(url.error().message, testing::Not(testing::HasSubstr("hidden")));
  }
}

TEST(UrlTest, AQueryIsSplitBeforeItIsDecoded) {
  EXPECT_EQ(*ParseQuery("R=2&&%61=x%26y=z+&all"),
            (QueryParameters{{"R", "2"}, {"a", "x&y=z+"}, {"all", ""}}));
  EXPECT_EQ(*ParseNamed("b=1&", {"a", "b"}), (Named{{"b", "1"}}));
  EXPECT_FALSE(ParseNamed("c=1", {"a", "b"}));
  EXPECT_FALSE(ParseNamed("a=1&a=1", {"a", "b"}));
}

TEST(UrlTest, ARedisUrlTakesAPasswordAsItIsPasted) {
  const std::pair<const char*, const char*> cases[] = {
      {"rediss://reader:se%2Fcret@cache.example:6380/2",
       "rediss://cache.example:6380|reader|se/cret|2"},
      {"redis://:a/b+c=@ #?:@my_host/", "redis://my_host:6379||a/b+c=@ #?:|"},
      {"redis://word@[::1]", "redis://[::1]:6379||word|"},
      {"redis://[fe80::1%eth0]:1", "redis://[fe80::1%eth0]:1|||"},
      {"redis://10.0.0.7:7/0", "redis://10.0.0.7:7|||0"}};
  for (const auto& [text, parts] : cases) {
    const auto url = redis::ParseRedisUrl(text);
    ASSERT_TRUE(url) << text;
    EXPECT_EQ(ToString(*url) + '|' + url->user + '|' + url->password + '|' +
                  (url->database ? std::to_string(*url->database) : ""),
              parts);
  }
  for (const char* text :
       {"http://h", "h:1", "redis://", "redis:///2", "redis://a@/2", "redis://h:0",
        "redis://h:65536", "redis://h:x", "redis://::1", "redis://h/x", "redis://h/1/../2",
        "redis://h/1?db=2", "redis://h?db=2", "redis://h/1#2"}) {
    EXPECT_FALSE(redis::ParseRedisUrl(text)) << text;
  }
}

}  // namespace
}  // namespace meridian::io
