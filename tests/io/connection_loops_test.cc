#include "io/loop/connection_loops.h"

#include <gtest/gtest.h>

#include <future>
#include <numeric>

#include "api/exchange.h"
#include "io/http_fixture.h"
#include "io/loop/event_loop.h"

namespace meridian::io {
namespace {

constexpr int kRelayedRequests = 5000;

TEST(ConnectionLoopsTest, RequestsAreServedAtHomeAndAnsweredOnTheirLoopInOrder) {
  asio::io_context home;
  ConnectionLoops loops(home, 2);
  std::array<std::vector<int>, 2> answers;
  std::atomic<int> left = 2 * kRelayedRequests;
  for (std::size_t i = 0; i < 2; ++i) {
    const ServeExchange serve = loops.ServeFrom(i, [&](const auto& request, const auto& answered) {
      EXPECT_TRUE(home.get_executor().running_in_this_thread());
      answered(std::to_string(request->command_bytes));
    });
    for (int n = 0; n < kRelayedRequests; ++n) {
      Post(loops.at(i), [&, serve, i, n] {
        serve(api::ExchangeOf(api::GetClock{}, static_cast<std::size_t>(n)),
              [&, i](const Bytes& answer) {
                EXPECT_TRUE(loops.at(i).get_executor().running_in_this_thread());
                answers[i].push_back(std::stoi(answer));
                if (--left == 0) home.stop();
              });
      });
    }
  }
  const auto work = asio::make_work_guard(home);
  loops.Start();
  home.run_for(kDeadline);
  loops.Stop();
  std::vector<int> expected(kRelayedRequests);
  std::iota(expected.begin(), expected.end(), 0);
  EXPECT_EQ(answers[0], expected);
  EXPECT_EQ(answers[1], expected);
}

TEST(ConnectionLoopsTest, LargeRequestsAreRefusedWhileTheHomeLoopIsBehind) {
  asio::io_context home;  // It never runs.
  ConnectionLoops loops(home, 1, 25'000);
  const ServeExchange serve = loops.ServeFrom(0, [](const auto&, const auto&) {});
  std::promise<std::vector<api::Status>> refused;
  Post(loops.at(0), [&] {
    std::vector<api::Status> statuses;
    for (const std::size_t size : {10'000U, 10'000U, 10'000U, 100U}) {
      serve(api::ExchangeOf(api::GetClock{}, size),
            [&](const Bytes& answer) { statuses.push_back(api::DecodeAnswer(answer)->status); });
    }
    refused.set_value(statuses);
  });
  loops.Start();
  EXPECT_EQ(refused.get_future().get(), std::vector{api::Status::kOverloaded});
}

}  // namespace
}  // namespace meridian::io
