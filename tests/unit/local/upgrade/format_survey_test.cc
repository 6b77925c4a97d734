#include "local/upgrade/format_survey.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class FormatSurveyTest : public testing::Test {
 protected:
  static FormatCall AnswerOf(std::uint32_t node) {
    return {7, NodeOf(node), NodeOf(1), true, kNewestFormat, kFormatRevision, kNoFormat, {1}};
  }

  // Its regions have no gateways, so only the first is asked.
  topology::Ring ring_{SmallTopology(), NodeOf(1)};
  FormatSurvey survey_{ring_, 7, kNewestFormat};
};

TEST_F(FormatSurveyTest, OnlyAnswersOfThisRoundCount) {
  FormatCall earlier = AnswerOf(3);
  earlier.round = 6;
  survey_.OnAnswer(earlier);
  survey_.OnAnswer(AnswerOf(2));
  EXPECT_EQ(survey_.Obstacles(), "not reached: r1-3");
  EXPECT_FALSE(survey_.FoundNoRetiredFormat(FormatSurvey::Enough::kAllNodes));
  survey_.OnAnswer(AnswerOf(3));
  EXPECT_EQ(survey_.Obstacles(), "");
  EXPECT_TRUE(survey_.FoundNoRetiredFormat(FormatSurvey::Enough::kAllNodes));
}

TEST_F(FormatSurveyTest, AMinorityOfARegionMayBeSilent) {
  EXPECT_FALSE(survey_.FoundNoRetiredFormat(FormatSurvey::Enough::kMostNodes));
  survey_.OnAnswer(AnswerOf(2));
  EXPECT_TRUE(survey_.FoundNoRetiredFormat(FormatSurvey::Enough::kMostNodes));
}

TEST_F(FormatSurveyTest, OneProcessOfFormat2IsEnoughToHoldAll) {
  FormatCall existing = AnswerOf(3);
  existing.known = kOldestFormat;
  survey_.OnAnswer(existing);
  survey_.OnAnswer(AnswerOf(2));
  EXPECT_EQ(survey_.Obstacles(), "");
  EXPECT_FALSE(survey_.FoundNoRetiredFormat(FormatSurvey::Enough::kAllNodes));
}

TEST_F(FormatSurveyTest, OneOldDiskShowsThatTheSystemIsNotNew) {
  survey_.OnAnswer(AnswerOf(2));
  EXPECT_TRUE(survey_.FoundNewSystem());
  FormatCall existing = AnswerOf(3);
  existing.known = FormatCall::kHasOldDisk;
  survey_.OnAnswer(existing);
  EXPECT_TRUE(survey_.FoundNoRetiredFormat(FormatSurvey::Enough::kAllNodes));
  EXPECT_FALSE(survey_.FoundNewSystem());
}

TEST_F(FormatSurveyTest, AProcessThatWasRememberedAsOldMayStillAnswer) {
  FormatCall remembered = AnswerOf(3);
  remembered.newest = kOldestFormat;
  survey_.OnAnswer(remembered);
  survey_.OnAnswer(AnswerOf(2));
  EXPECT_EQ(survey_.Obstacles(), "not upgraded: r1-3");
  survey_.OnAnswer(AnswerOf(3));
  EXPECT_EQ(survey_.Obstacles(), "");
}

TEST_F(FormatSurveyTest, AnotherRevisionOrEpochIsAnObstacle) {
  FormatCall revised = AnswerOf(2);
  ++revised.revision;
  FormatCall ahead = AnswerOf(3);
  ahead.epoch = {2};
  survey_.OnAnswer(revised);
  survey_.OnAnswer(ahead);
  EXPECT_EQ(survey_.Obstacles(),
            "built for another revision of the format: r1-2; "
            "at another epoch of the topology: r1-3");
}

}  // namespace
}  // namespace meridian::local
