#include "cli/advise/file_lines.h"

#include "cli/advise/wan_waits.h"
#include "topology/topology_text.h"
#include "unit/cli/advise/sample_fixture.h"

namespace meridian::cli {
namespace {

using std::chrono::milliseconds;
using testing::HasSubstr;

class FileLinesTest : public SampleFixture {
 protected:
  FileLinesTest() { SeesAll({"setex sess:11 9 x", "getdel token:11", "setnx lock:11 me"}); }

  // The regions are a, b and c. Database 0 is the namespace `app`, in the placement `ordered`.
  static DatabaseLayout LayoutWith(const std::string& placements, const std::string& settings = "",
                                   const std::string& namespaces = "") {
    const auto region = [](const std::string& name, const std::string& id) {
      return "  " + name + ": {id: " + id + ", nodes: {" + name +
             "-1: {id: 1, rack: r, host: " + name + ", http: 1, ring: 2, client: 3}}, gateways: {" +
             name + "-gw: {id: 1, host: " + name + ", http: 4, ring: 5, wan: 6}}}\n";
    };
    std::string text =
        "system: test\nregions:\n" + region("a", "1") + region("b", "2") + region("c", "3");
    text += "placements: {" + placements +
            "}\nnamespaces: {default: {id: 9, placement: ordered, database: 9}, app: {id: 1, "
            "placement: ordered, database: 0" +
            settings + '}' + namespaces + "}\n";
    auto parsed = topology::ParseTopology(text);
    if (const auto* const mistakes = std::get_if<1>(&parsed))
      ADD_FAILURE() << topology::FormatMistakes("file", *mistakes);
    return LayoutOfDatabases(std::get<0>(std::move(parsed)));
  }

  std::string Lines(const DatabaseLayout& layout) { return FileLinesFor(Advice(), &layout); }

  const std::string home_ = "ordered: {id: 1, replicas: {a: 1}, home: a}";
  const std::string all_ = ", all: {id: 2, replicas: {a: 1, b: 1, c: 1}}";
};

TEST_F(FileLinesTest, TheyUseFreeIdsAndAPlacementOfAllRegions) {
  DatabaseLayout layout =
      LayoutWith(home_ + all_, ", allow_flush: true", ", local-strict: {id: 2, placement: all}");
  layout.topology.retired.push_back({.id = {3}, .name = "old", .placement = {2}});
  EXPECT_EQ(Lines(layout),
            "namespaces:\n"
            "  local-strict-2: {id: 4, placement: all, policy: lww, database: 0, merge: strict, "
            "allow_flush: true, prefixes: [\"sess:\"]}\n"
            "  # \"token:\" could merge loosely, but each region would have its own winner.\n");
}

TEST_F(FileLinesTest, TheyAddAPlacementIfTheOthersEvictOrLackARegion) {
  EXPECT_THAT(Lines(LayoutWith(home_ + ", two: {id: 2, replicas: {a: 1, b: 1}}, cache: {id: 3, "
                                       "replicas: {a: 1, b: 1, c: 1}, evict_above: 1GB}")),
              HasSubstr("placements:\n  everywhere: {id: 4, replicas: {a: 1, b: 1, c: 1}}\n"));
}

TEST_F(FileLinesTest, TheKeysOfARestrictedHomeStayInItsRegions) {
  EXPECT_THAT(
      Lines(LayoutWith(
          "ordered: {id: 1, replicas: {a: 1, b: 1}, home: a, survives: node, restricted: true}" +
          all_)),
      HasSubstr("merged: {id: 3, replicas: {a: 1, b: 1}, restricted: true}\n"));
}

TEST_F(FileLinesTest, ADatabaseWithNotificationsKeepsItsKeys) {
  EXPECT_THAT(
      Lines(LayoutWith(home_ + all_, ", notify_keyspace_events: Ex")),
      HasSubstr("# \"sess:\" could merge strictly, but only a home sends the notifications"));
}

TEST_F(FileLinesTest, ANamespaceWithPrefixesIsExtendedByThoseThatAreNotLocalYet) {
  Sees("setex page:11 9 x");
  DatabaseLayout layout = LayoutWith(
      home_ + all_, "", ", near: {id: 2, placement: all, policy: lww, database: 1, merge: strict}");
  layout.topology.namespaces[1].database = 0;
  layout.prefixes[NamespaceId{2}] = {"se", "token:"};
  EXPECT_TRUE(layout.IsLocal(0, "sess:"));
  EXPECT_FALSE(layout.IsLocal(0, "page:"));
  EXPECT_EQ(Lines(layout),
            "namespaces:\n  # Give the namespace near this longer list:\n"
            "  #   prefixes: [\"se\", \"token:\", \"page:\"]\n");
}

TEST_F(FileLinesTest, WithoutATopologyEachDatabaseAlsoGetsItsHome) {
  Sees("lpush jobs x", "b", 3);
  const std::string lines = FileLinesFor(Advice(), nullptr);
  EXPECT_THAT(
      lines, HasSubstr("  app: {id: 2, placement: ordered, database: 0}\n  local-strict: {id: 3,"));
  EXPECT_THAT(lines, HasSubstr("  db3: {id: 4, placement: ordered, database: 3}\n"));
}

TEST_F(FileLinesTest, TheWaitFollowsTheHomeWhereverItIsNow) {
  const DatabaseLayout layout =
      LayoutWith("ordered: {id: 1, replicas: {a: 1, b: 1}, home: a, survives: region}");
  const RoundTrips trips = {
      {{1}, milliseconds(80)}, {{2}, milliseconds(0)}, {{3}, milliseconds(100)}};
  const auto wait = [&](RegionId region, RequestCounts counts) {
    return MeanWanWait({{region, counts}}, layout.topology.namespaces[0],
                       layout.topology.placements[0], trips);
  };
  EXPECT_EQ(wait({1}, {1, 1}), milliseconds(80));
  EXPECT_EQ(wait({2}, {3, 1}), milliseconds(20));
  EXPECT_EQ(wait({3}, {0, 1}), milliseconds(180));
  EXPECT_EQ(wait({4}, {1, 0}), std::nullopt);
}

}  // namespace
}  // namespace meridian::cli
