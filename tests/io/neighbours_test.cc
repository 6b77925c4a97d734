#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "io/http_fixture.h"

namespace meridian::io {
namespace {

constexpr std::uint16_t kDeadPort = 1;  // where nobody listens

// A server that knows of another one, and of one that is dead.
class NeighboursTest : public ::testing::Test {
 protected:
  NeighboursTest() : node_({}, Extras()) {}

  HttpExtras Extras() {
    HttpExtras extras;
    extras.neighbours = {[this] {
                           ++maps_;
                           return SystemMap{
                               "shop",
                               R"({"asked":"us-east-1"})",
                               {{"there", {"127.0.0.1", there_.port()}, R"({"name":"there"})"},
                                {"dead", {"127.0.0.1", kDeadPort}, R"({"name":"dead"})"}}};
                         },
                         [] { return TlsContext(); }};
    return extras;
  }
  RawReply Ask(const std::string& request, const std::string& rest = "\r\n") {
    RawClient client(node_.port());
    client.Send(request + " HTTP/1.1\r\nHost: x\r\n" + rest);
    return client.Read();
  }

  std::atomic<int> maps_ = 0;
  FakeNode there_;
  FakeNode node_;
};

TEST_F(NeighboursTest, TellsWhatAllSayAndWhoIsSilent) {
  const RawReply reply = Ask("GET /system");
  ASSERT_EQ(reply.status, 200) << reply.body;
  const nlohmann::json page = nlohmann::json::parse(reply.body);
  EXPECT_EQ(page["asked"], "us-east-1");
  ASSERT_EQ(page["processes"].size(), 2U);
  EXPECT_EQ(page["processes"][0]["status"]["name"], "us-east-1") << "as every FakeNode says";
  EXPECT_EQ(page["processes"][1]["name"], "dead");
  EXPECT_EQ(page["processes"][1]["silent"], "nobody listens there");
}

TEST_F(NeighboursTest, ManyWhoLookCostAsMuchAsOne) {
  for (int i = 0; i < 20; ++i) EXPECT_EQ(Ask("GET /system").status, 200);
  EXPECT_LT(maps_, 10);
}

TEST_F(NeighboursTest, AnotherProcessAnswersAsItWouldItself) {
  RawClient direct(there_.port());
  direct.Send("PUT /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 13\r\n\r\n{\"value\":\"x\"}");
  ASSERT_EQ(direct.Read().status, 200);
  EXPECT_EQ(Ask("GET /kv/a").status, 404);
  const RawReply there = Ask("GET /at/there/kv/a");
  EXPECT_EQ(there.status, 200);
  EXPECT_EQ(nlohmann::json::parse(there.body)["value"], "x");
  EXPECT_EQ(Ask("GET /at/there/kv/b").status, 404);
}

TEST_F(NeighboursTest, SaysWhyThereIsNoAnswer) {
  const RawReply dead = Ask("GET /at/dead/status");
  EXPECT_EQ(dead.status, 502);
  EXPECT_NE(dead.body.find("dead: nobody listens there"), std::string::npos) << dead.body;
  EXPECT_EQ(Ask("GET /at/stranger/status").status, 404);
  EXPECT_EQ(Ask("GET /at/there/at/dead/status").status, 404) << "it goes one step, and no further";
  EXPECT_EQ(Ask("GET /at/there/nothing").status, 404);
}

TEST_F(NeighboursTest, CarriesNothingThatChangesSomething) {
  const RawReply put = Ask("PUT /at/there/kv/a", "Content-Length: 13\r\n\r\n{\"value\":\"x\"}");
  EXPECT_EQ(put.status, 403);
  EXPECT_EQ(Ask("POST /at/there/audit").status, 403);
  EXPECT_EQ(Ask("GET /at/there/kv/a").status, 404);
}

TEST(ConsolePageTest, MayLoadNothingFromElsewhere) {
  FakeNode node;
  RawClient client(node.port());
  client.Send("GET /console HTTP/1.1\r\nHost: x\r\n\r\n");
  const RawReply page = client.Read();
  EXPECT_EQ(page.status, 200);
  EXPECT_NE(page.head.find("Content-Security-Policy: default-src 'none'"), std::string::npos);
  for (const char* const path :
       {"/console/console.js", "/console/console.css", "/console/runbooks/lag-grows.md"}) {
    client.Send(std::string("GET ") + path + " HTTP/1.1\r\nHost: x\r\n\r\n");
    EXPECT_EQ(client.Read().status, 200) << path;
  }
  client.Send("GET /console/ HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_NE(client.Read().head.find("Location: ../console"), std::string::npos);
  client.Send("GET /console/other.js HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_EQ(client.Read().status, 404);
}

}  // namespace
}  // namespace meridian::io
