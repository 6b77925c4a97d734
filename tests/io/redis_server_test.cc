// The server for clients of Redis with real sockets, in front of a node that has nothing.

#include "io/redis/redis_server.h"

#include <gmock/gmock.h>
#include <boost/asio/executor_work_guard.hpp>
#include <deque>

#include "api/program.h"
#include "io/http_fixture.h"

namespace meridian::io {
namespace {

class EmptyNode {
 public:
  explicit EmptyNode(redis::RedisOptions options = {}, unsigned threads = 3)
      : loops_(context_, threads),
        server_(std::make_unique<redis::RedisServer>(
            loops_, std::move(options),
            [this](const auto& request, auto answered) { Serve(request, std::move(answered)); },
            [] {
              return std::vector<redis::Database>{{"default", 1}};
            },
            std::nullopt)) {
    EXPECT_TRUE(server_->Start());
    loops_.Start();
    thread_ = std::thread([this] { context_.run(); });
  }
  ~EmptyNode() {
    context_.stop();
    thread_.join();
    loops_.Stop();
    server_.reset();
  }

  std::uint16_t port() const { return server_->port(); }
  // From now on requests wait for Release.
  void Hold() { hold_ = true; }
  std::size_t held() const { return held_; }
  std::size_t requests() const { return requests_; }
  void Release() {
    hold_ = false;
    OnLoop([this] {
      for (const auto& answer : std::exchange(waiting_, {})) answer();
    });
  }
  // As the machine does with what somebody has published.
  void Tell(const Bytes& body) {
    OnLoop([&] { server_->OnNotice({1, body}); });
  }
  std::future<void> Stop() {
    auto drained = std::make_shared<std::promise<void>>();
    OnLoop([&] { server_->Stop([drained] { drained->set_value(); }); });
    return drained->get_future();
  }

  void OnLoop(std::function<void()> action) {
    std::promise<void> done;
    boost::asio::post(context_, [&] {
      action();
      done.set_value();
    });
    done.get_future().wait();
  }

 private:
  // The tests send only GET, SET, and MGET for keys of different slots.
  static api::ClientAnswer NullsFor(const api::Transact& step) {
    api::ProgramResult result;
    for (const std::vector<Bytes>& words : step.unit->commands)
      result.replies.emplace_back(words[0] == "MGET" ? "*1\r\n$-1\r\n" : "$-1\r\n");
    return {.result = result};
  }
  // It is a region of one node, with one broadcast at a time.
  void Serve(const std::shared_ptr<api::Exchange>& request, std::function<void(Bytes)> answered) {
    ++requests_;
    const api::Command& command = request->command;
    if (const auto* broadcast = test::FindAs<api::Broadcast>(command)) {
      broadcaster_ = std::move(answered);
      return server_->OnNotice({2, broadcast->body});
    }
    if (const auto* found = test::FindAs<api::AnswerNotice>(command); found && found->notice == 2) {
      broadcaster_(api::EncodeAnswer({.values = {found->body}}));
    }
    api::ClientAnswer nothing;
    nothing.status = api::Status::kNotFound;
    if (const auto* step = test::FindAs<api::Transact>(command)) nothing = NullsFor(*step);
    for (const api::Step& step : request->steps)
      *step.answer = NullsFor(*api::WriteIn<api::Transact>(*step.command));
    const Bytes body = request->steps.empty() ? api::EncodeAnswer(nothing) : Bytes();
    auto answer = [=] { answered(body); };
    if (!hold_) return answer();  // within the call, as a driver that refuses
    waiting_.push_back(answer);
    held_ += std::max<std::size_t>(request->steps.size(), 1);
  }

