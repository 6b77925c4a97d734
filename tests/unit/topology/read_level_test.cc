// The setting `read_level` of a namespace.

#include <gmock/gmock.h>

#include <fstream>

#include "base/hex_digits.h"
#include "topology/next_topology.h"
#include "topology/topology_plan.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

auto ParseWithReadLevel(const std::string& level, const std::string& of_placement = "") {
  return ParseTopology(
      "epoch: 1\nregions: {us: {id: 1, nodes: {us-1: {id: 1, rack: a, host: us, http: 1, ring: 2, "
      "client: 3}}}}\nplacements: {here: {id: 1, replicas: {us: 1}" +
      of_placement +
      "}, all: {id: 2, replicas: {us: 1}}}\nnamespaces: {default: {id: 9, placement: all, "
      "read_level: " +
      level + "}, db: {id: 1, placement: here, databases: 0-1, read_level: " + level + "}}\n");
}

TEST(ReadLevelTest, ItHoldsForEachDatabaseOfARangeAndInAHome) {
  for (const char* const of_placement : {"", ", home: us"}) {
    const Topology read = std::get<Topology>(ParseWithReadLevel("one", of_placement));
    EXPECT_THAT(read.namespaces,
                testing::Each(testing::Field(&Namespace::read_level, ReadLevel::kOne)));
    EXPECT_EQ(Encode(std::get<Topology>(ParseTopology(WriteTopology(read)))), Encode(read));
    EXPECT_TRUE(read.UsesFormat5());
    EXPECT_FALSE(WithoutFormat3(read).UsesFormat5()) << "Released clients must read it.";
  }
}

TEST(ReadLevelTest, AnotherLevelIsRefusedWithTheChoices) {
  const auto mistakes = std::get<std::vector<TopologyMistake>>(ParseWithReadLevel("nearest"));
  EXPECT_THAT(FormatMistakes("f", mistakes), testing::HasSubstr("local_quorum"));
}

TEST(ReadLevelTest, APlanNamesTheChange) {
  const Topology ordered = std::get<Topology>(ParseWithReadLevel("local_quorum"));
  const Topology nearest = std::get<Topology>(ParseWithReadLevel("one"));
  EXPECT_FALSE(ordered.UsesFormat5());
  EXPECT_THAT(Compare(ordered, nearest).changes,
              testing::Contains(testing::HasSubstr("read the nearest copy, which may be stale")));
}

TEST(ReadLevelTest, ItsBytesAreThoseOfFormat5) {
  Topology example;
  example.system = "test";
  example.namespaces = {{.id = {1}, .name = "a", .read_level = ReadLevel::kOne}};
  std::string hex;
  for (const char byte : Encode(example))
    hex += HexDigitsOf(static_cast<std::uint8_t>(byte)).substr(kHexDigitsOfWord - 2);
  std::ifstream file(MERIDIAN_GOLDEN_DIR "/read_level_topology_format5.txt");
  std::string comment;
  std::string golden;
  std::getline(file, comment) >> golden;
  EXPECT_EQ(hex, golden);
  EXPECT_EQ(Decode<Topology>(Encode(example))->namespaces[0].read_level, ReadLevel::kOne);
}

}  // namespace
}  // namespace meridian::topology
