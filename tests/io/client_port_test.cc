#include "io/zmq/client_port.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <optional>

#include "api/answer.h"
#include "io/loop_fixture.h"

namespace meridian::io {
namespace {

const std::string kAddress = "tcp://127.0.0.1:7821";

class ClientPortTest : public LoopFixture {
 protected:
  struct Served {
    Bytes body;
    std::function<void(Bytes)> answered;
  };

  void OpenPort(std::size_t requests_max = 4096, std::size_t client_unsent_max = 16 << 20) {
    auto port = ClientPort::Open(
        loop_, zmq_,
        {.bind = kAddress, .requests_max = requests_max, .client_unsent_max = client_unsent_max},
        [this](Bytes body, std::function<void(Bytes)> answered) {
          served_.push_back({std::move(body), std::move(answered)});
        });
    ASSERT_TRUE(port) << port.error().message;
    port_ = std::move(*port);
  }
  // `frames_kept`: that wait for the test to read them.
  zmq::socket_t NewClient(int frames_kept = 1000) {
    zmq::socket_t client(zmq_, ZMQ_DEALER);
    client.set(zmq::sockopt::linger, 0);
    client.set(zmq::sockopt::rcvhwm, frames_kept);
    client.connect(kAddress);
    return client;
  }
  static void Ask(zmq::socket_t& client, const std::vector<ClientItem>& items) {
    ASSERT_TRUE(client.send(zmq::buffer(EncodeClientFrame(FrameKind::kRequests, "", {1}, items))));
  }
  // The next frame that this client is sent.
  std::optional<ClientFrame> Await(zmq::socket_t& client) {
    zmq::message_t message;
    if (!RunUntil([&] { return client.recv(message, zmq::recv_flags::dontwait).has_value(); })) {
      return std::nullopt;
    }
    auto frame = DecodeClientFrame(FrameKind::kAnswers, {message.data<char>(), message.size()});
    return frame ? std::optional(std::move(*frame)) : std::nullopt;
  }

  // The most that this process has used so far.
  static std::size_t PeakBytes() {
    rusage usage{};
    getrusage(RUSAGE_SELF, &usage);
    return static_cast<std::size_t>(usage.ru_maxrss) << 10;
  }

  std::vector<Served> served_;
  std::unique_ptr<ClientPort> port_;
};

TEST_F(ClientPortTest, AnswersOfOneTurnComeBackInOneFrameWithTheIdsOfTheirRequests) {
  OpenPort();
  zmq::socket_t client = NewClient();
  Ask(client, {{7, "a"}, {8, "b"}, {9, "c"}});
  ASSERT_TRUE(RunUntil([&] { return served_.size() == 3; }));
  EXPECT_EQ(port_->in_flight(), 3U);
  served_[2].answered("C");
  served_[0].answered("A");
  port_->Flush();
  const auto frame = Await(client);
  ASSERT_TRUE(frame);
  ASSERT_EQ(frame->items.size(), 2U);
  EXPECT_EQ(frame->items[0].id, 9U);
  EXPECT_EQ(frame->items[0].body, "C");
  EXPECT_EQ(frame->items[1].id, 7U);
  EXPECT_EQ(frame->items[1].body, "A");
  EXPECT_EQ(port_->in_flight(), 1U);
}

TEST_F(ClientPortTest, EachClientGetsItsOwnAnswers) {
  OpenPort();
  zmq::socket_t one = NewClient();
  zmq::socket_t two = NewClient();
  Ask(one, {{1, "from one"}});
  Ask(two, {{1, "from two"}});
  ASSERT_TRUE(RunUntil([&] { return served_.size() == 2; }));
  for (Served& request : served_) request.answered(request.body);
  port_->Flush();
  const auto to_one = Await(one);
  const auto to_two = Await(two);
  ASSERT_TRUE(to_one && to_two);
  EXPECT_EQ(to_one->items.at(0).body, "from one");
  EXPECT_EQ(to_two->items.at(0).body, "from two");
}

TEST_F(ClientPortTest, ARequestForAnotherSystemIsRefusedWithBothNames) {
  OpenPort();
  zmq::socket_t client = NewClient();
  const std::vector<ClientItem> items{{1, "a"}};
  const Bytes frame = EncodeClientFrame(FrameKind::kRequests, "staging", {1}, items);
  ASSERT_TRUE(client.send(zmq::buffer(frame)));
  const auto refused = Await(client);
  ASSERT_TRUE(refused);
  const auto answer = api::DecodeAnswer(refused->items.at(0).body);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, api::Status::kBadRequest);
  EXPECT_NE(answer->message.find("staging"), std::string::npos) << answer->message;
  EXPECT_TRUE(served_.empty());
}

TEST_F(ClientPortTest, BeyondTheLimitARequestIsToldOverloadedAtOnce) {
  OpenPort(2);
  zmq::socket_t client = NewClient();
  Ask(client, {{1, "a"}, {2, "b"}, {3, "c"}});
  const auto frame = Await(client);
  ASSERT_TRUE(frame);
  ASSERT_EQ(frame->items.size(), 1U);
  EXPECT_EQ(frame->items[0].id, 3U);
  const auto answer = api::DecodeAnswer(frame->items[0].body);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, api::Status::kOverloaded);
  EXPECT_EQ(served_.size(), 2U);

