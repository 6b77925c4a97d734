#include "api/cut_off.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class CutOffWatchTest : public testing::Test {
 protected:
  std::vector<CutOffWatch::Question> Beat(RegionStanding own = RegionStanding::kIsolated) {
    now_ += CutOffWatch::kBeat;
    return watch_.Beat(now_, own, WitnessesFor(topology_, kUs));
  }
  // Regions that are not named do not answer.
  bool IsCutOffAfter(int beats, const std::map<std::string, RegionStanding>& answers) {
    for (int i = 0; i < beats; ++i) {
      for (const CutOffWatch::Question& question : Beat()) {
        if (answers.contains(question.region))
          watch_.OnAnswer(question, answers.at(question.region));
      }
    }
    return !watch_.WhyCutOff(now_).empty();
  }

  const std::map<std::string, RegionStanding> both_{{"eu-west", RegionStanding::kHearsOthers},
                                                    {"ap-south", RegionStanding::kHearsOthers}};
  topology::Topology topology_ = ThreeRegions();
  CutOffWatch watch_;
  Instant now_ = At(0s).monotonic;
};

TEST_F(CutOffWatchTest, ItTakesTwoRegionsThatServeAndHearOthers) {
  EXPECT_FALSE(IsCutOffAfter(9, {{"eu-west", RegionStanding::kHearsOthers}}));
  EXPECT_TRUE(IsCutOffAfter(1, both_));
  for (const RegionStanding other :
       {RegionStanding::kIsolated, RegionStanding::kNotReady, RegionStanding::kAlone}) {
    EXPECT_FALSE(
        IsCutOffAfter(1, {{"eu-west", RegionStanding::kHearsOthers}, {"ap-south", other}}));
  }
}

TEST_F(CutOffWatchTest, NobodyIsAskedWhileOthersAreHeardOrJustAfter) {
  for (int i = 0; i < 9; ++i) EXPECT_THAT(Beat(RegionStanding::kHearsOthers), testing::IsEmpty());
  EXPECT_FALSE(IsCutOffAfter(3, both_));
  EXPECT_TRUE(IsCutOffAfter(1, both_));
}

TEST_F(CutOffWatchTest, AnAnswerOfAnEarlierIsolationDoesNotCount) {
  ASSERT_TRUE(IsCutOffAfter(4, both_));
  const std::vector<CutOffWatch::Question> late = Beat();
  Beat(RegionStanding::kHearsOthers);
  Beat();
  for (const auto& question : late) watch_.OnAnswer(question, RegionStanding::kHearsOthers);
  EXPECT_EQ(watch_.WhyCutOff(now_), "");
}

TEST_F(CutOffWatchTest, ASilentNodeIsPassedOverWithoutAGap) {
  ASSERT_TRUE(IsCutOffAfter(4, both_));
  const std::string silent = Beat().at(0).node;
  EXPECT_NE(Beat().at(0).node, silent);
  EXPECT_NE(watch_.WhyCutOff(now_), "");
  EXPECT_FALSE(IsCutOffAfter(4, {}));
}

TEST_F(CutOffWatchTest, OneWitnessMustHoldAllThatThisRegionShares) {
  topology_.placements[1].replicas[kEu] = 3;
  EXPECT_TRUE(IsCutOffAfter(4, both_));
  topology_.placements[2].replicas = {{kUs, 3}, {kAp, 3}};
  EXPECT_FALSE(IsCutOffAfter(1, both_));
}

}  // namespace
}  // namespace meridian::api
