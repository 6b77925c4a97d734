#include "topology/home_settings.h"

#include <gmock/gmock.h>

#include <fstream>
#include <iterator>
#include <string>
#include <variant>

#include "topology/databases.h"
#include "topology/next_topology.h"
#include "topology/region_change.h"
#include "topology/start_file.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

// The placement `queues` is on line 7, and the namespace `jobs` on line 10.
struct FileWithHome {
  std::string Text() const {
    const auto region = [](const std::string& name, const std::string& id) {
      return "  " + name + ": {id: " + id + ", nodes: {" + name +
             "-1: {id: 1, rack: a, host: " + name +
             ", http: 1, ring: 2, client: 3, redis: 4}}, gateways: {" + name +
             "-gw: {id: 1, host: " + name + ", http: 5, ring: 6, wan: 7}}}\n";
    };
    return "system: test\nregions:\n" + region("us", "1") + region("eu", "2") +
           "placements:\n  all: {id: 1, replicas: {us: 1, eu: 1}}\n  queues: {id: 2, " + placement +
           "}\nnamespaces:\n  default: {id: 1, placement: all}\n  jobs: {id: 2, placement: queues" +
           space + "}\n" + top;
  }
  Topology Read() const { return std::get<Topology>(ParseTopology(Text() + "epoch: 1\n")); }
  std::string Mistakes() const {
    const auto parsed = ParseTopology(Text());
    const auto* mistakes = std::get_if<std::vector<TopologyMistake>>(&parsed);
    return mistakes == nullptr ? "" : FormatMistakes("f", *mistakes);
  }
  TopologyPlan PlanFrom(const FileWithHome& present) const {
    return PlanFile(FirstView(present.Read(), {}).layout,
                    std::get<TopologyFile>(ParseTopologyFile(Text())))
        .plan;
  }

  std::string placement = "replicas: {eu: 1}, home: eu";
  std::string space{};
  std::string top{};
};

const FileWithHome kWithoutHome{.placement = "replicas: {eu: 1}", .space = ", policy: lww"};
const FileWithHome kWithAllOfHomes{.placement = "replicas: {eu: 1}, home: eu, restricted: true",
                                   .space = ", notify_keyspace_events: Ex$",
                                   .top = "pubsub: global\n"};

TEST(HomeSettingsTest, ANamespaceInAHomeIsALinearizableRedisDatabase) {
  const Topology topology = FileWithHome().Read();
  const Namespace& jobs = *topology.FindNamespace("jobs");
  ASSERT_NE(topology.HomeOf(jobs), nullptr);
  EXPECT_EQ(topology.HomeOf(jobs)->home, topology.FindRegion("eu")->id);
  EXPECT_TRUE(jobs.linearizable);
  EXPECT_EQ(DatabasesOf(topology).at(0), &jobs);
  EXPECT_EQ(jobs.keyspace_events, "");
  EXPECT_FALSE(topology.global_pubsub);
  EXPECT_EQ(topology.HomeOf(*topology.FindNamespace("default")), nullptr);
}

TEST(HomeSettingsTest, AHomeIsARegionOfItsReplicasAndSaysWhatSeveralSurvive) {
  for (const auto& [placement, why] :
       {std::pair{"replicas: {eu: 1}, home: us", "it must be a region of \"replicas\""},
        {"replicas: {eu: 1}, home: mars", "it must be a region of \"replicas\""},
        {"replicas: {eu: 1}, home: [eu]", "\"home\""},
        {"replicas: {us: 1, eu: 1}, home: eu", "needs \"survives\""},
        {"replicas: {us: 1, eu: 1}, home: eu, survives: rack", "\"survives\""},
        {"replicas: {eu: 1}, home: eu, survives: region", "cannot survive its only region"},
        {"replicas: {us: 1, eu: 1}, survives: node", "is for a placement with a \"home\""}}) {
    EXPECT_THAT(FileWithHome{placement}.Mistakes(), AllOf(HasSubstr("f:7:"), HasSubstr(why)));
  }
}

TEST(HomeSettingsTest, SettingsThatAHomeCannotHonorAreRefusedAtTheirLine) {
  for (const auto& [setting, why] :
       {std::pair<std::string, std::string>{"policy: siblings", "leave \"policy\" out"},
        {"linearizable: false", "leave \"linearizable\" out"},
        {"grow_only: true", "leave \"grow_only\" out"},
        {"changes: 1h", "leave \"changes\" out"},
        {"write_level: global_quorum", "leave \"write_level\" out"},
        {"notify_keyspace_events: KEQ", "use only the letters"},
        {"notify_keyspace_events: A", "sends nothing"},
        {"notify_keyspace_events: KE", "sends nothing"}}) {
    EXPECT_THAT(FileWithHome{.space = ", " + setting}.Mistakes(),
                AllOf(HasSubstr("f:10:"), HasSubstr(why)));
  }
  EXPECT_EQ(FileWithHome{.space = ", policy: lww, linearizable: true"}.Mistakes(), "");
  EXPECT_THAT((FileWithHome{kWithoutHome.placement, ", notify_keyspace_events: KEA"}.Mistakes()),
              HasSubstr("needs a placement with a \"home\""));
}

