// When a standby may answer a nearest read.

#include "homelog/memory.h"

#include <gtest/gtest.h>

namespace meridian::homelog {
namespace {

using std::chrono::seconds;

class StandbyMemoryTest : public testing::Test {
 protected:
  StandbyMemoryTest() {
    own_.id = {{2}, 1};
    own_.reign = 7;
    own_.condition = Condition::kComplete;
    own_.promised = term_;
    own_.last = {.at = {term_, 10}, .voters = {{term_.home, own_.id, {{3}, 1}}}};
    own_.committed = 8;
    memory_.settings.survives_region = true;
    memory_.state = own_;
    memory_.ends_of_home = {{now_ - seconds(4), {term_, 7}}};
  }

  bool Shows() const { return memory_.MayShow(now_, own_); }

  const Term term_{{1, {{1}, 1}}, 3, {{1}, 1}};
  Instant now_{seconds(100)};
  State own_;
  Memory memory_;
};

TEST_F(StandbyMemoryTest, AVoterKnowsThatItsEntriesAreCommitted) {
  EXPECT_TRUE(Shows());
}

TEST_F(StandbyMemoryTest, AStandbyWithoutAVoteWaitsForTheHomesWord) {
  own_.last.voters.ids[1] = {{4}, 1};
  EXPECT_FALSE(Shows());
  memory_.settings.survives_region = false;
  EXPECT_TRUE(Shows());
  memory_.settings.survives_region = true;
  own_.committed = 10;
  EXPECT_TRUE(Shows());
}

TEST_F(StandbyMemoryTest, EntriesOfAnEarlierTermMayStillBeReplaced) {
  ++own_.promised.round;
  memory_.ends_of_home[0].second.term = own_.promised;
  EXPECT_FALSE(Shows());
}

// Entries that arrive steadily prove nothing, because they may have waited in a queue.
TEST_F(StandbyMemoryTest, ItNeedsAnEntryThatWasWrittenWithinTheStatedTime) {
  now_ += seconds(1);
  memory_.appended_at = memory_.heard_home_at = now_;
  EXPECT_FALSE(Shows());
  memory_.ends_of_home.emplace_back(now_, Position{term_, 10});
  EXPECT_FALSE(Shows());
  own_.last.at.index = 11;
  EXPECT_TRUE(Shows());
}

TEST_F(StandbyMemoryTest, OnlyACompleteCopyUnderItsOwnReignAnswers) {
  for (const Condition condition : {Condition::kDoubtful, Condition::kCopying}) {
    own_.condition = condition;
    EXPECT_FALSE(Shows());
  }
  own_.condition = Condition::kComplete;
  ++own_.reign;
  EXPECT_FALSE(Shows());
}

}  // namespace
}  // namespace meridian::homelog
