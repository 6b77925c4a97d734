#include "wan/audit/region_audit.h"

#include <gmock/gmock.h>

#include "support/two_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class RegionAuditTest : public ::testing::Test {
 protected:
  RegionAuditTest() { both.Apply(milk); }
  // Seconds go by, and messages come to their ends.
  void RunFor(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      both.now.monotonic += 1s;
      both.Beat(alive);
      for (auto& [region, gateway] : both.gateways) {
        gateway->copies.Tick(both.now);
        gateway->audit.Tick(both.now);
      }
      both.Carry();
    }
  }
  const PairFigures& Us() { return both.us().audit.pairs().at(kEu); }

  TwoRegions both;
  const crdt::RowUpdate milk = Written(Key("milk"), {kA, 1});
  bool alive = true;
};

TEST_F(RegionAuditTest, TheRegionWithTheLowerNumberAsksEachMinute) {
  RunFor(180);
  EXPECT_GE(Us().rounds, 2U);
  EXPECT_LE(Us().rounds, 3U);
  EXPECT_EQ(both.eu().audit.pairs().at(kUs).rounds, 0U);
}

TEST_F(RegionAuditTest, WhatIsLostIsFoundAndMendedWithoutBeingAskedFor) {
  both.Alter(kEu, milk.key, std::nullopt);
  RunFor(130);
  EXPECT_EQ(Us().found[0], 1U);
  EXPECT_EQ(Us().mended[0], 1U);
  EXPECT_EQ(both.nodes.at(Node(2, kEu))->Stored(milk.key), milk.row);
  EXPECT_THAT(both.us().audit.TakeLines(),
              testing::ElementsAre("audit with eu-west: key milk is wrong in eu-west "
                                   "(missing_row), repaired"));
}

TEST_F(RegionAuditTest, WhatNobodyCanDecideIsToldOnce) {
  crdt::Row rotten = milk.row;
  rotten.versions[0].value = "rotten";
  both.Alter(kEu, milk.key, rotten);
  rotten.versions[0].value = "rotten too";
  both.Alter(kUs, milk.key, rotten);
  RunFor(240);
  EXPECT_GE(Us().rounds, 3U);
  EXPECT_EQ(Us().found[static_cast<std::size_t>(local::AuditCause::kUndecided)], 1U);
  EXPECT_EQ(both.us().audit.TakeLines().size(), 1U);
}

TEST_F(RegionAuditTest, ItGivesWayToABacklogThatShrinksButNotToOneThatIsStuck) {
  const auto beat = [&](std::uint64_t backlog) {
    both.now.monotonic += 1s;
    both.us().audit.OnBeat(both.now, 0, 1, {{kEu, true, 600s, backlog}});
    return both.us().audit.IsComparing(kEu);
  };
  for (std::uint64_t backlog = 400; backlog >= 100; --backlog) ASSERT_FALSE(beat(backlog));
  bool is_comparing = false;
  for (std::uint64_t second = 0; second < 15; ++second) is_comparing = beat(100 + second % 3);
  EXPECT_TRUE(is_comparing);
  beat(99);
  both.Carry();
  both.us().audit.Tick(both.now);
  EXPECT_FALSE(both.us().audit.IsComparing(kEu));
  EXPECT_EQ(Us().incomplete, 1U);
  EXPECT_EQ(Us().rounds, 0U);
}

TEST_F(RegionAuditTest, ARegionThatIsNotThereIsNotAsked) {
  alive = false;
  RunFor(120);
  EXPECT_EQ(Us().rounds + Us().incomplete, 0U);
  EXPECT_FALSE(both.us().audit.Begin(both.now, {.with = kEu}));
  EXPECT_FALSE(both.us().audit.Begin(both.now, {.with = kAp}));
}

TEST_F(RegionAuditTest, AComparisonEndsWhenTheOtherRegionIsCutOff) {
  both.cut = {Gateway(kEu)};
  const std::uint64_t number = both.us().audit.Begin(both.now, {.with = kEu}).value();
  both.Carry();
  EXPECT_FALSE(both.us().audit.Find(number)->is_done());
  both.Beat(false);
  EXPECT_TRUE(both.us().audit.Find(number)->is_done());
  EXPECT_FALSE(both.us().audit.Find(number)->figures().complete);
}

TEST_F(RegionAuditTest, AnotherRingEndsWhatRuns) {
  const std::uint64_t number = both.us().audit.Begin(both.now, {.with = kEu}).value();
  both.us().audit.FollowView(both.now);
  both.us().copies.Forget(both.now);
  EXPECT_TRUE(both.us().audit.Find(number)->is_done());
}

TEST_F(RegionAuditTest, TheLastOrderedComparisonsAreKept) {
  std::uint64_t first = 0;
  for (int i = 0; i < 9; ++i) {
    const std::uint64_t number = both.us().audit.Begin(both.now, {.with = kEu}).value();
    first = i == 0 ? number : first;
    both.Carry();
    both.us().audit.Tick(both.now);
    EXPECT_TRUE(both.us().audit.Find(number)->is_done());
  }
  EXPECT_EQ(both.us().audit.Find(first), nullptr);
}

}  // namespace
}  // namespace meridian::wan
