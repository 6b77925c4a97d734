#include <gmock/gmock.h>

#include "local/ordered/range_rows.h"

namespace meridian::local {
namespace {

TEST(RangeRowsTest, KnownIsWhatEveryVoterHasToldOf) {
  RangeRows rows({{"a", "z", 2}, {"d", "f", 2}, {"m", "p", 2}});
  rows.Add({{"a", "d", 2}, {"d", "f", 2}, {"m", "p", 2}});
  rows.Add({{"a", "z", 2}, {"d", "f", 2}, {"m", "n", 2}});
  EXPECT_EQ(rows.KnownUntil("b"), "f");
  EXPECT_EQ(rows.KnownUntil("g"), "g");
  EXPECT_EQ(rows.KnownUntil("m"), "n");
}

}  // namespace
}  // namespace meridian::local
