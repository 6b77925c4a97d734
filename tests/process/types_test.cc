// Counters, sets, maps and lists of keys in two regions of real processes: with `meridian`, and
// with the client library while nodes die.

#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "cli/home.h"
#include "client/blocking_client.h"
#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

class TypesTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up()); }

  // What a command prints, and how it ends if that is not with 0.
  std::string Say(const std::string& command) const {
    const auto ended = cluster_.Shell("meridian " + command);
    return ended.output + (ended.code == 0 ? "" : "exit " + std::to_string(ended.code));
  }
  bool WillSay(const std::string& command, const std::string& output) const {
    return Eventually([&] { return Say(command) == output; });
  }

  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(TypesTest, BothRegionsAddToACounterAndANamedIncrementCountsOnce) {
  EXPECT_EQ(cluster_.Meridian({"counter", "get", "stock"}).code, 1);
  EXPECT_EQ(Say("counter add stock 5"), "5\n");
  EXPECT_EQ(Say("counter add stock -2"), "3\n");
  EXPECT_EQ(Say("counter add stock 4 --id 0.order-17"), "7\n");
  EXPECT_EQ(Say("counter add stock 4 --id 0.order-17"), "7\n");
  EXPECT_TRUE(WillSay("counter get stock -r eu-west", "7\n"));
  EXPECT_EQ(Say("counter add stock -r eu-west"), "8\n");
  EXPECT_TRUE(WillSay("counter get stock", "8\n"));
  EXPECT_EQ(cluster_.Meridian({"counter", "add", "stock", "9007199254740993"}).code, 2);
  EXPECT_EQ(Say("counter delete stock"), "");
  EXPECT_EQ(cluster_.Meridian({"counter", "get", "stock"}).code, 1);
  EXPECT_EQ(Say("counter add stock"), "1\n");
}

TEST_F(TypesTest, ASetOfSeveralPagesIsListedAndDeletedWhole) {
  EXPECT_EQ(Say("set add cart milk bread eggs"), "");
  EXPECT_EQ(Say("set remove cart bread"), "");
  EXPECT_EQ(Say("set list cart"), "eggs\nmilk\n");
  EXPECT_EQ(Say("set list cart --reverse --limit 1"), "milk\n");
  EXPECT_EQ(Say("set has cart milk bread"), "milk\tyes\nbread\tno\nexit 1");
  EXPECT_TRUE(
      WillSay("set list cart -r eu-west --json", "{\"member\":\"eggs\"}\n{\"member\":\"milk\"}\n"));

  const auto added = cluster_.Shell("seq 10001 12500 | xargs meridian set add many");
  ASSERT_EQ(added.code, 0) << added.output;
  EXPECT_EQ(cluster_.Shell("meridian set list many | cksum").output,
            cluster_.Shell("seq 10001 12500 | cksum").output);
  EXPECT_EQ(cluster_.Shell("meridian set list many --reverse --limit 1100 | cksum").output,
            cluster_.Shell("seq 12500 -1 11401 | cksum").output);
  const std::string deleted = Say("set delete many");
  EXPECT_NE(deleted.find("2,500"), std::string::npos) << deleted;
  EXPECT_EQ(Say("set list many"), "");
  EXPECT_EQ(Say("set list cart"), "eggs\nmilk\n");
}

TEST_F(TypesTest, AMapHasValuesAndCountersAndKeysTellWhatTheyHave) {
  ASSERT_EQ(cluster_.Meridian({"map", "put", "user", "name", "Ada"}).code, 0);
  EXPECT_EQ(Say("map add user logins 3"), "3\n");
  EXPECT_EQ(Say("map get user name --raw"), "Ada");
  EXPECT_EQ(Say("map get user logins"), "3\n");
  EXPECT_EQ(cluster_.Meridian({"map", "get", "user", "age"}).code, 1);
  EXPECT_EQ(Say("map list user"), "logins\t3\nname\tAda\n");
  EXPECT_EQ(Say("map list user --from m"), "name\tAda\n");
  ASSERT_EQ(cluster_.Meridian({"put", "user", "value"}).code, 0);
  EXPECT_EQ(Say("set add user-2 friend"), "");
  EXPECT_EQ(Say("keys --prefix user | sort"), "user\tkv, map\nuser-2\tset\n");
  EXPECT_EQ(Say("map remove user logins"), "");
  EXPECT_EQ(Say("map list user"), "name\tAda\n");
  EXPECT_EQ(cluster_.Meridian({"map", "delete", "user"}).code, 0);
  EXPECT_EQ(Say("map list user"), "");
  EXPECT_EQ(Say("get user --raw"), "value");
}

