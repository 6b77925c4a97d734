// A home that has lost its only disks stays closed until it is restored or given up.

#include <gmock/gmock.h>

#include "api/home_backup.h"
#include "base/hash.h"
#include "local/messages/admin_messages.h"
#include "local/messages/upgrade_messages.h"
#include "support/standby_schedule.h"

namespace meridian::sim {
namespace {

using topology::Survives;

class LostHome : public StandbySchedule {
 public:
  using StandbySchedule::StandbySchedule;

  void WriteBothKinds() {
    EXPECT_EQ(Say(In(2), {"INCRBY", "invoice", "1000"}), "1000");
    EXPECT_EQ(s.Put(In(1), "milk", "2 litres").status, api::Status::kOk);
    s.RunFor(std::chrono::seconds(2));
  }
  void Wipe(const std::vector<ProcessId>& nodes) {
    for (const ProcessId node : nodes) s.Crash(node);
    for (const ProcessId node : nodes) s.LoseDisk(node);
    for (const ProcessId node : nodes) s.Restart(node);
  }
  void ExpectClosed(ProcessId node = In(2)) {
    EXPECT_THAT(Say(node, {"INCR", "invoice"}),
                testing::StartsWith("ERR namespace 'jobs' is closed"));
  }
  void GiveUp() {
    const auto ask = [this](const api::HomeBackupStep& step) -> Result<api::HomeBackupResult> {
      const Bytes encoded = Encode(step);
      const auto answer = s.Ask(In(2), api::RestoreHome{{HashOf(encoded), 0, encoded, true}});
      if (answer.status != api::Status::kOk) return Fail(ErrorCode::kIo, answer.message);
      return Decode<api::HomeBackupResult>(answer.values.at(0));
    };
    api::HomeRestore restore(ask, {s.topology().FindNamespace("jobs")->id}, {});
    EXPECT_TRUE(restore.Look() && restore.Begin(1, false) && restore.End());
  }
};

TEST(LostHomesTest, AWipedHomeStaysClosedAcrossRestartsUntilItIsGivenUp) {
  LostHome h(Survives::kUnset);
  h.WriteBothKinds();
  h.Kill(1);
  h.Revive(1, true);
  h.ExpectClosed();
  EXPECT_THAT(h.s.Status(h.Replica(1)), testing::HasSubstr("keeps jobs, bulk closed"));
  h.s.RunFor(std::chrono::seconds(3));
  h.Kill(1);
  h.Revive(1);
  h.ExpectClosed();
  h.GiveUp();
  EXPECT_EQ(h.Say(h.In(2), {"INCR", "invoice"}), "1");
}

TEST(LostHomesTest, ARestartBeforeTheGatewayHasComeChangesNothing) {
  LostHome h(Survives::kUnset);
  h.WriteBothKinds();
  h.s.Crash(Scenario::Gateway(1));
  h.Wipe({h.Replica(1, 0), h.Replica(1, 1), h.Replica(1, 2)});
  h.s.RunFor(std::chrono::seconds(5));
  for (std::uint32_t node = 1; node <= 3; ++node) h.s.Crash(Scenario::Node(1, node));
  h.Revive(1);
  h.ExpectClosed();
}

TEST(LostHomesTest, AGatewayRemembersARegionThatHasWrittenNothingElse) {
  LostHome h(Survives::kUnset);
  EXPECT_EQ(h.Say(h.In(2), {"INCR", "invoice"}), "1");
  h.s.RunFor(std::chrono::seconds(2));
  h.Wipe({h.Replica(1, 0), h.Replica(1, 1), h.Replica(1, 2)});
  h.ExpectClosed();
}

// No process keeps running, so only the disks of the other regions can tell.
void LoseHomeThatWroteNothingElse(LostHome& h) {
  h.AwaitThat([&] { return h.Say(h.In(2), {"SET", "invoice", "1000"}) == "OK"; });
  h.s.RunFor(std::chrono::seconds(3));
  for (std::uint16_t region = 1; region <= 3; ++region) h.Kill(region);
  for (std::uint16_t region = 1; region <= 3; ++region) h.Revive(region, region == 1);
  h.s.RunFor(std::chrono::seconds(10));
}

ClusterOptions NewSystemWithHome() {
  ClusterOptions options;
  options.topology = MakeTopology({.partition_bits = 4});
  AddHome(options.topology, {1});
  options.origin = Origin::kNew;
  return options;
}

TEST(LostHomesTest, OtherRegionsRememberAHomeWhoseRegionHasWrittenNothingElse) {
  LostHome h(NewSystemWithHome());
  LoseHomeThatWroteNothingElse(h);
  h.ExpectClosed();
  h.GiveUp();
  EXPECT_EQ(h.Say(h.In(2), {"INCR", "invoice"}), "1");
}

TEST(LostHomesTest, SoDoRegionsThatShareNoPlacementWithIt) {
  ClusterOptions options = NewSystemWithHome();
  for (topology::Placement& placement : options.topology.placements) {
    if (!placement.IsHome()) placement.replicas.erase({1});
  }
  LostHome h(options);
  LoseHomeThatWroteNothingElse(h);
  h.ExpectClosed();
}

TEST(LostHomesTest, WithoutTheirRecordItWouldBeginEmpty) {
  ClusterOptions options = NewSystemWithHome();
  options.plant = Plant::kOpenLostHomes;
  LostHome h(options);
  LoseHomeThatWroteNothingElse(h);
  EXPECT_EQ(h.Say(h.In(2), {"INCR", "invoice"}), "1");
}

// The records of a home's replicas name a placement, a region and a node.
Bytes WithoutRecordsOfReplicas(const Message& message) {
  const auto is_of_replica = [](const auto& one) { return one.first.find('/') != Bytes::npos; };
  if (auto notice = UnpackIf<local::FormatNotice>(message.body)) {
    std::erase_if(notice->records.held_homes, is_of_replica);
    return local::Pack(*notice);
  }
  auto sent = UnpackIf<local::AdminRecords>(message.body);
  if (!sent) return message.body;
  std::erase_if(sent->records, is_of_replica);
  return local::Pack(*sent);
}

TEST(LostHomesTest, MergedWritesCloseAHomeWhoseOwnRecordsHaveNotLeftItsRegion) {
  LostHome h(NewSystemWithHome());
  for (std::uint16_t region = 1; region <= 3; ++region) h.Kill(region);
  h.s.cluster().network().SetRewrite(WithoutRecordsOfReplicas);
  for (std::uint16_t region = 1; region <= 3; ++region) h.Revive(region, true);
  h.s.RunFor(std::chrono::seconds(10));
  h.WriteBothKinds();
  h.Kill(1);
  h.Revive(1, true);
  h.s.RunFor(std::chrono::seconds(10));
  h.ExpectClosed();
}

// The system begins once more, and then loads until node 1 of region 3 is up too.
void BeginWithoutOneNode(Scenario& s) {
  for (const ProcessId gateway : s.cluster().gateways()) s.Crash(gateway);
  for (const ProcessId node : s.cluster().nodes()) s.Crash(node);
  for (const ProcessId node : s.cluster().nodes()) s.LoseDisk(node);
  for (const ProcessId gateway : s.cluster().gateways()) s.Restart(gateway);
  for (const ProcessId node : s.cluster().nodes()) {
    if (node != Scenario::Node(3, 1)) s.Restart(node);
  }
  s.RunFor(std::chrono::seconds(3));
}

void ExpectOpenOnceAllAreUp(Scenario& s) {
  s.Restart(Scenario::Node(3, 1));
  s.RunFor(std::chrono::seconds(10));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    EXPECT_THAT(s.Status(Scenario::Node(1, node)),
                testing::Not(testing::AnyOf(testing::HasSubstr("why_loading"),
                                            testing::HasSubstr("closed until"))));
  }
}

TEST(LostHomesTest, ADiskThatIsLostBeforeItsRegionHasEverLoadedClosesNothing) {
  Scenario s(NewSystemWithHome());
  BeginWithoutOneNode(s);
  for (const bool loses_disk : {false, true}) {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      ASSERT_THAT(s.Status(Scenario::Node(1, node)), testing::HasSubstr("why_loading"));
      s.Crash(Scenario::Node(1, node));
      if (loses_disk) s.LoseDisk(Scenario::Node(1, node));
      s.Restart(Scenario::Node(1, node));
      s.RunFor(std::chrono::seconds(3));
    }
  }
  ExpectOpenOnceAllAreUp(s);
}

