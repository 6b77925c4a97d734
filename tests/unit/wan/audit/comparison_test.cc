#include "wan/audit/comparison.h"

#include <gmock/gmock.h>

#include "support/two_regions.h"

namespace meridian::test {
namespace {

using local::AuditCause;
using wan::Comparison;
using wan::ComparisonFigures;
using wan::DifferingRow;

class ComparisonTest : public ::testing::Test {
 protected:
  ComparisonTest() {
    for (std::uint64_t n = 1; n <= 40; ++n) both.Apply(RowOf(n));
  }
  static crdt::RowUpdate RowOf(std::uint64_t n) {
    return Written(Key("key" + std::to_string(n)), {kA, n}, "value");
  }
  static crdt::RowKey KeyOf(std::uint64_t n) { return RowOf(n).key; }
  // Every node of both regions has the row as it was written.
  void ExpectRight(std::uint64_t n) {
    for (const auto& [process, node] : both.nodes) {
      EXPECT_EQ(node->Stored(KeyOf(n)), RowOf(n).row) << ToString(process) << ' ' << n;
    }
  }

  TwoRegions both;
};

TEST_F(ComparisonTest, EqualRegionsAreComparedInOneRoundTrip) {
  const ComparisonFigures& figures = both.Compare().figures();
  EXPECT_TRUE(figures.complete);
  EXPECT_EQ(figures.partitions, 4U);
  EXPECT_EQ(figures.partitions_done, 4U);
  EXPECT_EQ(figures.round_trips, 1U);
  EXPECT_EQ(figures.rows_differing, 0U);
  EXPECT_EQ(figures.bytes, both.wan_bytes);
  EXPECT_LT(figures.bytes, 64U);
}

TEST_F(ComparisonTest, RowsThatOneRegionLostComeFromTheOther) {
  for (const std::uint64_t n : {1U, 2U, 3U}) both.Alter(kEu, KeyOf(n), std::nullopt);
  both.Alter(kUs, KeyOf(4), std::nullopt);
  const Comparison& comparison = both.Compare();
  EXPECT_TRUE(comparison.figures().complete);
  EXPECT_EQ(comparison.figures().rows_differing, 4U);
  EXPECT_EQ(comparison.figures().rows_mended, 4U);
  EXPECT_LE(comparison.figures().round_trips, 10U);
  for (const DifferingRow& row : comparison.rows()) {
    EXPECT_EQ(row.wrong, row.key == KeyOf(4) ? kUs : kEu);
    EXPECT_EQ(row.cause, AuditCause::kMissingRow);
  }
  for (std::uint64_t n = 1; n <= 5; ++n) ExpectRight(n);
  EXPECT_EQ(both.Compare().figures().round_trips, 1U);
}

TEST_F(ComparisonTest, AnAlteredValueIsReplacedWhereTheDisksAreInDoubt) {
  crdt::Row rotten = RowOf(7).row;
  rotten.versions[0].value = "rotten";
  both.Alter(kUs, KeyOf(7), rotten);
  const Comparison& comparison = both.Compare();
  ASSERT_EQ(comparison.rows().size(), 1U);
  EXPECT_EQ(comparison.rows()[0].cause, AuditCause::kContent);
  EXPECT_EQ(comparison.rows()[0].wrong, kUs);
  EXPECT_TRUE(comparison.rows()[0].mended);
  ExpectRight(7);
}

TEST_F(ComparisonTest, ARowOfWhichOnlyTheContextIsLeftIsLost) {
  crdt::Row empty = RowOf(7).row;
  empty.versions.clear();
  both.Alter(kEu, KeyOf(7), empty);
  EXPECT_EQ(both.Compare().rows().at(0).cause, AuditCause::kLostVersion);
  ExpectRight(7);
}

TEST_F(ComparisonTest, WhatIsOnItsWayIsNoDifference) {
  both.Apply(RowOf(50), {kUs});
  both.Apply(RowOf(51), {kEu});
  const ComparisonFigures& figures = both.Compare().figures();
  EXPECT_TRUE(figures.complete);
  EXPECT_EQ(figures.leaves, 2U);
  EXPECT_EQ(figures.leaves_done, 2U);
  EXPECT_EQ(figures.rows_differing, 0U);
}

TEST_F(ComparisonTest, NodesAreNotAskedToListEverythingAtOnce) {
  for (std::uint64_t n = 100; n < 4100; ++n) both.Apply(RowOf(n), {kUs});
  const ComparisonFigures& figures = both.Compare().figures();
  EXPECT_TRUE(figures.complete);
  EXPECT_GT(figures.leaves, 16U * local::kCopyPages);
  EXPECT_EQ(figures.leaves_done, figures.leaves);
  EXPECT_EQ(both.most_listings, 16U);
}

TEST_F(ComparisonTest, ADeletionOnItsWayIsNotUndone) {
  crdt::RowUpdate deleted = RowOf(7);
  deleted.row = crdt::Updated(deleted.row, {{kB, 1}, {5}, std::nullopt, deleted.row.context, {}});
  both.Apply(deleted, {kEu});
  EXPECT_EQ(both.Compare().figures().rows_differing, 0U);
  EXPECT_EQ(both.nodes.at(Node(1, kEu))->Stored(KeyOf(7)), deleted.row);
}

TEST_F(ComparisonTest, ADryRunChangesNothing) {
  both.Alter(kEu, KeyOf(7), std::nullopt);
  const Comparison& comparison = both.Compare({.mends = false});
  EXPECT_EQ(comparison.figures().rows_differing, 1U);
  EXPECT_EQ(comparison.figures().rows_mended, 0U);
  EXPECT_TRUE(both.nodes.at(Node(1, kEu))->Stored(KeyOf(7)).versions.empty());
}

TEST_F(ComparisonTest, OnlyTheKeysThatWereAskedForAreTouched) {
  both.Alter(kEu, KeyOf(12), std::nullopt);
  both.Alter(kEu, KeyOf(23), std::nullopt);
  EXPECT_EQ(both.Compare({.prefix = "key2"}).figures().rows_mended, 1U);
  ExpectRight(23);
  EXPECT_EQ(both.Compare({.space = NamespaceId{2}}).figures().rows_differing, 0U);
  EXPECT_TRUE(both.nodes.at(Node(1, kEu))->Stored(KeyOf(12)).versions.empty());
}

TEST_F(ComparisonTest, OneReplicaThatIsWrongIsLeftToItsRing) {
  const auto partition = both.eu().ring.PartitionOfToken(kEverywhere, KeyOf(7).token());
  const ProcessId speaker = Node(both.eu().copies.SpeakerOf(partition).value, kEu);
  both.AlterOn(speaker, KeyOf(7), std::nullopt);
  both.nodes.at(speaker)->mender.Recount({partition, TwoRegions::LeafOf(KeyOf(7))});
  const ComparisonFigures& figures = both.Compare().figures();
  EXPECT_EQ(figures.rows_differing, 0U);
  EXPECT_EQ(figures.left_to_ring, 1U);
}

TEST_F(ComparisonTest, ARegionThatFallsSilentLeavesItIncomplete) {
  both.Alter(kEu, KeyOf(7), std::nullopt);
  both.cut = {Gateway(kEu)};
  const ComparisonFigures& figures = both.Compare().figures();
  EXPECT_FALSE(figures.complete);
  EXPECT_EQ(figures.rows_differing, 0U);
  both.cut = {};
  EXPECT_EQ(both.Compare().figures().rows_mended, 1U);
}

TEST_F(ComparisonTest, ABoundOfBytesIsKept) {
  for (std::uint64_t n = 1; n <= 40; ++n) both.Alter(kEu, KeyOf(n), std::nullopt);
  const Instant begin = both.now.monotonic;
  const ComparisonFigures& figures = both.Compare({.bytes_per_second = 2000}).figures();
  EXPECT_EQ(figures.rows_mended, 40U);
  const double seconds = static_cast<double>((both.now.monotonic - begin).count()) / 1e6;
  // The last answer is paid for by what would come next.
  EXPECT_GT(seconds, static_cast<double>(figures.bytes) / 2000 / 2);
}

}  // namespace
}  // namespace meridian::test
