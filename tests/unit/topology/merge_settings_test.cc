#include "topology/merge_settings.h"

#include <gmock/gmock.h>

#include "topology/merged_databases.h"
#include "topology/next_topology.h"
#include "topology/start_file.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

struct FileWithMerge {
  std::string Text() const {
    const std::string ports = ", http: 1, ring: 2, client: 3" + redis + "}}, gateways: ";
    const auto region = [&](const std::string& name, const std::string& id) {
      return name + ": {id: " + id + ", nodes: {" + name + "-1: {id: 1, rack: a, host: " + name +
             ports + '{' + name + "-gw: {id: 1, host: " + name + ", http: 5, ring: 6, wan: 7}}}";
    };
    return top + "\npartitions: 16\nregions: {" + region("us", "1") + ", " + region("eu", "2") +
           "}\nplacements: {p: {id: 1, replicas: {" + replicas +
           "}}, ordered: {id: 2, replicas: {us: 1}, home: us}}\n"
           "namespaces: {default: {id: 1, placement: p}, jobs: {id: 3, placement: ordered}, "
           "db: {id: 2, placement: p, policy: lww" +
           of_db + '}' + more + "}\n";
  }
  TopologyFile File() const { return std::get<TopologyFile>(ParseTopologyFile(Text())); }
  Topology First() const {
    Topology first = File().topology;
    first.epoch = {1};
    return first;
  }
  PlannedFile After(const Topology& present) const {
    return PlanFile(FirstView(present, {}).layout, File());
  }

  std::string top{};
  std::string replicas = "us: 1, eu: 1";
  std::string of_db{};
  std::string more{};
  std::string redis = ", redis: 4";
};

Merge MergeOfDb(const Topology& topology) {
  return topology.FindNamespace("db")->merge;
}

Topology AsNewSystem(const FileWithMerge& file) {
  return ViewWithFormat(FirstView(file.First(), {}), 6, true).layout.topology;
}

TEST(MergeSettingsTest, TheTopOfTheFileIsTheDefaultOfDatabasesWithoutAHome) {
  const Topology strict = FileWithMerge{.top = "merge: strict"}.First();
  EXPECT_EQ(MergeOfDb(strict), Merge::kStrict);
  EXPECT_EQ(strict.FindNamespace("default")->merge, Merge::kUnset);
  EXPECT_EQ(strict.FindNamespace("jobs")->merge, Merge::kUnset);
  EXPECT_EQ(MergeOfDb(FileWithMerge{.top = "merge: strict", .of_db = ", merge: loose"}.First()),
            Merge::kLoose);
}

TEST(MergeSettingsTest, MistakesAreNamed) {
  const auto mistakes = [](const FileWithMerge& file) {
    return FormatMistakes("f", std::get<std::vector<TopologyMistake>>(ParseTopology(file.Text())));
  };
  EXPECT_THAT(mistakes({.top = "merge: lose"}), HasSubstr("loose"));
  EXPECT_THAT(mistakes({.more = ", x: {id: 4, placement: ordered, merge: loose}"}),
              HasSubstr("a home, where nothing merges"));
}

TEST(MergeSettingsTest, TextAndBytesKeepTheSettingsAndOnlyThenDifferFromFormat5) {
  for (const char* const top : {"merge: strict", "merge: loose\npubsub: regional"}) {
    const Topology read = FileWithMerge{.top = top}.First();
    EXPECT_EQ(Encode(std::get<Topology>(ParseTopology(WriteTopology(read)))), Encode(read));
    EXPECT_EQ(MergeOfDb(Decode<Topology>(Encode(read)).value()), MergeOfDb(read));
    EXPECT_FALSE(WithoutFormat3(read).HasMerging());
  }
  const Bytes plain = Encode(FileWithMerge{}.First());
  const Bytes loose = Encode(FileWithMerge{.top = "merge: loose\npubsub: regional"}.First());
  EXPECT_EQ(loose.size(), plain.size() + 3);
  EXPECT_TRUE(loose.ends_with(ByteView("\0\2\0", 3)));
}

TEST(MergeSettingsTest, ANewSystemNeedsTheChoiceOnlyIfRedisClientsWriteInSeveralRegions) {
  EXPECT_THAT(ObjectionToNewSystem(FileWithMerge{}.First()).value_or(""),
              testing::AllOf(HasSubstr("namespace db"), HasSubstr("`home`"), HasSubstr("`merge")));
  EXPECT_FALSE(ObjectionToNewSystem(FileWithMerge{.top = "merge: loose"}.First()));
  EXPECT_FALSE(ObjectionToNewSystem(FileWithMerge{.replicas = "us: 1"}.First()));
  EXPECT_FALSE(ObjectionToNewSystem(FileWithMerge{.redis = ""}.First()));
}

