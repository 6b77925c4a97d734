// The audit between regions: what all replicas of a region have lost or have wrong comes back from
// another one.

#include <gmock/gmock.h>

#include "sim/checkers/region_checker.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using local::AuditCause;
using std::chrono::seconds;

class RegionAuditScenario : public ::testing::Test {
 protected:
  RegionAuditScenario() {
    for (const char* key : {"bread", "eggs", "milk"}) {
      EXPECT_EQ(s.Put(Scenario::Node(1, 1), key, Bytes("value of ") + key).status,
                api::Status::kOk);
    }
    EXPECT_EQ(s.RunUntilQuiet(), "");
    before = s.Stored(Scenario::Node(2, 1), "milk").value();
  }
  // On all nodes of region 2, which then takes what it has for right.
  void AlterInAll(const std::function<Bytes(const Bytes&)>& alter) {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      s.AlterRow(Scenario::Node(2, node), "milk", alter);
    }
    EXPECT_NE(s.Audit(2)["found tree"], 0U);
  }
  std::vector<wan::DifferingRow> CompareAndMend() {
    const auto compared = Compare(s.cluster(), Scenario::Gateway(1), {2}, true);
    EXPECT_TRUE(compared && compared->first.complete);
    return compared ? compared->second : std::vector<wan::DifferingRow>();
  }
  void ExpectMended(AuditCause cause) {
    const auto rows = CompareAndMend();
    ASSERT_EQ(rows.size(), 1U);
    EXPECT_EQ(rows[0].key.key, "milk");
    EXPECT_EQ(rows[0].wrong, RegionId{2});
    EXPECT_EQ(rows[0].cause, cause);
    EXPECT_TRUE(rows[0].mended);
    for (std::uint32_t node = 1; node <= 3; ++node) {
      EXPECT_EQ(s.Stored(Scenario::Node(2, node), "milk"), before);
    }
    EXPECT_EQ(s.RunUntilQuiet(), "");
    EXPECT_TRUE(CompareAndMend().empty());
  }

  Scenario s;
  Bytes before;
};

TEST_F(RegionAuditScenario, ARowThatAllReplicasOfARegionLostComesBack) {
  AlterInAll([](const Bytes&) { return Bytes(); });
  ExpectMended(AuditCause::kMissingRow);
}

// Seed 11336: such comparisons took all places, and further ones were refused.
TEST_F(RegionAuditScenario, AComparisonThatBeganUnderLagEndsSoonAfterTheLag) {
  AlterInAll([](const Bytes&) { return Bytes(); });
  s.StepClock(Scenario::Gateway(1), std::chrono::hours(1));
  s.Cut(Scenario::Gateway(3), Scenario::Gateway(2));
  for (std::uint32_t node = 1; node <= 3; ++node)
    s.Cut(Scenario::Gateway(2), Scenario::Node(2, node));
  s.Put(Scenario::Node(1, 1), "late", "v");
  s.RunFor(std::chrono::milliseconds(2100));
  s.Heal();
  const Instant began = s.now();
  EXPECT_THAT(CompareAndMend(), testing::SizeIs(1));
  EXPECT_LT(s.now() - began, seconds(15));
}

TEST_F(RegionAuditScenario, AValueThatIsAlteredInAWholeRegionIsPutRight) {
  AlterInAll([](const Bytes& row) {
    crdt::Row altered = crdt::DecodeRow(row).value();
    altered.versions.at(0).value = "rotten";
    return crdt::EncodeRow(altered);
  });
  ExpectMended(AuditCause::kContent);
}

// What looks deleted is collected, and then missing.
TEST_F(RegionAuditScenario, ARowThatNobodyDeletedIsBroughtBack) {
  AlterInAll([](const Bytes& row) {
    crdt::Row deleted = crdt::DecodeRow(row).value();
    deleted.versions.at(0).value.reset();
    return crdt::EncodeRow(deleted);
  });
  for (int i = 0; i < 60 && s.Stored(Scenario::Node(2, 1), "milk"); ++i) s.RunFor(seconds(1));
  ExpectMended(AuditCause::kMissingRow);
}

TEST_F(RegionAuditScenario, ADeletionStaysOne) {
  ASSERT_EQ(s.Delete(Scenario::Node(2, 1), "milk").status, api::Status::kOk);
  EXPECT_TRUE(CompareAndMend().empty());
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_EQ(s.Get(Scenario::Node(1, 1), "milk").status, api::Status::kNotFound);
}

TEST_F(RegionAuditScenario, RowsThatCannotBeReadAnywhereInARegionAreReplaced) {
  for (std::uint32_t node = 1; node <= 3; ++node) {
    s.AlterRow(Scenario::Node(2, node), "milk", [](const Bytes&) { return Bytes("\xff garbage"); });
  }
  EXPECT_NE(s.Audit(2)["found unreadable"], 0U);
  ExpectMended(AuditCause::kUnreadable);
}

TEST_F(RegionAuditScenario, WhatIsWrongIsFoundWithoutBeingAskedFor) {
  AlterInAll([](const Bytes&) { return Bytes(); });
  s.RunFor(seconds(130));
  EXPECT_EQ(s.Stored(Scenario::Node(2, 1), "milk"), before);
}

TEST_F(RegionAuditScenario, ARegionThatIsCutOffDuringAComparisonIsComparedLater) {
  AlterInAll([](const Bytes&) { return Bytes(); });
  api::BeginComparison order;
  order.region = s.topology().FindRegion(RegionId{2})->name;
  order.mends = true;
  ASSERT_EQ(s.Ask(Scenario::Gateway(1), order).status, api::Status::kOk);
  s.RunFor(std::chrono::milliseconds(100));
  s.CutRegions(1, 2);
  s.CutRegions(3, 2);
  s.RunFor(seconds(10));
  const wan::Comparison* const cut = s.cluster().gateway(Scenario::Gateway(1)).audit().Find(1);
  ASSERT_NE(cut, nullptr);
  EXPECT_TRUE(cut->is_done());
  EXPECT_FALSE(cut->figures().complete);
  EXPECT_EQ(s.Stored(Scenario::Node(2, 1), "milk"), std::nullopt);
  s.Heal();
  s.RunFor(seconds(3));
  ExpectMended(AuditCause::kMissingRow);
}

}  // namespace
}  // namespace meridian::sim
