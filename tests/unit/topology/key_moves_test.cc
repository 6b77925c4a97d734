#include "topology/key_moves.h"

#include <gmock/gmock.h>

#include "topology/key_routing.h"
#include "topology/next_topology.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kAppInHome = "  app: {id: 2, placement: ordered, database: 0}\n";
constexpr const char* kLocalSessions =
    "  local: {id: 3, placement: all, database: 0, prefixes: [\"sess:\"]}\n";

std::string FileWithSpaces(const std::string& spaces, std::uint64_t epoch = 0) {
  return (epoch == 0 ? "" : "epoch: " + std::to_string(epoch) + '\n') + R"(merge: loose
partitions: 16
regions:
  us: {id: 1, nodes: {us-1: {id: 1, rack: a, host: h1, http: 1, ring: 2, client: 3, redis: 4}},
       gateways: {us-gw: {id: 1, host: h1, http: 5, ring: 6, wan: 7}}}
  eu: {id: 2, nodes: {eu-1: {id: 1, rack: a, host: h2, http: 1, ring: 2, client: 3, redis: 4}},
       gateways: {eu-gw: {id: 1, host: h2, http: 5, ring: 6, wan: 7}}}
placements:
  all: {id: 1, replicas: {us: 1, eu: 1}}
  ordered: {id: 2, home: us, replicas: {us: 1}}
  private: {id: 3, replicas: {eu: 1}, restricted: true}
namespaces:
  default: {id: 1, placement: all}
)" + spaces;
}

std::string MistakesInSpaces(const std::string& spaces) {
  const auto parsed = ParseTopologyFile(FileWithSpaces(spaces));
  const auto* const mistakes = std::get_if<std::vector<TopologyMistake>>(&parsed);
  return mistakes == nullptr ? "" : FormatMistakes("t", *mistakes);
}

class KeyMovePlanTest : public testing::Test {
 protected:
  void BeginWith(const std::string& spaces) {
    present_ = FirstView(std::get<Topology>(ParseTopology(FileWithSpaces(spaces, 1))), {}).layout;
  }
  // A plan without refusals is applied, by way of its encoding.
  TopologyPlan Apply(const std::string& spaces, std::uint64_t epoch = 0) {
    const auto [next, plan] = PlanFile(
        present_, std::get<TopologyFile>(ParseTopologyFile(FileWithSpaces(spaces, epoch))));
    if (plan.refusals.empty()) present_.topology = Decode<Topology>(Encode(next)).value();
    return plan;
  }
  void Commit() {
    for (const auto stage :
         {KeyMove::Stage::kCopying, KeyMove::Stage::kHolding, KeyMove::Stage::kErasing})
      present_.topology = WithMoveAt(present_.topology, stage, 7);
  }
  void Finish() {
    Commit();
    present_.topology = WithMoveEnded(present_.topology);
  }
  std::string ServerOf(ByteView key) const {
    const KeyRouting routing(present_.topology);
    const DatabaseRouting& database = *routing.databases().at(0);
    return database.names.at(database.ServerOf(key));
  }

  Layout present_;
};

TEST(PrefixSettingsTest, MistakesAreNamed) {
  const auto with = [](const std::string& settings) {
    return MistakesInSpaces(kAppInHome + ("  local: {id: 3, placement: all, " + settings + "}\n"));
  };
  EXPECT_EQ(with("database: 0, prefixes: \"sess:\""), "");
  EXPECT_THAT(with("database: 0, prefixes: [sess: ]"), HasSubstr("needs quotes"));
  EXPECT_THAT(with("database: 0, prefixes: [\"sess:*\"]"), HasSubstr("leave the * out"));
  EXPECT_THAT(with("database: 0, prefixes: [\"\"]"), HasSubstr("must be some text"));
  EXPECT_THAT(with("database: 0, prefixes: []"), HasSubstr("take the namespace out"));
  EXPECT_THAT(with("prefixes: [a]"), HasSubstr("needs the \"database\""));
  EXPECT_THAT(with("database: 5, prefixes: [a]"), HasSubstr("needs a namespace without prefixes"));
  EXPECT_THAT(with("database: 0, policy: siblings, prefixes: [a]"), HasSubstr("needs policy lww"));
  EXPECT_THAT(
      MistakesInSpaces(std::string(kAppInHome) + kLocalSessions +
                       "  more: {id: 4, placement: all, database: 0, prefixes: [\"sess:\"]}"),
      HasSubstr("namespace local has prefix \"sess:\" too"));
}

TEST(PrefixSettingsTest, AnyTextSurvivesBeingWritten) {
  const Topology first = std::get<Topology>(ParseTopology(FileWithSpaces(
      kAppInHome +
          std::string(
              R"(  l: {id: 3, placement: all, database: 0, prefixes: ["a\"b\\", "ü, #\t", 12]})"),
      1)));
  EXPECT_THAT(first.FindNamespace("l")->prefixes, ElementsAre("12", "a\"b\\", "ü, #\t"));
  EXPECT_EQ(Encode(std::get<Topology>(ParseTopology(WriteTopology(first)))), Encode(first));
}

