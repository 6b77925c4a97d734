#include "wan/feed/seen_changes.h"

#include <gtest/gtest.h>

#include <array>

#include "base/random.h"

namespace meridian::wan {
namespace {

constexpr crdt::PartitionKey kChangingPartition{{1}, {2}};

TEST(SeenChangesTest, OnlyActorsThatChangedAreTold) {
  SeenChanges changes;
  crdt::SeenVector seen;
  for (std::uint32_t start = 1; start <= 20; ++start) seen.Add({Actor::Of({1}, {1}, start), 1});
  EXPECT_EQ(changes.Since(kChangingPartition, seen, 20, 0), seen);
  seen.Add({Actor::Of({1}, {1}, 20), 2});
  EXPECT_EQ(changes.Since(kChangingPartition, seen, 21, 20).ToString(), "1.1#20: 1-2");
  changes.Forget(kChangingPartition);
  EXPECT_EQ(changes.Since(kChangingPartition, seen, 22, 21), seen);
}

TEST(SeenChangesTest, GatewaysThatLoseReportsStillAddUpTheWholeVector) {
  struct Gateway {
    crdt::SeenVector seen;
    std::uint64_t since = 0;
  };
  Random random(1);
  SeenChanges changes;
  crdt::SeenVector seen;
  std::array<Gateway, 3> gateways;
  for (std::uint64_t count = 1; count <= 2000; ++count) {
    seen.Add({Actor::Of({1}, {1}, static_cast<std::uint32_t>(random.Between(1, 30))), count});
    if (!random.OneIn(3)) continue;
    Gateway& gateway = gateways.at(random.Below(gateways.size()));
    const crdt::SeenVector told = changes.Since(kChangingPartition, seen, count, gateway.since);
    if (random.OneIn(3)) continue;
    gateway.seen.Merge(told);
    gateway.since = count;
    ASSERT_EQ(gateway.seen, seen);
  }
}

}  // namespace
}  // namespace meridian::wan