// Merged writes do not wait for the third region, which shares none. The system's format does.
TEST(LostHomesTest, NorDoesOneThatHasTakenMergedWritesMeanwhile) {
  ClusterOptions options = NewSystemWithHome();
  for (topology::Placement& placement : options.topology.placements) placement.replicas.erase({3});
  Scenario s(options);
  BeginWithoutOneNode(s);
  const ProcessId node = Scenario::Node(1, 1);
  ASSERT_EQ(s.Put(node, "milk", "2 litres").message, "");
  s.RunFor(std::chrono::seconds(3));
  ASSERT_THAT(s.Status(node), testing::HasSubstr("why_loading"));
  s.Crash(node);
  s.LoseDisk(node);
  s.Restart(node);
  s.RunFor(std::chrono::seconds(3));
  ExpectOpenOnceAllAreUp(s);
}

TEST(LostHomesTest, ANodeThatIsReplacedLaterKeepsItClosed) {
  LostHome h(Survives::kUnset);
  h.WriteBothKinds();
  h.Kill(1);
  h.Revive(1, true);
  h.ExpectClosed();
  for (std::size_t place = 0; place < 3; ++place) {
    h.s.RunFor(std::chrono::seconds(5));
    h.Wipe({h.Replica(1, place)});
  }
  h.s.RunFor(std::chrono::seconds(5));
  h.ExpectClosed();
}

