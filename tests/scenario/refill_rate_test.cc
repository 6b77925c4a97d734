// A wiped region is refilled by pages, from a store that has been overwritten and collected. Many
// partitions are under way at once, so that the round trip does not limit the rate.

#include <gtest/gtest.h>

#include <cstdlib>

#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class WipedRegion {
 public:
  static constexpr std::size_t kValueBytes = 8000;
  static constexpr std::size_t kLinkBytesPerSecond = 5'000'000;

  WipedRegion(std::uint32_t nodes, std::size_t rows, Duration one_way)
      : s({nodes, 1, 1, nodes, 5, 2, nodes}), bytes_(rows * kValueBytes * nodes) {
    for (std::size_t row = 0; row < rows; ++row) Write(row, 'a');
    for (std::size_t row = 0; row < 200; ++row) Write(row, 'b');
    EXPECT_EQ(s.RunUntilQuiet(), "");
    s.RunFor(seconds(20));
    const Duration near = std::chrono::microseconds(200);
    s.cluster().network().SetQuality({near, near}, {one_way, one_way});
    s.cluster().network().SetRate(kLinkBytesPerSecond);
    for (std::uint32_t node = 1; node <= nodes; ++node) {
      s.Crash(Scenario::Node(2, node));
      s.LoseDisk(Scenario::Node(2, node));
      s.Restart(Scenario::Node(2, node));
    }
    s.cluster().network().Watch([this](const Message& message) {
      if (message.from.region.value == 1 && message.to.region.value == 2)
        sent += message.body.size();
      if (message.from == Scenario::Gateway(2) && UnpackIf<local::FilledElsewhere>(message.body)) {
        arrived += message.body.size();
      }
    });
  }

  static Bytes KeyOf(std::size_t row) { return "row" + std::to_string(row); }
  void Write(std::size_t row, char filler) {
    EXPECT_EQ(s.Put(Scenario::Node(1, 1), KeyOf(row), Bytes(kValueBytes, filler), {"last"}).status,
              api::Status::kOk);
  }
  // Returns when so many percent of the values of all copies have arrived in pages.
  Instant Await(std::size_t percent) {
    const Instant deadline = s.now() + seconds(120);
    while (arrived < bytes_ * percent / 100 && s.now() < deadline) s.RunFor(milliseconds(5));
    EXPECT_GE(arrived, bytes_ * percent / 100);
    return s.now();
  }

  Scenario s;
  std::size_t sent = 0;
  std::size_t arrived = 0;

 private:
  const std::size_t bytes_;
};

class RefillRateTest : public testing::TestWithParam<int> {};

TEST_P(RefillRateTest, PagesKeepTheLinkBusyAndCrossItOnce) {
  static constexpr std::size_t kRows = 5000;
  WipedRegion region(1, kRows, milliseconds(GetParam()));
  const Instant began = region.Await(10);
  const std::size_t before = region.arrived;
  const auto took_ms = static_cast<std::size_t>(Milliseconds(region.Await(90) - began));
  EXPECT_GE((region.arrived - before) * 1000 / took_ms, WipedRegion::kLinkBytesPerSecond * 9 / 10);
  EXPECT_EQ(region.s.RunUntilQuiet(), "");
  EXPECT_LE(region.sent, kRows * WipedRegion::kValueBytes * 115 / 100);
}

INSTANTIATE_TEST_SUITE_P(OneWayMs, RefillRateTest, testing::Values(5, 40, 150),
                         testing::PrintToStringParamName());

TEST(RefillBesideWritesTest, AFreshRowPassesThePages) {
  WipedRegion region(1, 3000, milliseconds(40));
  region.Await(30);
  ASSERT_EQ(region.s.Put(Scenario::Node(1, 1), "fresh", "v").status, api::Status::kOk);
  region.s.RunFor(milliseconds(250));
  EXPECT_TRUE(region.s.Stored(Scenario::Node(2, 1), "fresh"));
}

// The other seeds have so little data that no window opens. MERIDIAN_SIM_SEEDS / 10 are run.
TEST(RefillSwarmTest, KillsDeletesAndASlowLinkLoseNothing) {
  const char* const wanted = std::getenv("MERIDIAN_SIM_SEEDS");
  const std::uint64_t seeds =
      1 + (wanted == nullptr ? 30 : std::strtoull(wanted, nullptr, 10) / 10);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    WipedRegion region(3, 1200, milliseconds(random.Between(40, 150)));
    Scenario& s = region.s;
    region.Await(random.Between(5, 25));
    for (int fault = 0; fault < 3; ++fault) {
      s.cluster().network().SetRate(WipedRegion::kLinkBytesPerSecond / random.Between(1, 20));
      for (int i = 0; i < 10; ++i) {
        region.Write(random.Below(1200), 'c');
        s.Delete(Scenario::Node(1, 2), WipedRegion::KeyOf(random.Below(1200)), {"last"});
      }
      const ProcessId victim =
          random.Pick(random.OneIn(3) ? s.cluster().gateways() : s.cluster().nodes());
      s.Crash(victim);
      s.RunFor(milliseconds(random.Below(random.OneIn(3) ? 40'000 : 2000)));
      s.Restart(victim);
      s.RunFor(seconds(2));
    }
    s.cluster().network().SetRate(WipedRegion::kLinkBytesPerSecond);
    EXPECT_EQ(s.RunUntilQuiet(), "");
    EXPECT_EQ(s.Violated(), "");
    EXPECT_EQ(s.UnlikeTwin(), "");
  }
}

}  // namespace
}  // namespace meridian::sim
