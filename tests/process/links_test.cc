// Two regions of real processes and what is between them: a cap that holds, fresh rows that pass a
// backlog, gateways that take over from each other. The run of some minutes is benchmarks/links.

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <thread>
#include <vector>

#include "base/random.h"
#include "process/cluster.h"

namespace meridian::process_tests {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

std::string Key(const std::string& prefix, std::size_t number) {
  return prefix + std::to_string(number);
}

// us-east may send 4 Mbit/s.
class CappedRegionsTest : public ::testing::Test {
 protected:
  static constexpr double kBytesPerSecond = 500'000;

  void SetUp() override {
    setenv("MERIDIAN_LINK_MBIT", "4", 1);
    ASSERT_TRUE(cluster_.Up());
    unsetenv("MERIDIAN_LINK_MBIT");
  }
  // So many rows of 4000 random bytes are written while nothing gets through.
  void MakeBacklog(std::size_t rows) {
    ASSERT_EQ(cluster_.Meridian({"dev", "cut", "us-east", "eu-west"}).code, 0);
    const auto filled = cluster_.Bench(
        {"-o", "get", "--keys", std::to_string(rows), "--value-bytes", "4000", "--seconds", "1"});
    ASSERT_EQ(filled.code, 0) << filled.output;
    ASSERT_EQ(cluster_.Meridian({"dev", "heal", "us-east", "eu-west"}).code, 0);
  }
  std::uint64_t OfGateway(const std::string& field) {
    return cluster_.StatusNumber("us-east-gw-1", field);
  }
  // How long a fresh row takes to eu-west.
  std::chrono::duration<double> Lag(const std::string& key) {
    const auto begun = Clock::now();
    EXPECT_EQ(cluster_.Put("us-east", key, "fresh").status, 200);
    EXPECT_TRUE(Eventually([&] { return cluster_.Get("eu-west", key).status == 200; }));
    return Clock::now() - begun;
  }
  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(CappedRegionsTest, FreshRowsPassABacklogAndTheCapHolds) {
  MakeBacklog(5000);  // 20 MB: 40 s
  ASSERT_TRUE(
      Eventually([&] { return OfGateway("outbound/0/waiting_here/catch_up") > 1'000'000; }));
  const auto begun = Clock::now();
  const std::uint64_t before = OfGateway("links/0/bytes_sent");
  std::vector<std::chrono::duration<double>> lags;
  while (Clock::now() - begun < 15s) lags.push_back(Lag(Key("fresh", lags.size())));
  const auto sent = static_cast<double>(OfGateway("links/0/bytes_sent") - before);
  const std::chrono::duration<double> took = Clock::now() - begun;
  EXPECT_GT(OfGateway("outbound/0/waiting_here/catch_up"), 1'000'000U) << "the backlog was gone";
  std::ranges::sort(lags);
  EXPECT_LT(lags[lags.size() * 99 / 100], 2s) << "of " << lags.size();
  EXPECT_LT(sent, 1.05 * kBytesPerSecond * took.count());
  EXPECT_GT(sent, 0.8 * kBytesPerSecond * took.count()) << "unless this machine stood still";
  EXPECT_EQ(OfGateway("links/0/cap_mbit"), 4U);
}

// Five values of 1 MB: six seconds, as letters compress a little.
TEST_F(CappedRegionsTest, LargeValuesHoldUpNoSmallOne) {
  Random random(1);
  std::string value(1'000'000, ' ');
  Lag("first");
  for (std::size_t i = 0; i < 5; ++i) {
    for (char& letter : value) letter = static_cast<char>('a' + random.Below(26));
    ASSERT_EQ(cluster_.Put("us-east", Key("large", i), value).status, 200);
  }
  EXPECT_LT(Lag("small"), 1s);
  EXPECT_EQ(cluster_.Get("eu-west", Key("large", 4)).status, 404) << "this shows nothing";
  EXPECT_TRUE(Eventually([&] { return cluster_.Get("eu-west", Key("large", 4)).status == 200; }));
}

class TwoGatewaysTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up()); }

  // Writes one row after the other until told to end.
  class Writer {
   public:
    Writer(Cluster& cluster, std::string prefix)
        : prefix_(std::move(prefix)), thread_([this, &cluster] { Run(cluster); }) {}
    // When each row was written.
    std::vector<Clock::time_point> End() {
      ended_ = true;
      thread_.join();
      return written_;
    }

   private:
    void Run(Cluster& cluster) {
      while (!ended_) {
        const auto now = Clock::now();
        const std::string key = Key(prefix_, written_.size());
        if (cluster.Put("us-east", key, "value").status == 200) written_.push_back(now);
        std::this_thread::sleep_for(5ms);
      }
    }
    const std::string prefix_;
    std::atomic<bool> ended_{false};
    std::vector<Clock::time_point> written_;
    std::thread thread_;
  };

  // Three seconds, and what a mutation takes anyway.
  static constexpr auto kTakeOver = 3s + 500ms;
  Cluster cluster_{{"us-east", "eu-west"}, 3, 2};
};

TEST_F(TwoGatewaysTest, WhatAKilledOneShouldHaveShippedIsThereWithinThreeSeconds) {
  for (const std::string killed : {"us-east-gw-1", "eu-west-gw-1"}) {
    ASSERT_TRUE(cluster_.Up());
    std::this_thread::sleep_for(3s);  // until both have their shares
    Writer writer(cluster_, killed);
    std::this_thread::sleep_for(2s);
    ASSERT_EQ(cluster_.Meridian({"dev", "kill", killed}).code, 0);
    std::this_thread::sleep_for(2s);
    const auto written = writer.End();
    std::this_thread::sleep_until(written.back() + kTakeOver);
    std::size_t missing = 0;
    for (std::size_t row = 0; row < written.size(); ++row) {
      missing += cluster_.Get("eu-west", Key(killed, row)).status == 200 ? 0U : 1U;
    }
    EXPECT_EQ(missing, 0U) << "of " << written.size() << " after " << killed << " was killed";
  }
}

}  // namespace
}  // namespace meridian::process_tests
