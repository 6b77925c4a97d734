#include "local/membership/view_change.h"

#include <gmock/gmock.h>

#include "support/view_change_ring.h"

namespace meridian::local {
namespace {

using std::chrono::seconds;
using test::ViewChangeRing;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;
using topology::Stage;

class ViewChangeTest : public ::testing::Test {
 protected:
  static topology::Topology WithCarts(std::uint64_t epoch) {
    topology::Topology topology = ViewChangeRing::WithNodes(3, epoch);
    topology.namespaces.push_back({{9}, "carts", {1}});
    return topology;
  }
  // Node 4 comes: its partitions are to be filled.
  void ApplyFourth() {
    ring.Start(4, ViewChangeRing::WithNodes(4, 2));
    ring.Apply(1, ViewChangeRing::WithNodes(4, 2), 2);
    ring.Run();
    ring.Pass(seconds(1));
    ring.Pass(seconds(1));
  }

  ViewChangeRing ring{3};
};

TEST_F(ViewChangeTest, ANewSystemBeginsWithTheFirstView) {
  EXPECT_EQ(ring.ViewOf(1).number, 1U);
  EXPECT_TRUE(ring.members.at(1).ring->IsKnown());
}

TEST_F(ViewChangeTest, AJoinerWaitsUntilItIsTold) {
  ring.Start(4, ViewChangeRing::WithNodes(4, 2));
  ring.Pass(seconds(1));
  EXPECT_FALSE(ring.members.at(4).ring->HasSelf()) << "it knows the ring, and is no member";
  ApplyFourth();
  EXPECT_EQ(ring.ViewOf(4).number, 2U);
  EXPECT_EQ(ring.ViewOf(4).stage, Stage::kStaging);
}

TEST_F(ViewChangeTest, StepsFollowWhenWhatTheyWaitForIsDone) {
  ApplyFourth();
  ring.Pass(seconds(5));
  EXPECT_EQ(ring.ViewOf(1).stage, Stage::kStaging) << "node 4 is not filled";
  ring.Progress(4, true, true);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  for (const std::uint32_t number : {1U, 2U, 3U, 4U}) {
    EXPECT_EQ(ring.ViewOf(number).number, 4U) << number;
    EXPECT_EQ(ring.ViewOf(number).stage, Stage::kStable) << number;
  }
  EXPECT_EQ(ring.members.at(1).view_change->Awaited().size(), 4U) << "they hand on";
  for (const std::uint32_t number : {1U, 2U, 3U, 4U}) ring.Progress(number, true, true);
  EXPECT_TRUE(ring.members.at(1).view_change->Awaited().empty());
}

TEST_F(ViewChangeTest, AChangeWaitsUntilTheVotesOnWhatIsOrderedAreKnown) {
  ApplyFourth();
  ring.Progress(4, true, true);
  for (int i = 0; i < 5 && ring.ViewOf(1).stage == Stage::kStaging; ++i) ring.Pass(seconds(1));
  ASSERT_EQ(ring.ViewOf(1).stage, Stage::kTransitional);
  for (const std::uint32_t number : {1U, 2U, 3U, 4U}) ring.Progress(number, false, false);
  for (auto& [number, member] : ring.members) {
    ring.now.monotonic += seconds(3);
    member.view_change->Tick(ring.now);
    ring.Settle(number);
    ring.Run();
  }
  EXPECT_EQ(ring.ViewOf(1).stage, Stage::kTransitional);
}

TEST_F(ViewChangeTest, ANodeOfWeightZeroHasNoVoteBeforeItIsThere) {
  topology::Topology four = ViewChangeRing::WithNodes(4, 2);
  four.regions[0].nodes[3].weight = 0;
  ring.Apply(1, four, 2);
  ring.Run();
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(1).stage, Stage::kStaging);
  EXPECT_EQ(ring.members.at(1).view_change->Awaited(), std::vector<NodeId>{{4}});
  ring.Start(4, four);
  ring.Pass(seconds(1));
  ring.Progress(4, true, true);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(1).stage, Stage::kStable);
}