  boost::asio::io_context context_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      context_.get_executor()};
  std::atomic<bool> hold_ = false;
  std::atomic<std::size_t> held_ = 0;
  std::atomic<std::size_t> requests_ = 0;
  std::vector<std::function<void()>> waiting_;
  std::function<void(Bytes)> broadcaster_;
  ConnectionLoops loops_;
  std::unique_ptr<redis::RedisServer> server_;
  std::thread thread_;
};

TEST(RedisServerTest, AnswersAPipelineInOrderAndClosesWhenToldTo) {
  const EmptyNode node;
  RawClient client(node.port());
  client.Send("PING\r\nGET a\r\nMGET a b\r\nQUIT\r\nPING\r\n");
  EXPECT_EQ(client.ReadAll(), "+PONG\r\n$-1\r\n*2\r\n$-1\r\n$-1\r\n+OK\r\n");
}

TEST(RedisServerTest, ReadsAsMuchAsAClientSendsWithoutReading) {
  const EmptyNode node;
  RawClient client(node.port());
  Bytes lines;
  for (int i = 0; i < 20'000; ++i) lines += "GET a\r\n";
  client.Send(lines + "QUIT\r\n");
  EXPECT_EQ(client.ReadAll().size(), 20'000 * 5U + 5);
}

// Each has 10 KB, and so has its reply.
Bytes Echoes(int count) {
  const Bytes one = "*2\r\n$4\r\nECHO\r\n$10000\r\n" + Bytes(10'000, 'x') + "\r\n";
  Bytes all;
  for (int i = 0; i < count; ++i) all += one;
  return all;
}
constexpr std::size_t kEchoReplyBytes = 10'010;

TEST(RedisServerTest, APipelineMayBeLargerThanAllSocketBuffers) {
  const EmptyNode node;
  RawClient client(node.port());
  ASSERT_TRUE(client.Send(Echoes(6000)));
  client.EndSending();
  EXPECT_EQ(client.ReadAll().size(), 6000 * kEchoReplyBytes);
}

TEST(RedisServerTest, APipelineBeyondEitherLimitEndsWithAnError) {
  for (const bool is_shared_limit : {false, true}) {
    redis::RedisOptions options;
    (is_shared_limit ? options.all_backlogs_bytes_max : options.backlog_bytes_max) = 1 << 20;
    options.overflow_after = std::chrono::milliseconds(200);
    const EmptyNode node(options);
    RawClient client(node.port());
    ASSERT_TRUE(client.Send(Echoes(8000)));
    const Bytes replies = client.ReadAll();
    const std::size_t error = replies.find("-ERR too many commands were sent");
    ASSERT_NE(error, Bytes::npos);
    EXPECT_EQ(error % kEchoReplyBytes, 0U);
    EXPECT_EQ(replies.find('\n', error), replies.size() - 1);
  }
}

TEST(RedisServerTest, AClientThatReadsWhileItSendsHasNoLimit) {
  redis::RedisOptions options;
  options.backlog_bytes_max = 1 << 16;
  const EmptyNode node(options);
  RawClient client(node.port());
  const std::jthread sender([&] { client.Send(Echoes(6000) + "QUIT\r\n"); });
  EXPECT_EQ(client.ReadAll().size(), 6000 * kEchoReplyBytes + 5);
}

TEST(RedisServerTest, AClientThatNeverReadsIsClosedUnlessItIsASubscriber) {
  redis::RedisOptions options;
  options.stall_max = std::chrono::milliseconds(1);
  EmptyNode node(options);
  RawClient subscriber(node.port());
  subscriber.Send("SUBSCRIBE a\r\n");
  ASSERT_TRUE(subscriber.ReadUntil(":1\r\n"));
  using meridian::redis::Question;
  node.Tell(Encode(Question{Question::Kind::kTell, {}, {"a", Bytes(7 << 20, 'x') + "end"}}));
  RawClient client(node.port());
  client.Send(Echoes(6000));
  EXPECT_TRUE(Eventually([&] { return !client.Send("PING\r\n"); }));
  EXPECT_TRUE(subscriber.ReadUntil("end\r\n"));
}

TEST(RedisServerTest, WhoHasSentAllIsAnsweredStill) {
  EmptyNode node;
  node.Hold();
  RawClient client(node.port());
  client.Send("GET a\r\nPING\r\nGE");
  client.EndSending();
  EXPECT_TRUE(Eventually([&] { return node.held() == 1; }));
  node.Release();
  EXPECT_EQ(client.ReadAll(), "$-1\r\n+PONG\r\n");
}

TEST(RedisServerTest, WhoListensIsToldAndWhoDoesNotReadIsClosed) {
  EmptyNode node;
  RawClient client(node.port());
  client.Send("SUBSCRIBE a\r\n");
  const auto tell = [&](const Bytes& message) {
    node.Tell(Encode(
        meridian::redis::Question{meridian::redis::Question::Kind::kTell, {}, {"a", message}}));
  };
  EXPECT_TRUE(client.ReadUntil("subscribe\r\n$1\r\na\r\n:1\r\n"));
  tell("hello");
  EXPECT_TRUE(client.ReadUntil("*3\r\n$7\r\nmessage\r\n$1\r\na\r\n$5\r\nhello\r\n"));
  const Bytes megabyte(std::size_t{1} << 20, 'x');
  for (int i = 0; i < 64; ++i) tell(megabyte);
  EXPECT_LT(client.ReadAll().size(), 64 * megabyte.size());
}

// Sends the commands, and returns what has come until the reply to a PING after them.
std::string Converse(RawClient& client, const std::string& commands) {
  client.Send(commands + "\r\nPING end\r\n");
  return client.ReadThrough("$3\r\nend\r\n");
}

TEST(RedisServerTest, APipelineThatNeedsSeveralReadsMakesOneRequest) {
  EmptyNode node({}, 0);
  RawClient client(node.port());
  Converse(client, "PING");
  // The last key has the slot of the first.
  Bytes pipeline;
  for (int i = 0; i < 100; ++i)
    pipeline += "SET {" + std::to_string(i % 99) + "} " + Bytes(400, 'v') + "\r\n";
  node.OnLoop([&] { client.Send(pipeline + "QUIT\r\n"); });
  EXPECT_EQ(client.ReadAll().size(), 101 * 5U);
  EXPECT_EQ(node.requests(), 1U);
}

TEST(RedisServerTest, AConnectionMayUseTheRequestsOfIdleOnesUntilHalfOfAllAreInUse) {
  redis::RedisOptions options;
  options.requests_max = 200;
  EmptyNode node(options, 0);
  std::deque<RawClient> clients;
  for (int i = 0; i < 20; ++i) Converse(clients.emplace_back(node.port()), "PING");
  Bytes mget = "MGET";
  for (int i = 0; i < 100; ++i) mget += " {" + std::to_string(i) + "}";
  const auto held_after = [&](RawClient& client) {
    const std::size_t before = node.requests();
    client.Send(mget + "\r\n");
    EXPECT_TRUE(Eventually([&] { return node.requests() > before; }));
    node.OnLoop([] {});
    return node.held();
  };
  node.Hold();
  EXPECT_EQ(held_after(clients[0]), 100U);
  EXPECT_EQ(node.requests(), 1U);
  EXPECT_EQ(held_after(clients[1]), 100U + 200 / 20);
  node.Release();
  for (RawClient* const client : {&clients[0], &clients[1]}) Converse(*client, "PING");
  node.Hold();
  EXPECT_EQ(held_after(clients[2]), 110U + 100) << "The places have come back.";
}

TEST(RedisServerTest, ClientsShareScriptsChannelsAndTheClientListWhateverTheirThreads) {
  using testing::HasSubstr;
  for (const unsigned threads : {0U, 3U}) {
    const EmptyNode node({}, threads);
    std::deque<RawClient> listeners;
    for (int i = 0; i < 6; ++i) {
      const std::string name = "n" + std::to_string(i);
      Converse(
          listeners.emplace_back(node.port()),
          "CLIENT SETNAME " + name + "\r\nSCRIPT LOAD --" + name + "\r\nSUBSCRIBE all " + name);
    }
    RawClient client(node.port());
    const std::string list = Converse(client, "CLIENT SETNAME me\r\nCLIENT LIST");
    EXPECT_THAT(list, HasSubstr("name=me "));
    for (int i = 0; i < 6; ++i) {
      const std::string name = "n" + std::to_string(i);
      EXPECT_THAT(list, HasSubstr("name=" + name + ' '));
      EXPECT_THAT(Converse(client, "SCRIPT EXISTS " + meridian::redis::Sha1Of("--" + name)),
                  HasSubstr(":1\r\n"));
    }
    EXPECT_THAT(Converse(client, "INFO clients"), HasSubstr("connected_clients:7\r\n"));
    EXPECT_THAT(Converse(client, "PUBSUB CHANNELS"), testing::StartsWith("*7\r\n"));
    for (const char* const word : {"one", "two"}) {
      EXPECT_THAT(Converse(client, std::string("PUBLISH all ") + word), HasSubstr(":6\r\n"));
    }
    for (RawClient& listener : listeners) {
      EXPECT_THAT(listener.ReadThrough("two\r\n"), HasSubstr("one\r\n"));
    }
    listeners.clear();
    EXPECT_TRUE(Eventually([&] { return Converse(client, "PUBLISH all x").starts_with(":0"); }));
    EXPECT_THAT(Converse(client, "CLIENT LIST"), testing::Not(HasSubstr("name=n")));
  }
}

TEST(RedisServerTest, InfoAndTheSlowLogAddUpAllThreads) {
  using testing::HasSubstr;
  const EmptyNode node;
  std::deque<RawClient> clients;
  const std::string slow = "CONFIG SET slowlog-log-slower-than 0";
  std::size_t output_bytes = 0;
  for (int i = 0; i < 6; ++i) {
    output_bytes += Converse(clients.emplace_back(node.port()), slow + "\r\nGET a\r\nGET").size();
  }
  const std::string page = Converse(clients[0], "INFO stats commandstats memory");
  EXPECT_THAT(page, HasSubstr("total_connections_received:6\r\ntotal_commands_processed:18\r\n"));
  EXPECT_THAT(page, testing::ContainsRegex("cmdstat_get:calls=6,[^\r]*rejected_calls=6,"));
  EXPECT_THAT(page, testing::ContainsRegex("used_memory:[1-9].*used_memory_peak:[1-9]"));
  EXPECT_THAT(page, HasSubstr("total_net_input_bytes:" + std::to_string(6 * 60 + 42) + "\r\n"));
  EXPECT_THAT(Converse(clients[1], "SLOWLOG LEN"), testing::StartsWith(":20\r\n"));
  EXPECT_THAT(Converse(clients[2], "SLOWLOG RESET\r\nSLOWLOG LEN"), HasSubstr("+OK\r\n:1\r\n"));
  const std::string later = Converse(clients[0], "INFO stats");
  const std::string_view field = "total_net_output_bytes:";
  EXPECT_GE(std::stoul(later.substr(later.find(field) + field.size())), output_bytes);
}

TEST(RedisServerTest, TheRateOfCommandsIsThatOfTheLastWholeSecond) {
  SharedByteBudget budget(0);
  redis::NodeActivity node(budget, 0);
  const auto at = [](int ms) { return Instant(std::chrono::milliseconds(ms)); };
  for (int loop = 0; loop < 2; ++loop) {
    redis::LoopActivity& activity = node.loops.emplace_back(node);
    for (const int ms : {5100, 7000, 7999, 8000}) {
      activity.Count(*meridian::redis::FindCommand("get"), {}, {}, at(ms));
    }
  }
  EXPECT_EQ(node.loops[0].TrafficAt(at(8500)).calls_last_second, 4U);
  EXPECT_EQ(node.loops[0].TrafficAt(at(9000)).calls_last_second, 2U);
  EXPECT_EQ(node.loops[0].TrafficAt(at(10'000)).calls_last_second, 0U);
}

TEST(RedisServerTest, ClientKillReachesEveryThread) {
  for (const unsigned threads : {0U, 3U}) {
    const EmptyNode node({}, threads);
    std::deque<RawClient> victims;
    for (int i = 0; i < 6; ++i) Converse(victims.emplace_back(node.port()), "SUBSCRIBE a");
    RawClient bystander(node.port());
    Converse(bystander, "PING");
    RawClient admin(node.port());
    EXPECT_THAT(Converse(admin, "CLIENT KILL TYPE pubsub\r\nCLIENT LIST TYPE pubsub"),
                testing::StartsWith(":6\r\n$0\r\n"));
    for (RawClient& victim : victims) {
      victim.Send("PING\r\n");
      EXPECT_TRUE(victim.Ends());
    }
    EXPECT_THAT(Converse(bystander, "PING"), testing::StartsWith("+PONG"));
  }
}

TEST(RedisServerTest, AMonitorSeesTheCommandsOfAllThreadsInTheirOrderUntilItResets) {
  const EmptyNode node;
  RawClient monitor(node.port());
  monitor.Send("MONITOR\r\n");
  ASSERT_TRUE(monitor.ReadUntil("+OK\r\n"));
  std::deque<RawClient> clients;
  std::string expected = "^";
  for (int i = 0; i < 6; ++i) {
    const std::string key = std::to_string(i);
    clients.emplace_back(node.port()).Send("GET " + key + "\r\n");
    ASSERT_TRUE(clients.back().ReadUntil("$-1\r\n"));
    expected += R"(\+[0-9]+\.[0-9]{6} \[0 127.0.0.1:[0-9]+\] "GET" ")" + key + "\"\r\n";
  }
  EXPECT_THAT(monitor.ReadThrough("\"5\"\r\n"), testing::MatchesRegex(expected));
  monitor.Send("RESET\r\n");
  ASSERT_TRUE(monitor.ReadUntil("+RESET\r\n"));
  Converse(clients[0], "GET a");
  EXPECT_EQ(Converse(monitor, "PING"), "+PONG\r\n$3\r\nend\r\n");
}

TEST(RedisServerTest, AMonitorThatDoesNotReadIsClosedAndHoldsNobodyUp) {
  const EmptyNode node;
  RawClient monitor(node.port());
  monitor.Send("MONITOR\r\n");
  ASSERT_TRUE(monitor.ReadUntil("+OK\r\n"));
  RawClient client(node.port());
  const Bytes command = "*2\r\n$3\r\nGET\r\n$4000\r\n" + Bytes(4000, '\1') + "\r\n";
  EXPECT_TRUE(Eventually([&] {
    for (int i = 0; i < 200; ++i) client.Send(command);
    return Converse(client, "CLIENT LIST").find("flags=O") == Bytes::npos;
  }));
  monitor.ReadAll();
  EXPECT_TRUE(monitor.Ends());
}

TEST(RedisServerTest, LinesThatWaitForAMonitorsThreadCountAgainstBothLimits) {
  for (const bool is_shared_limit : {false, true}) {
    SharedByteBudget budget(is_shared_limit ? 10 : 100);
    redis::MonitorFeeds feeds(budget, is_shared_limit ? 100 : 10);
    int wakes = 0;
    feeds.Add(1, [&] { ++wakes; });
    for (const char* const line : {"abcd", "efgh"}) feeds.Tell(line);
    EXPECT_EQ(budget.used(), 8U);
    EXPECT_EQ(feeds.Take(1), "abcdefgh");
    EXPECT_EQ(budget.used(), 0U);
    for (const char* const line : {"abcd", "efgh", "ijkl", "m"}) feeds.Tell(line);
    EXPECT_EQ(budget.used(), 0U);
    EXPECT_EQ(feeds.Take(1), std::nullopt);
    EXPECT_EQ(wakes, 2);
    feeds.Remove(1);
    EXPECT_FALSE(feeds.has_any());
  }
}

TEST(RedisServerTest, ScriptsMayBeFlushedWhileOtherThreadsLoadThem) {
  const EmptyNode node;
  Bytes commands;
  for (int i = 0; i < 5000; ++i)
    commands +=
        "SCRIPT LOAD --" + std::to_string(i) + (i % 8 == 0 ? "\r\nSCRIPT FLUSH\r\n" : "\r\n");
  const auto converse = [&] {
    RawClient client(node.port());
    EXPECT_THAT(Converse(client, commands), testing::EndsWith("end\r\n"));
  };
  const std::array clients{std::jthread(converse), std::jthread(converse), std::jthread(converse)};
}

TEST(RedisServerTest, ConnectionsBeyondTheLimitAreToldSo) {
  redis::RedisOptions options;
  options.connections_max = 1;
  const EmptyNode node(options);
  RawClient first(node.port());
  first.Send("PING\r\n");
  RawClient second(node.port());
  EXPECT_EQ(second.ReadAll(), "-ERR max number of clients reached\r\n");
  first.Send("QUIT\r\n");
  EXPECT_EQ(first.ReadAll(), "+PONG\r\n+OK\r\n");
}

TEST(RedisServerTest, WhatHasBegunIsAnsweredBeforeItStops) {
  EmptyNode node;
  node.Hold();
  RawClient idle(node.port());
  RawClient client(node.port());
  client.Send("GET a\r\n");
  EXPECT_TRUE(Eventually([&] { return node.held() == 1; }));
  const std::future<void> drained = node.Stop();
  EXPECT_TRUE(idle.Ends());
  EXPECT_EQ(drained.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
  node.Release();
  EXPECT_EQ(client.ReadAll(), "$-1\r\n");
  client.Close();
  EXPECT_EQ(drained.wait_for(kDeadline), std::future_status::ready);
}

TEST(RedisServerTest, DoesNotListenBeyondLoopbackInClear) {
  boost::asio::io_context context;
  redis::RedisOptions options;
  options.host = "0.0.0.0";
  redis::RedisServer server(context, options, {}, {}, std::nullopt);
  const Result<Done> started = server.Start();
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, ErrorCode::kInvalidArgument);
}

}  // namespace
}  // namespace meridian::io
