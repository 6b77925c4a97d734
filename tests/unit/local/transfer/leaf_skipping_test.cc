#include "local/transfer/leaf_skipping.h"

#include <gtest/gtest.h>

#include "local/transfer/fill_pass.h"
#include "support/below_floor.h"

namespace meridian::local {
namespace {

// Both copies have the source's 30 rows, and neither has keys[1].
class LeafSkippingTest : public BelowFloorFixture {
 protected:
  LeafSkippingTest() {
    for (std::size_t i = 2; i < keys.size(); ++i)
      stale.replica.Apply({keys[i], source.Read(keys[i]), {}});
    stale.Sync();
  }
  FillRows Fetch() {
    FillRequest request = pass_.Request(1, stale.replica.log());
    request.stream = {++streams_, 1, true, pass_.LeavesToSkip(stale.replica)};
    return AnswerTo(request);
  }
  // This key lies between others, so its empty leaf is skipped with theirs.
  crdt::RowKey KeyInSkippedLeaf() {
    const FillRows page = Fetch();
    for (const crdt::RowKey& one : KeysOfOnePartition(stale.ring, 64)) {
      const bool is_skipped = page.streamed.skipped.Contains(crdt::LeafOf(one.token(), 2) + 1);
      if (is_skipped && std::ranges::count(keys, one) == 0) return one;
    }
    ADD_FAILURE() << "no leaf is skipped";
    return keys[1];
  }

  FillPass pass_{key};
  std::uint64_t streams_ = 0;
};

TEST_F(LeafSkippingTest, EqualLeavesAreNeitherReadNorHidden) {
  FillRows page = Fetch();
  EXPECT_TRUE(page.rows.empty() && page.page.value().known.empty());
  pass_.Take(stale.replica, page);
  EXPECT_TRUE(pass_.has_all_pages());
  EXPECT_TRUE(stale.Read(keys[0]).versions.empty());
  EXPECT_EQ(stale.replica.trees().RootOf(key), source.replica.trees().RootOf(key));
}

TEST_F(LeafSkippingTest, ATombstoneIsSentThoughNoSumShowsIt) {
  source.replica.Apply({KeyInSkippedLeaf(), crdt::Updated({}, {{kB, 3}, {1}, std::nullopt}), {}});
  EXPECT_EQ(Fetch().rows.size(), 1U) << "while its log row is in the open turn";
  EXPECT_EQ(Fetch().rows.size(), 1U);
}

TEST_F(LeafSkippingTest, ACollectedValueThatArrivesAfterTheBaselineIsHidden) {
  CollectUpTo(4);
  const crdt::RowKey late = KeyInSkippedLeaf();
  FillRows page = Fetch();
  stale.replica.Apply({late, Written({}, {kB, 3}, "deleted long ago"), {}});
  stale.replica.Apply({keys[9], Written({}, {kB, 9}, "only here"), {}});
  pass_.Take(stale.replica, page);
  EXPECT_TRUE(stale.Read(late).versions.empty());
  EXPECT_EQ(stale.Read(keys[9]).versions.size(), 2U);
}

TEST_F(LeafSkippingTest, AfterARepairNoLeafIsSkipped) {
  const crdt::RowKey repaired = KeyInSkippedLeaf();
  FillRows page = Fetch();
  ASSERT_TRUE(stale.replica.Restore({repaired, Written({}, {kB, 1}, "seen before"), {}}, 0, false));
  pass_.Take(stale.replica, page);
  EXPECT_FALSE(pass_.has_all_pages());
  page = Fetch();
  pass_.Take(stale.replica, page);
  EXPECT_TRUE(stale.Read(repaired).versions.empty());
}

TEST_F(LeafSkippingTest, ASumOfNoLeafMatchesNothing) {
  EXPECT_TRUE(LeavesWithSums(source.replica, key, {{5000, {1}}}).none());
}

}  // namespace
}  // namespace meridian::local