TEST(HomeSettingsTest, TheyAreWrittenBackAndEncoded) {
  const Topology topology = kWithAllOfHomes.Read();
  const Result<Topology> decoded = Decode<Topology>(Encode(topology));
  ASSERT_TRUE(decoded);
  for (const Topology& again :
       {*decoded, std::get<Topology>(ParseTopology(WriteTopology(topology))),
        std::get<Topology>(ParseTopology(WriteOperatorFile(topology)))}) {
    EXPECT_EQ(again.placements.at(1).home, RegionId{2});
    EXPECT_TRUE(again.placements.at(1).restricted);
    EXPECT_EQ(again.FindNamespace("jobs")->keyspace_events, "Ex$");
    EXPECT_TRUE(again.global_pubsub);
    EXPECT_EQ(again.partitions(), 256U);
  }
  EXPECT_EQ(Encode(*decoded), Encode(topology));
}

// Release 0.3 wrote these fields, in this order.
TEST(HomeSettingsTest, ATopologyWithoutThemKeepsItsBytes) {
  const Topology plain = kWithoutHome.Read();
  EXPECT_FALSE(plain.UsesFormat4());
  EXPECT_EQ(Encode(plain), Encode(plain.system) + Encode(plain.epoch) +
                               Encode(plain.partition_bits) + Encode(plain.limits) +
                               Encode(plain.decided_by) + Encode(plain.regions) +
                               Encode(plain.placements) + Encode(plain.namespaces) +
                               Encode(plain.cors) + Encode(plain.redis_cluster));
  EXPECT_EQ(Encode(WithoutFormat3(kWithAllOfHomes.Read())), Encode(plain));
}

TEST(HomeSettingsTest, APlacementIsNotConverted) {
  const FileWithHome home;
  EXPECT_THAT(home.PlanFrom(kWithoutHome).refusals, Contains(HasSubstr("would become a home")));
  EXPECT_THAT(kWithoutHome.PlanFrom(home).refusals, Contains(HasSubstr("stop being a home")));
  EXPECT_THAT(FileWithHome{"replicas: {us: 1}, home: us"}.PlanFrom(home).refusals,
              Contains(HasSubstr("a home cannot move")));
  const TopologyPlan allowed = kWithAllOfHomes.PlanFrom(home);
  EXPECT_THAT(allowed.refusals, IsEmpty());
  EXPECT_THAT(allowed.changes, Contains("Pub/Sub becomes global"));
  EXPECT_THAT(allowed.changes, Contains(HasSubstr("other keyspace notifications")));
}

const FileWithHome kWithStandby{"replicas: {us: 1, eu: 1}, home: eu, survives: region"};

TEST(HomeSettingsTest, AHomeWithALogSharesNoRowsAndIsWrittenBack) {
  const Topology topology = kWithStandby.Read();
  const Topology written = std::get<Topology>(ParseTopology(WriteTopology(topology)));
  for (const Topology& again : {topology, written, *Decode<Topology>(Encode(topology))}) {
    EXPECT_EQ(again.placements.at(1).survives, Survives::kRegion);
    EXPECT_EQ(again.placements.at(1).home, RegionId{2});
    EXPECT_FALSE(again.placements.at(1).IsShared());
  }
  EXPECT_THAT((FileWithHome{kWithStandby.placement, ", durability: os"}.Mistakes()),
              HasSubstr("always synced"));
}

TEST(HomeSettingsTest, StandbysComeAndGoButTheLogStaysAndTheFileDoesNotMoveTheHome) {
  EXPECT_THAT(kWithStandby.PlanFrom(FileWithHome()).refusals, IsEmpty());
  EXPECT_THAT(FileWithHome().PlanFrom(kWithStandby).refusals,
              Contains(HasSubstr("keep `survives: node`")));
  EXPECT_THAT(FileWithHome{"replicas: {us: 1, eu: 1}, home: us, survives: region"}
                  .PlanFrom(kWithStandby)
                  .refusals,
              Contains(HasSubstr("meridian home move")));
  const TopologyPlan alone =
      FileWithHome{"replicas: {us: 1}, home: us, survives: node"}.PlanFrom(kWithStandby);
  EXPECT_THAT(alone.refusals, IsEmpty());
  EXPECT_THAT(alone.risks, Contains(HasSubstr("no longer waits for a second region")));
}

TEST(HomeSettingsTest, TheSecondRegionThatAHomeWaitsForDoesNotBeginToLeave) {
  const Topology present = kWithStandby.Read();
  EXPECT_THAT(Compare(present, *WithoutRegion(present, "us", false)).refusals,
              Contains(HasSubstr("would stop with only one serving region")));
}

TEST(HomeSettingsTest, TheFirstHomeOfALogCanBeRemoved) {
  const Topology next = *WithoutRegion(kWithStandby.Read(), "eu", true);
  EXPECT_EQ(next.placements.at(1).home, RegionId{1});
  EXPECT_EQ(next.placements.at(1).survives, Survives::kNode);
  EXPECT_THAT(WithoutRegion(next, "us", false).error().message, HasSubstr("is the home of"));
}

