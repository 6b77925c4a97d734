// What a region's gateway says of its lag can be believed: age, mutations and bytes are of the same
// mutations, and "0" means that all is there.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Region 1 is the origin, region 2 the target.
class LagScenarioTest : public ::testing::Test {
 protected:
  // What the target says; fails if the figures contradict each other.
  nlohmann::json LagThere() {
    const auto status = nlohmann::json::parse(s.Status(Scenario::Gateway(2)), nullptr, false);
    if (!status.is_object()) return {{"unknown", true}};
    const std::string origin = s.topology().regions.at(0).name;
    for (const nlohmann::json& lag : status["lag"]) {
      if (lag["origin"] != origin) continue;
      if (lag["unknown"] == true) return lag;
      EXPECT_EQ(lag["mutations"] == 0, lag["seconds"] == 0.0) << lag;
      EXPECT_EQ(lag["mutations"] == 0, lag["bytes"] == 0) << lag;
      return lag;
    }
    return {{"unknown", true}};
  }
  // The longest lag that a region reports.
  double OldestAt(std::uint16_t region) {
    double oldest = 0;
    const auto status = nlohmann::json::parse(s.Status(Scenario::Gateway(region)));
    for (const nlohmann::json& lag : status["lag"]) {
      if (lag["mutations"] != 0) oldest = std::max(oldest, lag["seconds"].get<double>());
    }
    return oldest;
  }
  static bool SaysThatAllIsThere(const nlohmann::json& lag) {
    return lag["unknown"] == false && lag["mutations"] == 0;
  }
  void Put(const Bytes& key) {
    ASSERT_EQ(s.Put(Scenario::Node(1, 1), key, "value").status, Status::kOk);
  }
  bool IsThere(const Bytes& key) { return s.Get(Scenario::Node(2, 1), key).status == Status::kOk; }

  Scenario s;
};

TEST_F(LagScenarioTest, IsShortUnderALightLoadAndZeroAfterIt) {
  Put("first");
  ASSERT_EQ(s.RunUntilQuiet(), "");
  for (int i = 0; i < 300; ++i) {
    Put("key" + std::to_string(i));
    s.RunFor(milliseconds(37));
    const nlohmann::json lag = LagThere();
    ASSERT_EQ(lag["unknown"], false) << lag;
    EXPECT_LT(lag["seconds"], 0.5) << lag;
  }
  s.RunFor(seconds(3));
  EXPECT_TRUE(SaysThatAllIsThere(LagThere())) << LagThere();
}

TEST_F(LagScenarioTest, KeepsGrowingWhileTheDisksThereRefuseTheRows) {
  Put("first");
  ASSERT_EQ(s.RunUntilQuiet(), "");
  for (std::uint32_t i = 1; i <= 3; ++i) s.SetRoom(Scenario::Node(2, i), DiskRoom::kScarce);
  Put("refused");
  s.RunFor(seconds(3));
  for (int waited = 3; waited < 40; ++waited) {
    ASSERT_GT(LagThere()["seconds"].get<double>(), waited - 2.5);
    s.RunFor(seconds(1));
  }
}

TEST_F(LagScenarioTest, IsNeverZeroWhileARegionThatReturnedLacksAnything) {
  Put("first");
  ASSERT_EQ(s.RunUntilQuiet(), "");
  s.CutRegions(1, 2);
  s.CutRegions(1, 3);
  for (int i = 0; i < 200; ++i) Put("key" + std::to_string(i));
  // The origin's gateway knows nothing any more, and the target's neither.
  for (std::uint16_t region = 1; region <= 2; ++region) {
    s.Crash(Scenario::Gateway(region));
    s.Restart(Scenario::Gateway(region));
  }
  s.RunFor(seconds(10));
  EXPECT_EQ(LagThere()["unknown"], true);
  s.Heal();
  int looks = 0;
  while (!SaysThatAllIsThere(LagThere()) && ++looks < 1000) s.RunFor(milliseconds(20));
  EXPECT_LT(looks, 1000);
  for (int i = 0; i < 200; ++i) EXPECT_TRUE(IsThere("key" + std::to_string(i))) << i;
}

// Both sides write siblings until the joined row is larger than any message between regions.
TEST_F(LagScenarioTest, ARowLargerThanAMessageIsShippedAllTheSame) {
  s.CutRegions(1, 2);
  s.CutRegions(2, 3);
  for (int i = 0; i < 5; ++i) {
    for (std::uint16_t region = 1; region <= 2; ++region) {
      const Bytes value(1 << 20, static_cast<char>('a' + 2 * i + region));
      ASSERT_EQ(s.Put(Scenario::Node(region, 1), "cart", value).status, Status::kOk);
    }
  }
  s.Heal();
  s.RunFor(seconds(30));
  for (std::uint16_t region = 1; region <= 3; ++region) {
    const auto cart = s.Get(Scenario::Node(region, 1), "cart", {.timeout_ms = 30'000});
    EXPECT_EQ(cart.values.size(), 10U) << region;
    EXPECT_EQ(OldestAt(region), 0) << region;
  }
}

}  // namespace
}  // namespace meridian::sim
