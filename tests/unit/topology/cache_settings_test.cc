#include "topology/cache_settings.h"

#include <gmock/gmock.h>

#include <fstream>

#include "base/hex_digits.h"
#include "topology/next_topology.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

auto ParseWithCache(const std::string& size, const std::string& of_space = "") {
  return ParseTopology(
      "epoch: 1\nregions: {us: {id: 1, nodes: {us-1: {id: 1, rack: a, host: us, http: 1, ring: 2, "
      "client: 3}}}}\nplacements: {pages: {id: 1, replicas: {us: 1}, evict_above: " +
      size + "}}\nnamespaces: {default: {id: 1, placement: pages, policy: lww" + of_space + "}}\n");
}

std::string MistakesOfCache(const std::string& size, const std::string& of_space = "") {
  return FormatMistakes("f",
                        std::get<std::vector<TopologyMistake>>(ParseWithCache(size, of_space)));
}

TEST(CacheSettingsTest, SizesAreReadAsPeopleWriteThemAndWrittenBack) {
  for (const char* const size :
       {"10G", "10g", "10gb", "10 GiB", "10240M", "'10GB'", "10Gi", "10737418240", "10737418999"}) {
    const Topology read = std::get<Topology>(ParseWithCache(size));
    EXPECT_EQ(read.placements[0].evict_above, std::uint64_t{10} << 30) << size;
    EXPECT_THAT(WriteTopology(read), testing::HasSubstr("evict_above: 10G}"));
    EXPECT_FALSE(WithoutFormat3(read).UsesFormat5()) << "Released clients must read it.";
  }
}

TEST(CacheSettingsTest, ASizeThatCouldBeMisreadIsRefused) {
  for (const char* const size :
       {"10", "1.5G", "0G", "-1G", "1K", "G", "10Gbit", "99999999999T", "1025T", "10i"})
    EXPECT_THAT(MistakesOfCache(size), testing::HasSubstr("a whole number and a unit")) << size;
}

TEST(CacheSettingsTest, DataThatMustLastIsRefused) {
  EXPECT_THAT(MistakesOfCache("1G, home: us"), testing::HasSubstr("a home never evicts"));
  for (const char* const setting :
       {", linearizable: true", ", grow_only: true", ", write_level: global_quorum"})
    EXPECT_THAT(MistakesOfCache("1G", setting), testing::HasSubstr("any key may be deleted"));
}

TEST(CacheSettingsTest, OnlyAChangeThatDeletesKeysIsARisk) {
  const Topology small = std::get<Topology>(ParseWithCache("1G"));
  const Topology large = std::get<Topology>(ParseWithCache("2G"));
  EXPECT_EQ(Compare(large, small).risks.size(), 1U);
  EXPECT_EQ(Compare(WithoutFormat3(large), large).risks.size(), 1U);
  EXPECT_THAT(Compare(small, large).risks, testing::IsEmpty());
  EXPECT_THAT(Compare(small, large).changes,
              testing::ElementsAre("placement pages evicts above 2G"));
}

TEST(CacheSettingsTest, ItsBytesAreThoseOfFormat5) {
  Topology example;
  example.system = "test";
  example.placements = {{.id = {1}, .name = "a", .evict_above = 1 << 20}};
  std::string hex;
  for (const char byte : Encode(example))
    hex += HexDigitsOf(static_cast<std::uint8_t>(byte)).substr(kHexDigitsOfWord - 2);
  std::ifstream file(MERIDIAN_GOLDEN_DIR "/cache_topology_format5.txt");
  std::string comment;
  std::string golden;
  std::getline(file, comment) >> golden;
  EXPECT_EQ(hex, golden);
  EXPECT_EQ(Decode<Topology>(Encode(example))->placements[0].evict_above, 1U << 20);
}

}  // namespace
}  // namespace meridian::topology
