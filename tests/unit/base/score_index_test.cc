#include "base/score_index.h"

#include <gtest/gtest.h>

#include <set>
#include <utility>

#include "base/random.h"

namespace meridian {
namespace {

TEST(ScoreIndexTest, AgreesWithAnOrderedSetWhileItGrowsAndShrinks) {
  Random random(1);
  ScoreIndex index;
  std::set<std::pair<double, Bytes>> model;
  for (int step = 0; step < 20'000; ++step) {
    const std::pair entry(static_cast<double>(random.Below(40)), Bytes(random.Below(40), '\xf0'));
    const ScoredName scored{entry.first, entry.second};
    if (step > 5000 || random.OneIn(3)) {
      ASSERT_EQ(index.Erase(scored), model.erase(entry) == 1);
    } else if (model.insert(entry).second) {
      index.Insert(scored);
    }
    ASSERT_EQ(index.size(), model.size());
    const auto next = model.lower_bound(entry);
    const auto rank = static_cast<std::size_t>(std::distance(model.begin(), next));
    ASSERT_EQ(index.RankOf(scored), rank);
    ASSERT_EQ(index.At(rank).IsAtEnd(), next == model.end());
    if (next != model.end()) {
      ASSERT_EQ(index.At(rank).Get(), (ScoredName{next->first, next->second}));
    }
  }
  for (const auto& [score, name] : model) index.Erase({score, name});
  EXPECT_EQ(index.MemoryBytes(), 0U);
}

TEST(ScoreIndexTest, AMemberTakesAtMostTwiceItsPackedSize) {
  Random random(2);
  ScoreIndex index;
  for (int i = 0; i < 20'000; ++i) {
    index.Insert({static_cast<double>(random.Below(1'000'000)), std::to_string(10'000'000 + i)});
  }
  EXPECT_LE(index.MemoryBytes(), index.size() * 2 * (12 + 8));
}

}  // namespace
}  // namespace meridian
