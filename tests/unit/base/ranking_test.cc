#include "base/ranking.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "base/random.h"

namespace meridian {
namespace {

void ExpectRanks(const Ranking& ranking, const std::map<Bytes, double>& scores) {
  std::vector<ScoredName> all;
  all.reserve(scores.size());
  for (const auto& [name, score] : scores) all.push_back({score, name});
  std::ranges::sort(all, std::less<>());
  ASSERT_EQ(ranking.size(), all.size());
  EXPECT_TRUE(ranking.Slice(all.size(), 1).empty());
  for (auto at = all.begin(); at != all.end(); ++at) {
    const auto rank = static_cast<std::size_t>(at - all.begin());
    ASSERT_EQ(ranking.RankOf(*at), rank);
    ASSERT_EQ(ranking.Slice(rank, 3),
              std::vector(at, at + std::min<std::ptrdiff_t>(3, all.end() - at)));
  }
}

TEST(RankingTest, ChangesOnTopRankAsIfTheyWereInTheIndex) {
  Random random(1);
  std::optional<ScoreIndex> index = ScoreIndex();
  ScoreChanges changes;
  std::map<Bytes, double> scores;
  for (int step = 0; step < 2000 && !HasFailure(); ++step) {
    const Bytes name = std::to_string(random.Below(30));
    std::optional<double> before;
    if (const auto old = scores.extract(name)) before = old.mapped();
    std::optional<double> after;
    if (!random.OneIn(3)) after = scores[name] = static_cast<double>(random.Below(6));
    changes.Change(name, before, after);
    if (random.OneIn(40)) changes.MoveTo(index);
    ExpectRanks(Ranking(index.value(), changes), scores);
  }
}

TEST(RankingTest, OnlyWholeChangesCanMakeAnIndex) {
  std::optional<ScoreIndex> index;
  ScoreChanges changes;
  changes.Change("ada", std::nullopt, 1);
  changes.MoveTo(index);
  EXPECT_FALSE(index);
  changes.is_whole = true;
  changes.Change("bob", std::nullopt, 2);
  changes.MoveTo(index);
  ExpectRanks(Ranking(index.value()), {{"bob", 2}});
  EXPECT_FALSE(changes.is_whole);
}

}  // namespace
}  // namespace meridian
