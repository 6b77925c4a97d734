#include "redis/sentinel/sentinel_choice.h"

#include <gtest/gtest.h>

#include <vector>

namespace meridian::redis {
namespace {

std::string MasterAmong(const std::vector<MasterCandidate>& all, std::string_view present = {}) {
  const MasterCandidate* const master = ChooseMaster(all, present);
  return master == nullptr ? "nobody" : master->name;
}

MasterCandidate CandidateAbroad(const char* name, int distance_ms, Handicap handicap = {}) {
  return {name, handicap, Vicinity::kAbroad, std::chrono::milliseconds(distance_ms)};
}

TEST(SentinelChoiceTest, GoesFromTheNodeToItsRegionAndThenToTheNearestOther) {
  std::vector<MasterCandidate> all{{"self"},
                                   {"peer", {}, Vicinity::kRegion},
                                   CandidateAbroad("near", 80),
                                   CandidateAbroad("far", 200),
                                   {"less", {}, Vicinity::kAbroadWithLess}};
  for (MasterCandidate& each : all) {
    EXPECT_EQ(MasterAmong(all), each.name);
    EXPECT_EQ(MasterAmong({all.rbegin(), all.rend()}, "far"), each.name);
    each.handicap.is_unable = true;
  }
  EXPECT_EQ(MasterAmong(all, "self"), "nobody");
  EXPECT_EQ(MasterAmong({}), "nobody");
}

TEST(SentinelChoiceTest, ALesserHandicapWinsAtAnyDistanceAndAnEqualOneMovesNobody) {
  const std::vector<Handicap> ascending{{},
                                        {.is_isolated = true},
                                        {.lacks_home = true},
                                        {.lacks_home = true, .is_isolated = true},
                                        {.is_uninvited = true}};
  for (std::size_t own = 0; own < ascending.size(); ++own) {
    for (std::size_t other = 0; other < ascending.size(); ++other) {
      EXPECT_EQ(
          MasterAmong({{"self", ascending[own]}, CandidateAbroad("far", 300, ascending[other])}),
          other < own ? "far" : "self");
    }
  }
}

TEST(SentinelChoiceTest, ThePresentMasterYieldsOnlyToOneThatIsClearlyNearer) {
  EXPECT_EQ(MasterAmong({CandidateAbroad("a", 1), CandidateAbroad("b", 15)}, "b"), "b");
  EXPECT_EQ(MasterAmong({CandidateAbroad("a", 160), CandidateAbroad("b", 200)}, "b"), "b");
  EXPECT_EQ(MasterAmong({CandidateAbroad("a", 100), CandidateAbroad("b", 200)}, "b"), "a");
}

}  // namespace
}  // namespace meridian::redis
