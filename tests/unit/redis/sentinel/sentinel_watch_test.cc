#include "redis/sentinel/sentinel_watch.h"

#include <gmock/gmock.h>

#include <set>

namespace meridian::redis {
namespace {

// The watch of us-1, whose peers answer at once with what `reports_` has for them.
class SentinelWatchTest : public testing::Test {
 protected:
  using Lines = std::vector<std::string>;

  SentinelWatchTest() {
    SetDrained(false);
    watch_.OnOwn({});
    RunSeconds(1);
  }

  void SetDrained(bool is_drained) { watch_.SetSystem(nodes_, {"jobs"}, is_drained); }
  void RunSeconds(int seconds) {
    for (int turn = 0; turn < 4 * seconds; ++turn) {
      now_ += std::chrono::milliseconds(250);
      home_probes_ += watch_.TakeHomeProbes(now_).size();
      if (home_answers_ && home_probes_ != 0) watch_.OnHome("jobs", true);
      for (const auto& [from, to] : watch_.Decide(now_)) {
        switches_.push_back(from.name + " to " + to.name);
      }
      for (const std::string& node : watch_.TakePeerProbes(now_, has_subscribers_)) {
        asked_.insert(node);
        const auto report = reports_.find(node);
        watch_.OnReport(now_, node,
                        report == reports_.end() ? std::nullopt : std::optional(report->second));
      }
    }
  }
  std::string Named() const { return watch_.view().master ? watch_.view().master->name : "nobody"; }

  std::vector<SentinelNode> nodes_{{"us-1", "us", "a", 1, Vicinity::kSelf},
                                   {"eu-1", "eu", "b", 1, Vicinity::kAbroad},
                                   {"ap-1", "ap", "c", 1, Vicinity::kAbroad}};
  std::map<std::string, SentinelReport> reports_{{"eu-1", {}}, {"ap-1", {}}};
  SentinelWatch watch_{{"mymaster"}};
  Instant now_{};
  bool home_answers_ = true;
  bool has_subscribers_ = false;
  std::size_t home_probes_ = 0;
  std::multiset<std::string> asked_;
  Lines switches_;
};

TEST_F(SentinelWatchTest, AsksNobodyUntilSentinelIsUsedAndNoPeerWhileAllIsWell) {
  watch_.OnOwn({.is_isolated = true});
  RunSeconds(10);
  EXPECT_EQ(home_probes_, 0U);
  watch_.OnOwn({});
  watch_.NoteUse();
  RunSeconds(10);
  EXPECT_EQ(home_probes_, 10U);
  EXPECT_THAT(asked_, testing::IsEmpty());
  EXPECT_EQ(Named(), "us-1");
}

TEST_F(SentinelWatchTest, ADrainMovesAtOnceAndSoDoTheDeathOfTheNewMasterAndTheUndrain) {
  SetDrained(true);
  watch_.OnOwn({.is_uninvited = true});
  RunSeconds(1);
  reports_.erase("eu-1");
  RunSeconds(1);
  SetDrained(false);
  watch_.OnOwn({});
  RunSeconds(1);
  EXPECT_EQ(switches_, (Lines{"us-1 to eu-1", "eu-1 to ap-1", "ap-1 to us-1"}));
}

TEST_F(SentinelWatchTest, AFailoverThatRegionsNoticeAtDifferentMomentsMovesNobody) {
  watch_.NoteUse();
  home_answers_ = false;
  RunSeconds(4);
  for (auto& [node, report] : reports_) report.handicap.lacks_home = true;
  RunSeconds(5);
  reports_["eu-1"] = {};
  RunSeconds(2);
  home_answers_ = true;
  RunSeconds(10);
  EXPECT_THAT(asked_, testing::Contains("eu-1"));
  EXPECT_EQ(switches_, Lines());
}

TEST_F(SentinelWatchTest, LeavesForARegionThatTheHomeAnswers) {
  watch_.NoteUse();
  home_answers_ = false;
  reports_["eu-1"].handicap.lacks_home = true;
  RunSeconds(7);
  EXPECT_EQ(switches_, Lines{"us-1 to ap-1"});
}

TEST_F(SentinelWatchTest, AnIsolatedRegionKeepsItsClientsWhileOnlyItReachesTheHome) {
  watch_.NoteUse();
  watch_.OnOwn({.is_isolated = true});
  for (auto& [node, report] : reports_) report.handicap.lacks_home = true;
  RunSeconds(10);
  EXPECT_EQ(switches_, Lines());
  reports_["eu-1"] = {};
  RunSeconds(5);
  EXPECT_EQ(switches_, Lines{"us-1 to eu-1"});
}

TEST_F(SentinelWatchTest, ARegionThatReachesNobodyNamesItselfAndIsStrandedWithoutItsHome) {
  watch_.NoteUse();
  reports_.clear();
  watch_.OnOwn({.is_isolated = true});
  RunSeconds(10);
  EXPECT_FALSE(watch_.view().is_stranded);
  home_answers_ = false;
  RunSeconds(7);
  EXPECT_TRUE(watch_.view().is_stranded);
  EXPECT_EQ(Named(), "us-1");
  home_answers_ = true;
  RunSeconds(1);
  EXPECT_FALSE(watch_.view().is_stranded);
}

TEST_F(SentinelWatchTest, ANodeThatStaysUnableNamesNobodyRatherThanItself) {
  reports_.clear();
  watch_.OnOwn({.is_unable = true});
  RunSeconds(2);
  EXPECT_EQ(Named(), "us-1");
  RunSeconds(2);
  EXPECT_EQ(Named(), "nobody");
}

TEST_F(SentinelWatchTest, SubscribersHearOnceOfTheDeathOfANodeThatHadFollowers) {
  has_subscribers_ = true;
  reports_["eu-1"].has_followers = true;
  RunSeconds(2);
  reports_.clear();
  RunSeconds(10);
  EXPECT_EQ(switches_, Lines{"eu-1 to us-1"});
}

TEST_F(SentinelWatchTest, OthersAreNotToldThatAnUntriedHomeAnswers) {
  EXPECT_TRUE(watch_.HandicapForOthers(now_).lacks_home);
  watch_.NoteUse();
  RunSeconds(1);
  EXPECT_EQ(watch_.HandicapForOthers(now_), Handicap{});
}

TEST_F(SentinelWatchTest, FindsTheOneLivingNodeOfALargeRegionAFewAtATime) {
  nodes_.resize(1);
  for (int i = 1; i <= 12; ++i) {
    nodes_.push_back({"eu-" + std::to_string(i), "eu", "b", 1, Vicinity::kAbroad});
  }
  SetDrained(true);
  watch_.OnOwn({.is_uninvited = true});
  RunSeconds(4);
  EXPECT_EQ(asked_.size(), 12U);
  RunSeconds(20);
  EXPECT_EQ(switches_, Lines{"us-1 to eu-1"});
}

TEST_F(SentinelWatchTest, AMasterThatLeavesTheTopologyIsNotNamedAgain) {
  SetDrained(true);
  watch_.OnOwn({.is_uninvited = true});
  RunSeconds(1);
  nodes_.erase(nodes_.begin() + 1);
  SetDrained(true);
  RunSeconds(1);
  EXPECT_EQ(switches_, (Lines{"us-1 to eu-1", "eu-1 to ap-1"}));
}

}  // namespace
}  // namespace meridian::redis
