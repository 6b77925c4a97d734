// One Redis database in several namespaces.

#include <set>

#include "support/divided_system.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class PrefixesTest : public DividedSystem {
 protected:
  void Isolate(std::uint16_t region) {
    for (std::uint16_t other = 1; other <= 3; ++other) {
      if (other != region) s_.CutRegions(region, other);
    }
  }
};

TEST_F(PrefixesTest, AMergedPrefixAnswersWithoutTheWanAndAllElseHasOneOrder) {
  EXPECT_EQ(Say(2, {"SET", "a:1", "x"}), "+OK\r\n");
  EXPECT_LT(took_, kOneWay);
  EXPECT_EQ(Say(2, {"SET", "lock", "me", "NX"}), "+OK\r\n");
  EXPECT_GE(took_, 2 * kOneWay);
  EXPECT_EQ(Say(3, {"SET", "lock", "me", "NX"}), "$-1\r\n");
}

TEST_F(PrefixesTest, CommandsThatTreatEachKeyByItselfAreSplit) {
  EXPECT_THAT(
      Pipe(2, {{"MSET", "a:1", "1", "k", "2", "steady:1", "3", "a:2", "4"},
               {"MGET", "k", "a:2", "none", "steady:1", "a:1"},
               {"EXISTS", "a:1", "k", "k", "a:none"},
               {"DEL", "a:1", "k", "none"},
               {"MGET", "a:1", "k"},
               {"MSET", "a:1", "1", "k"}}),
      ElementsAre("+OK\r\n", "*5\r\n" + Text("2") + Text("4") + "$-1\r\n" + Text("3") + Text("1"),
                  ":3\r\n", ":2\r\n", "*2\r\n$-1\r\n$-1\r\n",
                  HasSubstr("wrong number of arguments")));
}

TEST_F(PrefixesTest, AnythingElseOnTwoNamespacesIsRefusedWhole) {
  const auto names_both =
      AllOf(StartsWith("-CROSSSLOT"), HasSubstr("'a:1' is in namespace 'local'"),
            HasSubstr("'k' in namespace 'app'"));
  EXPECT_THAT(Say(1, {"RENAME", "a:1", "k"}), names_both);
  EXPECT_THAT(Say(1, {"EVAL", "return 1", "2", "a:1", "k"}), names_both);
  EXPECT_THAT(Pipe(1, {{"MULTI"}, {"SET", "a:1", "1"}, {"SET", "k", "1"}, {"EXEC"}}).back(),
              names_both);
  EXPECT_THAT(Pipe(1, {{"WATCH", "a:1"}, {"MULTI"}, {"SET", "k", "1"}, {"EXEC"}}).back(),
              names_both);
  EXPECT_THAT(Pipe(1, {{"MULTI"}, {"DBSIZE"}, {"EXEC"}}),
              ElementsAre("+OK\r\n", StartsWith("-CROSSSLOT"), StartsWith("-EXECABORT")));
  EXPECT_THAT(Say(1, {"EVAL", "return redis.call('keys', '*')", "0"}), StartsWith("-CROSSSLOT"));
  EXPECT_THAT(Say(1, {"LPUSH", "a:list", "x"}), HasSubstr("namespace 'local', which merges"));
  EXPECT_EQ(Say(1, {"DBSIZE"}), ":0\r\n");
}

TEST_F(PrefixesTest, NoInterfacePutsAKeyIntoAnotherNamespace) {
  const char* const hiding = "redis.call('set', KEYS[1], 1) return redis.pcall('set', ARGV[1], 1)";
  EXPECT_THAT(Say(2, {"EVAL", hiding, "1", "k", "a:1"}),
              HasSubstr("key 'a:1' belongs to namespace 'local', and not to 'app'"));
  EXPECT_THAT(Say(2, {"EVAL", hiding, "1", "a:{t}", "k{t}"}),
              HasSubstr("key 'k{t}' belongs to namespace 'app', and not to 'local'"));
  EXPECT_THAT(s_.Put(Scenario::Node(2, 1), "k", "v", {.space = "local"}).message,
              HasSubstr("belongs to namespace 'app'"));
  EXPECT_EQ(Say(2, {"DBSIZE"}), ":0\r\n");
  EXPECT_EQ(s_.Put(Scenario::Node(2, 1), "a:1", "v", {.space = "local"}).status, api::Status::kOk);
  EXPECT_EQ(Say(2, {"GET", "a:1"}), Text("v"));
}

