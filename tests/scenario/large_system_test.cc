// Regions with more nodes than a preference list names: whom garbage collection waits for, and what
// restarts cost.

#include <nlohmann/json.hpp>

#include "sim/large_system.h"

#include "local/messages/feed_messages.h"
#include "local/messages/view_messages.h"
#include "support/changing_ring.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;

class WideRingTest : public ChangingRing {
 protected:
  WideRingTest() : ChangingRing({9, 1, 1, 3, 4, 2}) {}

  const topology::PreferenceList& ListOf(std::uint16_t region, const Bytes& key) {
    const topology::Ring& ring = s.cluster().ring({region});
    return *ring.ListOf(ring.PartitionOfToken({1}, TokenOf({2}, key)));
  }
  // Finds a key of `last` whose list has the node as a fallback, or lacks it.
  Bytes KeyWhere(ProcessId node, bool is_fallback) {
    for (int i = 0;; ++i) {
      const topology::PreferenceList& list = ListOf(node.region.value, Key(i));
      if (!list.IsPrimary({node.number}) && list.Contains({node.number}) == is_fallback)
        return Key(i);
    }
  }
  ProcessId PrimaryOf(const Bytes& key) { return s.PrimariesOf(1, key, "last").front(); }
  // Its erasure takes both a stable cut and a line.
  void WriteExpiring(const Bytes& key) {
    ASSERT_EQ(s.Ask(PrimaryOf(key), api::Put{{"last", key, {}}, "v", {}, 1000}).status,
              Status::kOk);
  }
  bool IsStored(const Bytes& key) {
    const Bytes row = crdt::StorageKey({{1}, {2}, key, {}});
    return s.cluster().at(PrimaryOf(key)).disk().Get(Column::kData, row)->has_value();
  }
  void RestartAllBut(ProcessId dead) {
    std::vector<ProcessId> all = s.cluster().nodes();
    std::ranges::copy(s.cluster().gateways(), std::back_inserter(all));
    std::erase(all, dead);
    for (const ProcessId process : all) s.Crash(process);
    for (const ProcessId process : all) s.Restart(process);
    s.RunFor(seconds(10));
  }
  // Partitions move, but not to or from most nodes.
  void AddNodeTo(std::uint16_t region) {
    const topology::Topology next = With({1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, 2, region);
    s.Join(Scenario::Node(region, 10), next);
    Change(next);
    ASSERT_TRUE(Settles(region, 2));
    s.RunFor(seconds(30));
  }
};

// Seed 1702989: the log forgets a partition when its erasing begins, which may take long.
TEST_F(WideRingTest, ANodeIsNotClearedWhileItErasesWhatItHandedOn) {
  const ProcessId node = Scenario::Node(1, 2);
  const topology::Ring& ring = s.cluster().ring({1});
  for (int i = 0, held = 0; held < 600; ++i) {
    if (!ListOf(1, Key(i)).IsPrimary({node.number})) continue;
    ASSERT_EQ(s.Ask(node, api::Put{{"last", Key(i), {}}, "v"}).status, Status::kOk);
    ++held;
  }
  topology::Topology next = ring.topology();
  next.epoch = {2};
  next.regions.front().nodes.at(1).weight /= 4;
  Change(next);
  ASSERT_TRUE(Settles(1, 2));
  const auto is_cleared = [&] {
    return s.cluster().ring_node(node).possible_holders().IsCleared({node.number});
  };
  for (int i = 0; i < 3000 && !is_cleared(); ++i) s.RunFor(std::chrono::milliseconds(20));
  ASSERT_TRUE(is_cleared());
  const std::size_t rows = RowsOn(node.number);
  EXPECT_LT(rows, 300U);
  s.RunFor(seconds(30));
  EXPECT_EQ(RowsOn(node.number), rows);
}

// The parameter is the region of the dead node. What is collected is watched in region 1.
class WideRingWithDeadNodeTest : public WideRingTest,
                                 public testing::WithParamInterface<std::uint16_t> {
 protected:
  const ProcessId dead_ = Scenario::Node(GetParam(), 7);
};

TEST_P(WideRingWithDeadNodeTest, ItHoldsUpOnlyThePartitionsThatListIt) {
  s.Crash(dead_);
  for (int i = 0; i < 60; ++i) {
    if (!ListOf(GetParam(), Key(i)).IsPrimary({dead_.number})) WriteExpiring(Key(i));
  }
  s.RunFor(seconds(40));
  std::map<bool, int> keys;
  for (int i = 0; i < 60; ++i) {
    const topology::PreferenceList& list = ListOf(GetParam(), Key(i));
    if (list.IsPrimary({dead_.number})) continue;
    ++keys[list.Contains({dead_.number})];
    EXPECT_EQ(IsStored(Key(i)), list.Contains({dead_.number})) << i;
  }
  EXPECT_EQ(keys.size(), 2U);
  s.Restart(dead_);
  s.RunFor(seconds(40));
  for (int i = 0; i < 60; ++i) EXPECT_FALSE(IsStored(Key(i))) << i;
  EXPECT_EQ(s.Violated(), "");
}

TEST_P(WideRingWithDeadNodeTest, IfItMissedAChangeOfTheListsItHoldsUpAllUntilItHasReturned) {
  s.Crash(dead_);
  topology::Topology next = s.topology();
  next.epoch = {2};
  next.placements.push_back({{3}, "another", {{{GetParam()}, 3}}});
  Change(next);
  ASSERT_TRUE(Settles(GetParam(), 2));
  s.RunFor(seconds(10));
  const Bytes key = KeyWhere(dead_, false);
  WriteExpiring(key);
  s.RunFor(seconds(40));
  EXPECT_TRUE(IsStored(key));
  s.Restart(dead_);
  s.RunFor(seconds(40));
  EXPECT_FALSE(IsStored(key));
}

TEST_P(WideRingWithDeadNodeTest, TheTimeThatItHasHeldUpCollectionOutlastsAChange) {
  s.Crash(dead_);
  const Bytes key = KeyWhere(dead_, true);
  WriteExpiring(key);
  s.RunFor(seconds(100));
  topology::Topology next = s.topology();
  next.epoch = {2};
  Change(next);
  ASSERT_TRUE(Settles(1, 2));
  s.RunFor(seconds(20));
  const ProcessId first = Scenario::Node(1, ListOf(1, key).nodes.front().value);
  const auto status = nlohmann::json::parse(s.Ask(first, api::GetStatus{}).values.at(0));
  EXPECT_GT(status.at("stable_cut").at("held_up_ms").get<int>(), 100'000);
}

TEST_P(WideRingWithDeadNodeTest, OnceClearedItStaysSoThroughRestartsOfAllOthers) {
  AddNodeTo(GetParam());
  s.Crash(dead_);
  RestartAllBut(dead_);
  const Bytes key = KeyWhere(dead_, false);
  WriteExpiring(key);
  ASSERT_TRUE(IsStored(key));
  s.RunFor(seconds(40));
  EXPECT_FALSE(IsStored(key));
}

INSTANTIATE_TEST_SUITE_P(HereAndThere, WideRingWithDeadNodeTest,
                         testing::Values(std::uint16_t{1}, std::uint16_t{2}));

TEST_F(WideRingTest, ARestartedNodeHearsFromAllItsPeersAtOnce) {
  s.RunFor(seconds(20));
  const ProcessId node = Scenario::Node(1, 4);
  std::set<ProcessId> heard;
  s.cluster().network().SetRewrite([&](const Message& message) {
    if (message.to == node && UnpackIf<local::ViewNotice>(message.body)) heard.insert(message.from);
    return message.body;
  });
  s.Crash(node);
  s.Restart(node);
  s.RunFor(seconds(3));
  s.cluster().network().SetRewrite(nullptr);
  EXPECT_EQ(heard.size(), 8U);
}

TEST(LargeSystemTest, ARestartedNodeDoesNotMakeTheGatewaysShareTheirWorkAnew) {
  Scenario s({3, 1, 2, 3, 0});
  s.RunFor(seconds(5));
  int requests = 0;
  s.cluster().network().SetRewrite([&](const Message& message) {
    if (UnpackIf<wan::HeldDotsRequest>(message.body)) ++requests;
    return message.body;
  });
  s.Crash(Scenario::Node(1, 2));
  s.Restart(Scenario::Node(1, 2));
  s.RunFor(seconds(5));
  EXPECT_EQ(requests, 0);
}

TEST(LargeSystemTest, RestartsDoNotAddToReportsOrLogsAndARegionJoinsByFragments) {
  LargeSystemOptions options{.regions = 2, .nodes = 8, .partition_bits = 4, .restarts = 1};
  const LargeSystemFigures young = RunLargeSystem(options);
  options.restarts = 12;
  options.large_messages = {1000, 300};
  const LargeSystemFigures old = RunLargeSystem(options);
  EXPECT_GT(old.seen_vector_bytes, 6 * young.seen_vector_bytes);
  const int report = local::SeenReport::kNumber;
  EXPECT_LT(old.background.at(report), 1.5 * young.background.at(report));
  EXPECT_TRUE(old.background.contains(wan::Fragment::kNumber));
  EXPECT_LT(old.log_rows_late, 2 * young.log_rows_late) << "The restarts' writes were collected.";
  EXPECT_EQ(old.failed_writes, 0U);
  EXPECT_TRUE(old.joined_after_s);
  EXPECT_EQ(old.differences, "");
}

}  // namespace
}  // namespace meridian::sim