TEST(HomeSettingsTest, ALeavingRegionIsNoPartnerForTheLastOneOfAHome) {
  Topology present = *WithRegion(kWithStandby.Read(), {"sa", "eu", {}});
  const RegionId last = present.FindRegion("sa")->id;
  present.placements.at(1).replicas[last] = 1;
  present = *WithoutRegion(present, "us", false);
  const Topology next = *WithoutRegion(present, "eu", true);
  EXPECT_THAT(Compare(present, next).refusals, IsEmpty());
  EXPECT_EQ(next.placements.at(1).survives, Survives::kNode);
  EXPECT_EQ(next.placements.at(1).home, last);
}

TEST(HomeSettingsTest, ANewRegionGetsNoReplicaOfAHomeAndItsRegionCannotLeave) {
  const Topology present = FileWithHome().Read();
  const Result<Topology> wider = WithRegion(present, {"sa", "eu", {}});
  ASSERT_TRUE(wider);
  EXPECT_EQ(wider->placements.at(0).replicas.size(), 3U);
  EXPECT_EQ(wider->placements.at(1).replicas, present.placements.at(1).replicas);
  for (const bool for_good : {false, true}) {
    EXPECT_THAT(WithoutRegion(present, "eu", for_good).error().message,
                HasSubstr("is the home of placement queues"));
  }
  EXPECT_TRUE(WithoutRegion(present, "us", false));
  const Topology leaving = *WithState(present, "eu", RegionState::kLeaving);
  EXPECT_THAT(Compare(present, leaving).refusals, Contains(HasSubstr("has to go on serving")));
  EXPECT_THAT(Compare(present, *WithState(present, "eu", RegionState::kDrained)).refusals,
              IsEmpty());
}

TEST(HomeSettingsTest, ARegionTakesAlongWhatOnlyItHoldsOnceThatHasNoNamespaces) {
  for (const FileWithHome& file : {FileWithHome(), kWithoutHome, kWithAllOfHomes}) {
    Topology present = file.Read();
    EXPECT_THAT(WithoutRegion(present, "eu", true).error().message,
                HasSubstr("take its namespaces out"));
    present.namespaces.pop_back();
    const auto plan_of = [](const Topology& from, const Topology& to) {
      return PlanFile(FirstView(from, {}).layout,
                      std::get<TopologyFile>(ParseTopologyFile(WriteOperatorFile(to))))
          .plan;
    };
    const Topology leaving = *WithoutRegion(present, "eu", false);
    EXPECT_THAT(plan_of(present, leaving).refusals, IsEmpty());
    for (const Topology& before : {present, leaving}) {
      const TopologyPlan plan = plan_of(before, *WithoutRegion(before, "eu", true));
      EXPECT_THAT(plan.refusals, IsEmpty());
      EXPECT_THAT(plan.risks, Contains(HasSubstr("queues loses its last replicas")));
    }

    const Topology removed = *WithoutRegion(present, "eu", true);
    EXPECT_FALSE(WithoutFormat3(removed).UsesFormat4()) << "released clients must read it";
    EXPECT_TRUE(Decode<Topology>(Encode(removed)));
    EXPECT_THAT(Compare(removed, removed).changes, IsEmpty());
    Topology refilled = removed;
    refilled.placements.at(1).replicas[{1}] = 1;
    EXPECT_THAT(Compare(removed, refilled).refusals, Contains(HasSubstr("another name and id")));
    Topology used = removed;
    used.namespaces.at(0).placement = {2};
    EXPECT_THAT(FormatMistakes("f", std::get<std::vector<TopologyMistake>>(
                                        ParseTopology(WriteTopology(used)))),
                HasSubstr("queues has no replicas"));
    Topology abandoned = present;
    abandoned.placements = removed.placements;
    EXPECT_THAT(Compare(present, abandoned).refusals, Contains(HasSubstr("without handing")));
  }
  EXPECT_THAT(FileWithHome{"replicas: {}"}.Mistakes(), HasSubstr("at least one"));
}

TEST(HomeSettingsTest, TheSandboxHasDatabaseZeroInAHomeAndOtherSamplesSixteen) {
  for (const std::string name :
       {"one-node", "one-region", "five-nodes", "three-regions", "three-regions-home"}) {
    std::ifstream file(MERIDIAN_SOURCE_DIR "/config/topologies/" + name + ".yaml");
    const auto topology =
        std::get<Topology>(ParseTopology(std::string(std::istreambuf_iterator<char>(file), {})));
    const std::vector<const Namespace*> databases = DatabasesOf(topology);
    for (std::size_t number = 0; number < 16; ++number) {
      const bool has_home = number == 0 || name != "three-regions";
      EXPECT_EQ(topology.HomeOf(*databases.at(number)) != nullptr, has_home) << name;
    }
    EXPECT_EQ(topology.HomeOf(*topology.FindNamespace("default")), nullptr) << name;
  }
}

}  // namespace
}  // namespace meridian::topology
