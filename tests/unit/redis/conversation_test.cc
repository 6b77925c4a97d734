#include "redis/conversation.h"

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class ConversationTest : public RedisFixture {
 protected:
  // From now on there are keys, and "good" is a token.
  void WantTokens(api::Role role = api::Role::kWrite) {
    around.check = [role](std::string_view token) -> Result<api::Grant> {
      if (token != "good") return Fail(ErrorCode::kInvalidArgument, "it is not signed by us");
      return api::Grant{"web", role, {"first"}, 0};
    };
    around.refused = [this](const std::string& who, const std::string& why) {
      refusals.push_back(who + ": " + why);
    };
    Connect();
  }

  std::vector<std::string> refusals;
};

TEST_F(ConversationTest, AnUnknownCommandIsToldAsRedisDoesAndChangesNothing) {
  EXPECT_EQ(Say("FOO a b\r\nPING"),
            "-ERR unknown command 'FOO', with args beginning with: 'a' 'b' \r\n+PONG\r\n");
  EXPECT_EQ(Say("GET"), "-ERR wrong number of arguments for 'get' command\r\n");
  EXPECT_FALSE(conversation->IsOver());
}

TEST_F(ConversationTest, APipelineIsAskedAtOnceAndAnsweredInOrder) {
  Bytes lines;
  Bytes expected;
  for (int i = 0; i < 16; ++i) {
    lines += "SET key" + std::to_string(i) + " x\r\n";
    expected += kOk;
  }
  EXPECT_EQ(Say(lines + "PING"), expected + "+PONG\r\n");
  EXPECT_EQ(turns, 1);
}

TEST_F(ConversationTest, CommandsOfOneKeyAreDoneInTheirOrder) {
  EXPECT_EQ(Say("SET a 1\r\nINCR a\r\nSET b 7\r\nGET a\r\nDEL a\r\nGET a\r\nDBSIZE"),
            kOk + Number(2) + kOk + Text("2") + Number(1) + kNone + Number(1));
}

TEST_F(ConversationTest, RepliesWaitForThoseBeforeThem) {
  conversation->Receive(node.now(), "GET a\r\nGET b\r\n");
  const auto requests = conversation->TakeRequests();
  ASSERT_EQ(requests.size(), 2U);
  api::ClientAnswer answer;
  answer.values = {api::EncodeResult({{}, {Text("x")}})};
  conversation->OnAnswer(node.now(), requests[1].call, 0, api::EncodeAnswer(answer));
  EXPECT_EQ(conversation->TakeReplies(), "");
  conversation->OnAnswer(node.now(), requests[0].call, 0, api::EncodeAnswer(answer));
  EXPECT_EQ(conversation->TakeReplies(), Text("x") + Text("x"));
}

TEST_F(ConversationTest, NoMoreIsReadThanIsUnderWay) {
  Bytes lines;
  for (int i = 0; i < 3000; ++i) lines += "GET a\r\n";
  conversation->Receive(node.now(), lines);
  EXPECT_FALSE(conversation->MayRead());
  Bytes replies;
  for (auto requests = conversation->TakeRequests(); !requests.empty();
       requests = conversation->TakeRequests()) {
    EXPECT_LE(requests.size(), 1024U);
    Answer(requests);
    replies += conversation->TakeReplies();
  }
  EXPECT_EQ(replies.size(), 3000 * kNone.size());
  EXPECT_TRUE(conversation->IsIdle());
}

TEST_F(ConversationTest, WhatTheNodeRefusesIsAnErrorThatSaysWhetherToRepeatIt) {
  const auto reply_to = [&](const Bytes& line, api::Status status) {
    conversation->Receive(node.now(), line + "\r\n");
    for (auto requests = conversation->TakeRequests(); !requests.empty();
         requests = conversation->TakeRequests()) {
      const Bytes answer = api::EncodeAnswer({.status = status, .message = "why"});
      for (const auto& one : requests)
        conversation->OnAnswer(node.now(), one.call, one.place, answer);
    }
    return conversation->TakeReplies();
  };
  EXPECT_EQ(reply_to("GET a", api::Status::kUnavailable), "-CLUSTERDOWN why\r\n");
  EXPECT_EQ(reply_to("SET a 1", api::Status::kUnavailable), "-ERR why\r\n");
  EXPECT_EQ(reply_to("GET a", api::Status::kTimeout), "-ERR why\r\n");
  EXPECT_EQ(reply_to("SET a 1", api::Status::kTooLarge), "-ERR why (over a limit)\r\n");
}

