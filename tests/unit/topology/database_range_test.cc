#include "topology/database_range.h"

#include <gmock/gmock.h>

#include <fstream>
#include <string>
#include <variant>

#include "topology/databases.h"
#include "topology/next_topology.h"
#include "topology/start_file.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

// The first entry is on line 5.
std::string FileWithEntries(const std::string& entries, int epoch = 1) {
  return "epoch: " + std::to_string(epoch) +
         "\nregions: {r: {id: 1, nodes: {n: {id: 1, rack: a, host: h, http: 1, ring: 2, client: 3, "
         "redis: 4}}}}\nplacements: {p: {id: 1, replicas: {r: 1}}}\n"
         "namespaces: {default: {id: 1, placement: p},\n" +
         entries + "}\n";
}

std::string MistakesOfEntries(const std::string& entries) {
  const auto parsed = ParseTopology(FileWithEntries(entries));
  const auto* mistakes = std::get_if<std::vector<TopologyMistake>>(&parsed);
  return mistakes == nullptr ? "" : FormatMistakes("f", *mistakes);
}

Topology WithEntries(const std::string& entries) {
  return std::get<Topology>(ParseTopology(FileWithEntries(entries)));
}

PlannedFile PlanOfText(const Topology& present, const std::string& text) {
  return PlanFile(FirstView(present, {}).layout, std::get<TopologyFile>(ParseTopologyFile(text)));
}

// Each database's namespace, with a '!' if it can be flushed.
std::string NamesByDatabase(const Topology& topology) {
  std::string names;
  for (const Namespace* space : DatabasesOf(topology)) {
    names += (space == nullptr ? "-" : space->name + (space->allow_flush ? "!" : "")) + ' ';
  }
  return names;
}

TEST(DatabaseRangeTest, OnlyAnAscendingRangeIsRead) {
  EXPECT_EQ(ParseDatabaseRange("1 - 4095")->last, 4095);
  EXPECT_EQ(ParseDatabaseRange("7-7")->first, 7);
  for (const char* text :
       {"", "16", "-", "-1", "1-", "2-1", "0-4096", "0-65537", "0-1-2", "0..15"}) {
    EXPECT_FALSE(ParseDatabaseRange(text)) << text;
  }
}

TEST(DatabaseRangeTest, ARangeIsTheSameAsItsNamespacesWrittenOut) {
  EXPECT_EQ(Encode(WithEntries("db: {id: 100, placement: p, databases: 2-3, durability: os}")),
            Encode(WithEntries("db2: {id: 102, placement: p, database: 2, durability: os, "
                               "policy: lww, allow_flush: true}, "
                               "db3: {id: 103, placement: p, database: 3, durability: os, "
                               "policy: lww, allow_flush: true}")));
  EXPECT_EQ(
      NamesByDatabase(WithEntries("db: {id: 9, placement: p, databases: 0-1, allow_flush: false}")),
      "db0 db1 ");
}

TEST(DatabaseRangeTest, AClashIsToldOnceAndNamesTheDatabase) {
  const std::string range = "db: {id: 100, placement: p, databases: 0-15},\n";
  EXPECT_EQ(MistakesOfEntries(range + "a: {id: 103, placement: p}"),
            "f:6: namespace a: id 103 of a namespace is already taken on line 5, by db3; choose "
            "another\n");
  EXPECT_EQ(MistakesOfEntries(range + "b: {id: 200, placement: p, databases: 8-20}"),
            "f:6: namespace b: database 8, which b8 needs, is already taken on line 5, by db8; "
            "choose another\n");
  EXPECT_THAT(MistakesOfEntries("db7: {id: 2, placement: p},\n" + range),
              HasSubstr("f:6: namespace db: the name \"db7\" of a namespace is already taken"));
}

