#include "local/replica/recent_erasures.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "crdt/merkle_tree.h"

namespace meridian::local {
namespace {

constexpr std::uint64_t kMinuteMs = 60'000;
constexpr std::uint64_t kNoonMs = 1'000'000 * kMinuteMs;

std::uint64_t ErasedSum(const RecentErasures& erasures, crdt::TtlScope scope) {
  std::vector<const crdt::MerkleTree*> trees;
  erasures.AppendTo(trees, scope);
  std::uint64_t sum = 0;
  for (const crdt::MerkleTree* tree : trees) sum += tree->leaf(7);
  return sum;
}

TEST(RecentErasuresTest, AScopeTakesWhatExpiredInTheLastMinutes) {
  RecentErasures erasures;
  erasures.Add(7, kNoonMs - 4 * kMinuteMs - 1, 1);
  erasures.Add(7, kNoonMs - 4 * kMinuteMs, 10);
  erasures.Add(7, kNoonMs - 1, 100);
  EXPECT_EQ(ErasedSum(erasures, ScopeWithErasures(kNoonMs)), 110U);
  EXPECT_EQ(ErasedSum(erasures, ScopeWithErasures(kNoonMs + 2 * kMinuteMs)), 100U);
  EXPECT_EQ(ErasedSum(erasures, crdt::TtlScope::StoredOnly()), 0U);
  EXPECT_EQ(ErasedSum(erasures, {}), 0U);
  EXPECT_TRUE(ScopeWithErasures(0).IsOn());
}

TEST(RecentErasuresTest, WhatAnAskerWithASlowClockNeedsIsKept) {
  RecentErasures erasures;
  erasures.Add(7, kNoonMs - 5 * kMinuteMs, 1);
  erasures.Forget(kNoonMs + kMinuteMs / 2);
  EXPECT_EQ(ErasedSum(erasures, ScopeWithErasures(kNoonMs - kMinuteMs / 2)), 1U);
  erasures.Forget(kNoonMs + kMinuteMs);
  EXPECT_EQ(ErasedSum(erasures, {1}), 0U);
}

TEST(RecentErasuresTest, ABacklogKeepsOnlyItsLastWindows) {
  RecentErasures erasures;
  for (std::uint64_t i = 0; i < 100; ++i) erasures.Add(7, kNoonMs + 2 * i * kMinuteMs, 1);
  EXPECT_EQ(ErasedSum(erasures, {1}), 4U);
}

}  // namespace
}  // namespace meridian::local
