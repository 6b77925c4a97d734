// Regions that come and go while the others serve.

#include "support/fourth_region.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr int kKeysThere = 40;

class RegionsTest : public FourthRegion {
 protected:
  void RemoveThird(Epoch epoch = {2}) {
    topology::Topology two = s.topology();
    two.epoch = epoch;
    two.regions[2].state = topology::RegionState::kRemoved;
    two.links.clear();
    for (topology::Placement& placement : two.placements) placement.replicas.erase({3});
    const api::ClientAnswer applied = s.Apply(Scenario::Node(1, 1), two);
    ASSERT_EQ(applied.status, Status::kOk) << applied.message;
    s.RunFor(seconds(3));
  }
};

TEST_F(RegionsTest, ARegionJoinsAndHoldsAllThatTheOthersHold) {
  Fill(kKeysThere);
  Join();
  ASSERT_TRUE(BecomesComplete(kComer));
  for (int i = 0; i < kKeysThere; ++i) {
    EXPECT_THAT(s.Get(Scenario::Node(4, 2), Key(i)).values, ElementsAre("v" + std::to_string(i)));
  }
  EXPECT_EQ(s.Put(Scenario::Node(4, 1), "new", "from 4").status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(Scenario::Node(2, 1), "new").values, ElementsAre("from 4"));
  EXPECT_EQ(s.Violated(), "");
}

// Its second shard starts only when the node has a view.
TEST_F(RegionsTest, ItJoinsAlthoughTheFileOfANodeNamesFewerShards) {
  four.regions.back().shards = 2;
  s.cluster().JoinRegion(four, kComer);
  const topology::Node added = MakeTopology({4, 1, 1, 3, 4, 4}).regions.back().nodes.back();
  four.regions.back().nodes.push_back(added);
  topology::Topology of_added = four;
  of_added.regions.back().shards = 1;
  s.Join(NodeProcess(kComer, added.id), of_added);
  ASSERT_EQ(s.Apply(Scenario::Node(1, 1), four).message, "");
  EXPECT_TRUE(BecomesComplete(kComer));
}

TEST_F(RegionsTest, NobodyReadsThereBeforeItIsComplete) {
  Fill(kKeysThere);
  s.cluster().JoinRegion(four, kComer);
  s.Crash(Scenario::Gateway(2));  // what region 2 holds stays unknown
  ASSERT_EQ(s.Apply(Scenario::Node(1, 1), four).status, Status::kOk);
  s.RunFor(seconds(30));
  ASSERT_GT(s.cluster().ring(kComer).view(), 1U);
  const api::ClientAnswer read = s.Get(Scenario::Node(4, 1), Key(1));
  EXPECT_EQ(read.status, Status::kUnavailable);
  EXPECT_THAT(read.message, HasSubstr("bootstrapping"));
  EXPECT_EQ(s.Put(Scenario::Node(4, 1), "early", "kept").status, Status::kOk);
  s.Restart(Scenario::Gateway(2));
  EXPECT_TRUE(BecomesComplete(kComer));
  EXPECT_THAT(s.Get(Scenario::Node(4, 1), Key(1)).values, ElementsAre("v1"));
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(Scenario::Node(1, 1), "early").values, ElementsAre("kept"));
}

TEST_F(RegionsTest, ItGoesOnWhenGatewaysAndNodesCrashMeanwhile) {
  Fill(kKeysThere);
  Join();
  s.RunFor(seconds(1));
  for (const ProcessId process : {Scenario::Gateway(4), Scenario::Gateway(1), Scenario::Node(4, 1),
                                  Scenario::Node(4, 3), Scenario::Node(1, 2)}) {
    s.Crash(process);
    s.RunFor(seconds(1));
    s.Restart(process);
  }
  EXPECT_TRUE(BecomesComplete(kComer));
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(Scenario::Node(4, 1), Key(3)).values, ElementsAre("v3"));
}

TEST_F(RegionsTest, ARemovedRegionIsToldWhenItReturnsAndServesNobody) {
  Fill(kKeysThere);
  ASSERT_EQ(s.RunUntilQuiet(), "");
  for (const std::uint32_t node : {1U, 2U, 3U}) s.Crash(Scenario::Node(3, node));
  s.Crash(Scenario::Gateway(3));
  RemoveThird();
  api::ClientAnswer put = s.Put(Scenario::Node(2, 1), "a", "b", {.level = api::Level::kEachQuorum});
  EXPECT_EQ(put.status, Status::kOk) << "nobody waits for who is gone: " << put.message;

  for (const std::uint32_t node : {1U, 2U, 3U}) s.Restart(Scenario::Node(3, node));
  s.Restart(Scenario::Gateway(3));
  s.RunFor(seconds(20));
  put = s.Put(Scenario::Node(3, 1), "late", "write");
  EXPECT_EQ(put.status, Status::kUnavailable);
  EXPECT_THAT(put.message, HasSubstr("removed from the system at epoch 2"));
  EXPECT_EQ(s.Get(Scenario::Node(3, 2), Key(1)).status, Status::kUnavailable);
  EXPECT_TRUE(s.Stored(Scenario::Node(3, 1), Key(1)).has_value()) << "its rows stay";
}

