#include "api/survey.h"

#include <gmock/gmock.h>

#include "support/evidence.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

TEST(SurveyTest, TheLossIsBoundedByTheLeastBehindOfTheRegionsThatRun) {
  Evidence us = EvidenceOf(kUs);
  us.links[1].delivered_ms_ago = 100;
  EXPECT_EQ(SurveyOf({us}).LossOf(ThreeRegions(), kUs)->best, kAp);
  us.links[1].is_heard = false;
  EXPECT_EQ(SurveyOf({us}).LossOf(ThreeRegions(), kUs)->window, 400ms);
}

TEST(SurveyTest, AShareThatNobodySpeaksForIsBoundedByTheReceiver) {
  Evidence us = EvidenceOf(kUs);
  us.shares = 2;
  EXPECT_FALSE(SurveyOf({us}).LossOf(ThreeRegions(), kUs));
  const auto loss = SurveyOf({us, EvidenceOf(kEu)}).LossOf(ThreeRegions(), kUs);
  ASSERT_TRUE(loss);
  EXPECT_EQ(loss->window, 8877ms);
  EXPECT_TRUE(loss->is_by_clock);
}

TEST(SurveyTest, PeersAndSoleCopiesGoByThePlacements) {
  EXPECT_THAT(PeersOf(ThreeRegions(), kEu), testing::ElementsAre(kUs, kAp));
  EXPECT_THAT(SoleCopiesIn(ThreeRegions(), kEu), testing::ElementsAre("there"));
  EXPECT_THAT(SoleCopiesIn(ThreeRegions(), kAp), testing::IsEmpty());
}

}  // namespace
}  // namespace meridian::api
