#include "node/hot_keys.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace meridian::node {
namespace {

using std::chrono::seconds;

crdt::RowKey KeyNamed(const std::string& name) {
  return {{1}, {1}, name, {}};
}

// `times` reads a second, evenly, from `from` to `to`; every other one of `hot`, the rest all
// different.
void Ask(HotKeys& keys, seconds from, seconds to, int times, const std::string& hot) {
  for (auto second = from; second < to; ++second) {
    for (int i = 0; i < times; ++i) {
      const Instant now(second + std::chrono::microseconds(1'000'000LL * i / times));
      const std::string other = std::to_string(second.count()) + '/' + std::to_string(i);
      keys.Count(now, HotKeys::Use::kRead, KeyNamed(i % 2 == 0 ? hot : other));
    }
  }
}

TEST(HotKeysTest, AFewRequestsAreCountedExactly) {
  HotKeys keys;
  for (int i = 0; i < 20; ++i)
    keys.Count(Instant(seconds(100)), HotKeys::Use::kWrite, KeyNamed("a"));
  keys.Count(Instant(seconds(100)), HotKeys::Use::kWrite, KeyNamed("b"));
  const auto hottest = keys.Hottest(Instant(seconds(110)), HotKeys::Use::kWrite);
  ASSERT_EQ(hottest.size(), 2U);
  EXPECT_EQ(hottest[0].key, "a");
  EXPECT_DOUBLE_EQ(hottest[0].per_second, 2);
  EXPECT_TRUE(keys.Hottest(Instant(seconds(110)), HotKeys::Use::kRead).empty())
      << "nobody has read";
}

TEST(HotKeysTest, FindsTheHotKeyAmongManyAndHowHotItIs) {
  HotKeys keys;
  Ask(keys, seconds(100), seconds(115), 20'000, "hot");
  const auto hottest = keys.Hottest(Instant(seconds(115)), HotKeys::Use::kRead);
  ASSERT_EQ(hottest.size(), 1U) << "those that are asked for once do not stand out";
  EXPECT_EQ(hottest[0].key, "hot");
  EXPECT_NEAR(hottest[0].per_second, 10'000, 1'000);
}

TEST(HotKeysTest, ForgetsWhatWasHot) {
  HotKeys keys;
  Ask(keys, seconds(100), seconds(110), 1'000, "before");
  EXPECT_TRUE(keys.Hottest(Instant(seconds(140)), HotKeys::Use::kRead).empty());
  Ask(keys, seconds(110), seconds(135), 1'000, "now");
  const auto hottest = keys.Hottest(Instant(seconds(135)), HotKeys::Use::kRead);
  ASSERT_EQ(hottest.size(), 1U);
  EXPECT_EQ(hottest[0].key, "now");
}

TEST(HotKeysTest, ElementsOfAKeyAreTheKey) {
  HotKeys keys;
  for (const char* const member : {"milk", "eggs"}) {
    crdt::RowKey row = KeyNamed("cart");
    row.element = member;
    keys.Count(Instant(seconds(100)), HotKeys::Use::kRead, row);
  }
  EXPECT_EQ(keys.Hottest(Instant(seconds(101)), HotKeys::Use::kRead).size(), 1U);
}

TEST(HotKeysTest, TellsOfNoMoreThanItPromises) {
  HotKeys keys;
  for (int i = 0; i < 1000; ++i) {
    keys.Count(Instant(seconds(100)), HotKeys::Use::kRead, KeyNamed(std::to_string(i % 50)));
  }
  EXPECT_EQ(keys.Hottest(Instant(seconds(101)), HotKeys::Use::kRead).size(), HotKeys::kTold);
}

}  // namespace
}  // namespace meridian::node