TEST(DatabaseRangeTest, WhatARangeCannotBeIsRefused) {
  const auto mistakes = [](const std::string& fields) {
    return MistakesOfEntries("db: {placement: p, " + fields + "}");
  };
  EXPECT_THAT(mistakes("id: 9, databases: 16"), HasSubstr("such as 0-15"));
  EXPECT_THAT(mistakes("id: 9, databases: [0, 15]"), HasSubstr("such as 0-15"));
  EXPECT_THAT(mistakes("id: 9, databases: 0-1, database: 2"), HasSubstr("keep one"));
  EXPECT_THAT(mistakes("id: 9, databases: 0-1, policy: siblings"), HasSubstr("needs policy lww"));
  EXPECT_THAT(mistakes("id: 9, databases: 0-1, grow_only: true"), HasSubstr("needs policy lww"));
  EXPECT_THAT(mistakes("id: 65521, databases: 0-15"), HasSubstr("at most 65520"));
  EXPECT_EQ(mistakes("id: 9, databases: 1-1023"), "");
  EXPECT_THAT(mistakes("id: 9, databases: 0-1023"), HasSubstr("at most 1024"));
  EXPECT_THAT(MistakesOfEntries(std::string(31, 'a') + ": {id: 9, placement: p, databases: 0-15}"),
              HasSubstr("cannot be the name"));
}

TEST(DatabaseRangeTest, ARunningSystemKeepsItsNumbersAndSettings) {
  const std::string shop = "shop: {id: 2, placement: p, policy: lww}, ";
  const std::string text = FileWithEntries(shop + "db: {id: 100, placement: p, databases: 1-2}", 2);
  const auto [next, plan] = PlanOfText(WithEntries(shop), text);
  EXPECT_THAT(plan.refusals, IsEmpty());
  EXPECT_THAT(plan.risks, IsEmpty());
  EXPECT_EQ(NamesByDatabase(next), "shop db1! db2! ");
  EXPECT_EQ(CompleteText(next, text), text);

  const auto later =
      PlanOfText(next, FileWithEntries(shop + "blog: {id: 3, placement: p, policy: lww}, "
                                              "db: {id: 100, placement: p, databases: 1-3}",
                                       3));
  EXPECT_THAT(later.plan.risks, IsEmpty());
  EXPECT_EQ(NamesByDatabase(later.next), "shop db1! db2! db3! blog ");
}

TEST(DatabaseRangeTest, TakingANumberThatIsInUseIsRefusedUnlessItsHolderMoves) {
  const std::string shop = "shop: {id: 2, placement: p, policy: lww}, ";
  const auto planned = PlanOfText(
      WithEntries(shop), FileWithEntries(shop + "db: {id: 100, placement: p, databases: 0-15}", 2));
  EXPECT_THAT(planned.plan.refusals, Contains(HasSubstr("Redis database 0 is namespace shop")));
  const auto moved = PlanOfText(
      WithEntries(shop), FileWithEntries("shop: {id: 2, placement: p, policy: lww, database: 16}, "
                                         "db: {id: 100, placement: p, databases: 0-15}",
                                         2));
  EXPECT_THAT(moved.plan.refusals, IsEmpty());
  EXPECT_THAT(moved.plan.risks, Contains(HasSubstr("clients that select it for shop")));
}

TEST(DatabaseRangeTest, EverySampleHasSixteenDatabasesAndIsShownAsItIs) {
  for (const std::string name : {"one-node", "one-region", "five-nodes", "three-regions"}) {
    SCOPED_TRACE(name);
    std::ifstream file(MERIDIAN_SOURCE_DIR "/config/topologies/" + name + ".yaml");
    Topology sample = std::get<Topology>(ParseTopology({std::istreambuf_iterator<char>(file), {}}));
    std::string expected = name == "three-regions" ? "app! " : "db0! ";
    for (int number = 1; number < 16; ++number) expected += "db" + std::to_string(number) + "! ";
    if (name != "one-node") expected += "packages! ";
    EXPECT_EQ(NamesByDatabase(sample), expected);
    EXPECT_EQ(sample.FindNamespace("default")->policy, Policy::kSiblings);
    EXPECT_EQ(FileMismatch(sample, sample), std::nullopt);
    EXPECT_EQ(Encode(std::get<Topology>(ParseTopology(WriteOperatorFile(sample)))), Encode(sample));
  }
}

}  // namespace
}  // namespace meridian::topology
