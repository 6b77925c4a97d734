#include "wan/audit/region_audit_status.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "support/two_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using nlohmann::json;

class RegionAuditStatusTest : public ::testing::Test {
 protected:
  RegionAuditStatusTest() { both.Apply(milk); }
  api::ClientAnswer Begin(const api::BeginComparison& order) {
    return BeginComparison(both.us().ring, both.us().audit, both.now, order);
  }
  json Shown(std::uint64_t number, std::uint64_t from = 0) {
    const auto answer = ShowComparison(both.topology, both.us().audit, {number, from});
    return answer.values.empty() ? json() : json::parse(answer.values[0]);
  }

  TwoRegions both;
  const crdt::RowUpdate milk = Written(Key("milk"), {kA, 1});
};

TEST_F(RegionAuditStatusTest, AnOrderNamesWhatThereIs) {
  EXPECT_EQ(Begin({.region = "mars"}).status, api::Status::kBadRequest);
  EXPECT_EQ(Begin({.region = "us-east"}).status, api::Status::kBadRequest);
  EXPECT_EQ(Begin({.region = "eu-west", .space = "none"}).status, api::Status::kBadRequest);
  EXPECT_EQ(Begin({.region = "eu-west", .space = "here"}).status, api::Status::kBadRequest);
  EXPECT_EQ(Begin({.region = "ap-south"}).status, api::Status::kUnavailable);
  EXPECT_EQ(json::parse(Begin({.region = "eu-west", .space = "default"}).values.at(0))["id"], 1);
}

TEST_F(RegionAuditStatusTest, AComparisonIsShownWithItsRowsOnceItHasEnded) {
  both.Alter(kEu, milk.key, std::nullopt);
  const Comparison& comparison = both.Compare();
  ASSERT_TRUE(comparison.is_done());
  const json shown = Shown(1);
  EXPECT_EQ(shown["running"], false);
  EXPECT_EQ(shown["rows_repaired"], 1);
  EXPECT_EQ(shown["rows"], json::parse(R"([{"namespace": "default", "key": "milk",
      "region": "eu-west", "cause": "missing_row", "repaired": true}])"));
  EXPECT_TRUE(Shown(1, 5)["rows"].empty());
  EXPECT_TRUE(Shown(2).is_null());
}

TEST_F(RegionAuditStatusTest, ARowOfAnyCollectionIsShownWithItsType) {
  for (const crdt::Kind kind : crdt::kCollections) {
    crdt::RowKey key = Key("basket");
    key.element = crdt::ElementOfName(kind, "egg");
    both.Apply(Written(key, {kA, {2 + static_cast<std::uint64_t>(kind)}}));
    both.Alter(kEu, key, std::nullopt);
  }
  both.Compare();
  const json shown = Shown(1);
  std::set<std::string> types;
  for (const json& row : shown["rows"]) types.insert(row["type"].get<std::string>());
  EXPECT_EQ(types, (std::set<std::string>{"hll", "map", "set", "zset"}));
}

TEST_F(RegionAuditStatusTest, PairsAreShownWithTheirCauses) {
  both.Alter(kEu, milk.key, std::nullopt);
  both.Compare();
  both.us().audit.Tick(both.now);
  const json audits = AuditsJson(both.topology, both.us().audit, both.now);
  EXPECT_EQ(audits.at(0)["region"], "eu-west");
  EXPECT_EQ(audits[0]["findings"], json({{"missing_row", 1}}));
  EXPECT_EQ(audits[0]["repairs"], json({{"missing_row", 1}}));
  api::MetricSet set;
  AddAuditMetrics(both.topology, both.us().audit, both.now, set);
  EXPECT_EQ(set.metrics.at(0).name, "meridian_gateway_region_audit_rounds_total");
  EXPECT_EQ(set.metrics[0].value, 1);
}

// That of the other one would grow for ever, and wake somebody.
TEST_F(RegionAuditStatusTest, OnlyTheRegionThatAsksTellsHowLongAgoItWas) {
  both.Compare();
  const auto tells = [&](const RegionAudit& audit) {
    api::MetricSet set;
    AddAuditMetrics(both.topology, audit, both.now, set);
    return std::ranges::count(set.metrics, "meridian_gateway_region_audit_age_seconds",
                              &api::Metric::name);
  };
  ASSERT_FALSE(both.eu().audit.pairs().empty());
  EXPECT_GT(tells(both.us().audit), 0);
  EXPECT_EQ(tells(both.eu().audit), 0);
}

}  // namespace
}  // namespace meridian::wan
