#include "local/replica/key_buckets.h"

#include <gtest/gtest.h>

namespace meridian::local {
namespace {

constexpr KeyFigures kNoKey{};
constexpr KeyFigures kLastingKey{.keys = 1};
constexpr KeyFigures kKeyUntil50{.due_ms = 50, .keys = 1, .expiring = 1};

TEST(KeyBucketsTest, FollowsARegisterWithoutBecomingStale) {
  KeyBuckets table;
  EXPECT_TRUE(table.Replace({7}, kNoKey, kKeyUntil50, 10));
  EXPECT_EQ(table.expiring(), 1U);
  EXPECT_TRUE(table.Replace({7}, kKeyUntil50, kLastingKey, 20));
  EXPECT_EQ(table.MarkDue(60), 0U);
  EXPECT_EQ(table.keys(), 1U);
  EXPECT_EQ(table.expiring(), 0U);
}

TEST(KeyBucketsTest, DoesNotFollowWhatItCannotTellFromOneRow) {
  KeyBuckets table;
  table.Add({1}, {.keys = 1, .has_elements = true});
  table.Add({2}, kKeyUntil50);
  table.Add({3}, kLastingKey);
  EXPECT_FALSE(table.Replace({1}, kNoKey, kLastingKey, 10));
  EXPECT_FALSE(table.Replace({2}, kNoKey, kLastingKey, 50));
  EXPECT_FALSE(table.Replace({3}, kNoKey, kLastingKey, 10));
  EXPECT_FALSE(table.Replace({4}, kLastingKey, kNoKey, 10));
  EXPECT_EQ(table.keys(), 3U);
}

TEST(KeyBucketsTest, ABucketGoesOnlyIfItHasNoRowsAndNoneHasCome) {
  KeyBuckets table;
  table.Add({7}, kKeyUntil50);
  EXPECT_EQ(table.MarkDue(49), 0U);
  EXPECT_EQ(table.MarkDue(50), 1U);
  table.Set(table.TakeStale(), std::nullopt, true);
  EXPECT_EQ(table.size(), 1U);
  ASSERT_TRUE(table.HasStale());
  table.Set(table.TakeStale(), std::nullopt, false);
  EXPECT_EQ(table.size(), 0U);
  EXPECT_EQ(table.keys(), 0U);
}

TEST(KeyBucketsTest, HalvingKeepsTheCountTheTokensAndWhatIsStale) {
  KeyBuckets table;
  for (const std::uint64_t token : {0x10UL, 0x13UL, UINT64_MAX - 1, UINT64_MAX}) {
    table.Add({token}, kLastingKey);
  }
  table.MarkStale({0x13});
  table.TakeStale();
  table.Halve();
  EXPECT_EQ(table.size(), 2U);
  EXPECT_EQ(table.keys(), 4U);
  EXPECT_EQ(table.NextSpan({0x14}).value().first.value, UINT64_MAX - 3);
  ASSERT_TRUE(table.HasStale());
  const TokenSpan stale = table.TakeStale();
  EXPECT_EQ(stale.first.value, 0x10U);
  EXPECT_EQ(stale.last.value, 0x13U);
  table.Halve();
  EXPECT_TRUE(table.NextSpan({0}).value().Contains({UINT64_MAX}));
}

}  // namespace
}  // namespace meridian::local
