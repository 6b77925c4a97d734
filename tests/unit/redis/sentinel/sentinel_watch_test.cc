#include "redis/sentinel/sentinel_watch.h"

#include <gmock/gmock.h>

#include <set>

namespace meridian::redis {
namespace {

// The watch of us-1, whose living peers answer at once.
class SentinelWatchTest : public testing::Test {
 protected:
  SentinelWatchTest() {
    watch_.SetSystem(nodes_, {"jobs"});
    watch_.OnOwn({});
  }

  void RunSeconds(int seconds) {
    for (int turn = 0; turn < 4 * seconds; ++turn) {
      now_ += std::chrono::milliseconds(250);
      home_probes_ += watch_.TakeHomeProbes(now_).size();
      if (home_answers_ && home_probes_ != 0) watch_.OnHome("jobs", true);
      is_stranded_ = watch_.IsStranded(now_);
      for (const std::string& node : watch_.TakePeerProbes(now_, watched_)) {
        asked_.insert(node);
        watch_.OnReport(now_, node, living_.contains(node));
      }
    }
  }

  std::vector<SentinelNode> nodes_{{"us-1", "us", "a", 1, Vicinity::kSelf},
                                   {"us-2", "us", "a", 2, Vicinity::kRegion},
                                   {"eu-1", "eu", "b", 1, Vicinity::kAbroad}};
  std::set<std::string> living_{"us-2", "eu-1"};
  std::set<std::string> watched_;
  SentinelWatch watch_;
  Instant now_{};
  bool home_answers_ = true;
  bool is_stranded_ = false;
  std::size_t home_probes_ = 0;
  std::multiset<std::string> asked_;
};

TEST_F(SentinelWatchTest, AsksNobodyUntilSentinelIsUsed) {
  watch_.OnOwn({.is_isolated = true});
  RunSeconds(10);
  EXPECT_EQ(home_probes_, 0U);
  EXPECT_THAT(asked_, testing::IsEmpty());
  watch_.NoteUse();
  RunSeconds(10);
  EXPECT_EQ(home_probes_, 10U);
  EXPECT_EQ(asked_.count("eu-1"), 10U);
}

TEST_F(SentinelWatchTest, ASilentHomeIsAHandicapUntilItAnswers) {
  watch_.NoteUse();
  home_answers_ = false;
  RunSeconds(2);
  EXPECT_FALSE(watch_.OwnHandicap(now_).lacks_home);
  RunSeconds(1);
  EXPECT_TRUE(watch_.OwnHandicap(now_).lacks_home);
  home_answers_ = true;
  RunSeconds(1);
  EXPECT_EQ(watch_.OwnHandicap(now_), Handicap{});
}

TEST_F(SentinelWatchTest, ANodeIsStrandedOnlyWithoutItsHomeAndWithoutAnyNodeAbroad) {
  watch_.NoteUse();
  watch_.OnOwn({.is_isolated = true});
  home_answers_ = false;
  RunSeconds(10);
  EXPECT_FALSE(is_stranded_);
  living_.erase("eu-1");
  RunSeconds(5);
  EXPECT_TRUE(is_stranded_);
  home_answers_ = true;
  RunSeconds(1);
  EXPECT_FALSE(is_stranded_);
}

TEST_F(SentinelWatchTest, TheNodesOfALargeRegionTakeTurnsUnlessTheyAreWatched) {
  nodes_.resize(1);
  for (int i = 1; i <= 12; ++i) {
    nodes_.push_back({"eu-" + std::to_string(i), "eu", "b", 1, Vicinity::kAbroad});
  }
  watch_.SetSystem(nodes_, {});
  watch_.NoteUse();
  watched_ = {"eu-5"};
  RunSeconds(4);
  for (int i = 1; i <= 12; ++i) {
    EXPECT_EQ(asked_.count("eu-" + std::to_string(i)), i == 5 ? 4U : 1U) << i;
  }
}

}  // namespace
}  // namespace meridian::redis
