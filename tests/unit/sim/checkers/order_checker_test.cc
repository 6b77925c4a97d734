#include "sim/checkers/order_checker.h"

#include <gtest/gtest.h>

namespace meridian::sim {
namespace {

using api::Condition;

Instant At(int ms) {
  return Instant(std::chrono::milliseconds(ms));
}

class OrderCheckerTest : public ::testing::Test {
 protected:
  // From one millisecond to another; what was told to have been there before.
  OrderOp& Add(int from, int to, OrderFate fate, Condition condition, std::optional<Bytes> value,
               std::vector<Bytes> before = {}) {
    OrderOp op;
    op.id = history_.size();
    op.region = {1};
    op.key = "k";
    op.condition = condition;
    op.value = std::move(value);
    op.invoked = At(from);
    op.ended = At(to);
    op.fate = fate;
    op.before = std::move(before);
    return history_.emplace_back(std::move(op));
  }
  bool IsInOrder() const {
    Violations violations;
    OrderChecker(history_).Check({1}, violations);
    return violations.empty();
  }

  OrderHistory history_;
};

TEST_F(OrderCheckerTest, OneOfTwoMayCreate) {
  Add(0, 10, OrderFate::kDone, Condition::kAbsent, "a");
  Add(5, 15, OrderFate::kNotMet, Condition::kAbsent, "b", {"a"});
  EXPECT_TRUE(IsInOrder());
  history_[1].fate = OrderFate::kDone;
  history_[1].before = {};
  EXPECT_FALSE(IsInOrder());
}

TEST_F(OrderCheckerTest, WhatHasEndedComesBeforeWhatBeginsLater) {
  Add(0, 10, OrderFate::kDone, Condition::kAlways, "a");
  Add(20, 30, OrderFate::kDone, Condition::kAlways, "b");
  EXPECT_FALSE(IsInOrder());  // it was told that there was nothing
  history_[1].before = {"a"};
  EXPECT_TRUE(IsInOrder());
}

TEST_F(OrderCheckerTest, AnUnchangedValueMeetsItsCondition) {
  Add(0, 10, OrderFate::kDone, Condition::kAlways, "a");
  Add(20, 30, OrderFate::kNotMet, Condition::kUnchanged, "b", {"a"}).expected = "a";
  EXPECT_FALSE(IsInOrder());
}

TEST_F(OrderCheckerTest, WhatIsNotKnownMayHaveBeenDoneLate) {
  Add(0, 10, OrderFate::kOpen, Condition::kAbsent, "a");
  Add(20, 30, OrderFate::kNotMet, Condition::kPresent, "b");
  Add(40, 50, OrderFate::kDone, Condition::kAlways, std::nullopt, {"a"});
  EXPECT_TRUE(IsInOrder());
  Add(60, 70, OrderFate::kDone, Condition::kAlways, "c", {"a"});
  EXPECT_FALSE(IsInOrder());  // it was deleted, and nobody wrote it again
}

TEST_F(OrderCheckerTest, OfTwoThatSwapOneValueOneWins) {
  Add(0, 10, OrderFate::kDone, Condition::kAbsent, "a");
  Add(20, 40, OrderFate::kDone, Condition::kUnchanged, "b", {"a"}).expected = "a";
  EXPECT_TRUE(IsInOrder());
  Add(25, 45, OrderFate::kDone, Condition::kUnchanged, "c", {"a"}).expected = "a";
  EXPECT_FALSE(IsInOrder());
}

TEST_F(OrderCheckerTest, TwoValuesAtOnceAreInNoOrder) {
  Add(0, 10, OrderFate::kDone, Condition::kAbsent, "a");
  Add(20, 30, OrderFate::kDone, Condition::kAlways, "b", {"a", "x"});
  EXPECT_FALSE(IsInOrder());
}

}  // namespace
}  // namespace meridian::sim
