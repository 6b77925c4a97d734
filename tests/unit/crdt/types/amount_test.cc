#include "crdt/types/amount.h"

#include <gtest/gtest.h>

namespace meridian::crdt {
namespace {

constexpr std::uint64_t kQuarter = Amount::kOne / 4;

TEST(AmountTest, FractionsCarryAndBorrow) {
  EXPECT_EQ(Plus({1, 3 * kQuarter}, {2, 2 * kQuarter}).amount, Amount(4, kQuarter));
  EXPECT_EQ(Minus(0, {0, kQuarter}).amount, Amount(-1, 3 * kQuarter));
  EXPECT_EQ(Plus({-1, 3 * kQuarter}, {0, kQuarter}).amount, 0);
}

TEST(AmountTest, AResultSaysWhenItHasMetAnEnd) {
  EXPECT_TRUE(Plus({INT64_MAX, kQuarter}, {0, kQuarter}).is_exact);
  EXPECT_FALSE(Plus({INT64_MAX, 2 * kQuarter}, {0, 2 * kQuarter}).is_exact);
  EXPECT_FALSE(Minus(INT64_MIN, {0, 1}).is_exact);
}

}  // namespace
}  // namespace meridian::crdt
