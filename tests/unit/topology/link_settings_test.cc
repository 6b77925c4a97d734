#include "topology/link_settings.h"

#include <gmock/gmock.h>

#include <fstream>

#include "base/hex_digits.h"
#include "topology/next_topology.h"
#include "topology/topology_writer.h"
#include "unit/topology/file_with_links.h"

namespace meridian::topology {
namespace {

using testing::HasSubstr;

std::string MistakesInLinks(const std::string& links, const std::string& of_us = "") {
  const auto parsed = ParseTopology(TextWithLinks(links, of_us));
  const auto* mistakes = std::get_if<std::vector<TopologyMistake>>(&parsed);
  return mistakes == nullptr ? "" : FormatMistakes("f", *mistakes);
}

TEST(LinkSettingsTest, TheyAreReadInAnyOrderAndWrittenBack) {
  const Topology read = TopologyWithLinks(
      "[{between: [ap, eu], paused: true}, {between: [eu, us], mbit: 2.05}]", ", filled_from: ap");
  EXPECT_THAT(read.links, testing::ElementsAre(Link{{1}, {2}, 2'050'000}, Link{{2}, {3}, 0, true}));
  EXPECT_EQ(read.regions[0].filled_from, RegionId{3});
  for (const std::string& text : {WriteTopology(read), WriteOperatorFile(read)}) {
    EXPECT_EQ(Encode(std::get<Topology>(ParseTopology(text))), Encode(read));
  }
  EXPECT_FALSE(WithoutFormat3(read).UsesFormat5()) << "Released clients must read it.";
}

TEST(LinkSettingsTest, DefaultsNeedNoNewFormat) {
  for (const char* const links : {"", "[]", "- {between: [us, eu], paused: false}"}) {
    EXPECT_FALSE(TopologyWithLinks(links).UsesFormat5()) << links;
  }
}

TEST(LinkSettingsTest, MistakesAreNamedWithTheirLines) {
  const std::map<std::string, std::string> expected{
      {"us: eu", "f:8: topology: \"links\" must be a list"},
      {"- us", "f:9: topology: \"links\" must be a list"},
      {"- {mbit: 1}", "f:9: link: \"between\" must be a list of two regions"},
      {"- {between: [us, eu, ap]}", "a list of two regions"},
      {"- {between: [us, [eu]]}", "a list of two regions"},
      {"- {between: [us, us]}", "names us twice"},
      {"- {between: [us, moon]}", "there is no region \"moon\""},
      {"- {between: [us, eu], mbit: 0}", "leave it out for no cap"},
      {"- {between: [us, eu], pause: true}", "did you mean \"paused\""},
      {"- {between: [us, eu], paused: 1}", "false or true"},
      {"- {between: [us, eu]}\n  - {between: [eu, us]}",
       "f:10: link: these regions have an entry on line 9"}};
  for (const auto& [links, text] : expected) EXPECT_THAT(MistakesInLinks(links), HasSubstr(text));
  for (const char* const mbit : {"200M", "2,5", "nan", "inf", "0.01", "1000001", "[1]"}) {
    EXPECT_THAT(MistakesInLinks(std::string("- between: [us, eu]\n    mbit: ") + mbit),
                HasSubstr("a number of Mbit/s"));
  }
  EXPECT_THAT(MistakesInLinks("- {between: [us, eu]}", ", state: removed"),
              HasSubstr("f:9: link: region us is removed"));
  EXPECT_THAT(MistakesInLinks("", ", filled_from: us"), HasSubstr("filled from itself"));
  EXPECT_THAT(MistakesInLinks("", ", filled_from: moon"),
              HasSubstr("f:3: region us: there is no region"));
}

TEST(LinkSettingsTest, TheirBytesAreThoseOfFormat5) {
  Topology example;
  example.system = "test";
  example.regions = {{.id = {1}, .name = "a"}, {.id = {2}, .name = "b", .filled_from = {1}}};
  example.global_pubsub = true;
  example.links = {{{1}, {2}, 200'000'000, true}};
  std::string hex;
  for (const char byte : Encode(example)) {
    hex += HexDigitsOf(static_cast<std::uint8_t>(byte)).substr(kHexDigitsOfWord - 2);
  }
  std::ifstream file(MERIDIAN_GOLDEN_DIR "/topology_format5.txt");
  std::string comment;
  std::string golden;
  std::getline(file, comment) >> golden;
  EXPECT_EQ(hex, golden);
  const Result<Topology> decoded = Decode<Topology>(Encode(example));
  EXPECT_TRUE(decoded && Encode(*decoded) == Encode(example));
}

}  // namespace
}  // namespace meridian::topology