TEST(MergeSettingsTest, SilenceMeansLooseOnlyInASystemOfAnEarlierFormat) {
  const auto rules = [](const Topology& topology, Format format) {
    const MergeRules of_db = MergeRulesOf(topology, *topology.FindNamespace("db"), format);
    return std::vector{of_db.is_strict, of_db.refuses_winners, of_db.lacks_choice,
                       of_db.spans_slots};
  };
  const FileWithMerge alone{.replicas = "us: 1"};
  EXPECT_EQ(rules(FileWithMerge{}.First(), 5), (std::vector{false, false, false, true}));
  EXPECT_EQ(rules(FileWithMerge{}.First(), 6), (std::vector{false, false, false, false}));
  EXPECT_EQ(rules(AsNewSystem({}), 6), (std::vector{true, false, true, false}));
  EXPECT_EQ(rules(AsNewSystem(alone), 6), (std::vector{true, false, false, false}));
  EXPECT_EQ(rules(AsNewSystem({.top = "merge: strict"}), 3),
            (std::vector{true, true, false, false}));
  EXPECT_EQ(FileMismatch(alone.First(), AsNewSystem(alone)), std::nullopt);
}

TEST(MergeSettingsTest, WhatAFileLeavesOutStaysAsItIs) {
  const Topology chosen = FileWithMerge{.top = "merge: strict"}.First();
  const PlannedFile silent = FileWithMerge{}.After(chosen);
  EXPECT_THAT(silent.plan.changes, IsEmpty());
  EXPECT_THAT(silent.plan.refusals, IsEmpty());
  EXPECT_EQ(MergeOfDb(silent.next), Merge::kStrict);
  EXPECT_TRUE(silent.next.global_pubsub);

  const FileWithMerge loose{.top = "merge: loose"};
  const PlannedFile upgraded = loose.After(FileWithMerge{}.First());
  EXPECT_THAT(upgraded.plan.changes, testing::ElementsAre("namespace db: `merge` becomes loose"));
  EXPECT_THAT(upgraded.plan.risks, IsEmpty());
  EXPECT_FALSE(upgraded.next.global_pubsub);
  EXPECT_EQ(FileMismatch(loose.File().topology, upgraded.next), std::nullopt);
}

TEST(MergeSettingsTest, OnlyAChangeThatAddsADatabaseOrAWriterDemandsTheChoice) {
  const Topology upgraded = FileWithMerge{}.First();
  EXPECT_THAT(FileWithMerge{.top = "cors: '*'"}.After(upgraded).plan.refusals, IsEmpty());
  EXPECT_THAT(FileWithMerge{.more = ", x: {id: 4, placement: p, policy: lww}"}
                  .After(upgraded)
                  .plan.refusals,
              Contains(HasSubstr("for namespace x,")));
  for (const FileWithMerge& before :
       {FileWithMerge{.replicas = "us: 1"}, FileWithMerge{.redis = ""}}) {
    EXPECT_THAT(FileWithMerge{}.After(AsNewSystem(before)).plan.refusals,
                Contains(HasSubstr("for namespace db,")));
  }
}

TEST(MergeSettingsTest, ASecondWriterIsARiskAndGetsTheMessages) {
  const PlannedFile planned =
      FileWithMerge{.top = "merge: strict"}.After(AsNewSystem({.replicas = "us: 1"}));
  EXPECT_THAT(planned.plan.refusals, IsEmpty());
  EXPECT_THAT(planned.plan.risks, Contains(HasSubstr("begin to merge")));
  EXPECT_TRUE(planned.next.global_pubsub);
}

TEST(MergeSettingsTest, ChangingTheChoiceIsARiskEitherWay) {
  const FileWithMerge strict{.top = "merge: strict"};
  const FileWithMerge loose{.top = "merge: loose"};
  EXPECT_THAT(strict.After(loose.First()).plan.risks, Contains(HasSubstr("refuses")));
  EXPECT_THAT(loose.After(strict.First()).plan.risks, Contains(HasSubstr("one lock")));
}

}  // namespace
}  // namespace meridian::topology
