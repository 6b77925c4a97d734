// INFO's counts, SLOWLOG, MONITOR, and CLIENT LIST and KILL, for the clients of one node.

#include "redis/activity.h"

#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// This is the activity of a server with one thread.
struct PlainActivity final : Activity {
  Instant Time() const override { return {}; }
  void Count(const RedisCommand& command, Ending ending, Duration took, Instant) override {
    CommandCounts& counts =
        traffic.commands.at(static_cast<std::size_t>(&command - AllCommands().data()));
    ++(ending == Ending::kRejected ? counts.rejected : counts.calls);
    counts.failed += ending == Ending::kFailed ? 1 : 0;
    counts.micros += static_cast<std::uint64_t>(took.count());
  }
  void CountLookups(Lookups more) override {
    traffic.lookups = {traffic.lookups.hits + more.hits, traffic.lookups.misses + more.misses};
  }
  Traffic TrafficAt(Instant) const override { return traffic; }
  ProcessUse UseOfProcess() const override { return use; }
  void KeepKeyTotals(const std::string& space, KeyTotals totals) override { keys[space] = totals; }
  std::optional<KeyTotals> LastKeyTotals(const std::string& space) const override {
    return keys.contains(space) ? std::optional(keys.at(space)) : std::nullopt;
  }
  Duration SlowFrom() const override { return slow_from; }
  void SetSlowFrom(Duration least) override { slow_from = least; }
  void KeepSlow(const Call& call, Duration took) override { log.Keep(next_id++, call, took); }
  std::vector<SlowCommand> SlowCommands() const override {
    std::vector<SlowCommand> all;
    log.MergeInto(all);
    return all;
  }
  void ForgetSlow(const Client& viewer) override { log.Forget(viewer); }
  bool IsMonitored() const override { return true; }
  void TellMonitors(ByteView line) override {
    lines.emplace_back(line.substr(line.find('['), line.size() - line.find('[') - 2));
  }

  Traffic traffic{.commands = std::vector<CommandCounts>(AllCommands().size())};
  ProcessUse use;
  std::map<std::string, KeyTotals> keys;
  Duration slow_from = std::chrono::milliseconds(10);
  SlowLog log;
  std::uint64_t next_id = 0;
  std::vector<Bytes> lines;  // These lack their times.
};

class ActivityTest : public RedisFixture {
 protected:
  ActivityTest() {
    around.activity = &activity_;
    around.clients = [this] {
      std::vector<Client> all = others_;
      all.push_back(conversation->client());
      return all;
    };
    around.disconnect = [this](const std::set<std::uint64_t>& ids) {
      std::erase_if(others_, [&](const Client& client) { return ids.contains(client.id); });
    };
  }

  // A token is the name of a role, which a colon and one namespace may follow.
  static api::Grant GrantOf(std::string_view token) {
    api::Grant grant{.holder = std::string(token)};
    grant.role = token.starts_with("admin") ? api::Role::kAdmin : api::Role::kWrite;
    if (const std::size_t colon = token.find(':'); colon != std::string_view::npos) {
      grant.spaces.emplace_back(token.substr(colon + 1));
    }
    return grant;
  }
  void RequireTokens() {
    around.check = [](std::string_view token) { return Result<api::Grant>(GrantOf(token)); };
  }
  Client& AddOther(std::uint64_t id) {
    Client& client = others_.emplace_back();
    client.id = id;
    client.address = "10.0.0.1:" + std::to_string(id);
    client.local_address = "10.0.0.2:6379";
    return client;
  }
  // Returns the ids in the reply, with a blank behind each.
  Bytes Listed(const Bytes& filter = "") {
    const Bytes page = Say("CLIENT LIST " + filter);
    Bytes ids;
    for (std::size_t at = 0; (at = page.find("\nid=", at)) != Bytes::npos;) {
      at += 4;
      ids += page.substr(at, page.find(' ', at) + 1 - at);
    }
    return ids;
  }
  // The node's answers to these commands arrive after `delay`, and after the bytes `meanwhile`.
  void SaySlowly(const Bytes& lines, Duration delay = std::chrono::milliseconds(25),
                 ByteView meanwhile = {}) {
    Moment now = node.now();
    conversation->Receive(now, lines + "\r\n");
    const std::vector<Conversation::Request> requests = conversation->TakeRequests();
    ASSERT_EQ(requests.size(), 1U);
    const auto answers = node.AnswerAll({{{0}, {}, requests[0].exchange}});
    conversation->Receive(now, meanwhile);
    now.monotonic += delay;
    conversation->OnAnswer(now, requests[0].call, requests[0].place, answers.begin()->second);
    conversation->TakeReplies();
  }
  std::vector<Bytes> NewestSlowWords() const { return activity_.SlowCommands().at(0).words; }

