// Two regions of real processes and what is between them: a cap that holds, fresh rows that pass a
// backlog, gateways that take over from each other.
// How long each takes is checked on the simulator's clock, in tests/scenario/links_test.cc.

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <thread>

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
  // Writes a fresh row, and waits until eu-west has it.
  void Ship(const std::string& key) {
    EXPECT_EQ(cluster_.Put("us-east", key, "fresh").status, 200);
    EXPECT_TRUE(Eventually([&] { return cluster_.Get("eu-west", key).status == 200; }));
  }
  Cluster cluster_{{"us-east", "eu-west"}};
};

TEST_F(CappedRegionsTest, FreshRowsPassABacklogAndTheCapHolds) {
  MakeBacklog(5000);  // 20 MB: 40 s
  ASSERT_TRUE(
      Eventually([&] { return OfGateway("outbound/0/waiting_here/catch_up") > 1'000'000; }));
  const auto begun = Clock::now();
  const std::uint64_t before = OfGateway("links/0/bytes_sent");
  for (std::size_t row = 0; row < 30; ++row) Ship(Key("fresh", row));
  EXPECT_GT(OfGateway("outbound/0/waiting_here/catch_up"), 1'000'000U) << "the backlog came first";
  ASSERT_TRUE(Eventually([&] { return OfGateway("links/0/bytes_sent") > before + 3'000'000; }));
  const auto sent = static_cast<double>(OfGateway("links/0/bytes_sent") - before);
  const std::chrono::duration<double> took = Clock::now() - begun;
  const double allowance = 1.05 * kBytesPerSecond * took.count();  // A slow machine raises it.
  EXPECT_LT(sent, allowance);
  EXPECT_EQ(OfGateway("links/0/cap_mbit"), 4U);
}

// Five values of 1 MB: six seconds, as letters compress a little.
TEST_F(CappedRegionsTest, LargeValuesHoldUpNoSmallOne) {
  Random random(1);
  std::string value(1'000'000, ' ');
  Ship("first");
  for (std::size_t i = 0; i < 5; ++i) {
    for (char& letter : value) letter = static_cast<char>('a' + random.Below(26));
    ASSERT_EQ(cluster_.Put("us-east", Key("large", i), value).status, 200);
  }
  Ship("small");
  EXPECT_EQ(cluster_.Get("eu-west", Key("large", 4)).status, 404) << "the small one came last";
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
    void AwaitMore(std::size_t rows) {
      const std::size_t goal = written_ + rows;
      EXPECT_TRUE(Eventually([&] { return written_ >= goal; }));
    }
    // Returns how many rows were written.
    std::size_t End() {
      ended_ = true;
      thread_.join();
      return written_;
    }

   private:
    void Run(Cluster& cluster) {
      while (!ended_) {
        const std::string key = Key(prefix_, written_);
        if (cluster.Put("us-east", key, "value").status == 200) ++written_;
        std::this_thread::sleep_for(5ms);
      }
    }
    const std::string prefix_;
    std::atomic<bool> ended_{false};
    std::atomic<std::size_t> written_{0};
    std::thread thread_;
  };

  Cluster cluster_{{"us-east", "eu-west"}, 3, 2};
};

TEST_F(TwoGatewaysTest, WhatAKilledOneShouldHaveShippedArrives) {
  for (const std::string killed : {"us-east-gw-1", "eu-west-gw-1"}) {
    ASSERT_TRUE(cluster_.Up());
    Writer writer(cluster_, killed);
    for (const std::string sender : {"us-east-gw-1", "us-east-gw-2"}) {
      const std::uint64_t fed = cluster_.StatusNumber(sender, "rows_fed");
      EXPECT_TRUE(Eventually([&] { return cluster_.StatusNumber(sender, "rows_fed") > fed + 20; }))
          << sender << " has no share";
    }
    EXPECT_EQ(cluster_.Meridian({"dev", "kill", killed}).code, 0);
    writer.AwaitMore(100);
    const std::size_t written = writer.End();
    std::size_t arrived = 0;
    const auto have_all_arrived = [&] {
      while (arrived < written && cluster_.Get("eu-west", Key(killed, arrived)).status == 200)
        ++arrived;
      return arrived == written;
    };
    EXPECT_TRUE(Eventually(have_all_arrived))
        << arrived << " of " << written << " after " << killed << " was killed";
  }
}

}  // namespace
}  // namespace meridian::process_tests