TEST(LostHomesTest, OneLostDiskOfThreeDoesNotCloseEvenAnUnusedHome) {
  LostHome h(Survives::kUnset);
  EXPECT_EQ(h.s.Put(h.Replica(1), "milk", "2 litres").status, api::Status::kOk);
  h.s.RunFor(std::chrono::seconds(2));
  h.Wipe({h.Replica(1)});
  h.s.RunFor(std::chrono::seconds(5));
  EXPECT_EQ(h.Say(h.In(2), {"INCR", "invoice"}), "1");
}

TEST(LostHomesTest, TheOnlyReplicaInASystemOfOneRegionIsRememberedByItsPeers) {
  ClusterOptions options;
  options.topology = MakeTopology({.partition_bits = 4, .regions = 1, .n = 1});
  AddHome(options.topology, {1});
  LostHome h(options);
  h.s.RunFor(std::chrono::seconds(2));
  EXPECT_EQ(h.Say(h.In(1), {"INCR", "invoice"}), "1");
  h.s.RunFor(std::chrono::seconds(2));
  h.s.Crash(Scenario::Gateway(1));
  h.Wipe({h.Replica(1)});
  h.s.RunFor(std::chrono::seconds(5));
  h.ExpectClosed(h.In(1));
}

TEST(LostHomesTest, AStandbyBringsItBackAndNoUnusedDatabaseIsClosed) {
  LostHome h(Survives::kRegion);
  h.WriteBothKinds();
  h.Kill(1);
  h.Revive(1, true);
  h.AwaitWhole();
  if (h.Home() != 1) h.Order(h.Home(), api::HomeOrder::kMove, "r1");
  h.AwaitThat([&] { return h.Home() == 1; });
  EXPECT_EQ(h.Say(h.In(2), {"INCR", "invoice"}), "1001");
  h.s.RunFor(std::chrono::seconds(3));
  EXPECT_THAT(h.s.Status(h.Replica(1)), testing::Not(testing::HasSubstr("closed until")));
}

TEST(LostHomesTest, ItIsClosedOnceAllOfItsRegionsHaveLostIt) {
  LostHome h(Survives::kRegion, 2);
  h.WriteBothKinds();
  for (std::uint16_t region = 1; region <= 2; ++region) h.Kill(region);
  for (std::uint16_t region = 1; region <= 2; ++region) h.Revive(region, true);
  h.AwaitWhole();
  h.ExpectClosed();
}

}  // namespace
}  // namespace meridian::sim