  PlainActivity activity_;
  std::vector<Client> others_;
};

TEST_F(ActivityTest, ReadsOfValuesCountAsHitsOrMisses) {
  Say("SET {t}a \"\"\r\nSET {t}b $-1\r\nHSET h f v\r\nZADD z 0 m");
  for (const char* const hello : {"HELLO 2", "HELLO 3"}) {
    Say(hello);
    activity_.traffic.lookups = {};
    Say("GET {t}a\r\nHGETALL h\r\nZSCORE z m\r\nZRANK z m\r\nTYPE h\r\nGET h");
    EXPECT_THAT(Say("INFO stats"), HasSubstr("keyspace_hits:3\r\nkeyspace_misses:0\r\n"));
    Say("GET none\r\nHGETALL none\r\nSMEMBERS none");
    EXPECT_THAT(Say("INFO stats"), HasSubstr("keyspace_hits:3\r\nkeyspace_misses:3\r\n"));
    Say("MGET {t}b {t}none {t}a\r\nMGET none {t}b other\r\nEXISTS h none z");
    EXPECT_THAT(Say("INFO stats"), HasSubstr("keyspace_hits:8\r\nkeyspace_misses:7\r\n"));
  }
}

TEST_F(ActivityTest, InfoCountsCallsFailuresAndRejectionsOfEachCommand) {
  SaySlowly("SET a 1\r\nGET a\r\nHGET a f", Duration(300));
  Say("GET\r\nNOSUCH\r\nPING");
  const Bytes page = Say("INFO commandstats stats");
  EXPECT_THAT(page, HasSubstr("cmdstat_get:calls=1,usec=300,usec_per_call=300.00,"
                              "rejected_calls=1,failed_calls=0\r\n"));
  EXPECT_THAT(page, HasSubstr("cmdstat_hget:calls=1,usec=300,usec_per_call=300.00,"
                              "rejected_calls=0,failed_calls=1\r\n"));
  EXPECT_THAT(page, AllOf(HasSubstr("total_commands_processed:4\r\n"), Not(HasSubstr("_del"))));
  EXPECT_THAT(Say("INFO"), AllOf(HasSubstr("# Stats"), Not(HasSubstr("cmdstat"))));
  EXPECT_THAT(Say("INFO default"), Not(HasSubstr("cmdstat")));
  EXPECT_THAT(Say("INFO ALL"), HasSubstr("cmdstat_info:calls=3,"));
}

TEST_F(ActivityTest, AQueuedCommandCountsOnlyIfItsTransactionRuns) {
  Say("MULTI\r\nINCR a\r\nINCR a\r\nEXEC\r\nMULTI\r\nINCR a\r\nDISCARD");
  Say("WATCH a\r\nSET a 5\r\nMULTI\r\nINCR a\r\nEXEC");
  Say("MULTI\r\nINCR a\r\nINCR\r\nEXEC");
  const Bytes page = Say("INFO commandstats");
  EXPECT_THAT(page, HasSubstr("cmdstat_incr:calls=2,usec=0,usec_per_call=0.00,rejected_calls=1,"));
  EXPECT_THAT(page, testing::ContainsRegex("cmdstat_exec:calls=3,[^\r]*failed_calls=1"));
}

TEST_F(ActivityTest, ACommandForWhichTheClientLacksTheRightIsRejected) {
  RequireTokens();
  EXPECT_THAT(Say("AUTH writer\r\nSLOWLOG RESET"), HasSubstr("-NOPERM"));
  EXPECT_THAT(Say("INFO commandstats"),
              HasSubstr("cmdstat_slowlog:calls=0,usec=0,usec_per_call=0.00,rejected_calls=1,"));
}

TEST_F(ActivityTest, InfoShowsTheLastCountOfKeysWhileItGetsNoOther) {
  const auto refused_page = [&] {
    conversation->Receive(node.now(), "INFO keyspace\r\n");
    const Conversation::Request asked = conversation->TakeRequests().at(0);
    conversation->OnAnswer(node.now(), asked.call, asked.place,
                           api::EncodeAnswer({.status = api::Status::kOverloaded}));
    return conversation->TakeReplies();
  };
  Say("SET a 1\r\nSET b 2 EX 100\r\nINFO keyspace");
  EXPECT_THAT(refused_page(), HasSubstr("db0:keys=2,expires=1,"));
  Say("DEL a b\r\nINFO keyspace");
  EXPECT_THAT(refused_page(), Not(HasSubstr("db0")));
}

