#include "local/replica/key_uses.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "support/memory_disk.h"
#include "support/three_regions.h"

namespace meridian::local {
namespace {

TEST(KeyUsesTest, EachOtherPrimaryOfACacheGetsItsKeysInOneMessage) {
  topology::Topology topology = test::ThreeRegions(4, 2);
  topology.placements.front().evict_above = 1 << 20;
  const topology::Ring ring(topology, test::Node(1));
  MemoryDisk disk;
  Turn turn(test::Node(1), disk);
  KeysUsed used{test::kEverywhere, {}};
  std::map<ProcessId, std::set<std::uint64_t>> expected;
  for (std::uint64_t i = 0; i < 16; ++i) {
    const Token token{i << 60U};
    used.tokens.push_back({token.value});
    for (const NodeId node : ring.ListOf(ring.PartitionOfToken(used.placement, token))->Primaries())
      expected[ring.Process(node)].insert(token.value);
  }
  expected.erase(ring.self());

  SendUsesToPrimaries(ring, turn, used);
  const auto messages = test::Sent<KeysUsed>(turn.Take());
  std::map<ProcessId, std::set<std::uint64_t>> sent;
  for (const auto& [to, message] : messages) {
    for (const Fixed64 token : message.tokens) sent[to].insert(token.value);
  }
  EXPECT_EQ(sent, expected);
  EXPECT_EQ(messages.size(), expected.size());

  used.placement = test::kUsOnly;
  SendUsesToPrimaries(ring, turn, used);
  EXPECT_TRUE(test::Sent<KeysUsed>(turn.Take()).empty()) << "That placement is no cache.";
}

}  // namespace
}  // namespace meridian::local
