// Disks of formats 2 to 4 are opened as format 5 once no region runs theirs. A later one needs an
// operator, except in a new system.

#include <gmock/gmock.h>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::Each;
using testing::HasSubstr;

class UpgradeTest : public testing::Test {
 protected:
  explicit UpgradeTest(Origin origin = Origin::kFormat2)
      : s_({3, 1, 2, 3, 4}, 5, Plant::kNothing, origin) {}

  std::vector<ProcessId> Processes(std::uint16_t region) {
    return {Scenario::Node(region, 1), Scenario::Node(region, 2), Scenario::Node(region, 3),
            Scenario::Gateway(region, 1), Scenario::Gateway(region, 2)};
  }
  void Stop(std::initializer_list<std::uint16_t> regions) {
    for (const std::uint16_t region : regions) {
      for (const ProcessId process : Processes(region)) {
        s_.Crash(process);
        s_.cluster().Install(process, false);
      }
    }
  }
  void Start(std::initializer_list<std::uint16_t> regions, ProcessId without = {}) {
    for (const std::uint16_t region : regions) {
      for (const ProcessId process : Processes(region)) {
        if (process != without) s_.Restart(process);
      }
    }
  }
  void Replace(ProcessId process, bool loses_disk = false) {
    s_.Crash(process);
    s_.cluster().Install(process, false);
    if (loses_disk) s_.LoseDisk(process);
    s_.Restart(process);
  }
  // Requires that the node is down.
  void StoreMeta(ProcessId node, const Bytes& key, const Bytes& value) {
    SimStorage& disk = s_.cluster().at(node).disk();
    OrStop(disk.Apply({{1}, {{Column::kMeta, key, value}}}));
    disk.Sync({1});
    disk.Crash();
  }
  const local::FormatGossip& Gossip(ProcessId process) { return s_.cluster().formats(process); }
  BatchId LastWriteOf(ProcessId node) { return s_.cluster().at(node).disk().applied(); }
  // The formats that are in force at the nodes of these regions.
  std::vector<Format> Formats(std::initializer_list<std::uint16_t> regions = {1, 2, 3}) {
    std::vector<Format> formats;
    for (const std::uint16_t region : regions) {
      for (std::uint32_t node = 1; node <= 3; ++node) {
        formats.push_back(s_.cluster().ring_node(Scenario::Node(region, node)).ring().format());
      }
    }
    return formats;
  }

  static constexpr ProcessId kFirst{{1}, Role::kNode, 1};
  Scenario s_;
};

class OldDisksTest : public UpgradeTest, public testing::WithParamInterface<Format> {
 protected:
  OldDisksTest()
      : UpgradeTest(std::array{Origin::kFormat2, Origin::kFormat3, Origin::kFormat4}.at(
            std::size_t{GetParam()} - kOldestFormat)) {}
};

INSTANTIATE_TEST_SUITE_P(, OldDisksTest, testing::Values(2, 3, 4),
                         [](const auto& one) { return "Format" + std::to_string(one.param); });

TEST_P(OldDisksTest, AStoppedSystemOpensAsFormat5AndKeepsItsEpoch) {
  Stop({1, 2, 3});
  Start({1, 2, 3});
  s_.RunFor(seconds(5));
  EXPECT_THAT(Formats(), Each(kOldestRunningFormat));
  EXPECT_EQ(s_.cluster().ring({3}).topology().epoch, Epoch{1});
  EXPECT_EQ(s_.Put(kFirst, "milk", "2 litres").status, Status::kOk);
  EXPECT_EQ(s_.Ask(kFirst, api::FinalizeUpgrade{}).status, Status::kOk);
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  EXPECT_EQ(s_.Violated(), "");
}

TEST_P(OldDisksTest, AWipedRegionDoesNotEndTheChanceToRollBack) {
  Stop({1, 2, 3});
  for (const std::uint32_t node : {1U, 2U, 3U}) s_.LoseDisk(Scenario::Node(1, node));
  Start({1, 2, 3});
  s_.RunFor(seconds(20));
  EXPECT_THAT(Formats(), Each(kOldestRunningFormat));
}

TEST_P(OldDisksTest, ADeadNodeHoldsNobodyUpAndFollowsLater) {
  Stop({1, 2, 3});
  // A disk that has run has a mark. Without one, its node would wait to be filled.
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    StoreMeta(Scenario::Node(1, node), "mark", EncodeVersioned(1, std::uint64_t{1}));
  }
  Start({1, 2, 3}, kFirst);
  s_.RunFor(seconds(12));
  EXPECT_THAT(Formats({2, 3}), Each(kOldestRunningFormat));
  EXPECT_EQ(s_.Put(Scenario::Node(1, 2), "milk", "2 litres").status, Status::kOk);
  s_.Restart(kFirst);
  s_.RunFor(seconds(5));
  EXPECT_THAT(Formats(), Each(kOldestRunningFormat));
}