TEST_F(ActivityTest, InfoLeavesOutMemoryThatIsNotKnown) {
  EXPECT_THAT(Say("INFO memory"), Not(HasSubstr("used_memory")));
  activity_.use = {3 << 19, std::uint64_t{5} << 30, Duration(1'500'000), Duration(20)};
  EXPECT_THAT(Say("INFO memory cpu"),
              AllOf(HasSubstr("used_memory:1572864\r\nused_memory_human:1.50M\r\n"),
                    HasSubstr("used_memory_peak_human:5.00G\r\n"),
                    HasSubstr("used_cpu_sys:0.000020\r\nused_cpu_user:1.500000\r\n")));
}

TEST_F(ActivityTest, TheSlowLogHasTheShapeOfRedis) {
  Say("CLIENT SETNAME web");
  SaySlowly("GET quick", Duration(9'999));
  const auto second = node.now().wall.time_since_epoch() / std::chrono::seconds(1);
  SaySlowly("GET slow", Duration(10'000));
  EXPECT_EQ(Say("SLOWLOG GET"), "*1\r\n*6\r\n:0\r\n" + Number(second) + Number(10'000) +
                                    Texts({"GET", "slow"}) + Text("127.0.0.1:50312") + Text("web"));
  EXPECT_EQ(Say("SLOWLOG LEN\r\nSLOWLOG GET 0\r\nSLOWLOG RESET\r\nSLOWLOG LEN"),
            Number(1) + "*0\r\n" + kOk + Number(0));
  EXPECT_THAT(Say("SLOWLOG HELP"), StartsWith("*11\r\n+SLOWLOG <subcommand>"));
  for (const Bytes wrong : {"", "GET -2", "GET x", "GET 1 2", "LEN 1", "RESET 1", "NOSUCH"}) {
    EXPECT_THAT(Say("SLOWLOG " + wrong), StartsWith("-ERR ")) << wrong;
  }
}

TEST_F(ActivityTest, TheSlowLogKeepsTheNewestAndFollowsItsThreshold) {
  EXPECT_THAT(Say("CONFIG SET slowlog-log-slower-than -2"), StartsWith("-ERR "));
  EXPECT_EQ(Say("CONFIG SET slowlog-log-slower-than 0"), kOk);
  for (int i = 0; i < 300; ++i) Say("ECHO " + std::to_string(i));
  Say("CONFIG SET slowlog-log-slower-than -1");
  SaySlowly("GET a");
  EXPECT_EQ(Say("SLOWLOG LEN"), Number(128));
  EXPECT_THAT(Say("SLOWLOG GET"), StartsWith("*10\r\n*6\r\n:300\r\n"));
  EXPECT_THAT(Say("SLOWLOG GET -1"), StartsWith("*128\r\n"));
  EXPECT_THAT(activity_.SlowCommands().back().words, ElementsAre("ECHO", "172"));
  EXPECT_EQ(Say("CONFIG GET slowlog*"),
            Texts({"slowlog-log-slower-than", "-1", "slowlog-max-len", "128"}));
}

TEST_F(ActivityTest, TheSlowLogAbridgesWordsAndNamesTheCommandsOfATransaction) {
  SaySlowly("SET a " + Bytes(200, 'x'));
  EXPECT_THAT(NewestSlowWords(), ElementsAre("SET", "a", Bytes(128, 'x') + "... (72 more bytes)"));
  Bytes members;
  for (int i = 0; i < 40; ++i) members += ' ' + std::to_string(i);
  SaySlowly("SADD s" + members);
  EXPECT_EQ(NewestSlowWords().size(), 32U);
  EXPECT_EQ(NewestSlowWords().back(), "... (11 more arguments)");
  SaySlowly("MULTI\r\nSET b 1\r\nECHO x\r\nEXEC");
  EXPECT_THAT(NewestSlowWords(), ElementsAre("EXEC", "SET b", "ECHO"));
}

TEST_F(ActivityTest, ATenantSeesAndResetsOnlyItsOwnSlowCommands) {
  RequireTokens();
  Say("AUTH write:first");
  SaySlowly("GET of-first");
  Say("AUTH admin\r\nSELECT 1");
  SaySlowly("GET of-admin");
  Say("AUTH write:last");
  SaySlowly("GET of-last");
  EXPECT_THAT(Say("SLOWLOG GET"), AllOf(StartsWith("*1\r\n"), HasSubstr("of-last")));
  EXPECT_THAT(Say("INFO everything"), Not(HasSubstr("cmdstat")));
  EXPECT_THAT(Say("SLOWLOG RESET"), StartsWith("-NOPERM"));
  EXPECT_THAT(Say("AUTH admin:last\r\nCONFIG SET slowlog-log-slower-than 0"), HasSubstr("-NOPERM"));
  EXPECT_EQ(Say("SLOWLOG RESET\r\nSLOWLOG LEN"), kOk + Number(0));
  EXPECT_EQ(Say("AUTH write\r\nSLOWLOG LEN"), kOk + Number(2));
  SaySlowly("GET before", activity_.slow_from, "AUTH write:first\r\n");
  EXPECT_THAT(NewestSlowWords(), ElementsAre("GET", "before"));
  EXPECT_THAT(Say("SLOWLOG GET"), AllOf(StartsWith("*1\r\n"), HasSubstr("of-first")));
}

TEST_F(ActivityTest, NoSecretReachesAMonitorOrTheSlowLog) {
  RequireTokens();
  activity_.slow_from = {};
  Say("GET secret\r\nAUTH admin-secret\r\nHELLO 2 AUTH default admin-secret\r\nAUHT secret\r\n"
      "CONFIG SET requirepass secret\r\nMERIDIAN.SESSION secret\r\n"
      "MULTI\r\nCONFIG SET masterauth secret\r\nEXEC\r\nMULTI\r\nAUTH secret\r\nEXEC");
  EXPECT_EQ(activity_.lines.at(0), "[0 127.0.0.1:50312] \"AUTH\" \"(redacted)\"");
  EXPECT_THAT(activity_.lines, testing::Each(Not(HasSubstr("secret"))));
  EXPECT_THAT(Say("SLOWLOG GET -1"), AllOf(HasSubstr("HELLO"), Not(HasSubstr("secret"))));
}

TEST_F(ActivityTest, AMonitorsLinesAreEscapedAndBounded) {
  Say("MONITOR\r\nSELECT 1");
  Send(Texts({"set", "a", "x\"\n\x01 \xff\\"}) + Texts({"echo", Bytes(5000, 'x')}));
  EXPECT_THAT(activity_.lines, ElementsAre(EndsWith(R"("SELECT" "1")"),
                                           R"([1 127.0.0.1:50312] "set" "a" "x\"\n\x01 \xff\\")",
                                           EndsWith("xxx... (904 more bytes)\"")));
}

TEST_F(ActivityTest, OnlyAnAdminOfAllNamespacesMonitorsAndOnlyWhileItIsOne) {
  RequireTokens();
  const auto overheard = [&] {
    conversation->Overhear("+line\r\n");
    return conversation->TakeReplies();
  };
  for (const Bytes token : {"write", "admin:first"}) {
    EXPECT_THAT(Say("AUTH " + token + "\r\nMONITOR"), HasSubstr("-NOPERM")) << token;
    EXPECT_EQ(overheard(), "");
  }
  EXPECT_THAT(Say("AUTH admin\r\nMULTI\r\nMONITOR\r\nDISCARD"), HasSubstr("not allowed"));
  EXPECT_EQ(Say("MONITOR"), kOk);
  EXPECT_EQ(overheard(), "+line\r\n");
  EXPECT_FALSE(conversation->ListensUnasked());
  Say("AUTH write");
  EXPECT_EQ(overheard(), "");
  EXPECT_TRUE(conversation->ListensUnasked());
  Say("RESET\r\nAUTH admin");
  EXPECT_EQ(overheard(), "");
}

TEST_F(ActivityTest, ClientListTakesFiltersAndTellsWhatEachClientDoes) {
  AddOther(1).patterns = 2;
  AddOther(2).is_blocked = true;
  AddOther(3).queued_commands = 4;
  EXPECT_EQ(Listed(), "1 2 3 7 ");
  EXPECT_EQ(Listed("TYPE PubSub"), "1 ");
  EXPECT_EQ(Listed("TYPE normal"), "2 3 7 ");
  EXPECT_EQ(Say("CLIENT LIST TYPE replica"), Text(""));
  EXPECT_EQ(Listed("ID 2 7 99"), "2 7 ");
  EXPECT_THAT(Say("CLIENT LIST"),
              AllOf(HasSubstr("flags=P db=0 sub=0 psub=2 ssub=0 multi=-1"), HasSubstr("flags=b "),
                    HasSubstr("flags=x db=0 sub=0 psub=0 ssub=0 multi=4")));
  EXPECT_EQ(Say("CLIENT LIST TYPE x\r\nCLIENT LIST ID x\r\nCLIENT LIST ID"),
            "-ERR Unknown client type 'x'\r\n-ERR Invalid client ID\r\n-ERR syntax error\r\n");
  EXPECT_THAT(Say("HELLO 3\r\nSUBSCRIBE a b\r\nSSUBSCRIBE c\r\nUNSUBSCRIBE a\r\nCLIENT INFO"),
              HasSubstr("idle=0 flags=P db=0 sub=1 psub=0 ssub=1 multi=-1"));
  Say("MULTI\r\nPING");
  EXPECT_EQ(conversation->client().queued_commands, 1U);
}

TEST_F(ActivityTest, ClientKillClosesThoseThatMeetAllConditions) {
  for (std::uint64_t id = 1; id <= 5; ++id) AddOther(id).channels = id == 3 ? 1 : 0;
  for (const Bytes wrong : {"", "ID 0", "ID x", "TYPE x", "SKIPME x", "ID 1 x", "a b"}) {
    EXPECT_THAT(Say("CLIENT KILL " + wrong), StartsWith("-ERR ")) << wrong;
  }
  EXPECT_EQ(Say("CLIENT KILL 10.0.0.1:1\r\nCLIENT KILL 10.0.0.1:1"),
            kOk + "-ERR No such client\r\n");
  EXPECT_EQ(Say("CLIENT KILL ID 2 ADDR 10.0.0.1:3\r\nCLIENT KILL USER nobody"),
            Number(0) + Number(0));
  EXPECT_EQ(Say("CLIENT KILL ID 2\r\nCLIENT KILL TYPE pubsub"), Number(1) + Number(1));
  EXPECT_EQ(Listed(), "4 5 7 ");
  EXPECT_EQ(Say("CLIENT KILL LADDR 10.0.0.2:6379\r\nCLIENT KILL USER default"),
            Number(2) + Number(0));
  EXPECT_FALSE(conversation->IsOver());
}

TEST_F(ActivityTest, AClientThatKillsItselfGetsItsReplyFirst) {
  for (const auto& [lines, reply] : std::vector<std::pair<Bytes, Bytes>>{
           {"CLIENT KILL ID 7 SKIPME no\r\nPING", Number(1)},
           {"CLIENT KILL 127.0.0.1:50312\r\nPING", kOk},
           {"MULTI\r\nCLIENT KILL SKIPME no\r\nEXEC", "*1\r\n:1\r\n"}}) {
    Connect();
    EXPECT_THAT(Say(lines), EndsWith(reply));
    EXPECT_TRUE(conversation->IsOver()) << lines;
  }
}

TEST_F(ActivityTest, ATenantNeitherListsNorKillsTheClientsOfOthers) {
  RequireTokens();
  AddOther(1).grant = GrantOf("write:first");
  AddOther(2).grant = GrantOf("write:last");
  AddOther(3).grant = GrantOf("admin");
  AddOther(4).grant = api::Grant{.spaces = {"first", "last"}};
  AddOther(5);
  EXPECT_THAT(Say("AUTH write\r\nCLIENT KILL ID 1"), HasSubstr("-NOPERM"));
  EXPECT_EQ(Listed(), "1 2 3 4 5 7 ");
  Say("AUTH admin:first");
  EXPECT_EQ(Listed(), "1 7 ");
  EXPECT_EQ(Say("CLIENT KILL 10.0.0.1:2\r\nCLIENT KILL TYPE normal"),
            "-ERR No such client\r\n" + Number(1));
  Say("AUTH admin");
  EXPECT_EQ(Listed(), "2 3 4 5 7 ");
}

using HomeActivityTest = HomeFixture;

// The home may answer the first try after it has held it back.
TEST_F(HomeActivityTest, WaitingForAKeyIsNotSlow) {
  PlainActivity activity;
  around.activity = &activity;
  for (const int waited_ms : {500, 3000}) {
    HomeClient& worker = Connect();
    worker.Say("BLPOP q 0\r\nGET a");
    EXPECT_TRUE(worker.conversation.client().is_blocked);
    Pass(std::chrono::milliseconds(waited_ms));
    Say("RPUSH q job");
    EXPECT_EQ(worker.Replies(), Texts({"q", "job"}) + kNone);
    EXPECT_FALSE(worker.conversation.client().is_blocked);
  }
  EXPECT_EQ(Say("SLOWLOG LEN"), Number(0));
  EXPECT_THAT(Say("INFO commandstats"), HasSubstr("cmdstat_blpop:calls=2,usec=0,"));
  around.activity = nullptr;
}

}  // namespace
}  // namespace meridian::redis
