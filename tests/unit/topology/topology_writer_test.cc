#include "topology/topology_writer.h"

#include <gtest/gtest.h>

#include "base/codec.h"
#include "support/local_node.h"
#include "topology/topology_text.h"

using namespace meridian::local;  // NOLINT: the tests' own words

namespace meridian::topology {
namespace {

TEST(TopologyWriterTest, WhatItWritesIsReadBackAsItWas) {
  Topology small = local::SmallTopology(3);
  small.partition_bits = 4;
  small.namespaces.front().name = "default";
  for (Region& region : small.regions) region.gateways = {{1, region.name + "-gw", {}, {}, {}}};
  small.regions.front().gateways.front().wan = {"gw.example.com", 443, "127.0.0.1", 7129};
  small.regions.front().nodes.front().redis.port = 7131;
  small.cors = {"https://app.example.com", "http://[::1]:3000"};
  small.redis_cluster = true;
  const std::string text = WriteTopology(small);
  const auto once = ParseTopology(text);
  const auto* mistakes = std::get_if<std::vector<TopologyMistake>>(&once);
  ASSERT_EQ(mistakes, nullptr) << FormatMistakes("f", *mistakes);
  const auto& topology = std::get<Topology>(once);
  EXPECT_EQ(topology.regions.size(), 2U);
  EXPECT_EQ(topology.cors, small.cors);
  EXPECT_TRUE(topology.redis_cluster);
  EXPECT_EQ(topology.regions.front().nodes[0].redis.port, 7131);
  EXPECT_EQ(topology.regions.front().nodes[1].redis.port, 0) << "clients of Redis are not served";
  EXPECT_EQ(topology.regions.front().gateways.front().wan,
            small.regions.front().gateways.front().wan);
  const auto twice = ParseTopology(WriteTopology(topology));
  EXPECT_EQ(Encode(std::get<Topology>(twice)), Encode(topology)) << "addresses, too";
}

}  // namespace
}  // namespace meridian::topology
