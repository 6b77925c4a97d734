#include "client/contributor.h"

#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "base/random.h"

namespace meridian::client {
namespace {

enum class Fate { kDone, kRefused, kUnknown };

api::ClientAnswer AnswerOf(Fate fate) {
  api::ClientAnswer answer;
  if (fate != Fate::kDone) answer.status = api::Status::kTimeout;
  answer.maybe = fate == Fate::kUnknown;
  return answer;
}

class ContributorTest : public ::testing::Test {
 protected:
  api::Increment Begin(std::int64_t by, const Bytes& key = "visits") {
    api::Increment increment{{"default", key, {}, api::CounterElement()}, by};
    EXPECT_TRUE(contributor_.Begin(increment));
    return increment;
  }
  // Whether its caller is told that it may be done.
  bool End(const api::Increment& increment, Fate fate) {
    api::ClientAnswer answer = AnswerOf(fate);
    contributor_.End(increment, answer);
    return answer.maybe;
  }

  Contributor contributor_{"me"};
};

TEST_F(ContributorTest, EachIncrementCarriesThoseBeforeIt) {
  const api::Increment five = Begin(5);
  const api::Increment two = Begin(2);
  EXPECT_EQ(five.contributor, "0.me");
  EXPECT_EQ(five.nth, 1U);
  EXPECT_EQ(five.total, 5);
  EXPECT_EQ(two.contributor, "0.me");
  EXPECT_EQ(two.nth, 2U);
  EXPECT_EQ(two.total, 7);
  EXPECT_EQ(Begin(1, "other").total, 1);
}

TEST_F(ContributorTest, WhatWasRefusedIsTakenOutAgain) {
  EXPECT_FALSE(End(Begin(5), Fate::kDone));
  EXPECT_FALSE(End(Begin(2), Fate::kRefused));
  const api::Increment next = Begin(1);
  EXPECT_EQ(next.nth, 3U);
  EXPECT_EQ(next.total, 6);
}

TEST_F(ContributorTest, WhatWasRefusedMayBeDoneIfALaterOneCarriesIt) {
  const api::Increment five = Begin(5);
  const api::Increment two = Begin(2);
  EXPECT_TRUE(End(five, Fate::kRefused));
  EXPECT_FALSE(End(two, Fate::kDone));
  EXPECT_EQ(Begin(1).total, 8);
}

TEST_F(ContributorTest, WhatGoesUpDoesNotCarryWhatGoesDown) {
  const api::Increment minus = Begin(-5);
  const api::Increment plus = Begin(3);
  EXPECT_NE(minus.contributor, plus.contributor);
  EXPECT_EQ(minus.total, -5);
  EXPECT_EQ(plus.total, 3);
  EXPECT_FALSE(End(minus, Fate::kRefused));
}

TEST_F(ContributorTest, WhatMayBeDoneComesWithTheNext) {
  EXPECT_TRUE(End(Begin(5), Fate::kUnknown));
  EXPECT_EQ(Begin(1).total, 6);
}

TEST_F(ContributorTest, AForgottenCounterGoesOnUnderANewName) {
  const api::Increment kept = Begin(1, "kept");
  EXPECT_FALSE(End(Begin(7, "forgotten"), Fate::kDone));
  for (std::size_t i = 2; i <= Contributor::kCountersMax; ++i) {
    End(Begin(1, "key" + std::to_string(i)), Fate::kDone);
  }
  const api::Increment again = Begin(1, "forgotten");
  EXPECT_EQ(again.contributor, "0.me-2");
  EXPECT_EQ(again.nth, 1U);
  EXPECT_EQ(again.total, 1);
  EXPECT_EQ(Begin(1, "kept").contributor, kept.contributor);
}

TEST_F(ContributorTest, WithTooManyUnderWayOneMoreIsRefused) {
  for (std::size_t i = 0; i < Contributor::kCountersMax; ++i) Begin(1, std::to_string(i));
  api::Increment more{{"default", "more", {}, api::CounterElement()}, 1};
  const Result<Done> begun = contributor_.Begin(more);
  ASSERT_FALSE(begun);
  EXPECT_EQ(begun.error().code, ErrorCode::kOverloaded);
}

TEST_F(ContributorTest, TotalsStayWithinWhatANodeTakes) {
  constexpr std::int64_t kMost = std::int64_t{1} << 53;
  api::Increment more{{"default", "visits", {}, api::CounterElement()}, kMost + 1};
  EXPECT_EQ(contributor_.Begin(more).error().code, ErrorCode::kInvalidArgument);
  const api::Increment most = Begin(kMost);
  more.by = 1;
  EXPECT_EQ(contributor_.Begin(more).error().code, ErrorCode::kOverloaded);
  End(most, Fate::kDone);
  const api::Increment next = Begin(1);
  EXPECT_NE(next.contributor, most.contributor);
  EXPECT_EQ(next.total, 1);
}

// Each increment is a bit of its own, so the counter shows which are in it.
TEST(ContributorLawTest, WhatIsToldIsWhatTheCounterHas) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    Contributor contributor("me");
    api::Increment stored;
    stored.nth = 0;
    std::vector<api::Increment> under_way;
    std::int64_t done = 0;
    std::int64_t not_done = 0;
    std::int64_t maybe = 0;
    for (int bit = 0; bit < 40 || !under_way.empty();) {
      if (bit < 40 && (under_way.empty() || random.OneIn(2))) {
        under_way.push_back({{"default", "visits"}, std::int64_t{1} << bit++});
        ASSERT_TRUE(contributor.Begin(under_way.back()));
        continue;
      }
      const std::size_t index = random.Below(under_way.size());
      const api::Increment ended = under_way[index];
      under_way.erase(under_way.begin() + static_cast<std::ptrdiff_t>(index));
      const Fate fate = random.Pick<Fate>({Fate::kDone, Fate::kRefused, Fate::kUnknown});
      const bool arrives = fate == Fate::kDone || (fate == Fate::kUnknown && random.OneIn(2));
      if (arrives && ended.nth > stored.nth) stored = ended;
      api::ClientAnswer answer = AnswerOf(fate);
      contributor.End(ended, answer);
      if (fate == Fate::kDone) done |= ended.by;
      if (answer.maybe) maybe |= ended.by;
      if (fate == Fate::kRefused && !answer.maybe) not_done |= ended.by;
      ASSERT_EQ(stored.total & done, done) << "seed " << seed;
      ASSERT_EQ(stored.total & not_done, 0) << "seed " << seed;
    }
    api::Increment last{{"default", "visits"}, 0};
    ASSERT_TRUE(contributor.Begin(last));
    ASSERT_EQ(last.total, done | maybe) << "seed " << seed;
  }
}

TEST(ContributorClockTest, NamesFollowTheClockAndAfterARefusalThatOfTheNode) {
  Contributor contributor("me");
  const auto name_at = [&](std::uint64_t seconds, api::ClientAnswer answer = {}) {
    api::Increment increment;
    contributor.SetClock(seconds);
    EXPECT_TRUE(contributor.Begin(increment));
    contributor.End(increment, answer);
    return increment.contributor + ' ' + std::to_string(increment.total);
  };
  EXPECT_EQ(name_at(1000), "1000.me 1");
  EXPECT_EQ(name_at(1299), "1000.me 2");
  EXPECT_EQ(name_at(1300, {.status = api::Status::kGone, .generation = 9000}), "1300.me 1");
  EXPECT_EQ(name_at(1301), "9001.me 1");
}

}  // namespace
}  // namespace meridian::client
