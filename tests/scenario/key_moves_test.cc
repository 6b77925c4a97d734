// Prefixes and whole databases that move between namespaces while they are served.

#include <set>

#include "api/home_program.h"
#include "api/program.h"
#include "redis/program.h"
#include "support/divided_system.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class KeyMovesTest : public DividedSystem {
 protected:
  static KeyDivision WithB(Place place) {
    KeyDivision division = Usual();
    division.prefixes[1] = place;
    return division;
  }

  void WriteAllTypes() {
    RedisWords fields{"HSET", "b:large"};
    for (int i = 0; i < 1500; ++i) fields.insert(fields.end(), {std::to_string(i), "v"});
    const std::vector<Bytes> replies = Pipe(2, {{"SET", "b:string", "v", "EX", "5000"},
                                                {"SET", "b:empty", ""},
                                                {"SET", "b:long", Bytes(50'000, 'x'), "EX", "6000"},
                                                {"INCRBY", "b:count", "41"},
                                                {"HSET", "b:hash", "f", "1", "g", "2"},
                                                {"HEXPIRE", "b:hash", "7000", "FIELDS", "1", "g"},
                                                {"SADD", "b:set", "x", "y"},
                                                {"EXPIRE", "b:set", "8000"},
                                                {"ZADD", "b:zset", "0.1", "x", "-inf", "y"},
                                                {"PFADD", "b:hll", "x", "y", "z"},
                                                {"SETBIT", "b:bits", "100", "1"},
                                                fields});
    ASSERT_THAT(replies, testing::Each(testing::Not(testing::StartsWith("-"))));
  }
  std::vector<Bytes> ReadAllTypes(std::uint16_t region) {
    return Pipe(region, {{"MGET", "b:string", "b:empty", "b:long", "b:count"},
                         {"EXPIRETIME", "b:string"},
                         {"EXPIRETIME", "b:long"},
                         {"HGETALL", "b:hash"},
                         {"HEXPIRETIME", "b:hash", "FIELDS", "2", "f", "g"},
                         {"SMEMBERS", "b:set"},
                         {"EXPIRETIME", "b:set"},
                         {"ZRANGE", "b:zset", "0", "-1", "WITHSCORES"},
                         {"PFCOUNT", "b:hll"},
                         {"BITCOUNT", "b:bits"},
                         {"HLEN", "b:large"},
                         {"DBSIZE"}});
  }
  std::string Problems() { return s_.Status(Scenario::Node(1, 1)); }
};

TEST_F(KeyMovesTest, AllTypesKeepTheirContentsAndTtlsOnEveryWay) {
  WriteAllTypes();
  const std::vector<Bytes> before = ReadAllTypes(2);
  ASSERT_EQ(before.back(), ":10\r\n");
  for (const Place place : {Place::kMerged, Place::kOtherHome, Place::kWithRest}) {
    Move(WithB(place));
    EXPECT_EQ(ReadAllTypes(3), before);
    Say(2, {"GET", "b:string"});
    EXPECT_EQ(took_ < kOneWay, place == Place::kMerged);
  }
  EXPECT_EQ(Present().committed_moves, 3U);
  EXPECT_EQ(Present().FindNamespace("other"), nullptr);
}

TEST_F(KeyMovesTest, AWholeDatabaseMovesBothWays) {
  WriteAllTypes();
  const std::vector<Bytes> before = ReadAllTypes(2);
  for (const bool merges : {true, false}) {
    KeyDivision division = Usual();
    division.merges_rest = merges;
    Move(division);
    EXPECT_EQ(ReadAllTypes(3), before);
  }
}

TEST_F(KeyMovesTest, NothingIsSentToAHomeThatIsAboutToBeRemoved) {
  Edit({Usual().prefixes, true, topology::Merge::kLoose});
  ASSERT_TRUE(RunUntil([this] { return Present(3).committed_moves == 1; }));
  const Instant began = s_.now();
  const api::Transact step =
      api::HomeStepOf("app", *api::ProgramOf({.commands = {{"INCR", "id"}}}), true, "id");
  EXPECT_THAT(s_.Ask(Scenario::Node(3, 1), api::KeyCommand(api::WriteCommand(step))).message,
              HasSubstr("wrong namespace"));
  EXPECT_LT(s_.now() - began, kOneWay);
}

// The request is repeated every second, and the rest of the move takes less than that.
TEST_F(KeyMovesTest, AHomeIsNotRemovedBeforeItsRequestsAreAnswered) {
  s_.cluster().network().SetQuality({}, {kOneWay / 40, kOneWay / 40});
  const std::shared_ptr<RedisConnection> client = Connect(3);
  for (int quarter = 0; quarter < 4; ++quarter) {
    s_.Crash(Scenario::Gateway(3));
    const auto replies = Begin(*client, {{"INCR", "id"}});
    Edit({Usual().prefixes, true, topology::Merge::kLoose});
    s_.RunFor(std::chrono::milliseconds(1000 + 250 * quarter));
    s_.Restart(Scenario::Gateway(3));
    ASSERT_TRUE(AwaitEnd() && RunUntil([&] { return !replies->empty(); }));
    EXPECT_THAT(*replies, ElementsAre(':' + std::to_string(quarter + 1) + "\r\n"));
    Move(Usual());
  }
}

TEST_F(KeyMovesTest, AListAndItsBlockedPopFollowToAnotherHome) {
  Say(1, {"RPUSH", "b:list", "x", "y"});
  const std::shared_ptr<RedisConnection> popper = Connect(2);
  const auto popped = Begin(*popper, {{"BLPOP", "b:jobs", "0"}});
  Move(WithB(Place::kOtherHome));
  EXPECT_EQ(Say(1, {"LRANGE", "b:list", "0", "-1"}), "*2\r\n" + Text("x") + Text("y"));
  EXPECT_THAT(*popped, testing::IsEmpty());
  Say(1, {"RPUSH", "b:jobs", "one"});
  EXPECT_TRUE(RunUntil([&] { return !popped->empty(); }, seconds(1)));
  EXPECT_THAT(*popped, ElementsAre(HasSubstr("one")));
}

TEST_F(KeyMovesTest, StreamsKeepTheirEntriesGroupsAndTtlsInAnotherHome) {
  std::vector<RedisWords> writes{{"XGROUP", "CREATE", "b:empty", "g", "0", "MKSTREAM"}};
  for (int i = 1; i <= 700; ++i) {
    writes.push_back({"XADD", "b:log", std::to_string(i), "f", std::to_string(i)});
    writes.push_back({"RPUSH", "b:list", std::to_string(i)});
  }
  writes.insert(writes.end(),
                {{"XGROUP", "CREATE", "b:log", "g", "0"},
                 {"XGROUP", "CREATECONSUMER", "b:log", "g", "idle"},
                 {"XREADGROUP", "GROUP", "g", "c", "COUNT", "9", "STREAMS", "b:log", ">"},
                 {"XACK", "b:log", "g", "4"},
                 {"XTRIM", "b:log", "MINID", "3"},
                 {"XDEL", "b:log", "7", "700"},
                 {"EXPIRE", "b:log", "5000"},
                 {"EXPIRE", "b:list", "6000"}});
  ASSERT_THAT(Pipe(1, writes), testing::Each(testing::Not(testing::StartsWith("-"))));
  const std::vector<RedisWords> reads{
      {"XRANGE", "b:log", "-", "+"},  {"XINFO", "GROUPS", "b:log"},
      {"XPENDING", "b:log", "g"},     {"EXPIRETIME", "b:log"},
      {"XINFO", "GROUPS", "b:empty"}, {"LRANGE", "b:list", "0", "-1"},
      {"EXPIRETIME", "b:list"},       {"DBSIZE"}};
  const std::vector<Bytes> before = Pipe(2, reads);
  for (const Place place : {Place::kOtherHome, Place::kWithRest}) {
    Move(WithB(place));
    EXPECT_EQ(Pipe(2, reads), before);
  }
  EXPECT_THAT(Say(2, {"XADD", "b:log", "700", "f", "v"}), HasSubstr("equal or smaller"));
}

TEST_F(KeyMovesTest, AGroupGetsEachEntryOnceWhileItsStreamMoves) {
  Say(1, {"XGROUP", "CREATE", "b:log", "g", "0", "MKSTREAM"});
  Say(1, {"XGROUP", "CREATE", "b:quiet", "g", "0", "MKSTREAM"});
  const std::shared_ptr<RedisConnection> waiter = Connect(2);
  const auto woken = Begin(*waiter, {{"XREAD", "BLOCK", "0", "STREAMS", "b:quiet", "$"},
                                     {"XREADGROUP", "GROUP", "g", "c", "STREAMS", "b:quiet", ">"}});
  Edit(WithB(Place::kOtherHome));
  int added = 0;
  for (bool is_woken = false; added < 200 && (added == 0 || Present().key_move);) {
    // This entry comes before the reader has found its way to the new home.
    if (Present(3).committed_moves == 1 && !std::exchange(is_woken, true))
      Say(3, {"XADD", "b:quiet", "1", "f", "first"});
    const Bytes id = std::to_string(++added) + "-0";
    EXPECT_THAT(Pipe(3, {{"XADD", "b:log", id, "f", "v"},
                         {"XREADGROUP", "GROUP", "g", "c", "STREAMS", "b:log", ">"},
                         {"XACK", "b:log", "g", std::to_string(added - 1)}}),
                ElementsAre(Text(id), HasSubstr("*1\r\n*2\r\n" + Text(id)),
                            added == 1 ? ":0\r\n" : ":1\r\n"));
  }
  ASSERT_EQ(Present().committed_moves, 1U);
  EXPECT_EQ(Say(1, {"XLEN", "b:log"}), ':' + std::to_string(added) + "\r\n");
  EXPECT_THAT(Say(1, {"XPENDING", "b:log", "g"}), HasSubstr("*4\r\n:1\r\n"));
  EXPECT_THAT(*woken, ElementsAre(HasSubstr("first"), HasSubstr("first")));
}

TEST_F(KeyMovesTest, ALongStreamMovesBetweenDistantHomesWhileItIsWritten) {
  Move(WithB(Place::kOtherHome));
  const RedisWords add{"XADD", "b:events", "MAXLEN", "10000", "*", "event", "completed"};
  Pipe(3, std::vector(10'000, add));
  Say(3, {"XGROUP", "CREATE", "b:events", "g", "0"});
  Edit(Usual());
  Bytes last;
  for (const Instant end = s_.now() + seconds(20); s_.now() < end && Present().key_move;) {
    last = Pipe(3, {add,
                    {"XREADGROUP", "GROUP", "g", "c", "COUNT", "1", "STREAMS", "b:events", ">"},
                    {"HINCRBY", "b:meta", "n", "1"}})
               .at(0);
    s_.RunFor(std::chrono::milliseconds(100));
  }
  EXPECT_EQ(Present().committed_moves, 2U) << Problems();
  EXPECT_EQ(Say(1, {"XLEN", "b:events"}), ":10000\r\n");
  EXPECT_THAT(Say(1, {"XREVRANGE", "b:events", "+", "-", "COUNT", "1"}), HasSubstr(last));
}

TEST_F(KeyMovesTest, LargeCollectionsBecomeMergedWhileTheyAreWritten) {
  Move(WithB(Place::kOtherHome));
  std::vector<RedisWords> fill{{"ZADD", "b:zset"}, {"HSET", "b:hash"}, {"SADD", "b:set"}};
  for (int i = 0; i < 3000; ++i) {
    const Bytes name = std::to_string(i);
    for (RedisWords& words : fill) words.insert(words.end(), words[0] == "SADD" ? 1 : 2, name);
  }
  fill.push_back({"EXPIRE", "b:set", "9000"});
  Pipe(3, fill);
  Edit(WithB(Place::kMerged));
  int writes = 0;
  for (; writes < 150 && Present().key_move; ++writes) {
    const Bytes name = std::to_string(writes);
    Pipe(3, {{"ZADD", "b:zset", "-1", name},
             {"HEXPIRE", "b:hash", "9000", "FIELDS", "1", name},
             {"HPERSIST", "b:hash", "FIELDS", "1", std::to_string(writes - 10)},
             {"SREM", "b:set", name}});
    s_.RunFor(std::chrono::milliseconds(100));
  }
  ASSERT_EQ(Present().committed_moves, 2U);
  s_.RunFor(seconds(1));
  const auto count = [](int number) { return ':' + std::to_string(number) + "\r\n"; };
  EXPECT_THAT(Pipe(2, {{"ZCARD", "b:zset"},
                       {"ZCOUNT", "b:zset", "-1", "-1"},
                       {"SCARD", "b:set"},
                       {"HLEN", "b:hash"}}),
              ElementsAre(count(3000), count(writes), count(3000 - writes), count(3000)));
  EXPECT_NE(Say(2, {"TTL", "b:set"}), ":-1\r\n");
  for (int i = 0; i < writes; ++i) {
    EXPECT_EQ(Say(2, {"HTTL", "b:hash", "FIELDS", "1", std::to_string(i)}) == "*1\r\n:-1\r\n",
              i < writes - 10)
        << i;
  }
}

TEST_F(KeyMovesTest, APopThatNeverReachesItsClientIsPutBackBeforeItsListMoves) {
  Say(1, {"RPUSH", "b:list", "job"});
  const auto slow = std::make_shared<RedisConnection>(
      s_.cluster(), Scenario::Node(2, 1),
      RedisConnectionOptions{.spaces = {}, .write_time = seconds(30)});
  Begin(*slow, {{"LPOP", "b:list"}});
  s_.RunFor(seconds(1));
  ASSERT_EQ(Say(1, {"LLEN", "b:list"}), ":0\r\n");
  Edit(WithB(Place::kOtherHome));
  s_.RunFor(seconds(8));
  slow->Close();
  s_.RunFor(seconds(30));
  EXPECT_TRUE(AwaitEnd());
  EXPECT_EQ(Say(1, {"LPOP", "b:list"}), Text("job"));
}

TEST_F(KeyMovesTest, AListStopsAMoveToMergedDataUntilItIsGone) {
  Pipe(1, {{"RPUSH", "b:secret", "x"}, {"SET", "b:1", "v"}});
  Edit(WithB(Place::kMerged));
  EXPECT_FALSE(AwaitEnd(seconds(35)));
  EXPECT_THAT(Problems(), testing::AllOf(HasSubstr("the move of keys does not end"),
                                         HasSubstr("a list cannot be merged"),
                                         testing::Not(HasSubstr("secret"))));
  EXPECT_EQ(Say(2, {"LPOP", "b:secret"}), Text("x"));
  EXPECT_TRUE(AwaitEnd());
  EXPECT_EQ(Say(2, {"GET", "b:1"}), Text("v"));
}

TEST_F(KeyMovesTest, ARegionThatIsAwayBlocksAMoveWhichCanThenBeTakenBack) {
  Say(1, {"SET", "b:1", "v"});
  s_.CutRegions(3, 1);
  s_.CutRegions(3, 2);
  Edit(WithB(Place::kMerged));
  EXPECT_FALSE(AwaitEnd(seconds(35)));
  EXPECT_THAT(Problems(), HasSubstr("which does not answer"));
  EXPECT_EQ(Say(2, {"APPEND", "b:1", "w"}), ":2\r\n");
  EXPECT_LT(took_, 4 * kOneWay);
  Edit(Usual());
  s_.Heal();
  EXPECT_TRUE(AwaitEnd());
  EXPECT_EQ(Present().committed_moves, 0U);
  EXPECT_THAT(Pipe(3, {{"GET", "b:1"}, {"DBSIZE"}}), ElementsAre(Text("vw"), ":1\r\n"));
}

TEST_F(KeyMovesTest, AHoldThatARegionInterruptsIsGivenUpAndTriedAgain) {
  Edit(WithB(Place::kMerged));
  ASSERT_TRUE(AwaitHold());
  s_.CutRegions(3, 1);
  s_.CutRegions(3, 2);
  EXPECT_EQ(Say(2, {"INCR", "b:n"}), ":1\r\n");
  EXPECT_LT(took_, seconds(2) + 40 * kOneWay);
  // It has not learned whether the move was committed.
  EXPECT_THAT(Say(3, {"INCR", "b:n"}), HasSubstr("held for a move"));
  EXPECT_THAT(s_.Status(Scenario::Node(3, 1)), HasSubstr("has not told the outcome of their hold"));
  s_.Heal();
  EXPECT_TRUE(AwaitEnd());
  EXPECT_EQ(Say(3, {"INCR", "b:n"}), ":2\r\n");
}

TEST_F(KeyMovesTest, ARegionThatHasNotHeardOfAHoldLosesNoWrite) {
  Edit({{}, false, topology::Merge::kLoose});
  ASSERT_TRUE(RunUntil([this] {
    return Present().key_move && Present().key_move->stage == topology::KeyMove::Stage::kHolding;
  }));
  s_.Crash(Scenario::Gateway(3));
  s_.RunFor(seconds(5));
  EXPECT_EQ(Say(3, {"INCR", "a:n"}), ":1\r\n");
  s_.Restart(Scenario::Gateway(3));
  EXPECT_TRUE(AwaitEnd());
  EXPECT_EQ(Say(1, {"GET", "a:n"}), Text("1"));
}

TEST_F(KeyMovesTest, OtherKeysDoNotWaitForAHold) {
  Say(3, {"INCR", "other"});  // The first command of a node finds its way to the home.
  Edit(WithB(Place::kMerged));
  ASSERT_TRUE(AwaitHold());
  EXPECT_EQ(Say(3, {"INCR", "a:n"}), ":1\r\n");
  EXPECT_LT(took_, kOneWay);
  EXPECT_EQ(Say(3, {"INCR", "id"}), ":1\r\n");
  EXPECT_LT(took_, 3 * kOneWay);
}

TEST_F(KeyMovesTest, AKeyThatWasWatchedBeforeItMovedCountsAsChanged) {
  const std::shared_ptr<RedisConnection> client = Connect(2);
  Pipe(*client, {{"WATCH", "b:1"}});
  Move(WithB(Place::kOtherHome));
  EXPECT_EQ(Pipe(*client, {{"MULTI"}, {"SET", "b:1", "v"}, {"EXEC"}}).back(), "*-1\r\n");
}

TEST_F(KeyMovesTest, ATransactionThatWasQueuedBeforeIsJudgedByItsNewNamespace) {
  const std::shared_ptr<RedisConnection> client = Connect(2);
  Pipe(*client, {{"MULTI"}, {"SET", "b:1", "v", "NX"}});
  KeyDivision division = WithB(Place::kMerged);
  division.merge = topology::Merge::kStrict;
  Move(division);
  EXPECT_THAT(Pipe(*client, {{"EXEC"}}), ElementsAre(HasSubstr("strict")));
}

TEST_F(KeyMovesTest, AScanThatAMoveInterruptsMissesNoKey) {
  std::vector<RedisWords> writes;
  writes.reserve(60);
  for (int i = 0; i < 60; ++i)
    writes.push_back({"SET", (i % 2 == 0 ? "a:" : "k") + std::to_string(i), "v"});
  Pipe(1, writes);
  s_.RunFor(seconds(1));
  std::set<Bytes> scanned;
  Bytes cursor = "0";
  for (bool has_moved = false; cursor != "0" || scanned.empty();) {
    const std::vector<Bytes> page = ElementsOfReply(Say(2, {"SCAN", cursor, "COUNT", "10"}));
    cursor = page.at(0).substr(page[0].find('\n') + 1);
    cursor.resize(cursor.size() - 2);
    for (const Bytes& key : ElementsOfReply(page.at(1))) scanned.insert(key);
    if (scanned.size() >= 30 && !std::exchange(has_moved, true))
      Move({{}, false, topology::Merge::kLoose});
  }
  EXPECT_EQ(Present().committed_moves, 1U);
  EXPECT_EQ(scanned.size(), 60U);
}

TEST_F(KeyMovesTest, CopiesAreNeverSeenAndAFlushTakesThemToo) {
  Pipe(1, {{"SET", "a:1", "v"}, {"SET", "a:2", "v"}});
  Edit({{}, false, topology::Merge::kLoose});
  s_.RunFor(seconds(3));  // The hold waits for the standbys.
  ASSERT_EQ(Present().committed_moves, 0U);
  EXPECT_EQ(Say(2, {"DBSIZE"}), ":2\r\n");
  EXPECT_EQ(ElementsOfReply(Say(2, {"KEYS", "*"})).size(), 2U);
  EXPECT_THAT(Pipe(2, {{"FLUSHDB"}, {"SET", "a:3", "v"}}), ElementsAre("+OK\r\n", "+OK\r\n"));
  EXPECT_TRUE(AwaitEnd());
  EXPECT_EQ(Say(3, {"KEYS", "*"}), "*1\r\n" + Text("a:3"));
}

TEST_F(KeyMovesTest, AWriteOfAnEarlierTermOrToAServedKeyIsRefused) {
  s_.CutRegions(3, 1);
  s_.CutRegions(3, 2);
  Edit(WithB(Place::kMerged));
  s_.RunFor(seconds(2));
  const auto write = [this](const Bytes& key, std::uint64_t term) {
    api::Transact step = redis::TransactOf("local", {.commands = {{"SET", key, "v"}}});
    step.options.move_term = term;
    return s_.Ask(Scenario::Node(1, 1), api::KeyCommand(api::WriteCommand(step))).message;
  };
  const std::uint64_t term = Present().key_move.value().term;
  EXPECT_THAT(write("b:1", term - 1), HasSubstr("another term"));
  EXPECT_THAT(write("a:1", term), HasSubstr("no key that is served"));
  EXPECT_EQ(write("b:1", term), "");
}

// The other home is not in the mover's region, so its reports pass the network and its plants.
class RestartDuringMoveTest : public testing::WithParamInterface<Plant>, public DividedSystem {
 protected:
  RestartDuringMoveTest()
      : DividedSystem({{Place::kMerged, Place::kOtherHome}, false, topology::Merge::kLoose},
                      GetParam()) {}
};

TEST_P(RestartDuringMoveTest, AChangeWhoseNoteIsLostIsCopiedUnlessTheRestartIsHidden) {
  const std::uint16_t home = Present().HomeOf(*Present().FindNamespace("other"))->home.value;
  ASSERT_EQ(Say(home, {"MSET", "b:1", "old", "b:2", "old"}), "+OK\r\n");
  Edit(Usual());
  s_.RunFor(seconds(3));
  ASSERT_EQ(Say(home, {"SET", "b:1", "new"}), "+OK\r\n");
  ASSERT_EQ(Say(home, {"DEL", "b:2"}), ":1\r\n");
  s_.cluster().Crash(Scenario::Node(home, 1), false);
  s_.cluster().Start(Scenario::Node(home, 1));
  ASSERT_TRUE(AwaitEnd());
  EXPECT_EQ(Say(1, {"GET", "b:1"}), Text(GetParam() == Plant::kNothing ? "new" : "old"));
  EXPECT_EQ(Say(1, {"EXISTS", "b:2"}), GetParam() == Plant::kNothing ? ":0\r\n" : ":1\r\n");
}

INSTANTIATE_TEST_SUITE_P(Plants, RestartDuringMoveTest,
                         testing::Values(Plant::kNothing, Plant::kHideRestarts));

}  // namespace
}  // namespace meridian::sim