TEST_F(ConversationTest, AWordThatIsTooLongCostsOneCommandOnly) {
  EXPECT_THAT(Send("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$200000\r\n" + Bytes(200'000, 'x') + "\r\n"),
              testing::StartsWith("-ERR a word has more than 100000 bytes"));
  EXPECT_EQ(Say("PING"), "+PONG\r\n");
}

TEST_F(ConversationTest, AfterBadBytesItIsOver) {
  EXPECT_EQ(Say("PING\r\n*1\r\nx\r\nPING"),
            "+PONG\r\n-ERR Protocol error: expected '$', got 'x'\r\n");
  EXPECT_TRUE(conversation->IsOver());
  EXPECT_FALSE(conversation->MayRead());
}

TEST_F(ConversationTest, QuitEndsIt) {
  EXPECT_EQ(Say("QUIT\r\nPING"), kOk);
  EXPECT_TRUE(conversation->IsOver());
}

TEST_F(ConversationTest, HelloChoosesTheProtocol) {
  EXPECT_THAT(Say("HELLO 3"), testing::StartsWith("%7\r\n$6\r\nserver\r\n$5\r\nredis\r\n"));
  EXPECT_EQ(Say("GET a"), "_\r\n");
  Say("HSET h a 1");
  EXPECT_EQ(Say("HGETALL h"), "%1\r\n" + Text("a") + Text("1"));
  EXPECT_EQ(Say("HELLO 4"), "-NOPROTO unsupported protocol version\r\n");
  EXPECT_THAT(Say("HELLO 2 SETNAME web"), testing::StartsWith("*14\r\n"));
  EXPECT_EQ(Say("CLIENT GETNAME\r\nGET a"), Text("web") + kNone);
}

TEST_F(ConversationTest, WithoutATokenNothingIsDoneWhereThereAreKeys) {
  WantTokens();
  EXPECT_TRUE(conversation->IsStranger());
  EXPECT_EQ(Say("GET a"), "-NOAUTH Authentication required.\r\n");
  EXPECT_EQ(Say("AUTH bad"), kWrongPass);
  EXPECT_EQ(refusals, std::vector<std::string>{"127.0.0.1:50312: it is not signed by us"});
  EXPECT_THAT(Say("HELLO 3"), testing::StartsWith("-NOAUTH HELLO must be called"));
  EXPECT_EQ(Say("AUTH other good"), kWrongPass);
  EXPECT_EQ(Say("AUTH good"), kOk);
  EXPECT_FALSE(conversation->IsStranger());
  EXPECT_EQ(Say("SET a 1"), kOk);
  EXPECT_THAT(Say("SELECT 1\r\nGET a"), testing::HasSubstr("-NOPERM \"web\" may not use"));
}

TEST_F(ConversationTest, ATokenMayAllowReadingAlone) {
  WantTokens(api::Role::kRead);
  EXPECT_THAT(Say("HELLO 3 AUTH web good"), testing::StartsWith("%7\r\n"));
  EXPECT_EQ(Say("GET a"), "_\r\n");
  EXPECT_THAT(Say("SET a 1"), testing::StartsWith("-NOPERM \"web\" has the role read"));
}

TEST_F(ConversationTest, ALoginChangesNoRightsOfTheCommandsBeforeIt) {
  WantTokens();
  around.check = [](std::string_view token) -> Result<api::Grant> {
    return api::Grant{"web", token == "read" ? api::Role::kRead : api::Role::kWrite, {}, 0};
  };
  const std::string refused = "-NOPERM [^\r]*\r\n";
  EXPECT_THAT(Say("AUTH read\r\nSET a 1\r\nAUTH write\r\nGET a"),
              testing::MatchesRegex("\\+OK\r\n" + refused + "\\+OK\r\n\\$-1\r\n"));
  EXPECT_THAT(Say("SET a 1\r\nMSET a 2 b 2\r\nHELLO 2 AUTH web read\r\nSET a 3"),
              testing::MatchesRegex("\\+OK\r\n\\+OK\r\n\\*14.*" + refused));
  EXPECT_EQ(Say("GET a\r\nRESET\r\nGET a"),
            Text("2") + "+RESET\r\n-NOAUTH Authentication required.\r\n");
}

TEST_F(ConversationTest, APieceThatEndsBehindALoginBeginsWhatTheLoginWaitsFor) {
  WantTokens();
  Say("AUTH good");
  conversation->Receive(node.now(), "SET a 1\r\nAUTH good\r\n", true);
  ASSERT_TRUE(conversation->MayRead());
  conversation->Receive(node.now(), Texts({"SET", "b", Bytes(20'000, 'v')}), true);
  ASSERT_FALSE(conversation->MayRead());
  Answer(conversation->TakeRequests());
  Answer(conversation->TakeRequests());
  EXPECT_EQ(conversation->TakeReplies(), kOk + kOk + kOk);
}

TEST_F(ConversationTest, ATokenThatHasEndedIsNoneAnyMore) {
  WantTokens();
  Say("AUTH good");
  around.check = [](std::string_view) -> Result<api::Grant> {
    return Fail(ErrorCode::kInvalidArgument, "it has ended");
  };
  EXPECT_EQ(Say("GET a"), "-NOAUTH Authentication required.\r\n");
}

TEST_F(ConversationTest, WithoutKeysAPasswordIsAMistake) {
  EXPECT_THAT(Say("AUTH x"), testing::StartsWith("-ERR AUTH <password> called without any"));
  EXPECT_EQ(Say("AUTH default x"), kOk);
}

TEST_F(ConversationTest, ItTellsWhatClientsAskBeforeTheyBegin) {
  EXPECT_THAT(Say("INFO"), testing::HasSubstr("\r\nredis_version:7."));
  EXPECT_THAT(Say("INFO replication"), testing::HasSubstr("# Replication\r\nrole:master\r\n"));
  EXPECT_EQ(Say("CONFIG GET save"), Texts({"save", ""}));
  EXPECT_EQ(Say("CONFIG GET data*"), Texts({"databases", "2"}));
  EXPECT_THAT(Say("CONFIG SET save 1"), testing::StartsWith("-ERR CONFIG SET is not offered"));
  EXPECT_EQ(Say("CLIENT SETINFO LIB-NAME x\r\nCLIENT SETINFO LIB-VER 1\r\nCLIENT ID"),
            kOk + kOk + Number(7));
  EXPECT_THAT(Say("CLIENT LIST"), testing::HasSubstr("id=7 addr=127.0.0.1:50312 name= "));
  EXPECT_EQ(Say("CLIENT TRACKING ON"), "-ERR unknown subcommand 'TRACKING'. Try CLIENT HELP.\r\n");
  EXPECT_EQ(Say("COMMAND COUNT"), Number(static_cast<std::int64_t>(AllCommands().size())));
  EXPECT_THAT(Say("COMMAND INFO get"), testing::StartsWith("*1\r\n*10\r\n$3\r\nget\r\n:2\r\n"));
  EXPECT_THAT(Say("COMMAND DOCS get"), testing::HasSubstr("Returns the string value of a key."));
  EXPECT_THAT(Say("TIME"), testing::StartsWith("*2\r\n$10\r\n"));
  EXPECT_EQ(Say("ECHO x\r\nRESET\r\nCLIENT GETNAME"), Text("x") + "+RESET\r\n" + kNone);
}

TEST_F(ConversationTest, RepliesCanBeSwitchedOff) {
  EXPECT_EQ(Say("CLIENT REPLY SKIP\r\nPING\r\nPING"), "+PONG\r\n");
  EXPECT_EQ(Say("CLIENT REPLY OFF\r\nPING\r\nSET a 1\r\nCLIENT REPLY ON\r\nGET a"),
            kOk + Text("1"));
}

TEST_F(ConversationTest, WithoutANamespaceForItCommandsSayWhatIsMissing) {
  around.databases = [] { return std::vector<Database>(); };
  EXPECT_THAT(Say("SELECT 0\r\nGET a"),
              testing::HasSubstr("-ERR the topology has no namespace with policy lww"));
}

}  // namespace
}  // namespace meridian::redis
