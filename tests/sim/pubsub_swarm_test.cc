// Runs in which clients write and publish (sim/pubsub_run.h), and the bugs that they must find.

#include <gmock/gmock.h>

#include <iostream>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

RunReport RunWithMessages(std::uint64_t seed, Plant plant = Plant::kNothing) {
  RunOptions options;
  options.pubsub = true;
  options.plant = plant;
  return RunSeed(seed, options);
}

bool IsFoundByMessages(Plant plant, const std::string& words, std::uint64_t first_seed = 1) {
  for (std::uint64_t seed = first_seed; seed <= 100; ++seed) {
    std::cout << "seed " << seed << '\n';
    for (const std::string& violation : RunWithMessages(seed, plant).violations) {
      if (violation.find(words) != std::string::npos) return true;
    }
  }
  return false;
}

TEST(PubSubSwarmTest, NoMessageOvertakesItsWritesAndAllSubscribersAreCounted) {
  std::size_t confirmed = 0;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    const RunReport report = RunWithMessages(seed);
    EXPECT_THAT(report.violations, testing::IsEmpty())
        << "meridian-sim --pubsub --trace --seed " << seed;
    confirmed += report.figures.acknowledged;
  }
  EXPECT_GT(confirmed, 1000U);
}

TEST(PlantedBugsInPubSubTest, AMessageThatDoesNotWaitIsFound) {
  EXPECT_TRUE(IsFoundByMessages(Plant::kForgetDependencies, "overtaken: "));
}

TEST(PlantedBugsInPubSubTest, WritesThatAreForgottenWithALostMessageAreFound) {
  EXPECT_TRUE(IsFoundByMessages(Plant::kForgetEarlier, "overtaken: "));
}

TEST(PlantedBugsInPubSubTest, AStandbyThatAnswersTooEarlyIsFound) {
  EXPECT_TRUE(IsFoundByMessages(Plant::kForgetPositions, " of the home"));
}

TEST(PlantedBugsInPubSubTest, SubscribersThatAreStillCountedAreFound) {
  EXPECT_TRUE(IsFoundByMessages(Plant::kKeepOldCounts, "miscounted: "));
}

}  // namespace
}  // namespace meridian::sim
