#include "local/replica/seen_snapshot.h"

#include <gtest/gtest.h>

namespace meridian::local {
namespace {

TEST(SeenSnapshotTest, KeepsAHoleThatItsVectorFillsLater) {
  const Actor writer = Actor::Of({1}, {1}, 1);
  crdt::SeenVector seen;
  for (const std::uint64_t sequence : {1U, 3U}) seen.Add({writer, sequence});
  const SeenSnapshot snapshot(seen);
  seen.Add({writer, 2});
  EXPECT_FALSE(snapshot.Contains({writer, 2}));
  EXPECT_TRUE(snapshot.Contains({writer, 3}));
  EXPECT_TRUE(snapshot.IsCoveredBy(seen));
  EXPECT_EQ(seen.Without(snapshot.ToVector()).Count(), 1U);
}

}  // namespace
}  // namespace meridian::local