// Cut off, it acknowledged a write that nobody else has; then it was removed.
TEST_F(RegionsTest, WhatOnlyARemovedRegionHasIsBroughtInWhenAnOperatorSaysSo) {
  Fill(kKeysThere);
  ASSERT_EQ(s.RunUntilQuiet(), "");
  s.CutRegions(1, 3);
  s.CutRegions(2, 3);
  const api::ClientAnswer old = s.Get(Scenario::Node(3, 1), Key(1));
  ASSERT_EQ(s.Put(Scenario::Node(3, 1), Key(1), "older", {.context = old.context}).status,
            Status::kOk);
  ASSERT_EQ(s.Put(Scenario::Node(3, 2), "only", "in 3").status, Status::kOk);
  s.RunFor(seconds(2));
  RemoveThird();
  const api::ClientAnswer seen = s.Get(Scenario::Node(1, 1), Key(1));
  ASSERT_EQ(s.Put(Scenario::Node(1, 1), Key(1), "newer", {.context = seen.context}).status,
            Status::kOk);
  s.Heal();
  s.RunFor(seconds(20));
  EXPECT_EQ(s.Get(Scenario::Node(1, 1), "only").status, Status::kNotFound) << "nobody said so yet";

  EXPECT_EQ(s.Ask(Scenario::Gateway(3), api::RescueRegion{}).status, Status::kOk);
  s.RunFor(seconds(30));
  EXPECT_THAT(s.Get(Scenario::Node(1, 1), "only").values, ElementsAre("in 3"));
  EXPECT_THAT(s.Get(Scenario::Node(2, 1), "only").values, ElementsAre("in 3"));
  EXPECT_THAT(s.Get(Scenario::Node(1, 2), Key(1)).values,
              testing::UnorderedElementsAre("newer", "older"))
      << "they were written at once, so both are shown";
  EXPECT_THAT(s.Status(Scenario::Gateway(3)), HasSubstr(R"("missing":0)"));
  // A repetition adds nothing.
  const auto before = s.Stored(Scenario::Node(1, 1), "only");
  EXPECT_EQ(s.Ask(Scenario::Gateway(3), api::RescueRegion{}).status, Status::kOk);
  s.RunFor(seconds(10));
  EXPECT_EQ(s.Stored(Scenario::Node(1, 1), "only"), before);
}

// It keeps the topology that has the pause, and no later one can name its links.
TEST_F(RegionsTest, ARegionThatWasRemovedDuringAPauseIsRescued) {
  topology::Topology paused = s.topology();
  paused.epoch = {2};
  paused.links = {{{1}, {3}, 0, true}, {{2}, {3}, 0, true}};
  ASSERT_EQ(s.Apply(Scenario::Node(1, 1), paused).status, Status::kOk);
  s.RunFor(seconds(5));
  ASSERT_EQ(s.Put(Scenario::Node(3, 2), "only", "in 3").status, Status::kOk);
  RemoveThird({3});
  s.RunFor(seconds(10));
  EXPECT_EQ(s.Get(Scenario::Node(1, 1), "only").status, Status::kNotFound) << "nobody said so yet";

  EXPECT_EQ(s.Ask(Scenario::Gateway(3), api::RescueRegion{}).status, Status::kOk);
  s.RunFor(seconds(30));
  EXPECT_THAT(s.Get(Scenario::Node(1, 1), "only").values, ElementsAre("in 3"));
  EXPECT_THAT(s.Get(Scenario::Node(2, 1), "only").values, ElementsAre("in 3"));
  EXPECT_THAT(s.Status(Scenario::Gateway(3)), HasSubstr(R"("missing":0)"));
}

