#include "sim/checkers/linearizability.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

namespace meridian::sim {
namespace {

// The model is a counter, and each operation adds to it and returns the sum.
class LinearizabilityTest : public ::testing::Test {
 protected:
  OpInterval& Add(int from_ms, int to_ms, int amount, int sum) {
    amounts_.push_back(amount);
    sums_.emplace_back(sum);
    return ops_.emplace_back(OpInterval{Millisecond(from_ms), Millisecond(to_ms)});
  }
  void AddUnknown(int from_ms, int amount) {
    amounts_.push_back(amount);
    sums_.emplace_back();
    ops_.push_back({Millisecond(from_ms)});
  }
  Linearization<int> Search() const {
    const auto step = [this](std::size_t op, int before) -> std::optional<int> {
      const int after = before + amounts_[op];
      if (sums_[op].value_or(after) != after) return std::nullopt;
      return after;
    };
    return Linearize<int>(ops_, 0, step, 1000);
  }

 private:
  static Instant Millisecond(int ms) { return Instant(std::chrono::milliseconds(ms)); }

  std::vector<OpInterval> ops_;
  std::vector<int> amounts_;
  std::vector<std::optional<int>> sums_;
};

TEST_F(LinearizabilityTest, AnEmptyHistoryIsLinearizable) {
  EXPECT_EQ(Search().verdict, Linearizable::kYes);
}

TEST_F(LinearizabilityTest, OverlappingOperationsMayTakeEffectInEitherOrder) {
  Add(0, 10, 1, 2);
  Add(5, 15, 1, 1);
  EXPECT_EQ(Search().verdict, Linearizable::kYes);
}

TEST_F(LinearizabilityTest, AnOperationCannotPrecedeOneThatEndedBeforeItBegan) {
  Add(0, 10, 1, 2);
  Add(11, 15, 1, 1);
  EXPECT_EQ(Search().verdict, Linearizable::kNo);
}

TEST_F(LinearizabilityTest, AnOperationCannotPrecedeTheOneThatItFollows) {
  Add(0, 10, 1, 2);
  Add(0, 10, 1, 1).follows = 0;
  EXPECT_EQ(Search().verdict, Linearizable::kNo);
}

TEST_F(LinearizabilityTest, AnUnknownOperationMayTakeEffectLateOrNever) {
  AddUnknown(0, 100);
  AddUnknown(0, 1000);
  Add(10, 20, 1, 1);
  Add(30, 40, 1, 102);
  EXPECT_EQ(Search().verdict, Linearizable::kYes);
}

TEST_F(LinearizabilityTest, AnUnknownOperationTakesEffectAtMostOnce) {
  AddUnknown(0, 100);
  Add(10, 20, 0, 200);
  EXPECT_EQ(Search().verdict, Linearizable::kNo);
}

TEST_F(LinearizabilityTest, AnUnknownOperationCannotTakeEffectBeforeItsInvocation) {
  Add(0, 10, 0, 100);
  AddUnknown(11, 100);
  EXPECT_EQ(Search().verdict, Linearizable::kNo);
}

// The first way to reach 3 uses up the operation that the last read needs.
TEST_F(LinearizabilityTest, AStateIsVisitedAgainWithOtherUnknownOperationsToSpare) {
  AddUnknown(0, 1);
  AddUnknown(0, 2);
  AddUnknown(0, 3);
  Add(10, 20, 0, 3);
  Add(30, 40, 0, 4);
  EXPECT_EQ(Search().verdict, Linearizable::kYes);
}

TEST_F(LinearizabilityTest, AFailureNamesWhatTheLongestOrderLacks) {
  Add(0, 10, 5, 5);
  Add(20, 30, 1, 1);
  const Linearization<int> result = Search();
  EXPECT_EQ(result.state, 5);
  EXPECT_EQ(result.unexplained, std::vector<std::size_t>{1});
}

TEST_F(LinearizabilityTest, ASearchThatIsTooLongIsUndecided) {
  for (int bit = 0; bit < 24; ++bit) AddUnknown(0, 1 << bit);
  Add(10, 20, 0, -1);
  EXPECT_EQ(Search().verdict, Linearizable::kUndecided);
}

}  // namespace
}  // namespace meridian::sim
