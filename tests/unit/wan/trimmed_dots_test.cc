#include "wan/trimmed_dots.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class TrimmedDotsTest : public testing::Test {
 protected:
  TrimmedDotsTest() { dots.Note(At(0s).monotonic, {2}, {key, Seen(kA, 1, 4)}); }
  std::size_t Due(Moment now, bool is_shipped) {
    return dots.TakeDue(now.monotonic, [&](crdt::PartitionKey) { return is_shipped; }).size();
  }

  const crdt::PartitionKey key{kEverywhere, {3}};
  TrimmedDots dots;
};

TEST_F(TrimmedDotsTest, AreToldOnceWhenTheRestHasArrived) {
  EXPECT_EQ(Due(At(1s), false), 0U);
  EXPECT_FALSE(dots.WasTold());
  EXPECT_EQ(Due(At(2s), true), 1U);
  EXPECT_EQ(Due(At(3s), true), 0U);
  EXPECT_TRUE(dots.WasTold());
}

TEST_F(TrimmedDotsTest, AreToldInTheEndThoughARowIsStuck) {
  EXPECT_EQ(Due(At(60s), false), 1U);
}

TEST_F(TrimmedDotsTest, AreNotAskedOfLogsUntilTheyAreForgotten) {
  Due(At(1s), true);
  EXPECT_EQ(dots.Logged(key, Seen(kA, 1, 9)), Seen(kA, 5, 9));
  Due(At(4s), true);
  EXPECT_EQ(dots.Logged(key, Seen(kA, 1, 9)), Seen(kA, 1, 9));
}

}  // namespace
}  // namespace meridian::wan