  served_[0].answered("A");  // makes room
  port_->Flush();
  ASSERT_TRUE(Await(client));
  Ask(client, {{4, "d"}});
  EXPECT_TRUE(RunUntil([&] { return served_.size() == 3; }));
}

TEST_F(ClientPortTest, AnAnswerToAClientThatIsGoneIsDropped) {
  OpenPort();
  {
    zmq::socket_t client = NewClient();
    Ask(client, {{1, "a"}, {2, "b"}});
    ASSERT_TRUE(RunUntil([&] { return served_.size() == 2; }));
  }
  // The port learns of it when ZeroMQ does; until then answers go nowhere silently.
  zmq::socket_t other = NewClient();
  ASSERT_TRUE(RunUntil([&] {
    if (!served_.empty() && served_.back().body != "probe") {
      served_.back().answered("late");
      served_.pop_back();
    }
    port_->Flush();
    return port_->in_flight() == 0;
  }));
  Ask(other, {{5, "probe"}});
  ASSERT_TRUE(RunUntil([&] { return served_.size() == 1; }));
  served_[0].answered("P");
  port_->Flush();
  const auto frame = Await(other);
  ASSERT_TRUE(frame);
  EXPECT_EQ(frame->items.at(0).id, 5U);
}

TEST_F(ClientPortTest, AClientThatDoesNotReadCostsBoundedMemoryAndOthersAreServed) {
  OpenPort(4096, 4 << 20);
  zmq::socket_t deaf(zmq_, ZMQ_DEALER);
  deaf.set(zmq::sockopt::linger, 0);
  deaf.set(zmq::sockopt::rcvhwm, 1);
  deaf.connect(kAddress);
  // More than the kernel buffers of both ends take as well.
  for (std::uint64_t id = 1; port_->counters().answers_dropped == 0 && id < 200; ++id) {
    Ask(deaf, {{id, "a"}});
    ASSERT_TRUE(RunUntil([&] { return served_.size() == id; }));
    served_.back().answered(Bytes(1 << 20, 'x'));
    port_->Flush();
  }
  EXPECT_GT(port_->counters().answers_dropped, 0U);
  zmq::socket_t other = NewClient();
  Ask(other, {{5, "b"}});
  ASSERT_TRUE(RunUntil([&] { return served_.back().body == "b"; }));
  served_.back().answered(Bytes(1 << 20, 'y'));
  port_->Flush();
  EXPECT_TRUE(Await(other));
}

// Two bytes of a frame can ask for a refusal of some hundred.
TEST_F(ClientPortTest, RefusalsDoNotPileUp) {
  OpenPort(1, 1 << 20);
  zmq::socket_t client = NewClient(1);
  const std::vector<ClientItem> items(60'000, {0, ""});
#ifdef __SANITIZE_THREAD__
  constexpr int kFrames = 2;  // under ThreadSanitizer a request takes thirty times as long
#else
  constexpr int kFrames = 30;
#endif
  for (int frame = 0; frame < kFrames; ++frame) Ask(client, items);
  const std::size_t before = PeakBytes();
  for (std::size_t read = 1; read <= kFrames; ++read) {
    ASSERT_TRUE(RunUntil([&] { return port_->counters().overloaded >= read * items.size() - 1; }));
  }
  EXPECT_EQ(port_->counters().overloaded, kFrames * items.size() - 1);
#ifndef __SANITIZE_THREAD__
  EXPECT_GT(port_->counters().answers_dropped, 0U);
  EXPECT_LT(PeakBytes(), before + (std::size_t{250} << 20));
#else
  EXPECT_GT(PeakBytes(), before / 2);
#endif
}

TEST_F(ClientPortTest, ACorruptFrameIsCountedAndTheClientServedOn) {
  OpenPort();
  zmq::socket_t client = NewClient();
  ASSERT_TRUE(client.send(zmq::str_buffer("garbage")));
  Ask(client, {{1, "a"}});
  ASSERT_TRUE(RunUntil([&] { return served_.size() == 1; }));
  EXPECT_EQ(port_->counters().frames_corrupt, 1U);
}

TEST_F(ClientPortTest, NoRequestIsOverlookedWhenSendsAndArrivalsInterleave) {
  OpenPort();
  zmq::socket_t client = NewClient();
  constexpr std::uint64_t kRequests = 2000;
  std::uint64_t answers = 0;
  std::uint64_t sent = 0;
  const auto step = [&] {
    if (sent < kRequests && sent - answers < 16) Ask(client, {{sent++, "q"}});
    for (Served& request : std::exchange(served_, {})) request.answered("a");
    port_->Flush();
    zmq::message_t message;
    while (client.recv(message, zmq::recv_flags::dontwait)) {
      const auto frame =
          DecodeClientFrame(FrameKind::kAnswers, {message.data<char>(), message.size()});
      answers += frame ? frame->items.size() : 0;
    }
    return answers == kRequests;
  };
  EXPECT_TRUE(RunUntil(step, std::chrono::seconds(60)));
}

}  // namespace
}  // namespace meridian::io