TEST_P(OldDisksTest, ANodeBesideTheirReleaseWritesNothingSaysWhatToDoAndGivesUp) {
  Replace(kFirst);
  s_.RunFor(seconds(3));
  EXPECT_THAT(s_.Put(kFirst, "milk", "2 litres").message,
              testing::AllOf(HasSubstr("release 0.5 first"), HasSubstr("stop all processes")));
  EXPECT_EQ(s_.Ask(kFirst, api::AdmitClients{}).status, Status::kUnavailable);
  EXPECT_THAT(s_.Ask(kFirst, api::FinalizeUpgrade{}, 12'000).message, HasSubstr("not upgraded"));
  s_.RunFor(seconds(8));
  EXPECT_TRUE(Gossip(kFirst).HasGivenUp());
  EXPECT_EQ(LastWriteOf(kFirst), BatchId{});
}

TEST_P(OldDisksTest, AnEmptyDiskBesideTheirReleaseGivesUpToo) {
  Replace(kFirst, true);
  s_.RunFor(seconds(12));
  EXPECT_TRUE(Gossip(kFirst).HasGivenUp());
}

TEST_P(OldDisksTest, ARegionWaitsUntilTheOthersHaveStopped) {
  Stop({1});
  Start({1});
  // The simulator's old gateways send nothing by themselves. This one is an unfinalized 0.5.
  const ProcessId gateway = Scenario::Gateway(1, 1);
  const Bytes word = Pack(local::FormatNotice{GetParam(), false});
  for (int second = 0; second < 20; ++second) {
    s_.cluster().at(gateway).Deliver(
        {Scenario::Gateway(2, 1), gateway, word, 1, kOldestPeerProtocol});
    s_.RunFor(seconds(1));
  }
  EXPECT_TRUE(Gossip(gateway).HasGivenUp());
  EXPECT_THAT(s_.Get(kFirst, "milk").message, HasSubstr("stop all processes"));
  EXPECT_EQ(LastWriteOf(kFirst), BatchId{});
  Stop({2, 3});
  Start({2, 3});
  s_.RunFor(seconds(10));
  EXPECT_THAT(Formats(), Each(kOldestRunningFormat));
}

TEST_P(OldDisksTest, ASilentRegionIsNamedAndAwaitedUntilAnOperatorForcesIt) {
  Stop({1, 2, 3});
  Start({1, 2});
  s_.RunFor(seconds(30));
  EXPECT_THAT(s_.Ask(kFirst, api::GetReadiness{}).message, HasSubstr("not reached: r3-"));
  EXPECT_THAT(Formats({1, 2}), Each(GetParam()));
  EXPECT_EQ(s_.Ask(kFirst, api::AdmitClients{}).status, Status::kOk);
  s_.RunFor(seconds(5));
  EXPECT_THAT(Formats({1, 2}), Each(kOldestRunningFormat));
}

TEST_F(UpgradeTest, AnOpenVoteOfASlotIsWritten) {
  const topology::Namespace& space = *s_.topology().FindNamespace("default");
  const crdt::RowKey key{space.placement, space.id, "milk", {}};
  const Actor proposer = Actor::Of({1}, {9}, 1);
  const crdt::Row row = crdt::Updated({}, {{proposer, 1}, {1 << 16}, "2 litres", {}, {}});
  const local::OrderSlot slot = local::OrderSlot::Of(key);
  const local::SlotVote vote{slot.slot, {1, proposer}, {1, proposer}, true, {{key, row, {}}}};
  Bytes name = "slot";
  AppendBigEndian(name, slot.placement.value);
  AppendBigEndian(name, slot.slot);
  Stop({1, 2, 3});
  for (const std::uint32_t node : {2U, 3U}) {
    StoreMeta(Scenario::Node(1, node), name, EncodeVersioned(1, vote));
  }
  Start({1, 2, 3});
  s_.RunFor(seconds(15));
  EXPECT_EQ(s_.Get(Scenario::Node(3, 1), "milk").values, std::vector<Bytes>{"2 litres"});
}

TEST_P(OldDisksTest, TheFormatOutlastsAChangeOfTheTopology) {
  Stop({1, 2, 3});
  Start({1, 2, 3});
  s_.RunFor(seconds(5));
  topology::Topology next = s_.topology();
  next.epoch = {2};
  next.regions.front().nodes.front().weight = 50;
  ASSERT_EQ(s_.Apply(kFirst, next).status, Status::kOk);
  s_.RunFor(seconds(20));
  EXPECT_THAT(Formats(), Each(kOldestRunningFormat));
}

class NewSystemTest : public UpgradeTest {
 protected:
  NewSystemTest() : UpgradeTest(Origin::kNew) {}
};

TEST_F(NewSystemTest, ItTakesTheNewestFormatByItself) {
  s_.RunFor(seconds(2));
  EXPECT_THAT(Formats(), Each(kNewestFormat));
  EXPECT_THAT(s_.Status(kFirst), HasSubstr(R"("in_force":6)"));
}

TEST_F(NewSystemTest, ItServesWithoutItsLastGatewayAndTakesTheNewestFormatWithIt) {
  const ProcessId late = Scenario::Gateway(2, 2);
  Stop({1, 2, 3});
  for (const ProcessId node : s_.cluster().nodes()) s_.LoseDisk(node);
  Start({1, 2, 3}, late);
  s_.RunFor(seconds(10));
  EXPECT_THAT(Formats(), Each(kOldestRunningFormat));
  s_.Restart(late);
  s_.RunFor(seconds(10));
  EXPECT_THAT(Formats(), Each(kNewestFormat));
}

TEST_F(NewSystemTest, BesideRelease05ItTakesFormat5AndRisesNoFurtherUnasked) {
  const ProcessId old = Scenario::Node(2, 3);
  Stop({1, 2, 3});
  for (const ProcessId node : s_.cluster().nodes()) s_.LoseDisk(node);
  s_.cluster().Install(old, true);
  Start({1, 2, 3});
  s_.RunFor(seconds(5));
  EXPECT_THAT(Formats(), Each(5));
  Replace(old);
  s_.RunFor(seconds(20));
  EXPECT_THAT(Formats(), Each(5));
}

TEST_F(NewSystemTest, HeldToProtocol5ItTakesFormat5) {
  Stop({1, 2, 3});
  for (const ProcessId gateway : s_.cluster().gateways()) s_.cluster().Install(gateway, true);
  for (const ProcessId node : s_.cluster().nodes()) {
    s_.LoseDisk(node);
    s_.cluster().Install(node, true);
  }
  Start({1, 2, 3});
  s_.RunFor(seconds(5));
  EXPECT_THAT(Formats(), Each(5));
}

class UnfinalizedTest : public UpgradeTest {
 protected:
  UnfinalizedTest() : UpgradeTest(Origin::kFormat5) {
    s_.UpgradeAll();
    s_.RunFor(seconds(10));
  }
};

TEST_F(UnfinalizedTest, FinalizingNamesAProcessThatWentBackToItsEarlierRelease) {
  const ProcessId old = Scenario::Node(3, 2);
  s_.Crash(old);
  s_.cluster().Install(old, true);
  s_.Restart(old);
  s_.RunFor(seconds(5));
  EXPECT_EQ(s_.Ask(kFirst, api::FinalizeUpgrade{}, 12'000).message, "not upgraded: r3-2");
  Replace(old);
  s_.RunFor(seconds(20));
  EXPECT_THAT(Formats(), Each(5));
  EXPECT_EQ(s_.Ask(kFirst, api::FinalizeUpgrade{}, 12'000).status, Status::kOk);
  s_.RunFor(seconds(5));
  EXPECT_THAT(Formats(), Each(kNewestFormat));
}

TEST_F(UnfinalizedTest, ARegionThatStopsRightAfterTheSurveyFollowsLater) {
  ASSERT_EQ(s_.Ask(kFirst, api::FinalizeUpgrade{}, 12'000).status, Status::kOk);
  ASSERT_THAT(Formats({3}), Each(5));
  Stop({3});
  s_.RunFor(seconds(30));
  Start({3});
  s_.RunFor(seconds(10));
  EXPECT_THAT(Formats(), Each(kNewestFormat));
}

TEST_F(UnfinalizedTest, OnlyGatewaysPollForTheNextFormatAndOnlyUntilItComes) {
  const auto notices_by_role = [this] {
    std::map<Role, int> notices;
    s_.cluster().network().Watch([&](const Message& message) {
      if (!UnpackIf<local::FormatNotice>(message.body)) return;
      ++notices[message.to.role == Role::kNode ? Role::kNode : message.from.role];
    });
    s_.RunFor(seconds(10));
    s_.cluster().network().Watch({});
    return notices;
  };
  // Each of six gateways asks the four of the other regions once a second.
  EXPECT_THAT(notices_by_role(),
              testing::ElementsAre(testing::Pair(Role::kGateway, testing::Le(6 * 4 * 11))));
  ASSERT_EQ(s_.Ask(kFirst, api::FinalizeUpgrade{}, 12'000).status, Status::kOk);
  s_.RunFor(seconds(5));
  EXPECT_THAT(notices_by_role(), testing::IsEmpty());
}

TEST(LargeUnfinalizedTest, FinalizingReachesNodesThatHaveNotBeenHeardLately) {
  Scenario s({40, 1, 1, 3, 4, 1}, 5, Plant::kNothing, Origin::kFormat5);
  s.UpgradeAll();
  s.RunFor(seconds(15));
  EXPECT_EQ(s.Ask(Scenario::Node(1, 1), api::FinalizeUpgrade{}, 12'000).message, "");
}

}  // namespace
}  // namespace meridian::sim
