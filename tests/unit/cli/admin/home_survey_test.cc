#include "cli/admin/home_survey.h"

#include <gmock/gmock.h>

#include "sim/world/sim_topology.h"

namespace meridian::cli {
namespace {

using api::CopyCondition;

// There is one condition for each region that reports. Later regions have longer logs.
std::string AdviceFor(const std::vector<CopyCondition>& copies) {
  topology::Topology topology = sim::MakeTopology({});
  sim::AddHome(topology, {1});
  HomeSurvey survey{&topology, &topology.placements.back()};
  const auto votes = [&](std::uint16_t id) {
    return id > copies.size() || copies[id - 1U] == CopyCondition::kComplete;
  };
  for (std::uint16_t id = 1; id <= 3; ++id) {
    if (id > copies.size()) {
      survey.silences[{id}] = "no answer";
      continue;
    }
    api::HomeReport& report = survey.reports[{id}];
    report.region = {id};
    report.condition = copies[id - 1U];
    report.is_voter = votes(id);
    report.last.index = id;
    report.voters = {{1}, {2}, {3}};
    for (std::uint16_t other = 1; other <= 3; ++other) {
      if (other == id) continue;
      report.peers.push_back({{other}, other <= copies.size()});
      report.peers.back().is_voter = votes(other);
    }
  }
  return survey.Advice();
}

TEST(HomeSurveyTest, EveryOutageNamesTheCommandThatHelps) {
  using enum CopyCondition;
  using testing::HasSubstr;
  EXPECT_THAT(AdviceFor({}), HasSubstr("`meridian status`"));
  EXPECT_THAT(AdviceFor({kComplete, kComplete}), HasSubstr("promote queues r2`"));
  EXPECT_THAT(AdviceFor({kComplete}),
              HasSubstr("stay away, `meridian home promote queues r1 --force`"));
  EXPECT_THAT(AdviceFor({kDoubtful, kComplete, kDoubtful}), HasSubstr("queues r2 --force`"));
  EXPECT_THAT(AdviceFor({kDoubtful, kDoubtful, kDoubtful}), HasSubstr("queues r3 --force`"));
  EXPECT_THAT(AdviceFor({kBlank, kBlank}), HasSubstr("queues r1 --force`"));
  EXPECT_THAT(AdviceFor({kCopying}), HasSubstr("restore BACKUP --home queues`"));
}

TEST(HomeSurveyTest, AStandbyWithoutDiskSpaceMakesTheOthersIndispensable) {
  topology::Topology topology = sim::MakeTopology({});
  sim::AddHome(topology, {1});
  sim::AddStandbys(topology, 3, topology::Survives::kRegion);
  HomeSurvey survey{&topology, &topology.placements.back()};
  survey.reports[{1}] = {.region = {1},
                         .condition = CopyCondition::kComplete,
                         .is_home = true,
                         .voters = {{1}, {2}, {3}},
                         .peers = {{{2}, true, {}, true}, {{3}, true, {}, true}}};
  EXPECT_EQ(survey.CostOfLosing({3}), "nothing");
  survey.out_of_space = {{2}};
  EXPECT_EQ(survey.CostOfLosing({2}), "nothing");
  EXPECT_EQ(survey.CostOfLosing({3}), "new values, until r2 has disk space");
  EXPECT_THAT(survey.CostOfLosing({1}), testing::HasSubstr("until r2 has disk space"));
}

TEST(HomeSurveyTest, ADrainPrefersAStandbyWithSoundDisks) {
  topology::Topology topology = sim::MakeTopology({});
  sim::AddHome(topology, {1});
  sim::AddStandbys(topology, 3, topology::Survives::kRegion);
  HomeSurvey survey{&topology, &topology.placements.back()};
  survey.reports[{1}] = {
      .region = {1}, .is_home = true, .peers = {{{2}, true, {}, true}, {{3}, true, {}, true}}};
  EXPECT_EQ(survey.Successor(), RegionId{2});
  survey.unfit = {{2}};
  EXPECT_EQ(survey.Successor(), RegionId{3});
}

}  // namespace
}  // namespace meridian::cli