TEST_F(TypesTest, WhatHasATimeToLiveIsGoneAfterIt) {
  ASSERT_EQ(cluster_.Meridian({"put", "session", "open", "--ttl", "2"}).code, 0);
  ASSERT_EQ(cluster_.Meridian({"put", "stays", "open", "--ttl", "3600"}).code, 0);
  EXPECT_EQ(Say("set add online ada --ttl 2"), "");
  EXPECT_EQ(Say("set add online bob"), "");
  EXPECT_TRUE(WillSay("set list online", "bob\n"));
  EXPECT_TRUE(Eventually([&] { return cluster_.Meridian({"get", "session"}).code == 1; }));
  EXPECT_NE(Say("get stays").find("expires in"), std::string::npos);
}

TEST_F(TypesTest, ABatchOfAnyLengthIsDoneAndTellsOfEach) {
  const auto batch = [&](const std::string& operations) {
    return cluster_.Shell("echo '" + operations + "' | meridian batch -");
  };
  const auto some = batch(R"({"operations": [{"op": "add", "key": "cart", "member": "milk"},)"
                          R"( {"op": "increment", "key": "visits", "by": 2}]})");
  EXPECT_TRUE(
      some.output.starts_with("{\"status\":200}\n{\"status\":200,\"value\":2,\"generation\":"))
      << some.output;
  EXPECT_EQ(some.code, 0);
  const auto nothing = batch(R"({"op": "get", "key": "nothing"})");
  EXPECT_NE(nothing.output.find("\"status\":404"), std::string::npos) << nothing.output;
  EXPECT_EQ(nothing.code, 1);
  const auto wrong =
      batch("{\"op\": \"add\", \"key\": \"cart\", \"member\": \"tea\"}\n{\"op\": 1}");
  EXPECT_NE(wrong.output.find("line 2"), std::string::npos) << wrong.output;
  EXPECT_EQ(wrong.code, 2);
  EXPECT_EQ(Say("set list cart"), "milk\n");

  const auto many = cluster_.Shell(
      R"(seq 2500 | sed 's/.*/{"op": "add", "key": "many", "member": "&"}/' > many.json;)"
      " meridian batch many.json 2>progress | sort | uniq -c; cat progress");
  EXPECT_NE(many.output.find("2500 {\"status\":200}"), std::string::npos) << many.output;
  EXPECT_NE(many.output.find("2,500"), std::string::npos) << many.output;
  EXPECT_EQ(cluster_.Shell("meridian set list many | wc -l").output, "2500\n");
}

// Adds to one counter, 32 increments at a time, until it is stopped. Returns what has to be
// counted: all but what was refused for certain.
std::int64_t IncrementUntil(const std::atomic<bool>& stop, client::BlockingClient& client,
                            std::atomic<std::size_t>& done) {
  const api::Increment one{{"default", "visits", {}, api::CounterElement()}, 1};
  const std::vector<client::CallCommand> many(32, one);
  std::int64_t counted = 0;
  while (!stop) {
    for (const api::ClientAnswer& answer : client.DoAll(many)) {
      const bool is_done = answer.status == api::Status::kOk;
      if (is_done) ++done;
      if (is_done || answer.maybe) ++counted;
    }
  }
  return counted;
}

TEST_F(TypesTest, IncrementsCountOnceWhileNodesDie) {
  const auto topology = cli::LoadTopology(cluster_.topology_file());
  ASSERT_TRUE(topology) << topology.error().message;
  auto client =
      client::BlockingClient::Open(*topology, {.region = topology->FindRegion("us-east")->id});
  ASSERT_TRUE(client) << client.error().message;
  const auto interrupted = [&] {
    return (*client)->Figures().lost + (*client)->Figures().timeouts;
  };
  std::int64_t expected = 0;
  // A kill can fall between two batches, and then shows nothing.
  for (int round = 0; round < 4 && interrupted() == 0; ++round) {
    std::atomic<bool> stop = false;
    std::atomic<std::size_t> done = 0;
    auto counted =
        std::async(std::launch::async, [&] { return IncrementUntil(stop, **client, done); });
    for (const char* node : {"us-east-1", "us-east-2", "us-east-3"}) {
      for (const bool dies : {true, false}) {
        const std::size_t goal = done + 500;
        EXPECT_TRUE(Eventually([&] { return done >= goal; })) << done;
        EXPECT_EQ(dies ? cluster_.Meridian({"dev", "kill", node}).code : 0, 0);
        if (!dies) {
          EXPECT_TRUE(cluster_.Up());
        }
      }
    }
    stop = true;
    expected += counted.get();
  }
  EXPECT_GT(interrupted(), 0U);
  const api::ClientAnswer last = (*client)->Increment("default", "visits", 0);
  ASSERT_EQ(last.status, api::Status::kOk) << last.message;
  EXPECT_EQ(last.values, std::vector<Bytes>{std::to_string(expected)});
  EXPECT_TRUE(WillSay("counter get visits -r eu-west", std::to_string(expected) + "\n"));
}

}  // namespace
}  // namespace meridian::process_tests
