// How the HyperLogLogs of regions merge, and that format 3 has none.

#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

TEST(HyperLogLogsTest, RegionsCountTheUnionAndKeepATtlThatWasSetMeanwhile) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 3));
  regions.Say(1, "PFADD k first");
  regions.Sync();
  regions.Isolate();
  // With so many, both regions write most blocks.
  for (int i = 0; i < 20; ++i) {
    regions.Say(1, "PFADD k east" + std::to_string(i));
    regions.Say(2, "PFADD k west" + std::to_string(i));
  }
  regions.Say(1, "EXPIRE k 30");
  regions.Sync();
  EXPECT_EQ(regions.Say(1, "PFCOUNT k"), "41");
  EXPECT_EQ(regions.Say(2, "PFCOUNT k"), "41");
  regions.s.RunFor(std::chrono::seconds(30));
  EXPECT_EQ(regions.Say(2, "EXISTS k"), "0");
  EXPECT_EQ(regions.AwaitNoRows(), "");
}

TEST(HyperLogLogsTest, ARenamedOneKeepsAConcurrentChangeOfItsTtl) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 3));
  regions.Say(1, "PFADD {k}old a b c, EXPIRE {k}old 30, RENAME {k}old k");
  regions.Sync();
  regions.Isolate();
  EXPECT_EQ(regions.Say(1, "PFADD k d"), "1");
  EXPECT_EQ(regions.Say(2, "PERSIST k"), "1");
  regions.Sync();
  regions.s.RunFor(std::chrono::seconds(31));
  EXPECT_EQ(regions.Say(1, "PFCOUNT k"), "4");
}

TEST(HyperLogLogsTest, AConcurrentAddKeepsOnlyItsBlockFromADelete) {
  RedisRegions regions(RedisRegions::OptionsOf(2, 3));
  RedisWords add = {"PFADD", "k"};
  for (int i = 0; i < 160; ++i) add.push_back(std::to_string(i));
  regions.Send(RedisRegions::NodeOf(1), {add});
  regions.Sync();
  regions.Isolate();
  regions.Say(1, "DEL k");
  regions.Say(2, "PFADD k late");
  regions.Sync();
  EXPECT_EQ(regions.Say(1, "PFADD k late"), "0");
  EXPECT_LT(std::stoi(regions.Say(1, "PFCOUNT k")), 25);
}

}  // namespace
}  // namespace meridian::sim
