#include "crdt/types/header.h"

#include <gmock/gmock.h>

namespace meridian::crdt {
namespace {

Stamp StampAt(std::uint64_t ms) {
  return {ms << 16};
}

Version HeaderVersion(const Header& header) {
  return {{}, header.Latest(), Encode(header), 0, {}, true};
}

TEST(HeaderTest, ATimerReachesItsEraAndEarlierOnesUntilItsDeadline) {
  const Header header{.timers = {{200, StampAt(100), 500, StampAt(200)}}};
  EXPECT_EQ(header.DeadlineOf(StampAt(499), {StampAt(100)}), 500U);
  EXPECT_EQ(header.DeadlineOf(StampAt(300), {}), 500U);
  EXPECT_EQ(header.DeadlineOf(StampAt(300), {StampAt(101)}), kNoDeadline);
  EXPECT_EQ(header.DeadlineOf(StampAt(500), {StampAt(100), 900}), 900U);
  EXPECT_EQ(header.DeadlineOf(StampAt(150), {StampAt(100), 200}), 200U) << "it began too late";
}

TEST(HeaderTest, ConcurrentTimersOnlyLengthenEachOtherWhileTheKeyLives) {
  const auto deadline_beside = [](std::uint64_t since_ms, std::uint64_t deadline_ms) {
    const Row row{{},
                  {HeaderVersion({.timers = {{since_ms, {}, deadline_ms, StampAt(since_ms)}}}),
                   HeaderVersion({.timers = {{200, {}, 500, StampAt(200)}}})}};
    return HeaderOf(row).DeadlineOf(StampAt(100), {});
  };
  EXPECT_EQ(deadline_beside(300, 400), 500U);
  EXPECT_EQ(deadline_beside(499, 900), 900U);
  EXPECT_EQ(deadline_beside(500, 900), 500U);
}

TEST(HeaderTest, AVersionOfFormat2ExpiresAtTheFirstEndAfterItsStamp) {
  const Life life{{200, 400}, 600};
  const Header header = HeaderOf({{}, {{{}, {}, Encode(life)}}});
  EXPECT_FALSE(header.has_eras);
  for (std::uint64_t stamp_ms = 100; stamp_ms <= 700; stamp_ms += 100) {
    for (std::uint64_t now_ms = 100; now_ms <= 700; now_ms += 50) {
      EXPECT_EQ(header.DeadlineOf(StampAt(stamp_ms), {}) <= now_ms,
                stamp_ms < life.HorizonAt(now_ms));
    }
  }
  EXPECT_EQ(header.DeadlineOf(StampAt(500), {StampAt(500)}), kNoDeadline) << "a new creation";
}

TEST(HeaderTest, AValueTakesItsDeadlineFromTheTimersBesideIt) {
  const Version value{{}, StampAt(100), "milk", 300};
  const Row row{{}, {value, HeaderVersion({.timers = {{200, StampAt(100), 900, StampAt(200)}}})}};
  EXPECT_EQ(ExpiryOf(row, value), 900U);
  EXPECT_EQ(ExpiryOf(row, {{}, StampAt(101), "tea", 0}), 0U);
  EXPECT_THAT(DueInstantsOf(row), testing::ElementsAre(900));
}

}  // namespace
}  // namespace meridian::crdt
