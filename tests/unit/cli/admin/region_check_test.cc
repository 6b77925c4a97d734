#include "cli/admin/region_check.h"

#include <gmock/gmock.h>

#include "support/evidence.h"

namespace meridian::cli {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using testing::HasSubstr;

RegionReport CheckOfUs(api::Survey survey) {
  api::Inquiry inquiry(api::Question::kFitForClients, ThreeRegions(), kUs, 0s);
  inquiry.Add(std::move(survey));
  for (const RegionId other : {kEu, kAp}) inquiry.Add(other, {true, true});
  return ReportOn(inquiry);
}

TEST(RegionCheckTest, WhatNoOtherRegionHoldsWouldBeLost) {
  const RegionReport report =
      CheckOfUs(SurveyOf({EvidenceOf(kUs), EvidenceOf(kEu), EvidenceOf(kAp)}));
  EXPECT_EQ(report.exit_code, 0);
  EXPECT_NEAR(report.json["loss"]["seconds"].get<double>(), 0.4, 1e-9);
  EXPECT_EQ(report.json["loss"]["mutations"], 12);
  EXPECT_EQ(report.json["loss"]["best"], "eu-west");
  EXPECT_THAT(report.text, HasSubstr("Namespace here has no copy elsewhere"));
}

TEST(RegionCheckTest, OfADeadRegionEachSurvivorSaysHowFarItIs) {
  api::Evidence ap = EvidenceOf(kAp);
  ap.links.clear();
  const RegionReport report = CheckOfUs(SurveyOf({EvidenceOf(kEu), ap}));
  EXPECT_EQ(report.exit_code, 1);
  EXPECT_EQ(report.json["state"], "silent");
  EXPECT_THAT(report.text, HasSubstr("until 2027-01-15 08:00:00.123 UTC"));
  EXPECT_THAT(report.text, HasSubstr("3 mutations after that"));
  EXPECT_THAT(report.text, HasSubstr("ap-south has no watermark"));
  // A region still counts as heard for some seconds after its death.
  EXPECT_THAT(report.text, HasSubstr("any number of later writes may be missing"));
}

TEST(RegionCheckTest, WhatARegionWroteAfterItWasLastHeardIsNotCounted) {
  api::Evidence eu = EvidenceOf(kEu);
  for (api::LinkEvidence& link : eu.links) link.is_heard = false;
  const RegionReport report = CheckOfUs(SurveyOf({eu}));
  EXPECT_THAT(report.text, HasSubstr("at least 3 mutations"));
  EXPECT_THAT(report.text, HasSubstr("any number of later writes may be missing"));
  EXPECT_EQ(report.json["missing_is_lower_bound"], true);
  EXPECT_EQ(report.json["missing_at_least"]["eu-west"], 3);
}

TEST(RegionCheckTest, TheLossIsALowerBoundWhileAGatewayDoesNotCountItsShare) {
  api::Evidence us = EvidenceOf(kUs);
  const auto check = [&] { return CheckOfUs(SurveyOf({us, EvidenceOf(kEu), EvidenceOf(kAp)})); };
  EXPECT_EQ(check().json["loss"]["mutations_is_lower_bound"], false);
  EXPECT_EQ(check().json["missing_is_lower_bound"], false);
  us.shares = 2;
  EXPECT_EQ(check().json["loss"]["mutations_is_lower_bound"], true);
  EXPECT_THAT(check().text, HasSubstr("at least 12 mutations"));
}

// The home was in us-east, and does not serve. Only eu-west reports on it.
RegionReport CheckOfUsWithAHome(api::Survey survey, api::CopyCondition copy_of_eu) {
  topology::Topology topology = ThreeRegions();
  topology::Placement& home =
      topology.placements.emplace_back(topology::Placement{{4}, "queues", {{kUs, 3}, {kEu, 3}}});
  home.home = kUs;
  home.survives = topology::Survives::kNode;
  HomeSurvey of_home{&topology, &home};
  of_home.reports[kEu] = {.region = kEu,
                          .condition = copy_of_eu,
                          .why_not_serving = "it hears no home",
                          .last = {1, 0, 7, kUs, 1'799'999'990'000}};
  api::Inquiry inquiry(api::Question::kFitForClients, topology, kUs, 0s);
  inquiry.Add(std::move(survey));
  for (const RegionId other : {kEu, kAp}) inquiry.Add(other, {true, true});
  return ReportOn(inquiry, {{home.id, of_home}});
}

TEST(RegionCheckTest, AWatermarkSaysNothingOfAHome) {
  const api::Survey survey = SurveyOf({EvidenceOf(kEu), EvidenceOf(kAp)});
  const std::string text = CheckOfUsWithAHome(survey, api::CopyCondition::kComplete).text;
  EXPECT_THAT(text, HasSubstr("outside homes until 2027-01-15 08:00:00.123 UTC"));
  EXPECT_THAT(text, HasSubstr("is in eu-west, and ends at 2027-01-15 07:59:50.000 UTC"));
  EXPECT_THAT(CheckOfUsWithAHome(survey, api::CopyCondition::kCopying).text,
              HasSubstr("Without us-east, no complete copy of it is known."));
}

TEST(RegionCheckTest, AHomeThatDoesNotServeFailsTheCheck) {
  const RegionReport report = CheckOfUsWithAHome(
      SurveyOf({EvidenceOf(kUs), EvidenceOf(kEu), EvidenceOf(kAp)}), api::CopyCondition::kBlank);
  EXPECT_EQ(report.exit_code, 1);
  EXPECT_EQ(report.json["safe"], false);
  EXPECT_THAT(report.text, HasSubstr("had acknowledged outside homes when this check began"));
  EXPECT_THAT(report.text, HasSubstr("written outside homes in the last 0.4 s"));
  EXPECT_THAT(report.text, HasSubstr("Home queues refuses its clients."));
  EXPECT_EQ(report.json["homes_not_serving"], nlohmann::json::array({"queues"}));
}

TEST(RegionCheckTest, LowDisksDoNotCountBeforeTheComparison) {
  std::vector<api::Evidence> all{EvidenceOf(kUs), EvidenceOf(kEu), EvidenceOf(kAp)};
  for (api::Evidence& one : all) one.invites_clients = one.region != kUs;
  api::Inquiry of_backup(api::Question::kFitForClients, ThreeRegions(), kUs, 0s);
  of_backup.Add(SurveyOf(all));
  EXPECT_TRUE(of_backup.Judge().uncompared);
  EXPECT_EQ(CheckOfUs(SurveyOf(all)).exit_code, 1);
}

TEST(RegionCheckTest, ARegionThatRefusesIsNotCalledSilent) {
  api::Survey survey;
  survey.regions[kUs].refusal = "the token has expired";
  const RegionReport report = CheckOfUs(survey);
  EXPECT_EQ(report.exit_code, 2);
  EXPECT_THAT(report.text, testing::Not(HasSubstr("does not answer")));
}

}  // namespace
}  // namespace meridian::cli
