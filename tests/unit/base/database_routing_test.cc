#include "base/database_routing.h"

#include <gmock/gmock.h>

#include "base/random.h"

namespace meridian {
namespace {

TEST(PrefixMapTest, AKeyBelongsToItsLongestPrefix) {
  Random random(7);
  const auto draw = [&random] {
    Bytes text(random.Below(6), 'a');
    for (char& letter : text) letter = "ab\xff"[random.Below(3)];
    return text;
  };
  for (int round = 0; round < 50; ++round) {
    std::map<Bytes, NamespaceId> owners{{"", {1}}};
    for (std::uint16_t id = 2; id < 20; ++id) owners.try_emplace(draw(), NamespaceId{id});
    const PrefixMap map(owners);
    for (int i = 0; i < 50; ++i) {
      const Bytes key = draw();
      Bytes longest = key;
      while (!owners.contains(longest)) longest.pop_back();
      ASSERT_EQ(map.Find(key), owners.at(longest)) << key;
    }
  }
}

TEST(DatabaseRoutingTest, OnlyMovingKeysAreHeld) {
  const DatabaseRouting routing{.serving = PrefixMap({{"", {1}}, {"a:", {2}}}),
                                .coming = PrefixMap({{"", {1}}, {"a:", {2}}, {"b:", {2}}}),
                                .is_held = true,
                                .names = {{{1}, "app"}, {{2}, "local"}}};
  EXPECT_EQ(routing.WhyNotIn({2}, "a:1"), "");
  EXPECT_EQ(MisroutingIn(routing.WhyNotIn({1}, "a:1")), Misrouting::kElsewhere);
  EXPECT_EQ(MisroutingIn(routing.WhyNotIn({1}, "b:1")), Misrouting::kHeld);
  EXPECT_EQ(MisroutingIn(routing.WhyNotIn({2}, "b:1")), Misrouting::kHeld);
  EXPECT_THAT(routing.WhyNotIn({2}, "x\r\ny"), testing::HasSubstr(R"('x\x0d\ny')"));
}

}  // namespace
}  // namespace meridian
