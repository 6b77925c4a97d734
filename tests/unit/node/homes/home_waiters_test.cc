#include "node/homes/home_waiters.h"

#include <gmock/gmock.h>

#include "api/home_program.h"

namespace meridian::node {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;

class HomeWaitersTest : public testing::Test {
 protected:
  void Wait(std::uint64_t id, std::vector<Bytes> keys, std::uint64_t waited_ms = 0,
            std::optional<Bytes> group = "") {
    waiters_.Add(now_, id, {1}, {std::move(keys), std::move(group), waited_ms, 1000},
                 api::HomeAnswerOf("result", {}));
  }
  std::vector<std::uint64_t> Ended(bool are_woken = true) {
    std::vector<std::uint64_t> ids;
    for (const EndedRequest& ended : waiters_.TakeEnded()) {
      EXPECT_EQ(api::HomeNoteIn(ended.answer).is_woken, are_woken);
      ids.push_back(ended.id);
    }
    return ids;
  }

  Instant now_{std::chrono::seconds(100)};
  HomeWaiters waiters_;
};

TEST_F(HomeWaitersTest, EachElementWakesWhoeverHasWaitedLongest) {
  Wait(1, {"q"});
  Wait(2, {"other", "q", "q"}, 5000);
  Wait(3, {"q"});
  waiters_.OnReady(now_, {{2}, "q", 1, 1});
  EXPECT_THAT(Ended(), ElementsAre()) << "it is of another database";
  waiters_.OnReady(now_, {{1}, "q", 2, 2});
  EXPECT_THAT(Ended(), ElementsAre(2, 1));
  waiters_.OnReady(now_, {{1}, "other", 1, 1});
  EXPECT_THAT(Ended(), ElementsAre());
}

TEST_F(HomeWaitersTest, AnElementThatNobodyFetchesWakesTheNext) {
  for (std::uint64_t id = 1; id <= 3; ++id) Wait(id, {"q"});
  waiters_.OnReady(now_, {{1}, "q", 1, 1});
  EXPECT_THAT(Ended(), ElementsAre(1));
  waiters_.Tick(now_ += HomeWaiters::kWakeAgainAfter);
  EXPECT_THAT(Ended(), ElementsAre(2));
  waiters_.OnReady(now_, {{1}, "q", 0, 0});
  waiters_.Tick(now_ += HomeWaiters::kWakeAgainAfter);
  EXPECT_THAT(Ended(), ElementsAre());
}

TEST_F(HomeWaitersTest, ASignalWakesOneOfEachGroupAndAllReaders) {
  Wait(1, {"s"}, 0, "a");
  Wait(2, {"s"}, 0, "a");
  Wait(3, {"s"}, 0, "b");
  Wait(4, {"s"}, 0, std::nullopt);
  Wait(5, {"s"}, 0, std::nullopt);
  waiters_.OnReady(now_, {{1}, "s", 1, 0});
  EXPECT_THAT(Ended(), ElementsAre(4, 5, 1, 3));
}

TEST_F(HomeWaitersTest, NoAnswerIsHeldForLongerThanItsTime) {
  Wait(1, {"q"});
  EXPECT_EQ(waiters_.NextDeadline(), now_ + milliseconds(1000));
  waiters_.Tick(now_ + milliseconds(1000));
  EXPECT_THAT(Ended(false), ElementsAre(1));
  EXPECT_EQ(waiters_.size(), 0U);
}

class RenewedWaitersTest : public HomeWaitersTest {
 protected:
  // Both have been held for their second, and await their renewals.
  RenewedWaitersTest() {
    for (const std::uint64_t id : {1U, 2U}) {
      waiters_.Add(now_, id, {1}, {{"q"}, "", 0, UINT64_MAX, {}, {{{}, id}}},
                   api::HomeAnswerOf("result", {}));
    }
    Pass(1000);
    EXPECT_THAT(Ended(false), ElementsAre(1, 2));
  }
  void Pass(int ms) { waiters_.Tick(now_ += milliseconds(ms)); }
  bool Renews(std::uint64_t probe) {
    return !waiters_.OnDecided(now_, 10 + probe, {}, {.renewed = {{{}, probe}}});
  }
};

TEST_F(RenewedWaitersTest, OneThatMayBeGoneTakesNoWakeUpAndHasToProbe) {
  EXPECT_TRUE(Renews(2));
  EXPECT_FALSE(Renews(2)) << "This is a repeat.";
  EXPECT_EQ(waiters_.size(), 1U);
  waiters_.OnReady(now_, {{1}, "q", 1, 1});
  EXPECT_THAT(Ended(), ElementsAre(12));
  EXPECT_FALSE(Renews(1));
}

TEST_F(RenewedWaitersTest, ASignalThatWentToAnotherMakesTheRestProbe) {
  EXPECT_TRUE(Renews(1) && Renews(2));
  waiters_.OnReady(now_, {{1}, "q", 1, 0});
  EXPECT_THAT(Ended(), ElementsAre(11));
  Pass(1000);
  EXPECT_FALSE(Renews(2));
}

TEST_F(RenewedWaitersTest, NoneIsRenewedAfterUnseenChanges) {
  waiters_.Distrust(now_);
  EXPECT_FALSE(Renews(1));
}

TEST_F(RenewedWaitersTest, AProbeLastsForAboutAMinuteAndNothingIsLeft) {
  int renewals = 0;
  for (; renewals < 1000 && Renews(1); ++renewals) Pass(1000);
  EXPECT_EQ(renewals, 60);
  EXPECT_FALSE(Renews(2));
  Pass(2000);
  EXPECT_EQ(waiters_.NextDeadline(), kNever);
}

}  // namespace
}  // namespace meridian::node
