#include "io/tcp/name_lookup.h"

#include <gmock/gmock.h>

#include <atomic>
#include <future>

namespace meridian::io {
namespace {

// No name server is asked. A name that begins with "slow" is answered once the test allows it.
class NameLookupTest : public testing::Test {
 protected:
  NameLookup Ask(asio::io_context& loop, const Endpoint& name) {
    const auto note = [this, host = name.host](const NameLookup::Answer& answer) {
      answers_.push_back(answer.error ? "no " + host
                                      : ToString({host, answer.addresses.at(0).port()}));
    };
    NameLookup lookup;
    lookup.Start(loop.get_executor(), name, note,
                 [allowed = allowed_, calls = calls_](const std::string& host) {
                   ++*calls;
                   if (host.starts_with("slow")) allowed.wait();
                   if (host == "unknown")
                     return NameLookup::Answer{asio::error::host_not_found, {}};
                   return NameLookup::Answer{{}, {{asio::ip::address_v4::loopback(), 0}}};
                 });
    return lookup;
  }

  std::promise<void> allow_;
  std::shared_future<void> allowed_ = allow_.get_future().share();
  std::shared_ptr<std::atomic<int>> calls_ = std::make_shared<std::atomic<int>>(0);
  std::vector<std::string> answers_;
  asio::io_context loop_;
};

TEST_F(NameLookupTest, ASlowNameDelaysOnlyItselfAndIsLookedUpOnce) {
  Ask(loop_, {"slow-a", 1});
  Ask(loop_, {"slow-a", 2});
  Ask(loop_, {"quick", 3});
  Ask(loop_, {"unknown", 4});
  while (answers_.size() < 2) loop_.run_one();
  EXPECT_THAT(std::exchange(answers_, {}), testing::UnorderedElementsAre("quick:3", "no unknown"));
  allow_.set_value();
  loop_.run();
  EXPECT_THAT(answers_, testing::UnorderedElementsAre("slow-a:1", "slow-a:2"));
  EXPECT_EQ(*calls_, 3);
}

TEST_F(NameLookupTest, NoLoopWaitsForALookupThatWasGivenUp) {
  Ask(loop_, {"slow-b", 1}).Cancel();
  loop_.run();
  {
    asio::io_context short_lived;
    Ask(short_lived, {"slow-b", 2});
  }
  loop_.restart();
  Ask(loop_, {"slow-b", 3});
  allow_.set_value();
  loop_.run();
  EXPECT_THAT(answers_, testing::ElementsAre("slow-b:3"));
}

TEST_F(NameLookupTest, AnswersAreNotKept) {
  for (int i = 0; i < 200; ++i) {
    Ask(loop_, {"quick", 1});
    loop_.restart();
    loop_.run();
  }
  EXPECT_EQ(*calls_, 200);
}

}  // namespace
}  // namespace meridian::io
