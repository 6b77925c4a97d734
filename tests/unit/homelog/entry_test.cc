#include "homelog/entry.h"

#include <gtest/gtest.h>

namespace meridian::homelog {
namespace {

Term TermOfRound(std::uint64_t round) {
  return {{1, {{1}, 7}}, round, {{1}, 7}};
}

// Each pair is a round, and the index at which it begins.
History HistoryOf(const std::vector<std::pair<std::uint64_t, std::uint64_t>>& starts) {
  History history;
  for (const auto& [round, index] : starts) history.Extend({TermOfRound(round), index});
  return history;
}

TEST(HistoryTest, HasThePositionsOfItsTerms) {
  const History history = HistoryOf({{0, 1}, {0, 2}, {2, 5}});
  EXPECT_TRUE(history.Has({TermOfRound(0), 4}));
  EXPECT_FALSE(history.Has({TermOfRound(0), 5}));
  EXPECT_FALSE(history.Has({TermOfRound(1), 5}));
  EXPECT_FALSE(history.Has({TermOfRound(2), 4}));
  EXPECT_TRUE(history.Has({TermOfRound(2), 500}));
  EXPECT_EQ(history.FirstOfLastTerm(), 5U);
}

TEST(HistoryTest, TwoLogsAgreeToTheEarlierEndOfTheirLastCommonTerm) {
  const History home = HistoryOf({{0, 1}, {2, 5}});
  EXPECT_EQ(HistoryOf({{0, 1}}).CommonWith(home, 3), 3U);
  EXPECT_EQ(HistoryOf({{0, 1}}).CommonWith(home, 9), 4U);
  EXPECT_EQ(HistoryOf({{0, 1}, {1, 3}}).CommonWith(home, 9), 2U);
  EXPECT_EQ(home.CommonWith(home, 9), 9U);
  EXPECT_EQ(HistoryOf({{1, 1}}).CommonWith(home, 9), 0U);
}

TEST(HistoryTest, ForgetsItsOldestTerms) {
  History history;
  for (std::uint64_t round = 0; round <= History::kTermsMax; ++round) {
    history.Extend({TermOfRound(round), round + 1});
  }
  EXPECT_FALSE(history.Has({TermOfRound(0), 1}));
  EXPECT_TRUE(history.Has({TermOfRound(1), 2}));
  history.CutBehind(3);
  EXPECT_EQ(history.FirstOfLastTerm(), 3U);
}

TEST(TermTest, AGenerationOutranksAnyRound) {
  EXPECT_LT(TermOfRound(900), (Term{{2, {{1}, 1}}, 0, {{1}, 1}}));
  EXPECT_LT(Term{}, TermOfRound(0));
}

TEST(TermTest, OfTwoLogsThatBeganApartTheOlderIsTheHigher) {
  EXPECT_GT((Generation{0, {{1}, 7}}), (Generation{0, {{2}, 8}}));
  EXPECT_GT((Generation{0, {{2}, 8}}), Generation{});
}

}  // namespace
}  // namespace meridian::homelog
