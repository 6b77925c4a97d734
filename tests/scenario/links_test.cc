// Links between regions under load: fresh rows keep their pace before a backlog, large ones travel
// in pieces, and gateways of a region take over from each other.

#include <gtest/gtest.h>

#include <algorithm>

#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;

class LinksScenarioTest : public ::testing::Test {
 protected:
  explicit LinksScenarioTest(std::uint32_t gateways = 1) : s({3, 1, gateways, 3, 0}) {}

  void Put(const Bytes& key, std::size_t bytes = 100) {
    ASSERT_EQ(s.Put(Scenario::Node(1, 1), key, Bytes(bytes, 'v')).status, Status::kOk) << key;
  }
  bool IsThere(const Bytes& key) { return s.Get(Scenario::Node(2, 1), key).status == Status::kOk; }
  // How long until region 2 has it.
  Duration Await(const Bytes& key, Duration patience = seconds(60)) {
    const Instant begun = s.now();
    while (!IsThere(key) && s.now() < begun + patience) s.RunFor(milliseconds(10));
    return s.now() - begun;
  }
  // While the regions are cut off from each other.
  void MakeBacklog(int rows, std::size_t bytes) {
    s.CutRegions(1, 2);
    s.CutRegions(1, 3);
    for (int i = 0; i < rows; ++i) Put("backlog" + std::to_string(i), bytes);
    s.RunFor(seconds(5));
    s.Heal();
  }

  Scenario s;
};

// 8 MB behind 4 Mbit/s: 16 s.
TEST_F(LinksScenarioTest, FreshRowsAreSoonThereThoughABacklogFillsTheLink) {
  s.cluster().network().SetRate(500'000);
  MakeBacklog(400, 20'000);
  s.RunFor(seconds(2));  // until the gateways hear each other
  std::vector<Duration> lags;
  for (int i = 0; i < 50; ++i) {
    const Bytes key = "fresh" + std::to_string(i);
    Put(key);
    lags.push_back(Await(key));
    s.RunFor(milliseconds(100));
  }
  EXPECT_FALSE(IsThere("backlog399")) << "there was no backlog: this shows nothing";
  EXPECT_LT(*std::ranges::max_element(lags), seconds(1));
  EXPECT_EQ(s.RunUntilQuiet(), "");
}

TEST_F(LinksScenarioTest, ALargeRowHoldsUpNoSmallOneAndArrivesThoughTheLinkBreaks) {
  s.cluster().network().SetRate(125'000);
  Put("large", 1 << 20);  // 8 s
  s.RunFor(seconds(2));
  Put("small");
  EXPECT_LT(Await("small"), seconds(1));
  s.CutRegions(1, 2);
  s.RunFor(seconds(1));
  s.Heal();
  EXPECT_FALSE(IsThere("large"));
  EXPECT_LT(Await("large"), seconds(20));
}

class TwoGatewaysScenarioTest : public LinksScenarioTest {
 protected:
  TwoGatewaysScenarioTest() : LinksScenarioTest(2) {}

  // Writes a row every 10 ms for so long.
  void Load(Duration duration) {
    for (const Instant end = s.now() + duration; s.now() < end; s.RunFor(milliseconds(8))) {
      Put("row" + std::to_string(written_++));
    }
  }
  int written_ = 0;
};

TEST_F(TwoGatewaysScenarioTest, WhatAKilledGatewayShippedIsThereWithinThreeSeconds) {
  for (const std::uint32_t killed : {1U, 2U}) {
    Load(seconds(3));
    s.Crash(Scenario::Gateway(1, killed));
    Load(milliseconds(3300));
    const int then = written_;
    for (int i = 0; i < then; ++i) {
      ASSERT_LT(Await("row" + std::to_string(i)), milliseconds(200)) << i << " of " << then;
    }
    s.Restart(Scenario::Gateway(1, killed));
    s.RunFor(seconds(3));
  }
}

TEST_F(TwoGatewaysScenarioTest, WhatWasSentToAKilledGatewayIsThereWithinThreeSeconds) {
  for (const std::uint32_t killed : {1U, 2U}) {
    Load(seconds(3));
    s.Crash(Scenario::Gateway(2, killed));
    Load(milliseconds(500));
    const int then = written_;
    Load(milliseconds(3000));
    for (int i = 0; i < then; ++i) {
      ASSERT_LT(Await("row" + std::to_string(i)), milliseconds(200)) << i << " of " << then;
    }
    s.Restart(Scenario::Gateway(2, killed));
    s.RunFor(seconds(3));
  }
}

}  // namespace
}  // namespace meridian::sim
