#include <gtest/gtest.h>

#include "node/lost_homes.h"
#include "support/lone_machine.h"
#include "support/three_regions.h"

namespace meridian::node {
namespace {

// The disk has begun as the incarnations 100 and 104 without loading, and its peers have loaded.
bool ShowsAnEarlierDisk(std::uint32_t incarnation_of_write) {
  const topology::Ring ring(test::ThreeRegions(), test::Node(1));
  MemoryDisk disk;
  Turn turn(test::Node(1), disk);
  test::MemoryLog log;
  for (const std::uint32_t incarnation : {100U, 104U}) {
    LostHomes earlier(ring, turn, log);
    earlier.Start(incarnation == 100);
    earlier.OnBegun(incarnation);
    earlier.Store();
    disk.Apply(turn.Take().writes);
  }
  local::AdminGossip gossip(ring, turn);
  gossip.Publish(local::AdminSet::kHeldHomes, "1", {});
  LostHomes homes(ring, turn, log);
  homes.UseRecordsOf(gossip);
  homes.Start(false);
  homes.OnEarlierWrite(incarnation_of_write, 104);
  homes.Settle(kNewestFormat, [](crdt::PartitionKey) { return true; });
  local::LoadingDetails details;
  homes.AddTo(details);
  return details.has_predecessor;
}

TEST(LostHomesRecordTest, AWriteThatACrashHasLostShowsNoEarlierDisk) {
  EXPECT_FALSE(ShowsAnEarlierDisk(100));
  EXPECT_FALSE(ShowsAnEarlierDisk(104));
  EXPECT_TRUE(ShowsAnEarlierDisk(99));
  EXPECT_TRUE(ShowsAnEarlierDisk(105));
}

}  // namespace
}  // namespace meridian::node
