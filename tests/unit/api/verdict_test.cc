#include "api/verdict.h"

#include <gmock/gmock.h>

#include "support/evidence.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using testing::Contains;
using testing::HasSubstr;

class InquiryTest : public testing::Test {
 protected:
  // The inquiry is about ap-south.
  void See(const Evidence& ap, const crdt::SeenVector& others, Duration at = 1s) {
    inquiry_.Add(SurveyOf({ap, EvidenceOf(kUs, others), EvidenceOf(kEu, others)}, at));
  }
  void CompareAll(const Compared& result) {
    while (inquiry_.Next().kind == Inquiry::Step::Kind::kCompare)
      inquiry_.Add(inquiry_.Next().with, result);
  }

  Inquiry inquiry_{Question::kFitForClients, ThreeRegions(), kAp, 8s};
};

TEST_F(InquiryTest, TheGoalDoesNotMoveAndNoSafeIsRemembered) {
  See(EvidenceOf(kAp, Seen(kA, 1, 3)), Seen(kA, 1, 5));
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kUnsafe);
  EXPECT_EQ(inquiry_.Judge().missing, 8U);
  EXPECT_EQ(inquiry_.Next().kind, Inquiry::Step::Kind::kSurvey);
  See(EvidenceOf(kAp, Seen(kA, 1, 5)), Seen(kA, 1, 50), 2s);
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kUnknown) << "No rows were compared.";
  CompareAll({true, true});
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kSafe);
  EXPECT_EQ(inquiry_.Next().kind, Inquiry::Step::Kind::kSurvey) << "The last word is a fresh one.";
  See(EvidenceOf(kAp), Seen(kA, 1, 50), 9s);
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kUnsafe);
  EXPECT_EQ(inquiry_.Next().kind, Inquiry::Step::Kind::kDone);
}

TEST_F(InquiryTest, ReportsFromBeforeTheInquiryAreNoEvidence) {
  Evidence stale = EvidenceOf(kAp);
  stale.age_ms = 1001;
  See(stale, {});
  CompareAll({true, true});
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kUnknown);
}

TEST_F(InquiryTest, ACountThatLeavesAPartitionOutSaysSo) {
  Evidence partial = EvidenceOf(kAp, Seen(kA, 1, 3));
  partial.partitions.pop_back();
  See(partial, Seen(kA, 1, 5));
  EXPECT_TRUE(inquiry_.Judge().is_missing_partial);
  EXPECT_THAT(inquiry_.Judge().reasons, Contains(HasSubstr("lacks at least 6 ")));
}

TEST_F(InquiryTest, RowsThatDifferAreUnsafe) {
  See(EvidenceOf(kAp), {});
  CompareAll({true, true, 2});
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kUnsafe);
}

TEST_F(InquiryTest, AComparisonThatNeverCompletesIsUnknown) {
  See(EvidenceOf(kAp), {});
  CompareAll({});
  EXPECT_EQ(inquiry_.Judge().safety, Safety::kUnknown);
}

TEST_F(InquiryTest, ItSaysWhenValuesWithATtlWereLeftOut) {
  See(EvidenceOf(kAp), {});
  CompareAll({true, false});
  EXPECT_THAT(inquiry_.Judge().reasons, Contains(HasSubstr("still being counted")));
}

TEST_F(InquiryTest, ARefusalIsNoSilence) {
  Survey survey = SurveyOf({EvidenceOf(kAp)});
  survey.regions[kUs].refusal = "the token has expired";
  inquiry_.Add(survey);
  EXPECT_THAT(
      inquiry_.Judge().reasons,
      testing::ElementsAre(HasSubstr("not allowed to ask us-east"), "eu-west does not answer."));
}

TEST_F(InquiryTest, NoComparisonIsBegunOverALinkThatIsDown) {
  Evidence deaf = EvidenceOf(kAp);
  for (LinkEvidence& link : deaf.links) link.is_heard = false;
  See(deaf, {}, 9s);
  EXPECT_THAT(inquiry_.Judge().reasons, Contains(HasSubstr("their link is down")));
  EXPECT_EQ(inquiry_.Next().kind, Inquiry::Step::Kind::kDone);
}

TEST(InquiryOfOneRegionTest, ANodeThatHasNotNoticedItsDeadPeersIsNotBelieved) {
  topology::Topology topology = ThreeRegions(3);
  topology.regions.resize(1);
  topology.placements = {{kEverywhere, "everywhere", {{kUs, 3}}}};
  const Evidence node{kUs, {1}, false, "ready", true};
  Inquiry inquiry(Question::kFitForClients, topology, kUs, 8s);
  inquiry.Add(SurveyOf({node}));
  EXPECT_EQ(inquiry.Judge().safety, Safety::kUnknown);
  inquiry.Add(SurveyOf({node, node}));
  EXPECT_EQ(inquiry.Judge().safety, Safety::kSafe);
}

TEST(InquiryToStopTest, ASoleCopyIsNeverSafe) {
  Inquiry inquiry(Question::kFitToStop, ThreeRegions(), kEu, 8s);
  for (const Duration at : {1s, 3s})
    inquiry.Add(SurveyOf({EvidenceOf(kUs), EvidenceOf(kEu), EvidenceOf(kAp)}, at));
  EXPECT_EQ(inquiry.Judge().safety, Safety::kUnsafe);
  EXPECT_THAT(inquiry.Judge().reasons, testing::ElementsAre(HasSubstr("Namespace there")));
  EXPECT_EQ(inquiry.Next().kind, Inquiry::Step::Kind::kDone);
}

TEST_F(InquiryTest, APausedLinkIsNamedAndNotWaitedFor) {
  topology::Topology paused = ThreeRegions();
  paused.links = {{kUs, kAp, 0, true}, {kEu, kAp, 0, true}};
  inquiry_ = {Question::kFitForClients, paused, kAp, 8s};
  for (const std::uint64_t held : {3U, 5U}) {
    See(EvidenceOf(kAp, Seen(kA, 1, held)), Seen(kA, 1, 5));
    EXPECT_EQ(inquiry_.Judge().safety, held == 5 ? Safety::kUnknown : Safety::kUnsafe);
    EXPECT_THAT(inquiry_.Judge().reasons, Contains(HasSubstr("us-east and ap-south is paused")));
    EXPECT_EQ(inquiry_.Next().kind, Inquiry::Step::Kind::kDone);
  }
}

}  // namespace
}  // namespace meridian::api
