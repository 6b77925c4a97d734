// A client of Redis in a conversation with a whole node, without sockets.
//
//     EXPECT_EQ(Say("SET a 1"), "+OK\r\n");
//     EXPECT_EQ(Say("INCR a\r\nGET a"), ":2\r\n$1\r\n2\r\n");     a pipeline

#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>
#include <functional>
#include <memory>

#include "api/request_rules.h"
#include "redis/conversation.h"
#include "redis/program.h"
#include "redis/scan_places.h"
#include "redis/script_cache.h"
#include "redis/subscriptions.h"
#include "support/lone_machine.h"

namespace meridian::redis {

// What somebody who listens was told, as "name channel payload".
struct Listener final : Subscriber {
  explicit Listener(std::uint64_t given) : number(given) {}
  std::uint64_t id() const override { return number; }
  void Hear(const Heard& heard) override {
    told.push_back(Bytes(heard.name) + ' ' + Bytes(heard.channel) + ' ' + Bytes(heard.payload));
    if (conversation != nullptr) conversation->Hear(heard);
  }

  std::uint64_t number;
  Conversation* conversation = nullptr;
  std::vector<Bytes> told;
};

class RedisFixture : public testing::Test {
 protected:
  RedisFixture() {
    around.databases = [this] {
      std::vector<Database> all{{"first", 1, is_linearizable}, {"last", 1, is_linearizable}};
      for (Database& database : all) database.merge = merge;
      return all;
    };
    around.clients = [this] { return std::vector<Client>{conversation->client()}; };
    around.scripts = &scripts;
    around.places = &places;
    around.subscriptions = &subscriptions;
    around.node = "us-east-1";
    node.OnNotice([this](const Bytes& body) {
      if (const auto place = places.AnswerTo(body)) return *place;
      return Encode(Find(subscriptions, *Decode<Question>(body)));
    });
    Connect();
  }

  void Connect() {
    Client client;
    client.id = 7;
    client.address = "127.0.0.1:50312";
    client.since = node.now().monotonic;
    client.subscriber = &self;
    RespLimits limits;
    limits.word_bytes_max = 100'000;
    conversation = std::make_unique<Conversation>(around, client, limits);
    self.conversation = conversation.get();
  }
  // Lines as they are typed; the replies to all of them.
  Bytes Say(const Bytes& lines) { return Send(lines + "\r\n"); }
  Bytes Send(ByteView bytes) {
    conversation->Receive(node.now(), bytes);
    for (auto requests = conversation->TakeRequests(); !requests.empty();
         requests = conversation->TakeRequests()) {
      Answer(requests);
    }
    return conversation->TakeReplies();
  }
  // Refuses the first steps as too large. The node serves each later round, after `on_round` was
  // told its number of requests.
  Bytes SayWithoutSteps(const Bytes& line, const std::function<void(std::size_t)>& on_round = {}) {
    conversation->Receive(node.now(), line + "\r\n");
    bool has_refused = false;
    for (auto requests = conversation->TakeRequests(); !requests.empty();
         requests = conversation->TakeRequests()) {
      const auto* const first = std::get_if<api::KeyCommand>(&requests[0].exchange->command);
      if (first == nullptr || api::WriteIn<api::Transact>(*first) == nullptr ||
          std::exchange(has_refused, true)) {
        if (on_round) on_round(requests.size());
        Answer(requests);
        continue;
      }
      for (const Conversation::Request& step : requests) {
        conversation->OnAnswer(node.now(), step.call, step.place,
                               api::EncodeAnswer(api::Refused(api::Status::kTooLarge, "large")));
      }
    }
    return conversation->TakeReplies();
  }
  void Answer(const std::vector<Conversation::Request>& requests) {
    turns += 1;
    std::vector<Request> tagged;
    for (std::size_t i = 0; i < requests.size(); ++i)
      tagged.push_back({{i}, {}, requests[i].exchange});
    const auto answers = node.AnswerAll(tagged);
    ASSERT_EQ(answers.size(), requests.size());
    for (const auto& [tag, answer] : answers) {
      conversation->OnAnswer(node.now(), requests[tag].call, requests[tag].place, answer);
    }
  }

  test::LoneMachine node{ProgramInterpreter([] { return Duration(std::clock()); })};
  bool is_linearizable = false;
  MergeRules merge;
  ScriptCache scripts;
  ScanPlaces places{node.now().wall};
  Subscriptions subscriptions;
  Listener self{7};
  Surroundings around;
  std::unique_ptr<Conversation> conversation;
  int turns = 0;  // of the node, for what was asked
};

inline const Bytes kOk = "+OK\r\n";
inline const Bytes kNone = "$-1\r\n";
inline const Bytes kWrong =
    Bytes("-") + "WRONGTYPE Operation against a key holding the wrong kind of value\r\n";

inline const Bytes kWrongPass =
    "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

inline Bytes Number(std::int64_t number) {
  return ':' + std::to_string(number) + "\r\n";
}
inline Bytes Text(ByteView text) {
  return '$' + std::to_string(text.size()) + "\r\n" + Bytes(text) + "\r\n";
}
inline Bytes Texts(const std::vector<Bytes>& texts) {
  Bytes all = '*' + std::to_string(texts.size()) + "\r\n";
  for (const Bytes& text : texts) all += Text(text);
  return all;
}

}  // namespace meridian::redis
