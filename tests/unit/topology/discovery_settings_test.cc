// The sentinel port and `redis_cluster: sharded`, in files and in bytes.

#include <gmock/gmock.h>

#include <fstream>

#include "base/hex_digits.h"
#include "topology/next_topology.h"
#include "topology/topology_text.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

auto ParseWithPorts(const std::string& ports) {
  return ParseTopology(
      "epoch: 1\nregions: {us: {id: 1, nodes: {n: {id: 1, rack: a, host: h, http: 1, ring: 2, "
      "client: 3, " +
      ports +
      "}}}}\nplacements: {all: {id: 1, replicas: {us: 1}}}\n"
      "namespaces: {default: {id: 1, placement: all}}\nredis_cluster: sharded\n");
}

TEST(DiscoverySettingsTest, TheyOutlastWritingAndEncodingButAreHiddenFromOldClients) {
  const Topology read =
      std::get<Topology>(ParseWithPorts("redis: 4, sentinel: {port: 5, listen: 6}"));
  const Topology again =
      std::get<Topology>(ParseTopology(WriteTopology(*Decode<Topology>(Encode(read)))));
  EXPECT_EQ(again.regions[0].nodes[0].sentinel, (Address{"h", 5, "", 6}));
  EXPECT_TRUE(again.redis_cluster && again.redis_sharded && again.UsesFormat5());
  EXPECT_FALSE(WithoutFormat3(again).UsesFormat5());
}

TEST(DiscoverySettingsTest, ASentinelNeedsARedisPortBesideItsOwn) {
  for (const char* const ports : {"sentinel: 5", "redis: 5, sentinel: 5"})
    EXPECT_FALSE(std::holds_alternative<Topology>(ParseWithPorts(ports))) << ports;
}

TEST(DiscoverySettingsTest, TheirBytesAreThoseOfFormat5) {
  std::string hex;
  for (const char byte : Encode(std::get<Topology>(ParseWithPorts("redis: 4, sentinel: 5"))))
    hex += HexDigitsOf(static_cast<std::uint8_t>(byte)).substr(kHexDigitsOfWord - 2);
  std::ifstream file(MERIDIAN_GOLDEN_DIR "/discovery_topology_format5.txt");
  std::string comment;
  std::string golden;
  std::getline(file, comment) >> golden;
  EXPECT_EQ(hex, golden);
}

}  // namespace
}  // namespace meridian::topology
