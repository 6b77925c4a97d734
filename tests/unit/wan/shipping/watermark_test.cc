#include "wan/shipping/watermark.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

constexpr crdt::PartitionKey kMarked{kEverywhere, {0}};

// Three nodes, so that each is a primary of every partition; only one partition counts.
class WatermarkTest : public ::testing::Test {
 protected:
  void Report(std::uint32_t node, Duration asked_at, std::uint64_t last, bool has_hints = false) {
    local::SeenReport report{1, 0, ++number_, {1}, {{kMarked, Seen(kA, 1, last)}}};
    report.asked_at_us =
        static_cast<std::uint64_t>(At(asked_at).monotonic.time_since_epoch().count());
    if (has_hints) report.hinted = {kMarked};
    replicas.OnReport({node}, report);
  }
  void AllReport(Duration asked_at, std::uint64_t last) {
    for (const std::uint32_t node : {1U, 2U, 3U}) Report(node, asked_at, last);
  }
  void Holds(std::uint64_t last) { outbox.Believe(kMarked, Seen(kA, 1, last), {}); }
  // After an update.
  std::optional<Instant> Lowest() {
    watermark.Update([](crdt::PartitionKey key) { return key == kMarked; });
    return watermark.Lowest();
  }

  topology::Ring ring{ThreeRegions(3), Gateway(kUs)};
  ReplicaProgress replicas{ring};
  Outbox outbox{1, {}};
  Watermark watermark{replicas, outbox};

 private:
  std::uint64_t number_ = 0;
};

TEST_F(WatermarkTest, IsWhenTheNodesWereAskedOnceTheOtherRegionHoldsAllTheySaw) {
  EXPECT_EQ(Lowest(), std::nullopt);
  AllReport(1s, 5);
  EXPECT_EQ(Lowest(), std::nullopt) << "it lacks five";
  Holds(5);
  EXPECT_EQ(Lowest(), At(1s).monotonic);
}

TEST_F(WatermarkTest, MovesWhileSomethingIsAlwaysUnderWay) {
  AllReport(1s, 5);
  Lowest();
  AllReport(2s, 9);
  Holds(5);
  EXPECT_EQ(Lowest(), At(1s).monotonic);
  AllReport(3s, 12);
  Holds(9);
  EXPECT_EQ(Lowest(), At(2s).monotonic);
}

// Whoever is a primary by now may not have told yet what it has.
TEST_F(WatermarkTest, WaitsForReportsOfTheViewThatIsInForce) {
  AllReport(1s, 5);
  Holds(5);
  EXPECT_EQ(Lowest(), At(1s).monotonic);
  replicas.FollowRing();
  local::SeenReport report{1, 0, 100, {1}, {{kMarked, Seen(kA, 1, 5)}}};
  report.asked_at_us = static_cast<std::uint64_t>(At(2s).monotonic.time_since_epoch().count());
  for (const std::uint32_t node : {1U, 2U, 3U}) replicas.OnReport({node}, report, 0);
  EXPECT_EQ(replicas.AcknowledgedUntil(kMarked), std::nullopt);
  report.number = 101;
  for (const std::uint32_t node : {1U, 2U, 3U}) replicas.OnReport({node}, report);
  EXPECT_EQ(Lowest(), At(2s).monotonic);
}

TEST_F(WatermarkTest, MovesWhenNothingIsWritten) {
  AllReport(1s, 5);
  Holds(5);
  Lowest();
  AllReport(60s, 5);
  EXPECT_EQ(Lowest(), At(60s).monotonic);
}

TEST_F(WatermarkTest, StandsStillWhileAWriteMayBeElsewhere) {
  Holds(5);
  AllReport(1s, 5);
  Report(1, 2s, 5);
  EXPECT_EQ(Lowest(), At(1s).monotonic) << "the others may have acknowledged something since";
  for (const std::uint32_t node : {2U, 3U}) Report(node, 2s, 5, node == 2);
  EXPECT_EQ(Lowest(), At(1s).monotonic) << "node 2 keeps something for a primary";
  Report(2, 2s, 5);
  EXPECT_EQ(Lowest(), At(2s).monotonic);
}

TEST_F(WatermarkTest, ADeadNodeHoldsItUpForSomeSecondsAndTwoForEver) {
  Holds(5);
  AllReport(1s, 5);
  for (const std::uint32_t node : {1U, 2U}) Report(node, 10s, 5);
  EXPECT_EQ(Lowest(), At(10s).monotonic) << "each quorum has one of the two";
  Report(1, 20s, 5);
  EXPECT_EQ(Lowest(), At(10s).monotonic);
}

TEST_F(WatermarkTest, WhatWasLostThereIsDoubted) {
  Holds(5);
  AllReport(1s, 5);
  ASSERT_TRUE(Lowest());
  watermark.Doubt(kMarked);
  outbox.Believe(kMarked, {}, Seen(kA, 1, 5));
  EXPECT_EQ(Lowest(), std::nullopt);
  Holds(5);
  EXPECT_EQ(Lowest(), At(1s).monotonic);
}

}  // namespace
}  // namespace meridian::wan