TEST_F(ViewChangeTest, WhatWasDecidedOutlivesEverybody) {
  ApplyFourth();
  ring.letters.clear();
  for (const std::uint32_t number : {1U, 2U, 3U}) ring.Start(number, ring.file);
  ring.Start(4, ViewChangeRing::WithNodes(4, 2));
  for (const std::uint32_t number : {1U, 2U, 3U, 4U}) {
    EXPECT_EQ(ring.ViewOf(number).number, 2U) << number;
    EXPECT_EQ(ring.members.at(number).ring->stage(), Stage::kStaging) << number;
  }
  ring.Progress(4, true, true);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(2).stage, Stage::kStable) << "the change went on";
}

TEST_F(ViewChangeTest, ANodeWhoseFileWasEditedSaysSoAndGoesOnWithWhatIsInForce) {
  topology::Topology edited = WithCarts(1);
  edited.partition_bits += 1;
  ring.log.lines.clear();
  ring.Start(1, edited);
  ASSERT_EQ(ring.log.lines.size(), 1U);
  EXPECT_THAT(ring.log.lines[0],
              HasSubstr("32 partitions instead of 16; namespace carts is added"));
  EXPECT_EQ(ring.members.at(1).ring->topology().partitions(), 16U);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.log.lines.size(), 1U) << "once";
}

TEST_F(ViewChangeTest, AFileOfALaterEpochIsHeldAgainstWhatTheOthersSay) {
  ring.members.at(3).up = false;
  ApplyFourth();
  topology::Topology file = ring.ViewOf(1).layout.topology;
  ring.log.lines.clear();
  ring.Start(3, file);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_THAT(ring.log.lines, Not(Contains(HasSubstr("topology file")))) << "it missed it";
  file.epoch = {3};
  file.namespaces.push_back({{9}, "carts", {1}});
  ring.Start(3, file);
  EXPECT_THAT(ring.log.lines, Not(Contains(HasSubstr("topology file")))) << "not yet";
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_THAT(ring.log.lines, Contains(HasSubstr("topology apply FILE --version 3")));
}

TEST_F(ViewChangeTest, AnEmptyDiskWithAnEditedFileIsToldByTheOthers) {
  ring.members.erase(3);
  ring.log.lines.clear();
  ring.Start(3, WithCarts(1));
  ring.Run();
  EXPECT_THAT(ring.log.lines, Contains(HasSubstr("namespace carts is added")));
}

TEST_F(ViewChangeTest, WhoMissedItLearnsFromAnybody) {
  ring.members.at(3).up = false;
  ApplyFourth();
  ring.members.at(3).up = true;
  EXPECT_EQ(ring.ViewOf(3).number, 1U);
  ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(3).number, 2U);
}

TEST_F(ViewChangeTest, AMessageOfAnotherViewIsNotAcceptedAndItsSenderIsTold) {
  ApplyFourth();
  ring.Pass(seconds(1));
  ViewChange& node = *ring.members.at(1).view_change;
  EXPECT_TRUE(node.Accept(ring.now, local::NodeOf(2), 2));
  EXPECT_FALSE(node.Accept(ring.now, local::NodeOf(2), 1));
  EXPECT_EQ(local::SentOf<ViewTold>(ring.members.at(1).turn->Take()).size(), 1U);
  EXPECT_FALSE(node.Accept(ring.now, local::NodeOf(3), 9));
  EXPECT_EQ(local::SentOf<ViewRequest>(ring.members.at(1).turn->Take()).size(), 1U);
  EXPECT_EQ(node.stale_messages(), 2U);
}

TEST_F(ViewChangeTest, ALayoutFromAnotherRegionIsTakenUp) {
  topology::Layout layout;
  layout.topology = ViewChangeRing::WithNodes(3, 5);
  for (const topology::Region& region : layout.topology.regions) {
    layout.tables.emplace(region.id, topology::PartitionTable::Build(layout.topology, region.id));
  }
  ring.members.at(2).view_change->OnLayout(ring.now, {layout});
  ring.Settle(2);
  ring.Run();
  EXPECT_EQ(ring.ViewOf(3).layout.epoch(), Epoch{5});
  EXPECT_EQ(ring.ViewOf(3).number, 2U);
}

}  // namespace
}  // namespace meridian::local
