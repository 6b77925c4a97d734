// What a home does beyond the replies of single commands, which the differential test compares.

#include <set>
#include <sstream>

#include "redis/jobs/home_steps.h"
#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class HomeTest : public HomeFixture {
 protected:
  Bytes Run(const Bytes& script) { return Say("EVAL \"" + script + "\" 0"); }
  // Runs the command for i = 1 to `count`.
  void Repeat(int count, const Bytes& command) {
    ASSERT_EQ(Run("for i = 1, " + std::to_string(count) + " do redis.call(" + command + ") end"),
              kNone);
  }
  // Returns all names that a scan of keys or entries finds, while `between` runs after each page.
  std::multiset<Bytes> ScanAll(const Bytes& command, const std::function<void()>& between = {}) {
    std::multiset<Bytes> names;
    Bytes cursor = "0";
    do {
      std::istringstream lines(Say(command + ' ' + cursor + " COUNT 50"));
      std::vector<Bytes> texts;
      for (Bytes line; lines >> line;) {
        if (line[0] != '*' && line[0] != '$') texts.push_back(line);
      }
      cursor = texts.at(0);
      names.insert(texts.begin() + 1, texts.end());
      if (between) between();
    } while (cursor != "0");
    return names;
  }
};

TEST_F(HomeTest, TransactionsAndScriptsTakeAnyKeys) {
  EXPECT_EQ(Say("MULTI\r\nSET a 1\r\nRPUSH b x\r\nPING\r\nCLIENT ID\r\nDBSIZE\r\nEXEC"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*5\r\n+OK\r\n:1\r\n+"
            "PONG\r\n:1\r\n:2\r\n");
  EXPECT_EQ(
      Run("return redis.call('incr', 'a') + redis.call('llen', 'b') + #redis.call('keys', '*')"),
      Number(5));
}

TEST_F(HomeTest, APipelineIsOneRequestWhateverItHolds) {
  Connect().Say("SUBSCRIBE c");
  requests = 0;
  EXPECT_EQ(Say("SET a 1\r\nMULTI\r\nINCR b\r\nEXEC\r\nPING\r\nEVAL \"return 5\" 0\r\nSCAN 0 MATCH "
                "z\r\nGET a"),
            "+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n+PONG\r\n:5\r\n*2\r\n" + Text("0") + "*0\r\n" +
                Text("1"));
  EXPECT_EQ(requests, 1U);
  EXPECT_EQ(Say("SET a 2\r\nPUBLISH c x\r\nMULTI\r\nPUBLISH c y\r\nEXEC"),
            "+OK\r\n:1\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n");
}

TEST_F(HomeTest, ARefusedUnitWritesNothingAndSparesItsNeighbours) {
  const Bytes replies =
      Say("SET a 1\r\nEVAL \"redis.call('set', 'b', 1) redis.call('set', 'c', ('x'):rep(2^20 + "
          "1))\" 0\r\nSET d 1");
  EXPECT_THAT(replies, testing::MatchesRegex(
                           "\\+OK\r\n-ERR the value has .*nothing was written\r\n\\+OK\r\n"));
  EXPECT_EQ(Say("EXISTS a d\r\nEXISTS b c"), Number(2) + Number(0));
}

TEST_F(HomeTest, AScriptTravelsOnceHoweverOftenATransactionCallsIt) {
  const Bytes script = "return redis.call('incr', 'n')" + Bytes(10'000, ' ');
  Say("SCRIPT LOAD \"" + script + '"');
  Bytes lines = "MULTI\r\nEVALSHA unknown 0\r\n";
  for (int i = 0; i < 900; ++i) lines += "EVALSHA " + Sha1Of(script) + " 0\r\n";
  const Bytes replies = Say(lines + "EXEC");
  EXPECT_THAT(replies, HasSubstr("*901\r\n-NOSCRIPT"));
  EXPECT_THAT(replies, testing::EndsWith(Number(900)));
}

TEST_F(HomeTest, TooMuchAtOnceIsRefusedWhole) {
  EXPECT_THAT(Run("for i = 1, 20 do redis.call('set', i, ('x'):rep(2^20)) end"),
              HasSubstr("may write 16 MiB; do it in parts"));
  EXPECT_THAT(Run("for i = 1, 20001 do redis.call('set', i, 1) end"),
              HasSubstr("may write or delete 20,000 keys or pages; do it in parts"));
  EXPECT_EQ(Say("DBSIZE"), Number(0));
}

TEST_F(HomeTest, WatchSeesEveryChangeAndNothingElse) {
  HomeClient& other = Connect();
  const auto survives = [&](const Bytes& before, const Bytes& meanwhile) {
    other.Say("DEL k\r\n" + before);
    Say("WATCH k");
    other.Say(meanwhile);
    Pass(seconds(1));
    return Say("MULTI\r\nEXEC").ends_with("*0\r\n");
  };
  EXPECT_FALSE(survives("SET k 1", "SET k 1"));
  EXPECT_FALSE(survives("SET k 1", "DEL k\r\nSET k 1"));
  EXPECT_FALSE(survives("PING", "SET k 1\r\nDEL k"));
  EXPECT_FALSE(survives("SET k 1 PX 500", "PING"));
  EXPECT_FALSE(survives("RPUSH k 1", "FLUSHDB"));
  EXPECT_TRUE(survives("SADD k 1", "SADD k 1\r\nSREM k 2\r\nSET other 1"));
  EXPECT_TRUE(survives("PING", "DEL k"));
  const Bytes stream = "XADD k 1-1 f v\r\nXGROUP CREATE k g 0";
  EXPECT_TRUE(survives(stream,
                       "XREADGROUP GROUP g c STREAMS k >\r\nXCLAIM k g d 0 1-1\r\nXACK k g 1-1\r\n"
                       "XGROUP CREATE k h 0\r\nXGROUP DESTROY k g\r\nXSETID k 5-5"));
  EXPECT_FALSE(survives(stream, "MULTI\r\nXADD k 2-1 f v\r\nXGROUP DESTROY k g\r\nEXEC"));
  EXPECT_FALSE(survives("PING", "XGROUP CREATE k g 0 MKSTREAM"));
  EXPECT_FALSE(survives("SET k 1", "MULTI\r\nFLUSHDB\r\nSET k 1\r\nEXEC"));
}

TEST_F(HomeTest, WatchSeesALifeThatHasLeftNoTrace) {
  HomeClient& other = Connect();
  const auto survives = [&](const Bytes& before, const Bytes& meanwhile, Duration then) {
    other.Say(before);
    Pass(std::chrono::milliseconds(2));
    Say("WATCH k");
    other.Say(meanwhile + "\r\nDEL other\r\nSET other 1");
    Pass(then);
    return Say("MULTI\r\nEXEC").ends_with("*0\r\n");
  };
  for (const Duration then : {Duration(std::chrono::milliseconds(2)), Duration(seconds(30))}) {
    for (const char* const before : {"PING", "SET k 1 PX 1", "SET k 1\r\nFLUSHDB"}) {
      for (const char* const life :
           {"SET k 1\r\nDEL k", "SET k 1 PX 1", "RPUSH k 1\r\nFLUSHDB",
            "MULTI\r\nSET k 1\r\nDEL k\r\nEXEC", "SET a 1\r\nRENAME a k\r\nRENAME k a",
            "SET k 1\r\nDEL k\r\nWATCH k\r\nUNWATCH"}) {
        EXPECT_FALSE(survives(before, life, then)) << before << ", then " << life;
      }
      EXPECT_TRUE(survives(before, "DEL k", then)) << before;
    }
  }
}

TEST_F(HomeTest, ATransactionOrScriptFlushesAtItsPlace) {
  Say("SET old 1\r\nSELECT 1\r\nSET kept 1\r\nSELECT 0");
  EXPECT_THAT(Say("MULTI\r\nRPUSH a 1\r\nFLUSHDB\r\nRPUSH a 2\r\nDBSIZE\r\nEXEC"),
              testing::EndsWith("*4\r\n:1\r\n+OK\r\n:1\r\n:1\r\n"));
  EXPECT_EQ(Say("KEYS *\r\nLRANGE a 0 -1"), Texts({"a"}) + Texts({"2"}));
  EXPECT_EQ(Say("MULTI\r\nFLUSHDB ASYNC\r\nEXEC\r\nDBSIZE"),
            "+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n:0\r\n");
  EXPECT_EQ(Run("redis.call('set', 'b', 1) redis.call('flushdb') return redis.call('incr', 'b')"),
            Number(1));
  EXPECT_EQ(Say("SELECT 1\r\nDBSIZE\r\nSELECT 0"), kOk + Number(1) + kOk);
  EXPECT_EQ(Run("redis.call('select', 1) redis.call('flushdb') return redis.call('dbsize')"),
            Number(0));
  EXPECT_EQ(Say("GET b"), Text("1"));
}

// A client that goes away must not get a flush that the audit log lacks.
TEST_F(HomeTest, AFlushInsideWaitsForItsAuditEvent) {
  Say("SET a 1");
  HomeClient& leaving = Connect();
  leaving.conversation.Receive(now(), "MULTI\r\nFLUSHDB\r\nEXEC\r\n");
  ASSERT_TRUE(SendRequestsOf(leaving));
  leaving.Close();
  Settle();
  EXPECT_EQ(Say("GET a"), Text("1"));
  EXPECT_EQ(
      Say("INCR a\r\nEVAL \"redis.call('flushdb') return redis.call('incr', 'a')\" 0\r\nINCR a"),
      Number(2) + Number(1) + Number(2));
}

TEST_F(HomeTest, AFlushThatIsRefusedOrUndoneDeletesNothing) {
  Say("SET a 1");
  EXPECT_THAT(Say("EVAL_RO \"return redis.call('flushdb')\" 0"), HasSubstr("read-only scripts"));
  EXPECT_THAT(Run("return redis.call('flushdb', 'soon')"), HasSubstr("syntax error"));
  EXPECT_THAT(Run("redis.call('flushdb') redis.call('set', 'c', ('x'):rep(2^20 + 1))"),
              HasSubstr("nothing was written"));
  EXPECT_THAT(Say("MULTI\r\nSET a 2\r\nFLUSHALL\r\nEXEC"),
              HasSubstr("use FLUSHDB; nothing was written"));
  EXPECT_EQ(Say("GET a"), Text("1"));
}

TEST_F(HomeTest, ScansFindWhatStaysWhileOthersAreDeleted) {
  Repeat(300, "'set', 'k' .. i, 1");
  Repeat(1000, "'sadd', 'k1000', i");
  const std::multiset<Bytes> keys = ScanAll("SCAN");
  EXPECT_EQ(keys.size(), 301U);
  EXPECT_EQ(std::set(keys.begin(), keys.end()).size(), 301U);
  EXPECT_TRUE(Say("KEYS k1??").starts_with("*100\r\n"));
  int deleted = 0;
  const auto members =
      ScanAll("SSCAN k1000", [&] { Say("SREM k1000 " + std::to_string(++deleted)); });
  EXPECT_GT(deleted, 10);
  for (int i = deleted + 1; i <= 1000; ++i) ASSERT_EQ(members.count(std::to_string(i)), 1U);
}

TEST_F(HomeTest, AFewLargeFieldsCanBeScannedAndDrawn) {
  for (int i = 0; i < 20; ++i)
    Run("redis.call('hset', 'h', " + std::to_string(i) + ", ('x'):rep(2^20))");
  EXPECT_EQ(ScanAll("HSCAN h").size(), 40U);
  EXPECT_THAT(Say("HRANDFIELD h"), testing::StartsWith("$"));
}

TEST_F(HomeTest, OnlyANewcomerIsRefusedWhenTooManyAreBlocked) {
  std::size_t blocked = 0;
  around.blocked_count = [&] { return blocked; };
  HomeClient& first = Connect();
  first.Say("BLPOP q 0");
  blocked = kBlockedClientsMax + 1;
  HomeClient& late = Connect();
  late.Say("BLPOP q 0");
  Pass(seconds(2));
  EXPECT_THAT(late.Replies(), HasSubstr("blocked at this node already"));
  Say("RPUSH q job");
  EXPECT_EQ(first.Replies(), Texts({"q", "job"}));
}

TEST_F(HomeTest, WhatIsDeletedExpiredOrFlushedLeavesTheDisk) {
  Say("SET a 1\r\nDEL a\r\nSELECT 0");
  const std::size_t empty = CountRows() + 1;  // The queue of garbage gets a row.
  for (const char* const end : {"DEL big", "PEXPIRE big 50", "FLUSHDB", "SET big 1 PX 50"}) {
    Repeat(300, "'rpush', 'big', ('x'):rep(3000)");
    rows_written = 0;
    Say(end);
    EXPECT_LE(rows_written, 5U) << end;
    Pass(seconds(2));
    EXPECT_EQ(Say("DBSIZE"), Number(0)) << end;
    EXPECT_EQ(CountRows(), empty) << end;
  }
}

TEST_F(HomeTest, ALongRangeOfASortedSetGoesAtOnceAndIsSweptLater) {
  Repeat(40'000, "'zadd', 'z', i, i");
  const std::size_t full = CountRows();
  rows_written = 0;
  EXPECT_EQ(Say("ZREMRANGEBYSCORE z 0 39900\r\nZCARD z"), Number(39'900) + Number(100));
  EXPECT_LE(rows_written, 30U);
  Pass(seconds(20));
  // Pages are never merged, so each member may keep one.
  EXPECT_LT(CountRows(), 130U) << "of " << full;
  EXPECT_EQ(ScanAll("ZSCAN z").size(), 200U);
  Pass(seconds(60));  // The deleted rows are collected.
  rows_written = 0;
  Pass(seconds(60));
  EXPECT_EQ(rows_written, 0U);
}

// The key `short` loses the same members in ranges that leave no stale entries.
TEST_F(HomeTest, NoCommandSeesTheStaleEntriesOfASortedSet) {
  const std::vector<Bytes> commands = {"ZSCORE @ 700",
                                       "ZMSCORE @ 1 700 2999",
                                       "ZRANK @ 700",
                                       "ZRANK @ 2900",
                                       "ZCARD @",
                                       "ZREM @ 701 2",
                                       "ZADD @ 702 702",
                                       "ZADD @ XX 1 703",
                                       "ZADD @ NX 1 704",
                                       "ZINCRBY @ 1 705",
                                       "ZADD @ GT CH 1 706",
                                       "ZRANGE @ 0 -1 WITHSCORES",
                                       "ZUNION 1 @ WITHSCORES",
                                       "ZINTERCARD 2 @ @",
                                       "SORT @",
                                       "COPY @ @2",
                                       "ZSCORE @2 707",
                                       "RENAME @2 @3",
                                       "ZCARD @3",
                                       "ZPOPMIN @3 500",
                                       "EXISTS @3",
                                       "ZSCORE @3 708",
                                       "ZADD @3 709 709",
                                       "ZRANGE @3 0 -1",
                                       "DEL @3"};
  const auto say_to = [&](const Bytes& key, Bytes command) {
    for (std::size_t at = 0; (at = command.find('@')) != Bytes::npos;) command.replace(at, 1, key);
    return Say(command);
  };
  for (const int swept_ms : {0, 200, 5000}) {
    Say("DEL long short");
    for (const Bytes key : {"long", "short"}) Repeat(3000, "'zadd', '" + key + "', i, i");
    for (int i = 0; i < 3; ++i) Say("ZREMRANGEBYRANK short 100 999");
    EXPECT_EQ(Say("ZREMRANGEBYRANK long 100 2799"), Number(2700));
    Pass(std::chrono::milliseconds(swept_ms));
    for (const Bytes& command : commands) {
      EXPECT_EQ(say_to("long", command), say_to("short", command)) << command << ' ' << swept_ms;
    }
    EXPECT_EQ(ScanAll("ZSCAN long"), ScanAll("ZSCAN short"));
    Pass(seconds(5));
    EXPECT_EQ(ScanAll("ZSCAN long"), ScanAll("ZSCAN short"));
  }
}

TEST_F(HomeTest, TheSweepOfStaleEntriesTripsNoWatchAndSendsNoEvent) {
  Say("SELECT 1");
  Repeat(2000, "'zadd', 'z', i, i");
  HomeClient& subscriber = Connect();
  subscriber.Say("SUBSCRIBE __keyspace@1__:z");
  const auto events = [&] { return subscriber.listener.told.size(); };
  Say("ZREMRANGEBYRANK z 0 1499\r\nWATCH z");
  EXPECT_EQ(events(), 1U);
  const std::size_t stored = CountRows();
  rows_written = 0;
  Pass(seconds(5));
  EXPECT_GT(rows_written, 0U);
  EXPECT_LE(CountRows(), stored);
  EXPECT_EQ(events(), 1U);
  EXPECT_THAT(Say("MULTI\r\nEXEC"), testing::EndsWith("*0\r\n"));
}

TEST_F(HomeTest, AScriptKeepsWhatItCannotReturn) {
  Repeat(100, "'rpush', 'q', ('x'):rep(1e5)");
  EXPECT_THAT(Run("local all = redis.call('lrange', 'q', 0, -1) redis.call('del', 'q') return all"),
              AllOf(HasSubstr("8 MiB"), HasSubstr("; nothing was written")));
  EXPECT_EQ(Say("LLEN q"), Number(100));
}

TEST_F(HomeTest, RenamingALargeKeyWritesNoEntry) {
  Repeat(1000, "'zadd', 'big', i, i");
  rows_written = 0;
  EXPECT_EQ(Say("RENAME big other\r\nZRANK other 700"), kOk + Number(699));
  EXPECT_LE(rows_written, 4U);
}

TEST_F(HomeTest, AJobCostsTheSameRowsHoweverManyCameBefore) {
  const auto rows_of_a_job = [&] {
    const std::size_t before = rows_written;
    EXPECT_EQ(Say("LPUSH q job"), Number(1));
    EXPECT_EQ(Say("RPOP q"), Text("job"));
    return rows_written - before;
  };
  rows_of_a_job();
  const std::size_t first = rows_of_a_job();
  const std::size_t stored = CountRows();
  for (int round = 0; round < 5; ++round) {
    Repeat(1000, "'lpush', 'q', i");
    Repeat(1000, "'rpop', 'q'");
  }
  EXPECT_EQ(rows_of_a_job(), first);
  EXPECT_EQ(CountRows(), stored);
  EXPECT_LE(first, 6U);
}

TEST_F(HomeTest, WaitersAreServedInTheirOrderAndWriteNothingWhileIdle) {
  HomeClient& first = Connect();
  HomeClient& second = Connect();
  EXPECT_EQ(first.Say("BLPOP other q 0"), "");
  Pass(seconds(1));
  EXPECT_EQ(second.Say("PING\r\nBLPOP q 0\r\nGET after"), "+PONG\r\n");
  rows_written = 0;
  Pass(seconds(5));
  EXPECT_EQ(rows_written, 0U);
  Say("RPUSH q a");
  EXPECT_EQ(first.Replies(), Texts({"q", "a"}));
  EXPECT_TRUE(second.conversation.IsBlocked());
  Say("RPUSH q b");
  EXPECT_EQ(second.Replies(), Texts({"q", "b"}) + kNone);
}

TEST_F(HomeTest, AWaitEndsAtItsTimeoutAndIgnoresOtherTypes) {
  HomeClient& worker = Connect();
  worker.Say("BZPOPMIN q 2.5");
  Say("RPUSH q a");
  Pass(std::chrono::milliseconds(2400));
  EXPECT_EQ(worker.Replies(), "");
  Pass(std::chrono::milliseconds(300));
  EXPECT_EQ(worker.Replies(), "*-1\r\n");
  EXPECT_EQ(Run("return redis.call('blpop', 'none', 0)"), kNone);
}

TEST_F(HomeTest, WhoeverHasPushedFindsTheElementMoved) {
  Connect().Say("BRPOPLPUSH a b 0");
  Connect().Say("BRPOPLPUSH b c 0");
  client().conversation.Receive(now(),
                                "RPUSH a job\r\nSELECT 1\r\nGET x\r\nSELECT 0\r\nLLEN c\r\n");
  Settle();
  EXPECT_EQ(client().Replies(), Number(1) + kOk + kNone + kOk + Number(1));
  HomeClient& gone = Connect();
  gone.Say("BLMOVE a b LEFT LEFT 0");
  gone.Close();
  EXPECT_EQ(Say("RPUSH a job"), "");
  Pass(node::HomeWaiters::kMoveAwaitedFor);
  EXPECT_EQ(client().Replies(), Number(1));
}

TEST_F(HomeTest, ABlockingPopOutlastsAnOutageAndAMoveIsToldOfIt) {
  const auto reply_after_outage = [&](HomeClient& worker, const Bytes& line) {
    worker.conversation.Receive(now(), line + "\r\n");
    const Conversation::Request lost = worker.conversation.TakeRequests().at(0);
    Pass(seconds(2));
    const api::ClientAnswer silence{
        .status = api::Status::kUnavailable, .message = "cut off", .maybe = true};
    worker.conversation.OnAnswer(now(), lost.call, lost.place, api::EncodeAnswer(silence));
    Settle();
    return worker.Replies();
  };
  EXPECT_THAT(reply_after_outage(client(), "BLMOVE q r LEFT LEFT 0"), HasSubstr("perhaps done"));
  EXPECT_EQ(reply_after_outage(client(), "BRPOP q 1"), "*-1\r\n");
  HomeClient& worker = Connect();
  EXPECT_EQ(reply_after_outage(worker, "BRPOP q 0"), "");
  Say("LPUSH q job");
  EXPECT_EQ(worker.Replies(), Texts({"q", "job"}));
}

TEST_F(HomeTest, AWaiterThatHasGoneTakesNothing) {
  HomeClient& gone = Connect();
  HomeClient& next = Connect();
  gone.Say("BRPOP q 0");
  next.Say("BRPOP q 0");
  gone.Close();
  Say("LPUSH q job");
  Pass(node::HomeWaiters::kWakeAgainAfter);
  EXPECT_EQ(next.Replies(), Texts({"q", "job"}));
}

TEST_F(HomeTest, PopsThatWereNotDeliveredGoBackToTheirPlaces) {
  Say("RPUSH q a b c d\r\nZADD z 1.5 m\r\nSADD s m");
  HomeClient& worker = Connect();
  worker.conversation.Receive(now(), "LPOP q\r\nLPOP q 2\r\nRPOP q\r\nZPOPMIN z\r\nSPOP s\r\n");
  Settle();
  EXPECT_EQ(Say("EXISTS q z s"), Number(0));
  worker.Close();
  Pass(std::chrono::milliseconds(20));
  EXPECT_EQ(Say("LRANGE q 0 -1\r\nZSCORE z m\r\nSCARD s"),
            Texts({"a", "b", "c", "d"}) + Text("1.5") + Number(1));
}

TEST_F(HomeTest, APopGoesBackAfterAMinuteUnlessItWasDelivered) {
  Say("RPUSH q a b");
  HomeClient& silent = Connect();
  silent.conversation.Receive(now(), "LPOP q\r\n");
  EXPECT_EQ(Say("LPOP q").size(), Text("a").size());
  Pass(seconds(55));
  EXPECT_EQ(Say("LLEN q"), Number(0));
  Pass(seconds(11));
  EXPECT_EQ(Say("LLEN q"), Number(1));
  Pass(seconds(20));
  EXPECT_EQ(Say("LLEN q"), Number(1));
}

TEST_F(HomeTest, KeyspaceEventsAreThoseOfRedis) {
  HomeClient& subscriber = Connect();
  subscriber.Say("PSUBSCRIBE __keyevent@*");
  const auto events_of = [&](const Bytes& lines, Duration wait = {}) {
    Say(lines);
    Pass(wait);
    std::vector<Bytes> events;
    for (const Bytes& told : std::exchange(subscriber.listener.told, {}))
      events.push_back(told.substr(told.find(':') + 1));
    return events;
  };
  EXPECT_THAT(events_of("SET a 1"), ElementsAre());
  Say("SELECT 1");
  EXPECT_THAT(events_of("SETEX a 1 1\r\nINCR a", seconds(2)),
              ElementsAre("new a", "set a", "expire a", "incrby a", "expired a"));
  EXPECT_THAT(
      events_of("RPUSH l 1\r\nRENAME l m\r\nLPOP m"),
      ElementsAre("new l", "rpush l", "new m", "rename_from l", "rename_to m", "lpop m", "del m"));
  EXPECT_THAT(events_of("ZADD z 2 m\r\nZADD z 2 m 2 m"), ElementsAre("new z", "zadd z"));
  EXPECT_THAT(events_of("ZADD z 100 m 2 m\r\nDEL z"), ElementsAre("zadd z", "del z"));
  EXPECT_THAT(events_of("SET b 1\r\nBITFIELD b OVERFLOW FAIL SET u1 8 2\r\nDEL b"),
              ElementsAre("new b", "set b", "setbit b", "del b"));
  EXPECT_THAT(events_of("HMSET h f 1\r\nHDEL h g\r\nUNLINK h"),
              ElementsAre("new h", "hset h", "del h"));
  EXPECT_THAT(
      events_of("HSETEX h EX 9 FIELDS 3 a 1 b 2 c 3\r\nHGETEX h PERSIST FIELDS 1 a\r\n"
                "HGETEX h PERSIST FIELDS 1 a\r\nHGETDEL h FIELDS 1 a\r\nHEXPIRE h 0 FIELDS 1 b"),
      ElementsAre("new h", "hset h", "hexpire h", "hpersist h", "hdel h", "hdel h"));
  EXPECT_THAT(events_of("HGETEX h EX 1 FIELDS 1 c", seconds(2)),
              ElementsAre("hexpire h", "hexpired h", "del h"));
  EXPECT_THAT(events_of("EVAL \"redis.call('set', 'k', 1) redis.call('subscribe', 'c')\" 0"),
              ElementsAre());
  EXPECT_EQ(Say("CONFIG SET notify-keyspace-events Egx"), kOk);
}

TEST_F(HomeTest, KeysMoveOnlyWithinTheHome) {
  Repeat(200, "'rpush', 'q', i");
  EXPECT_EQ(Say("MOVE q 1\r\nEXISTS q\r\nSELECT 1\r\nLINDEX q 150\r\nCOPY q r DB 0"),
            Number(1) + Number(0) + kOk + Text("151") + Number(1));
  EXPECT_THAT(Say("MOVE q 2"), HasSubstr("same home"));
  EXPECT_THAT(Say("INFO keyspace"), HasSubstr("db0:keys=1,expires=0,avg_ttl=0\r\ndb1:keys=1"));
}

TEST_F(HomeTest, AScriptSelectsADatabaseForItself) {
  const Bytes script = "EVAL \"redis.call('select', 1) return redis.call('incr', 'n')\" 0\r\n";
  EXPECT_THAT(Say("MULTI\r\n" + script + "EXISTS n\r\nEXEC"),
              testing::EndsWith("*2\r\n:1\r\n:0\r\n"));
  EXPECT_EQ(Say(script + "EXISTS n\r\nSELECT 1\r\nGET n"), Number(2) + Number(0) + kOk + Text("2"));
  EXPECT_THAT(Run("redis.call('incr', 'n') redis.pcall('select', 2) redis.call('incr', 'n')"),
              HasSubstr("same home; nothing was written"));
  EXPECT_EQ(Say("GET n"), Text("2"));
}

TEST_F(HomeTest, ATransactionSelectsADatabaseForItsConnectionIfItRuns) {
  const Bytes lines = "MULTI\r\nSET k zero\r\nSELECT 1\r\nSET k one\r\nEXEC\r\nGET k";
  EXPECT_THAT(Say(lines), testing::EndsWith("*3\r\n+OK\r\n+OK\r\n+OK\r\n" + Text("one")));
  EXPECT_EQ(Say("SELECT 0\r\nGET k"), kOk + Text("zero"));
  EXPECT_THAT(Say("WATCH k\r\nSET k mine\r\n" + lines),
              testing::EndsWith("*-1\r\n" + Text("mine")));
  EXPECT_THAT(Say("MULTI\r\nDEL k\r\nSELECT 2\r\nEXEC\r\nGET k"),
              testing::EndsWith("same home; nothing was written\r\n" + Text("mine")));
  EXPECT_THAT(Say("SELECT 2\r\nMULTI\r\nSELECT 0\r\nEXEC"), HasSubstr("EXECABORT"));
}

TEST_F(HomeTest, ATransactionBehindOtherCommandsRunsOnceWhateverItHolds) {
  int runs = 0;
  for (const char* const command :
       {"SELECT 0", "PING", "CLIENT ID", "PUBLISH c x", "UNWATCH", "INFO keyspace", "DBSIZE"}) {
    Say("GET x\r\nMULTI\r\nINCR n\r\n" + Bytes(command) + "\r\nEXEC\r\nGET x");
    EXPECT_EQ(Say("GET n"), Text(std::to_string(++runs))) << command;
  }
}

TEST_F(HomeTest, ClientsCanAskWhichWordsAreKeys) {
  EXPECT_EQ(Say("COMMAND GETKEYS XREADGROUP GROUP streams c STREAMS a b > >"), Texts({"a", "b"}));
  EXPECT_EQ(Say("COMMAND GETKEYS SORT a BY w STORE b"), Texts({"a", "b"}));
  EXPECT_THAT(Say("COMMAND GETKEYS PING"), HasSubstr("no key arguments"));
}

TEST_F(HomeTest, ElsewhereListsAreRefusedWithAdvice) {
  around.home_advice = [] { return "database 0 has one"; };
  EXPECT_THAT(Say("SELECT 2\r\nLPUSH q a"),
              testing::EndsWith("a database with a home; database 0 has one\r\n"));
}

}  // namespace
}  // namespace meridian::redis
