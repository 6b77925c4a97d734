#include "topology/shard_settings.h"

#include <gmock/gmock.h>

#include <map>

#include "topology/next_topology.h"
#include "topology/ring.h"
#include "topology/topology_text.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using testing::Contains;
using testing::HasSubstr;

std::string FileWithShards(const std::string& shards, const std::vector<std::uint32_t>& ids) {
  std::string text = "epoch: 1\nregions:\n  here:\n    id: 1\n";
  if (!shards.empty()) text += "    shards: " + shards + '\n';
  text += "    nodes:\n";
  int port = 1000;
  for (const std::uint32_t id : ids) {
    const std::string name = "n" + std::to_string(id);
    text += "      " + name + ": {id: " + std::to_string(id);
    text += ", rack: " + name + ", host: 127.0.0.1";
    for (const char* const door : {", http: ", ", ring: ", ", client: "})
      text += door + std::to_string(++port);
    text += "}\n";
  }
  return text + "placements: {all: {id: 1, replicas: {here: 3}}}\n" +
         "namespaces: {default: {id: 1, placement: all}}\n";
}

Topology WithShards(unsigned shards, const std::vector<std::uint32_t>& ids = {1, 2, 3}) {
  return std::get<Topology>(ParseTopology(FileWithShards(std::to_string(shards), ids)));
}

std::string MistakeOfShards(const std::string& shards, const std::vector<std::uint32_t>& ids) {
  const auto parsed = ParseTopology(FileWithShards(shards, ids));
  return FormatMistakes("file", std::get<std::vector<TopologyMistake>>(parsed));
}

TopologyPlan PlanOfShards(const Topology& present, Topology next) {
  next.epoch = {2};
  return PlanChange(present, FirstView(present, {}).layout.tables, next);
}

TEST(ShardSettingsTest, OneShardIsTheDefaultAndLeavesTheBytesAsTheyWere) {
  const auto plain = std::get<Topology>(ParseTopology(FileWithShards("", {1, 2, 3})));
  EXPECT_EQ(Encode(plain), Encode(WithShards(1)));
  EXPECT_THAT(WriteTopology(plain), testing::Not(HasSubstr("shards")));
  EXPECT_EQ(Encode(WithoutFormat3(WithShards(4))), Encode(plain));
}

TEST(ShardSettingsTest, TheNumberSurvivesTheTextAndTheBytes) {
  const Topology topology = WithShards(4);
  EXPECT_EQ(std::get<Topology>(ParseTopology(WriteTopology(topology))).regions[0].shards, 4U);
  Bytes bytes = Encode(topology);
  EXPECT_EQ(Decode<Topology>(bytes)->regions[0].shards, 4U);
  for (const char wrong : {'\x00', '\x01', '\x11'}) {
    bytes.back() = wrong;
    EXPECT_FALSE(Decode<Topology>(bytes));
  }
}

TEST(ShardSettingsTest, AFileThatCannotHaveThemIsToldWhy) {
  for (const char* const wrong : {"0", "17", "two", "1.5"})
    EXPECT_THAT(MistakeOfShards(wrong, {1, 2, 3}), HasSubstr("file:5: region here: \"shards\""));
  EXPECT_THAT(MistakeOfShards("2", {1, 2, 65536}), HasSubstr("n65536 has a higher one"));
  std::vector<std::uint32_t> many;
  for (std::uint32_t id = 1; id <= 33; ++id) many.push_back(id);
  EXPECT_THAT(MistakeOfShards("16", many), HasSubstr("528 shards together; at most 512"));
}

TEST(ShardSettingsTest, ANodeWithAHighIdIsNoShardOfAnother) {
  const Topology topology = WithShards(1, {1, 2, 65537});
  EXPECT_EQ(topology.NameOf(NodeProcess({1}, {65537})), "n65537");
  EXPECT_FALSE(topology.Has(NodeProcess({1}, {65538})));
  const Ring ring(topology, NodeProcess({1}, {65537}));
  EXPECT_EQ(ring.shard(), 0U);
  EXPECT_FALSE(ring.IsLocal({1}));
  EXPECT_THAT(PlanOfShards(topology, WithShards(2)).refusals, Contains(HasSubstr("two changes")));
}

TEST(ShardSettingsTest, EachShardIsABalancedRingOfItsOwn) {
  const Topology topology = WithShards(8, {1, 2, 3, 4});
  const PartitionTable table = FirstView(topology, {}, kNewestFormat).layout.tables.at({1});
  std::map<NodeId, int> copies;
  std::map<NodeId, int> firsts;
  for (std::uint16_t partition = 0; partition < 256; ++partition) {
    const PreferenceList& list = *table.ListOf({1}, {partition});
    ASSERT_EQ(list.nodes.size(), 4U);
    for (const NodeId member : list.nodes) EXPECT_EQ(ShardOfMember(member), partition % 8U);
    for (const NodeId member : list.Primaries()) ++copies[member];
    ++firsts[list.nodes[0]];
  }
  for (const NodeId member : topology.regions[0].Members()) {
    EXPECT_EQ(copies[member], 24);
    EXPECT_EQ(firsts[member], 8);
  }
}

TEST(ShardSettingsTest, APlanCopiesOnlyThePartitionsThatChangeTheirShard) {
  const TopologyPlan plan = PlanOfShards(WithShards(2), WithShards(4));
  EXPECT_THAT(plan.changes, testing::ElementsAre("each node of here has 4 shards, had 2"));
  EXPECT_THAT(plan.refusals, testing::IsEmpty());
  EXPECT_THAT(plan.risks, testing::IsEmpty());
  ASSERT_EQ(plan.regions[0].moves.size(), 3U * 128);
  for (const Move& move : plan.regions[0].moves) {
    EXPECT_EQ(move.from, move.to);
    EXPECT_GE(move.key.partition.value % 4, 2);
  }
  EXPECT_FALSE(PlanOfShards(WithShards(4), WithShards(4)).MovesAnything());
}

}  // namespace
}  // namespace meridian::topology
