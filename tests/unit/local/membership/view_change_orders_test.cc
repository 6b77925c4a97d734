#include <gtest/gtest.h>

#include "support/view_change_ring.h"

namespace meridian::local {
namespace {

using std::chrono::seconds;
using test::ViewChangeRing;
using topology::Stage;

class ViewChangeOrdersTest : public ::testing::Test {
 protected:
  static topology::Topology WithNamespace(const std::string& name, std::uint64_t epoch) {
    topology::Topology topology = ViewChangeRing::WithNodes(3, epoch);
    topology.namespaces.push_back(
        {{9}, name, {1}, topology::Policy::kLww, topology::Durability::kSync});
    return topology;
  }
  api::Status Applied(std::uint32_t at, const topology::Topology& next, std::uint64_t epoch) {
    ring.Apply(at, next, epoch);
    return AnswerOf(at);
  }
  api::Status TakenBack(std::uint32_t at, std::uint64_t epoch) {
    ring.TakeBack(at, epoch);
    return AnswerOf(at);
  }
  api::Status AnswerOf(std::uint32_t at) {
    ring.Run();
    for (int i = 0; i < 5 && !ring.answers.contains(at); ++i) ring.Pass(seconds(1));
    return ring.answers.at(at).status;
  }

  ViewChangeRing ring{3};
};

TEST_F(ViewChangeOrdersTest, ANewFileBecomesTheNextEpoch) {
  EXPECT_EQ(Applied(2, WithNamespace("more", 2), 2), api::Status::kOk);
  for (const std::uint32_t number : {1U, 2U, 3U}) {
    EXPECT_NE(ring.members.at(number).ring->topology().FindNamespace("more"), nullptr) << number;
    EXPECT_EQ(ring.ViewOf(number).stage, Stage::kStable) << number;
  }
}

TEST_F(ViewChangeOrdersTest, AnOrderThatMeetsAStepOfTheRingIsOnlyPutOff) {
  ring.Pass(seconds(1));
  ring.members.at(2).view_change->ProposeFormat(ring.now, kOldestRunningFormat, true);
  EXPECT_EQ(Applied(2, WithNamespace("more", 2), 2), api::Status::kUnavailable);
  EXPECT_EQ(Applied(2, WithNamespace("more", 2), 2), api::Status::kOk);
}

TEST_F(ViewChangeOrdersTest, OfTwoOperatorsOneWinsAndTheOtherIsTold) {
  ring.Apply(1, WithNamespace("ours", 2), 2);
  ring.Apply(3, WithNamespace("theirs", 2), 2);
  ring.Run();
  for (int i = 0; i < 10; ++i) ring.Pass(seconds(1));
  ASSERT_TRUE(ring.answers.contains(1) && ring.answers.contains(3));
  const bool first_won = ring.answers.at(1).status == api::Status::kOk;
  EXPECT_EQ(ring.answers.at(first_won ? 3 : 1).status, api::Status::kConflict);
  EXPECT_EQ(ring.answers.at(first_won ? 1 : 3).status, api::Status::kOk);
  for (const std::uint32_t number : {1U, 2U, 3U}) {
    EXPECT_EQ(ring.ViewOf(number).number, 2U);
    EXPECT_NE(ring.members.at(number).ring->topology().FindNamespace(first_won ? "ours" : "theirs"),
              nullptr);
  }
}

TEST_F(ViewChangeOrdersTest, TheVersionMustBeTheNextOne) {
  EXPECT_EQ(Applied(1, WithNamespace("more", 2), 3), api::Status::kConflict);
  EXPECT_EQ(Applied(1, WithNamespace("more", 2), 1), api::Status::kConflict);
}

TEST_F(ViewChangeOrdersTest, WhatIsWrongIsRefused) {
  topology::Topology fewer = ViewChangeRing::WithNodes(3, 2);
  fewer.partition_bits = 5;
  EXPECT_EQ(Applied(1, fewer, 2), api::Status::kBadRequest);
  topology::Topology same_epoch = ViewChangeRing::WithNodes(3, 1);
  EXPECT_EQ(Applied(1, same_epoch, 2), api::Status::kBadRequest);
}

TEST_F(ViewChangeOrdersTest, APlacementThatIsAnotherIsRefused) {
  topology::Topology next = ViewChangeRing::WithNodes(3, 2);
  next.placements.back().id = {9};  // with as many copies in the same regions
  std::erase_if(next.namespaces, [&](const topology::Namespace& space) {
    return next.FindPlacement(space.placement) == nullptr;
  });
  EXPECT_EQ(Applied(1, next, 2), api::Status::kBadRequest);
}

TEST_F(ViewChangeOrdersTest, AChangeIsTakenBackWhileItFills) {
  ring.Start(4, ViewChangeRing::WithNodes(4, 2));
  ASSERT_EQ(Applied(1, ViewChangeRing::WithNodes(4, 2), 2), api::Status::kOk);
  EXPECT_EQ(TakenBack(2, 3), api::Status::kOk);
  EXPECT_EQ(ring.ViewOf(1).layout.epoch(), Epoch{3});
  EXPECT_EQ(ring.ViewOf(1).stage, Stage::kStable);
  EXPECT_EQ(ring.ViewOf(1).layout.tables, topology::FirstView(ring.file, "").layout.tables);
  EXPECT_EQ(TakenBack(2, 4), api::Status::kConflict) << "nothing is under way";
}

// Node 4 never came; 5 is to come instead.
TEST_F(ViewChangeOrdersTest, AChangeThatFillsIsGivenUpForTheNextFile) {
  ASSERT_EQ(Applied(1, ViewChangeRing::WithNodes(4, 2), 2), api::Status::kOk);
  topology::Topology next = ViewChangeRing::WithNodes(5, 3);
  for (topology::Region& region : next.regions) region.nodes.erase(region.nodes.begin() + 3);
  ring.Start(5, next);
  ASSERT_EQ(Applied(2, next, 3), api::Status::kOk);
  ring.Pass(seconds(1));  // everybody has spoken in the view
  EXPECT_EQ(ring.ViewOf(1).stage, Stage::kStaging);
  EXPECT_EQ(ring.ViewOf(1).former->epoch(), Epoch{1});
  EXPECT_EQ(ring.ViewOf(5).number, 3U);
  EXPECT_EQ(ring.members.at(1).view_change->Awaited(), std::vector<NodeId>{{5}});
  EXPECT_TRUE(ring.members.at(1).view_change->HasSpoken({5}));
  ring.Progress(5, true, true);
  for (const std::uint32_t number : {1U, 2U, 3U}) ring.Progress(number, true, true);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(2).stage, Stage::kStable);
  EXPECT_EQ(ring.ViewOf(2).layout.epoch(), Epoch{3});
}

TEST_F(ViewChangeOrdersTest, ANodeThatIsGivenUpIsToldWhenItIsUp) {
  ring.Start(4, ViewChangeRing::WithNodes(4, 2));
  ASSERT_EQ(Applied(1, ViewChangeRing::WithNodes(4, 2), 2), api::Status::kOk);
  ASSERT_EQ(ring.ViewOf(4).number, 2U);
  topology::Topology next = ViewChangeRing::WithNodes(5, 3);
  for (topology::Region& region : next.regions) region.nodes.erase(region.nodes.begin() + 3);
  ASSERT_EQ(Applied(2, next, 3), api::Status::kOk);
  EXPECT_EQ(ring.ViewOf(4).number, 3U);
  EXPECT_FALSE(ring.members.at(4).ring->HasSelf());
}

// What node 1 has to hand on may be for a dead one, which this next change takes out.
TEST_F(ViewChangeOrdersTest, AMemberThatStillHandsOnHoldsNoFurtherChangeUpButOneThatLeavesDoes) {
  ASSERT_EQ(Applied(1, WithNamespace("more", 2), 2), api::Status::kOk);
  for (const std::uint32_t number : {1U, 2U, 3U}) ring.Progress(number, true, number != 1);
  ASSERT_EQ(Applied(2, WithNamespace("other", 3), 3), api::Status::kOk);

  ring.Start(4, ViewChangeRing::WithNodes(4, 4));
  ASSERT_EQ(Applied(2, ViewChangeRing::WithNodes(4, 4), 4), api::Status::kOk);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  for (std::uint32_t number = 1; number <= 4; ++number) ring.Progress(number, true, true);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  ASSERT_EQ(ring.ViewOf(2).stage, Stage::kStable);
  for (std::uint32_t number = 1; number <= 4; ++number) ring.Progress(number, true, true);
  ASSERT_EQ(Applied(2, ViewChangeRing::WithNodes(3, 5), 5), api::Status::kOk);
  for (int i = 0; i < 5; ++i) ring.Pass(seconds(1));
  for (std::uint32_t number = 1; number <= 4; ++number) ring.Progress(number, true, false);
  for (int i = 0; i < 9; ++i) ring.Pass(seconds(1));
  for (std::uint32_t number = 1; number <= 4; ++number) ring.Progress(number, true, number != 4);
  ASSERT_EQ(ring.ViewOf(2).stage, Stage::kStable);
  EXPECT_EQ(Applied(2, WithNamespace("more", 6), 6), api::Status::kConflict)
      << "node 4 would be no peer any more";

  // Nor a change that another region has decided.
  const topology::Topology fifth = WithNamespace("more", 6);
  topology::Layout layout = ring.ViewOf(2).layout;
  layout.topology = fifth;
  ring.members.at(2).view_change->OnLayout(ring.now, {layout});
  ring.Settle(2);
  for (int i = 0; i < 3; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(2).layout.epoch(), Epoch{5});
  ring.Progress(4, true, true);
  ring.members.at(2).view_change->OnLayout(ring.now, {layout});
  ring.Settle(2);
  for (int i = 0; i < 3; ++i) ring.Pass(seconds(1));
  EXPECT_EQ(ring.ViewOf(2).layout.epoch(), Epoch{6});
}

// Its hardware may have failed, which is why it left.
TEST_F(ViewChangeOrdersTest, ANodeThatLeftAndDiedBeforeItHadHandedOnHoldsNothingUpForLong) {
  ring.Start(4, ViewChangeRing::WithNodes(4, 2));
  ASSERT_EQ(Applied(2, ViewChangeRing::WithNodes(4, 2), 2), api::Status::kOk);
  const auto go_on = [&](int turns) {
    for (int i = 0; i < turns; ++i) ring.Pass(seconds(1));
  };
  go_on(5);
  for (std::uint32_t number = 1; number <= 4; ++number) ring.Progress(number, true, true);
  go_on(5);
  for (std::uint32_t number = 1; number <= 4; ++number) ring.Progress(number, true, true);
  ASSERT_EQ(Applied(2, ViewChangeRing::WithNodes(3, 3), 3), api::Status::kOk);
  go_on(5);
  for (std::uint32_t number = 1; number <= 3; ++number) ring.Progress(number, true, true);
  go_on(5);
  ASSERT_EQ(ring.ViewOf(2).stage, Stage::kStable);
  for (std::uint32_t number = 1; number <= 3; ++number) ring.Progress(number, true, true);
  ring.Progress(4, true, false);
  ring.members.at(4).up = false;
  EXPECT_EQ(Applied(2, WithNamespace("more", 4), 4), api::Status::kConflict)
      << "it may be about to speak again";
  EXPECT_TRUE(ring.members.at(2).view_change->HasSpoken({4}));
  go_on(25);
  for (std::uint32_t number = 1; number <= 3; ++number) {
    ring.members.at(number).view_change->Heard(ring.now, local::NodeOf(4));
  }
  go_on(25);
  EXPECT_TRUE(ring.members.at(2).view_change->HasSpoken({4})) << "it says other things";
  go_on(10);
  EXPECT_FALSE(ring.members.at(2).view_change->HasSpoken({4}));
  EXPECT_TRUE(ring.members.at(2).view_change->Awaited().empty());
  EXPECT_EQ(Applied(2, WithNamespace("more", 4), 4), api::Status::kOk);
}

TEST_F(ViewChangeOrdersTest, WithoutMostNodesAnOperatorHearsThatItIsOpen) {
  ring.members.at(2).up = ring.members.at(3).up = false;
  ring.Apply(1, WithNamespace("more", 2), 2);
  for (int i = 0; i < 12; ++i) ring.Pass(seconds(1));
  ASSERT_TRUE(ring.answers.contains(1));
  EXPECT_EQ(ring.answers.at(1).status, api::Status::kTimeout);
  EXPECT_TRUE(ring.answers.at(1).maybe);
}

}  // namespace
}  // namespace meridian::local
