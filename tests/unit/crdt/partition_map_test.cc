#include "crdt/partition_map.h"

#include <gtest/gtest.h>

namespace meridian::crdt {
namespace {

constexpr std::uint16_t kManyPartitions = 4096;

TEST(PartitionMapTest, TellsApartMorePartitionsThanItRemembers) {
  PartitionMap<int> map;
  for (std::uint16_t id = 0; id < kManyPartitions; ++id) map.FindOrAdd({{1}, {id}}, id);
  for (std::uint16_t id = 0; id < kManyPartitions; ++id) {
    EXPECT_EQ(map.FindOrAdd({{1}, {id}}, -1), id);
    EXPECT_EQ(map.Find({{2}, {id}}), nullptr);
  }
}

TEST(PartitionMapTest, DoesNotRememberWhatWasErased) {
  PartitionMap<int> map;
  map.FindOrAdd({{1}, {5}}, 7);
  ASSERT_NE(map.Find({{1}, {5}}), nullptr);
  map.EraseIf([](const auto& entry) { return entry.second == 7; });
  EXPECT_EQ(map.Find({{1}, {5}}), nullptr);
  EXPECT_TRUE(map.empty());
}

}  // namespace
}  // namespace meridian::crdt