TEST_F(PrefixesTest, ListingsAndFlushesCoverAllNamespaces) {
  std::vector<RedisWords> writes;
  std::set<Bytes> keys;
  for (int i = 0; i < 90; ++i) {
    const Bytes key = (i % 3 == 0 ? "a:" : i % 3 == 1 ? "steady:" : "k") + std::to_string(i);
    writes.push_back({"SET", key, "v"});
    keys.insert(Text(key));
  }
  Pipe(2, writes);
  std::set<Bytes> scanned;
  Bytes cursor = "0";
  do {
    const std::vector<Bytes> page = ElementsOfReply(Say(2, {"SCAN", cursor, "COUNT", "10"}));
    cursor = page.at(0).substr(page[0].find('\n') + 1);
    cursor.resize(cursor.size() - 2);
    EXPECT_LT(std::stoull(cursor), std::uint64_t{1} << 53);
    for (const Bytes& key : ElementsOfReply(page.at(1))) scanned.insert(key);
  } while (cursor != "0");
  EXPECT_EQ(scanned, keys);
  EXPECT_THAT(ElementsOfReply(Say(2, {"KEYS", "*"})), testing::UnorderedElementsAreArray(keys));
  EXPECT_EQ(Say(2, {"DBSIZE"}), ":90\r\n");
  EXPECT_THAT(keys, testing::Contains(Say(2, {"RANDOMKEY"})));
  EXPECT_THAT(Say(2, {"INFO", "keyspace"}), HasSubstr("db0:keys=90,"));
  EXPECT_THAT(Pipe(2, {{"FLUSHDB"}, {"DBSIZE"}, {"RANDOMKEY"}}),
              ElementsAre("+OK\r\n", ":0\r\n", "$-1\r\n"));
}

TEST_F(PrefixesTest, AWriteWaitsForAnEarlierOneToAnotherNamespace) {
  const std::shared_ptr<RedisConnection> writer = Connect(2);
  Begin(*writer, {{"SET", "order", "1"}, {"SET", "a:flag", "1"}});
  s_.RunFor(kOneWay);
  EXPECT_EQ(Say(2, {"GET", "a:flag"}), "$-1\r\n");
  s_.RunFor(3 * kOneWay);
  EXPECT_EQ(Say(2, {"GET", "a:flag"}), Text("1"));
}

TEST_F(PrefixesTest, TheReadsOfAPipelineRunSideBySide) {
  Move({{Place::kMerged, Place::kOtherHome}, false, topology::Merge::kLoose});
  Pipe(2, {{"GET", "k"}, {"GET", "b:1"}});
  Pipe(2, {{"GET", "k"}, {"GET", "b:1"}, {"GET", "a:1"}});
  EXPECT_LT(took_, 3 * kOneWay);
}

TEST_F(PrefixesTest, LocalCommandsDoNotPartAPipelineForTheHome) {
  Say(2, {"SET", "k", "0"});
  const auto alternate = [this](const RedisWords& at_home, const RedisWords& local) {
    std::vector<RedisWords> commands;
    for (int i = 0; i < 20; ++i) commands.insert(commands.end(), {at_home, local});
    const std::vector<Bytes> replies = Pipe(2, commands);
    EXPECT_LT(took_, 4 * kOneWay) << at_home[0] << ' ' << local[0];
    return std::vector<Bytes>(replies.end() - 2, replies.end());
  };
  EXPECT_THAT(alternate({"INCR", "k"}, {"GET", "a:1"}), ElementsAre(":20\r\n", "$-1\r\n"));
  EXPECT_THAT(alternate({"GET", "k"}, {"INCR", "a:1"}), ElementsAre(Text("20"), ":20\r\n"));
  EXPECT_THAT(alternate({"GET", "k"}, {"GET", "a:1"}), ElementsAre(Text("20"), Text("20")));
}