// The nodes of region 1 were being changed; that can be taken back, but a region has been told that
// it joins.
TEST_F(RegionsTest, ARegionThatCameWithAChangeStaysWhenThatIsTakenBack) {
  Fill(kKeysThere);
  topology::Topology next = four;
  topology::Node node = next.regions[0].nodes[0];
  node.id = {4};
  node.name = "r1-4";
  next.regions[0].nodes.push_back(node);
  s.cluster().JoinRegion(next, kComer);
  ASSERT_EQ(s.Apply(Scenario::Node(1, 1), next).status, Status::kOk);
  s.RunFor(seconds(2));
  ASSERT_EQ(s.cluster().ring({1}).stage(), topology::Stage::kStaging) << "node 4 never comes";
  const api::ClientAnswer back = s.TakeBack(Scenario::Node(1, 1), 3);
  ASSERT_EQ(back.status, Status::kOk) << back.message;
  EXPECT_TRUE(BecomesComplete(kComer));
  EXPECT_NE(s.cluster().ring({1}).topology().FindRegion(kComer), nullptr);
  EXPECT_EQ(s.RunUntilQuiet(), "");
}

TEST_F(RegionsTest, AnotherRegionTakesTheDecisionsOver) {
  for (const std::uint32_t node : {1U, 2U, 3U}) s.Crash(Scenario::Node(1, node));
  topology::Topology next = s.topology();
  next.decided_by = {2};
  next.epoch = topology::TakeOverEpoch({1}, {2});
  const api::ClientAnswer wrong = s.Apply(Scenario::Node(3, 1), next);
  EXPECT_EQ(wrong.status, Status::kBadRequest) << "it names region 2";
  const api::ClientAnswer taken = s.Apply(Scenario::Node(2, 1), next);
  ASSERT_EQ(taken.status, Status::kOk) << taken.message;
  ++next.epoch.value;
  next.namespaces[0].grow_only = true;
  ASSERT_EQ(s.Apply(Scenario::Node(2, 3), next).status, Status::kOk) << "it decides from now on";
  for (const std::uint32_t node : {1U, 2U, 3U}) s.Restart(Scenario::Node(1, node));
  s.RunFor(seconds(20));
  for (const std::uint16_t region : std::vector<std::uint16_t>{1, 2, 3}) {
    EXPECT_EQ(s.cluster().ring({region}).topology().epoch, next.epoch) << region;
  }
  EXPECT_EQ(s.Apply(Scenario::Node(1, 1), next).status, Status::kBadRequest);
}

TEST_F(RegionsTest, AReturnedRegionSaysWhenItHoldsEverythingAgain) {
  const auto ready = [&](std::uint32_t node) {
    return s.Ask(Scenario::Node(3, node), api::GetRegionReadiness{}).status == Status::kOk;
  };
  s.RunFor(seconds(5));
  EXPECT_TRUE(ready(1));
  s.Crash(Scenario::Gateway(3));
  s.Restart(Scenario::Gateway(3));
  s.RunFor(std::chrono::milliseconds(200));
  EXPECT_TRUE(ready(2)) << "a gateway that is replaced sends nobody away";
  for (const std::uint32_t node : {1U, 2U, 3U}) s.Crash(Scenario::Node(3, node));
  s.Crash(Scenario::Gateway(3));
  s.Put(Scenario::Node(1, 1), "meanwhile", "written");
  for (const std::uint32_t node : {1U, 2U, 3U}) s.Restart(Scenario::Node(3, node));
  s.Pause(Scenario::Gateway(1));
  s.Restart(Scenario::Gateway(3));
  s.RunFor(seconds(10));
  EXPECT_FALSE(ready(1)) << "region 1 has not told what it holds";
  s.Resume(Scenario::Gateway(1));
  s.RunFor(seconds(10));
  EXPECT_TRUE(ready(1));
  EXPECT_THAT(s.Get(Scenario::Node(3, 1), "meanwhile").values, ElementsAre("written"));
}

TEST_F(RegionsTest, ARegionThatLeavesTakesNoWritesAndShipsWhatItHas) {
  Fill(kKeysThere);
  topology::Topology next = s.topology();
  next.epoch = {2};
  next.regions[2].state = topology::RegionState::kLeaving;
  ASSERT_EQ(s.Apply(Scenario::Node(1, 1), next).status, Status::kOk);
  s.RunFor(seconds(5));
  EXPECT_THAT(s.Put(Scenario::Node(3, 1), "x", "y").message, HasSubstr("leaving"));
  EXPECT_THAT(s.Get(Scenario::Node(3, 1), Key(1)).values, ElementsAre("v1"));
  const std::string status = s.Status(Scenario::Gateway(3));
  EXPECT_THAT(status, HasSubstr(R"("missing":0)"));
}

}  // namespace
}  // namespace meridian::sim
