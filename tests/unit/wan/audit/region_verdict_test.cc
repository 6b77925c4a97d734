#include "wan/audit/region_verdict.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using local::AuditCause;
using local::Copy;

// A row with one version, of this content.
local::RowPrint RowOfContent(std::uint64_t content) {
  crdt::Context context;
  context.Add({kA, 1});
  return {"row", {content}, true, context, {{{kA, 1}, {content}, true}}};
}

const local::RowPrint kRightRow = RowOfContent(7);
const local::RowPrint kRottenRow = RowOfContent(8);
const crdt::SeenVector kSeen = Seen(kA, 1, 5);
const crdt::SeenVector kNothing;

std::vector<Copy> Three(const local::RowPrint* row, const crdt::SeenVector& seen = kSeen,
                        bool doubt = false) {
  return {{{1}, row, &seen, doubt}, {{2}, row, &seen, doubt}, {{3}, row, &seen, doubt}};
}

TEST(RegionVerdictTest, ARowThatARegionHasSeenAndDoesNotHaveIsLostThere) {
  const RowVerdict verdict = JudgeRegions(Three(&kRightRow), Three(nullptr));
  ASSERT_EQ(verdict.findings.size(), 1U);
  const RegionFinding& finding = verdict.findings[0];
  EXPECT_EQ(finding.wrong, 1U);
  EXPECT_EQ(finding.cause, AuditCause::kMissingRow);
  EXPECT_EQ(finding.source, NodeId{1});
  EXPECT_EQ(finding.expected, std::vector<Fixed64>{{0}});
  EXPECT_EQ(JudgeRegions(Three(nullptr), Three(&kRightRow)).findings.at(0).wrong, 0U);
}

TEST(RegionVerdictTest, ARowThatARegionHasNotSeenIsOnItsWay) {
  EXPECT_TRUE(JudgeRegions(Three(&kRightRow), Three(nullptr, kNothing)).findings.empty());
}

TEST(RegionVerdictTest, WhatOneReplicaLostItsOwnRegionMends) {
  std::vector<Copy> second = Three(&kRightRow);
  second[1].row = nullptr;
  const RowVerdict verdict = JudgeRegions(Three(&kRightRow), second);
  EXPECT_TRUE(verdict.left_to_ring);
  EXPECT_TRUE(verdict.findings.empty());
}

// One replica lost it before the others had seen it, so nobody in the region can give it back.
TEST(RegionVerdictTest, WhatTheOthersOfARegionHaveNotSeenTheOtherRegionMends) {
  std::vector<Copy> second = Three(nullptr, kNothing);
  second[1].seen = &kSeen;
  const RowVerdict verdict = JudgeRegions(Three(&kRightRow), second);
  EXPECT_FALSE(verdict.left_to_ring);
  ASSERT_EQ(verdict.findings.size(), 1U);
  EXPECT_EQ(verdict.findings[0].source, NodeId{1});
}

TEST(RegionVerdictTest, OfTwoContentsTheOneIsRightWhoseDisksAreNotInDoubt) {
  const RowVerdict verdict = JudgeRegions(Three(&kRightRow, kSeen, true), Three(&kRottenRow));
  ASSERT_EQ(verdict.findings.size(), 1U);
  EXPECT_EQ(verdict.findings[0].wrong, 0U);
  EXPECT_EQ(verdict.findings[0].cause, AuditCause::kContent);
  EXPECT_TRUE(verdict.findings[0].replaces);
  EXPECT_EQ(verdict.findings[0].expected, std::vector<Fixed64>{{7}});
}

TEST(RegionVerdictTest, WhatCannotBeDecidedIsLeftAlone) {
  const RowVerdict verdict = JudgeRegions(Three(&kRightRow), Three(&kRottenRow));
  ASSERT_EQ(verdict.findings.size(), 1U);
  EXPECT_EQ(verdict.findings[0].cause, AuditCause::kUndecided);
  EXPECT_FALSE(verdict.findings[0].source);
}

// Two replicas of a region of two: alone they cannot say who is right.
TEST(RegionVerdictTest, TheOtherRegionDecidesWhatTheReplicasOfOneCannot) {
  const std::vector<Copy> first{{{1}, &kRightRow, &kSeen}, {{2}, &kRottenRow, &kSeen}};
  const std::vector<Copy> second{{{1}, &kRightRow, &kSeen}, {{2}, &kRightRow, &kSeen}};
  const RowVerdict verdict = JudgeRegions(first, second);
  ASSERT_EQ(verdict.findings.size(), 1U);
  EXPECT_EQ(verdict.findings[0].wrong, 0U);
  EXPECT_EQ(verdict.findings[0].source, NodeId{1});
  EXPECT_EQ(verdict.findings[0].expected, std::vector<Fixed64>{{8}});
}

}  // namespace
}  // namespace meridian::wan
