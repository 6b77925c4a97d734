#include "local/replica/row_cache.h"

#include <gtest/gtest.h>

#include <map>

#include "base/random.h"
#include "crdt/row_key.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowCacheBudget = std::size_t{1} << 20;

Bytes CachedKey(std::uint64_t number, Bytes element = {}) {
  return crdt::StorageKey({{1}, {1}, "key" + std::to_string(number), std::move(element)});
}

crdt::Row CachedRow(std::uint64_t sequence, std::size_t value_bytes) {
  const crdt::Dot dot{Actor::Of({1}, {1}, 1), sequence};
  crdt::Row row;
  row.context.Add(dot);
  row.versions.push_back({dot, {}, Bytes(value_bytes, 'v')});
  return row;
}

std::size_t CachedAmong(const RowCache& cache, std::uint64_t keys) {
  std::size_t found = 0;
  for (std::uint64_t i = 0; i < keys; ++i) found += cache.Find(CachedKey(i)) == nullptr ? 0U : 1U;
  return found;
}

TEST(RowCacheTest, ShowsOnlyTheLastStateOfARowAndKeepsItsBudget) {
  Random random(1);
  RowCache cache(kRowCacheBudget);
  std::map<Bytes, crdt::Row> model;
  for (std::uint64_t step = 1; step <= 30'000; ++step) {
    const Bytes key = CachedKey(random.Below(2000));
    if (const crdt::Row* const found = cache.Find(key)) {
      ASSERT_TRUE(*found == model.at(key));
    }
    cache.Store(key, model[key] = CachedRow(step, random.Below(2500)));
    ASSERT_NE(cache.Find(key), nullptr);
    ASSERT_LE(cache.bytes(), kRowCacheBudget);
  }
}

TEST(RowCacheTest, UsesItsBudgetWhateverTheSizeOfTheRows) {
  for (const std::size_t value_bytes : {20U, 100U, 1000U, 1900U}) {
    RowCache cache(kRowCacheBudget);
    for (std::uint64_t i = 0; i < 10'000; ++i) cache.Store(CachedKey(i), CachedRow(1, value_bytes));
    EXPECT_GT(CachedAmong(cache, 10'000) * (value_bytes + 400), kRowCacheBudget * 9 / 10)
        << value_bytes;
  }
}

TEST(RowCacheTest, HotRowsOutlastManyThatAreUsedOnce) {
  constexpr std::uint64_t hot = 200;
  RowCache cache(kRowCacheBudget);
  std::size_t misses = 0;
  for (std::uint64_t i = 0; i < 20'000; ++i) {
    cache.Store(CachedKey(hot + i), CachedRow(1, 1000));
    if (cache.Find(CachedKey(i % hot)) != nullptr) continue;
    ++misses;
    cache.Store(CachedKey(i % hot), CachedRow(1, 1000));
  }
  EXPECT_LT(misses, 3 * hot);
}

TEST(RowCacheTest, TheElementsOfAKeyFollowItsRows) {
  using Elements = std::vector<Bytes>;
  RowCache cache(kRowCacheBudget);
  cache.Store(CachedKey(1), {});
  EXPECT_EQ(cache.ElementsOf(CachedKey(1)), nullptr);
  cache.NoteElements(CachedKey(1), {"sb"});
  cache.Store(CachedKey(1), CachedRow(1, 10));
  cache.Store(CachedKey(2, "sx"), CachedRow(2, 10));
  cache.Store(CachedKey(1, "sabsent"), {});
  EXPECT_EQ(*cache.ElementsOf(CachedKey(1)), Elements{"sb"});
  cache.Store(CachedKey(1, "sc"), CachedRow(3, 5000));
  cache.Forget(CachedKey(1, "sa"));
  EXPECT_EQ(*cache.ElementsOf(CachedKey(1)), (Elements{"sa", "sb", "sc"}));
  cache.Store(CachedKey(1, "sb"), {});
  EXPECT_EQ(*cache.ElementsOf(CachedKey(1)), (Elements{"sa", "sc"}));
}

TEST(RowCacheTest, TheElementsOfAKeyAreForgottenWhenItIsNoLongerSmall) {
  RowCache cache(kRowCacheBudget);
  for (const std::uint64_t key : {1U, 2U}) {
    cache.Store(CachedKey(key), {});
    cache.NoteElements(CachedKey(key), {});
  }
  for (std::size_t i = 0; i <= RowCache::kElementsMax; ++i) {
    EXPECT_NE(cache.ElementsOf(CachedKey(1)), nullptr);
    cache.Store(CachedKey(1, "s" + std::to_string(i)), CachedRow(i + 1, 10));
  }
  EXPECT_EQ(cache.ElementsOf(CachedKey(1)), nullptr);
  cache.Store(CachedKey(2, Bytes(RowCache::kElementBytesMax + 1, 's')), CachedRow(1, 10));
  EXPECT_EQ(cache.ElementsOf(CachedKey(2)), nullptr);
}

TEST(RowCacheTest, ARowDoesNotInheritWhatWasKnownOfTheOneInItsPlace) {
  RowCache cache(0);
  for (std::uint64_t i = 0; i < 20; ++i) {
    cache.Store(CachedKey(i), {});
    EXPECT_EQ(cache.ElementsOf(CachedKey(i)), nullptr);
    cache.NoteElements(CachedKey(i), {});
  }
}

TEST(RowCacheTest, ASharedRowOutlastsItsChangeAndItsEviction) {
  RowCache cache(0);
  EXPECT_EQ(cache.Share(CachedKey(0)), nullptr);
  cache.Store(CachedKey(0), CachedRow(1, 100));
  const auto changed = cache.Share(CachedKey(0));
  cache.Store(CachedKey(0), CachedRow(2, 100));
  const auto evicted = cache.Share(CachedKey(0));
  for (std::uint64_t i = 1; i < 100; ++i) cache.Store(CachedKey(i), CachedRow(3, 100));
  ASSERT_EQ(cache.Find(CachedKey(0)), nullptr);
  EXPECT_TRUE(*changed == CachedRow(1, 100));
  EXPECT_TRUE(*evicted == CachedRow(2, 100));
}

}  // namespace
}  // namespace meridian::local
