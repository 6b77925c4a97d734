#include "cli/admin/region_check.h"

#include <gmock/gmock.h>

namespace meridian::cli {
namespace {

using nlohmann::json;
using testing::HasSubstr;

json Gateway(double seconds, std::uint64_t mutations) {
  const auto to = [&](const char* target, double factor) {
    return json{{"target", target},
                {"alive", true},
                {"complete_until_seconds_ago", seconds * factor},
                {"behind_mutations", mutations}};
  };
  return {{"ready", true},
          {"region_state", {{"state", "ready"}}},
          {"outbound", {to("eu-west", 2), to("ap-south", 1)}}};
}

TEST(RegionCheckTest, WhatNoOtherRegionHoldsWouldBeLost) {
  const RegionVerdict verdict = CheckRegion("us-east", {{"us-east", {Gateway(0.4, 12)}}});
  EXPECT_TRUE(verdict.is_safe);
  EXPECT_NEAR(verdict.json["loss"]["seconds"].get<double>(), 0.4, 1e-9);
  EXPECT_EQ(verdict.json["loss"]["mutations"], 12);
  EXPECT_EQ(verdict.json["loss"]["best"], "ap-south");
}

TEST(RegionCheckTest, AGatewayThatIsSilentSpeaksForNobody) {
  const RegionVerdict verdict =
      CheckRegion("us-east", {{"us-east", {Gateway(0, 0), json(nullptr)}}});
  EXPECT_TRUE(verdict.json["loss"].is_null());
  EXPECT_THAT(verdict.text, HasSubstr("a gateway is silent"));
}

TEST(RegionCheckTest, OfADeadRegionEachSurvivorSaysHowFarItIs) {
  const json lag{{"origin", "us-east"},
                 {"heard", true},
                 {"complete_until_ms", 1'800'000'000'123},
                 {"mutations", 3}};
  const RegionVerdict verdict =
      CheckRegion("us-east", {{"us-east", {json(nullptr)}},
                              {"eu-west", {json{{"lag", {lag}}}}},
                              {"ap-south", {json{{"lag", json::array()}}}}});
  EXPECT_FALSE(verdict.is_safe);
  EXPECT_EQ(verdict.state, "silent");
  EXPECT_THAT(verdict.text, HasSubstr("until 2027-01-15 08:00:00.123 UTC"));
  EXPECT_THAT(verdict.text, HasSubstr("3 mutations after that"));
  EXPECT_THAT(verdict.text, HasSubstr("ap-south knows of no moment"));
}

TEST(RegionCheckTest, OneThatReturnsIsNotSafeYet) {
  json page = Gateway(0, 0);
  page["region_state"] = {{"state", "returning"}, {"missing", 40}, {"waits_for", json::array()}};
  const RegionVerdict verdict = CheckRegion("us-east", {{"us-east", {page}}});
  EXPECT_FALSE(verdict.is_safe);
  EXPECT_THAT(verdict.text, HasSubstr("lacks 40 mutations"));
}

}  // namespace
}  // namespace meridian::cli
