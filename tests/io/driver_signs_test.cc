// The signs of life that a driver sends while its machine is in a long turn.

#include <gtest/gtest.h>

#include <atomic>
#include <climits>
#include <optional>
#include <thread>

#include "io/loop/clocks.h"
#include "io/loop/driver.h"
#include "io/loop_fixture.h"
#include "io/scripted_machine.h"

namespace meridian::io {
namespace {

class CountingTransport final : public Transport {
 public:
  void Send(Message) override { ++queued_; }
  void Flush() override { sent += std::exchange(queued_, 0); }

  std::atomic<int> sent = 0;

 private:
  int queued_ = 0;  // The sanitizer would report two threads that use this at once.
};

class DriverSignsTest : public LoopFixture {
 protected:
  static constexpr ProcessId kNode{{1}, Role::kNode, 1};
  static constexpr std::chrono::milliseconds kInterval{5};

  void Start(std::chrono::milliseconds cpu_time_max) {
    driver_.emplace(loop_, machine_, Driver::Options{.self = kNode, .fatal = [](const Error&) {}});
    driver_->UseRing(ring_);
    driver_->SetSignsOfLife({{kNode, {{1}, Role::kNode, 2}, "alive"}}, {kInterval, cpu_time_max});
    driver_->Start();
    RunReady();
  }
  // Returns how many signs were sent during a turn that does this.
  int SignsDuring(const std::function<void()>& work) {
    const int before = ring_.sent;
    machine_.on_serve = [&](const Request& request) {
      work();
      machine_.Reply(request.tag, "done");
    };
    bool is_answered = false;
    driver_->Submit("request", [&](const Bytes&) { is_answered = true; });
    RunReady();
    EXPECT_TRUE(is_answered);
    return ring_.sent - before;
  }
  void UseCpu(std::chrono::milliseconds time, int signs_wanted = INT_MAX) {
    const auto until = ThreadTime() + time;
    while (ThreadTime() < until && ring_.sent < signs_wanted) continue;
  }

  ScriptedMachine machine_;
  CountingTransport ring_;
  std::optional<Driver> driver_;
};

TEST_F(DriverSignsTest, EachLongTurnSendsThemAndTheNextTurnFollows) {
  Start(std::chrono::seconds(30));
  EXPECT_GE(SignsDuring([&] { UseCpu(std::chrono::seconds(10), 3); }), 3);
  EXPECT_GE(SignsDuring([&] { UseCpu(std::chrono::seconds(10), ring_.sent + 3); }), 3);
}

// The thread runs only as it begins and ends to wait.
TEST_F(DriverSignsTest, ATurnThatWaitsSendsHardlyAny) {
  Start(std::chrono::seconds(30));
  EXPECT_LE(SignsDuring([] { std::this_thread::sleep_for(60 * kInterval); }), 3);
}

TEST_F(DriverSignsTest, ATurnThatDoesNotEndStopsSendingThem) {
  Start(std::chrono::milliseconds(20));
  SignsDuring([&] {
    UseCpu(std::chrono::seconds(1), 1);
    UseCpu(std::chrono::milliseconds(40));
    const int before = ring_.sent;
    UseCpu(std::chrono::milliseconds(100));
    EXPECT_LE(ring_.sent, before + 1);  // One may have been under way.
  });
}

}  // namespace
}  // namespace meridian::io