TEST_F(PrefixesTest, NoWriteForTheHomePassesALocalWrite) {
  Say(2, {"SET", "k", "0"});
  EXPECT_THAT(Pipe(2, {{"INCR", "k"}, {"INCR", "a:1"}, {"GET", "k"}, {"INCR", "k"}}),
              ElementsAre(":1\r\n", ":1\r\n", Text("1"), ":2\r\n"));
  EXPECT_GE(took_, 4 * kOneWay);
}

TEST_F(PrefixesTest, APatternWithinAMergedPrefixIsListedWithoutTheHome) {
  Pipe(2, {{"SET", "a:1", "x"}, {"SET", "ab", "x"}});
  const Bytes only_local = "*1\r\n" + Text("a:1");
  EXPECT_EQ(Say(2, {"KEYS", "a:*"}), only_local);
  EXPECT_LT(took_, kOneWay);
  EXPECT_EQ(Say(2, {"SCAN", "0", "MATCH", "a:?", "COUNT", "100"}),
            "*2\r\n" + Text("0") + only_local);
  EXPECT_LT(took_, kOneWay);
  for (const char* const pattern : {"a*", "a[:b]*", "\\a*"})
    EXPECT_THAT(Say(2, {"KEYS", pattern}), AllOf(HasSubstr("a:1"), HasSubstr("ab"))) << pattern;
}

TEST_F(PrefixesTest, ACommandThatMetTheCutHoldsUpItsConnectionOnlyUntilTheRegionIsCutOff) {
  Isolate(3);
  EXPECT_THAT(Pipe(3, {{"INCR", "id"}, {"SET", "a:1", "x"}}),
              ElementsAre(AllOf(HasSubstr("r3 is cut off"), HasSubstr("perhaps done")), "+OK\r\n"));
  EXPECT_LT(took_, seconds(22));
}

TEST_F(PrefixesTest, ARegionThatIsCutOffRefusesTheHomeAtOnceAndServesItsPrefixes) {
  const std::shared_ptr<RedisConnection> popper = Connect(3);
  Isolate(3);
  s_.RunFor(seconds(20));
  EXPECT_THAT(Pipe(3, {{"INCR", "id"}, {"SET", "a:1", "x"}, {"GET", "id"}, {"GET", "a:1"}}),
              ElementsAre(AllOf(HasSubstr("r3 is cut off"), HasSubstr("nothing was done")),
                          "+OK\r\n", HasSubstr("r3 is cut off"), Text("x")));
  EXPECT_LT(took_, kOneWay);
  const auto popped = Begin(*popper, {{"BLPOP", "jobs", "0"}});
  s_.RunFor(seconds(5));
  s_.Heal();
  s_.RunFor(seconds(5));
  EXPECT_EQ(Say(3, {"INCR", "id"}), ":1\r\n");
  Say(1, {"RPUSH", "jobs", "one"});
  EXPECT_TRUE(RunUntil([&] { return !popped->empty(); }));
  EXPECT_THAT(*popped, ElementsAre(HasSubstr("one")));
}

TEST_F(PrefixesTest, AFailoverIsOnlyADelay) {
  Isolate(1);
  EXPECT_EQ(Say(3, {"INCR", "id"}), ":1\r\n");
  s_.RunFor(seconds(20));
  EXPECT_EQ(Say(3, {"INCR", "id"}), ":2\r\n");
  EXPECT_THAT(Say(1, {"INCR", "id"}), HasSubstr("nothing was done"));
  EXPECT_LT(took_, milliseconds(40));
}

}  // namespace
}  // namespace meridian::sim
