#include "topology/yaml_map.h"

#include <gtest/gtest.h>

namespace meridian::topology {
namespace {

class YamlMapTest : public testing::Test {
 protected:
  YamlMap Open(const std::string& text) {
    return YamlMap({"thing", 1, YAML::Load(text)}, "thing", mistakes_);
  }
  std::string Told() const { return FormatMistakes("f", mistakes_); }

  std::vector<TopologyMistake> mistakes_;
};

TEST_F(YamlMapTest, AValueThatIsThereWinsOverTheDefault) {
  YamlMap map = Open("{size: 3, colour: red}");
  EXPECT_EQ(map.Number("size", {1, 9}, 5), 3U);
  EXPECT_EQ(map.Number("depth", {1, 9}, 5), 5U);
  EXPECT_EQ(map.Choice("colour", {"blue", "red"}, 0), 1U);
  EXPECT_EQ(map.Choice("shade", {"dark", "light"}, 1), 1U);
  map.Finish();
  EXPECT_EQ(Told(), "");
}

TEST_F(YamlMapTest, AChoiceIsReadInAnyCaseAndABooleanInAnySpelling) {
  YamlMap map = Open("{a: True, b: 'TRUE', c: yes, d: On, e: False, f: no, g: OFF, h: Strict}");
  for (const char* key : {"a", "b", "c", "d"}) EXPECT_EQ(map.Choice(key, {"false", "true"}, 0), 1U);
  for (const char* key : {"e", "f", "g"}) EXPECT_EQ(map.Choice(key, {"false", "true"}, 1), 0U);
  EXPECT_EQ(map.Choice("h", {"loose", "strict"}, 0), 1U);
  EXPECT_EQ(Told(), "");
  map.Choice("c", {"loose", "strict"}, 0);
  EXPECT_EQ(Told(), "f:1: thing: \"c\" is \"yes\"; it must be loose or strict\n");
}

TEST_F(YamlMapTest, ASizeIsInBytesUnlessItHasAUnit) {
  for (const char* text : {"1048576", "1048576B", "1024k", "1M", "1Mi", "1mb", "1 MiB"})
    EXPECT_EQ(ParseByteSize(text), 1U << 20) << text;
  for (const char* text : {"", "M", "-1", "1.5M", "1e6", "1iB", "1MBB", "1Mbit", "16777216T"})
    EXPECT_FALSE(ParseByteSize(text)) << text;
  EXPECT_EQ(Open("size: 2K").Size("size", {1, 2047}, 5), 5U);
  EXPECT_EQ(mistakes_.size(), 1U);
}

TEST_F(YamlMapTest, AWrongValueIsToldOnceAndReadAsTheDefault) {
  YamlMap map = Open("size: ten");
  EXPECT_EQ(map.Number("size", {1, 9}, 5), 5U);
  map.Finish();
  EXPECT_EQ(Told(), "f:1: thing: \"size\" is \"ten\"; it must be a whole number from 1 to 9\n");
}

TEST_F(YamlMapTest, WhatIsNoMappingIsToldOnceHoweverManyKeysAreAsked) {
  YamlMap map = Open("[1, 2]");
  map.Number("size", {1, 9});
  map.Name("name");
  map.Entries("parts", true, 10);
  map.Finish();
  EXPECT_EQ(mistakes_.size(), 1U) << Told();
}

TEST_F(YamlMapTest, EntriesKeepTheOrderAndTheLinesOfTheFile) {
  YamlMap map = Open("parts:\n  b: 1\n\n  a: 2\n");
  const std::vector<YamlEntry> parts = map.Entries("parts", true, 10);
  ASSERT_EQ(parts.size(), 2U);
  EXPECT_EQ(parts[0].key, "b");
  EXPECT_EQ(parts[0].line, 2);
  EXPECT_EQ(parts[1].key, "a");
  EXPECT_EQ(parts[1].line, 4);
}

TEST_F(YamlMapTest, MoreEntriesThanAllowedAreCutAndTold) {
  YamlMap map = Open("parts: {a: 1, b: 2, c: 3}");
  EXPECT_EQ(map.Entries("parts", true, 2).size(), 2U);
  EXPECT_EQ(Told(), "f:1: thing: \"parts\" has 3 entries; at most 2 are supported\n");
}

TEST_F(YamlMapTest, SuggestsOnlyWhatIsNear) {
  EXPECT_EQ(Suggestion("htpp", {"id", "http"}), "; did you mean \"http\"?");
  EXPECT_EQ(Suggestion("replica", {"id", "replicas"}), "; did you mean \"replicas\"?");
  EXPECT_EQ(Suggestion("zz", {"id", "http"}), "");
  EXPECT_EQ(Suggestion("anything", {}), "");
}

}  // namespace
}  // namespace meridian::topology