TEST_F(KeyMovePlanTest, TheSourceServesUntilTheCommit) {
  BeginWith(kAppInHome);
  const TopologyPlan plan = Apply(std::string(kAppInHome) + kLocalSessions);
  EXPECT_THAT(plan.changes,
              Contains("prefix \"sess:\" of database 0 moves from namespace app to local"));
  EXPECT_THAT(plan.risks, Contains(HasSubstr("begin to merge between regions")));
  EXPECT_EQ(ServerOf("sess:1"), "app");
  Commit();
  EXPECT_EQ(ServerOf("sess:1"), "local");
  EXPECT_EQ(ServerOf("lock"), "app");
}

TEST_F(KeyMovePlanTest, ANamespaceThatIsTakenOutStaysUntilItsKeysHaveMovedAndMayReturn) {
  BeginWith(std::string(kAppInHome) + kLocalSessions);
  EXPECT_THAT(Apply(kAppInHome).risks, IsEmpty());
  EXPECT_EQ(ServerOf("sess:1"), "local");
  EXPECT_THAT(WriteTopology(present_.topology), testing::Not(HasSubstr("local")));
  EXPECT_THAT(Apply(kAppInHome).refusals, IsEmpty());
  Finish();
  EXPECT_EQ(present_.topology.FindNamespace("local"), nullptr);
  EXPECT_THAT(Apply(std::string(kAppInHome) + kLocalSessions).refusals, IsEmpty());
}

TEST_F(KeyMovePlanTest, TheFormerFileTakesAMoveBackAndAnyOtherWaits) {
  BeginWith(kAppInHome);
  Apply(std::string(kAppInHome) + kLocalSessions);
  EXPECT_THAT(Apply(kAppInHome +
                    std::string("  local: {id: 3, placement: all, database: 0, prefixes: [x]}"))
                  .refusals,
              ElementsAre(HasSubstr("keys are moving")));
  EXPECT_THAT(Apply(kAppInHome).changes, Contains("the move of keys is taken back"));
  EXPECT_EQ(ServerOf("sess:1"), "app");
  EXPECT_EQ(present_.topology.key_move.value().stage, KeyMove::Stage::kErasing);
  EXPECT_EQ(MovedKeysOf(present_.topology).at(0).from, NamespaceId{3});
}

TEST_F(KeyMovePlanTest, ACommittedMoveIsNotTakenBackAndAnEditEndsAHold) {
  BeginWith(kAppInHome);
  const std::string divided = std::string(kAppInHome) + kLocalSessions;
  Apply(divided);
  present_.topology = WithMoveAt(present_.topology, KeyMove::Stage::kHolding, 7);
  Apply(divided);
  EXPECT_EQ(present_.topology.key_move.value().stage, KeyMove::Stage::kCopying);
  Commit();
  EXPECT_THAT(Apply(kAppInHome).refusals, ElementsAre(HasSubstr("keys are moving")));
}

TEST_F(KeyMovePlanTest, TheEpochsOfAMoveOutdateNoFileButAnotherEditDoes) {
  BeginWith(kAppInHome);
  Apply(std::string(kAppInHome) + kLocalSessions, 2);
  Finish();
  ASSERT_EQ(present_.topology.epoch.value, 6U);
  EXPECT_FALSE(IsNextEpoch(present_.topology, {2}));
  EXPECT_THAT(Apply(kAppInHome, 3).refusals, IsEmpty());
  EXPECT_EQ(present_.topology.epoch.value, 7U);
  EXPECT_TRUE(IsNextEpoch(present_.topology, {4}));
  for (const std::uint64_t outdated : {3U, 5U, 7U, 9U})
    EXPECT_FALSE(IsNextEpoch(present_.topology, {outdated})) << outdated;
}

TEST_F(KeyMovePlanTest, ADatabaseMovesWholeOnlyToANewNamespaceInAnotherPlacement) {
  BeginWith(kAppInHome);
  const Layout before = present_;
  Apply("  flat: {id: 4, placement: all, policy: lww, database: 0}");
  EXPECT_EQ(PendingKeysOf(present_.topology).size(), 1U);
  present_ = before;
  EXPECT_THAT(Apply("  fresh: {id: 4, placement: ordered, database: 0}").risks,
              Contains(HasSubstr("read and write other keys")));
  EXPECT_FALSE(present_.topology.key_move);
}

TEST_F(KeyMovePlanTest, KeysThatANamespaceHasAlreadyAreNeverErasedAsCopies) {
  BeginWith(kAppInHome + std::string("  web: {id: 3, placement: all, policy: lww, database: 1}"));
  EXPECT_THAT(
      Apply(kAppInHome + std::string("  web: {id: 3, placement: all, database: 0, prefixes: [w]}"))
          .refusals,
      ElementsAre(HasSubstr("may have keys of its own")));
}

TEST_F(KeyMovePlanTest, KeysDoNotPassThroughARegionThatMustNotSeeThem) {
  BeginWith(kAppInHome);
  EXPECT_THAT(Apply(kAppInHome +
                    std::string("  eu: {id: 3, placement: private, database: 0, prefixes: [e]}"))
                  .refusals,
              ElementsAre(HasSubstr("`decided_by`")));
}

TEST_F(KeyMovePlanTest, BytesWhoseKeysLackANamespaceAreRefused) {
  BeginWith(std::string(kAppInHome) + kLocalSessions);
  std::erase_if(present_.topology.namespaces,
                [](const Namespace& one) { return one.name == "app"; });
  EXPECT_FALSE(Decode<Topology>(Encode(present_.topology)));
}

}  // namespace
}  // namespace meridian::topology
