// The largest values and transactions, over links of 100 Mbit/s.

#include "support/standby_schedule.h"
#include "support/used_store.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t kBytesOf100Mbit = 12'500'000;

ClusterOptions OptionsForLargeValues(const TopologyShape& shape) {
  ClusterOptions options = UsedStore::OptionsOf(shape);
  options.topology.limits.value_bytes = kLargestValueBytes;
  options.memory_bytes = UINT64_MAX;
  return options;
}

TEST(LargeValuesTest, TheLargestTransactionCostsNoHomeItsLeaseAndCrossesEachLinkOnce) {
  ClusterOptions options =
      OptionsForLargeValues({.nodes = 1, .pair_n = 1, .partition_bits = 4, .n = 1});
  AddHome(options.topology, {1});
  AddStandbys(options.topology, 3, topology::Survives::kNode);
  StandbySchedule h(options);
  h.AwaitWhole();
  const ProcessId node = Scenario::Node(1, 1);
  const Duration near = std::chrono::microseconds(200);
  h.s.cluster().network().SetQuality({near, near}, {milliseconds(80), milliseconds(80)});
  h.s.cluster().network().SetRate(kBytesOf100Mbit);
  std::size_t sent = 0;
  h.s.cluster().network().Watch([&](const Message& message) {
    if (message.from.region.value == 1 && message.to.region.value == 2) sent += message.body.size();
  });
  h.CountFrom(node);
  const HomeClients::Sent largest =
      h.Begin(node, {{"EVAL",
                      "local all = {} for i = 1, 35 do redis.call('set', i, ARGV[1]) "
                      "all[math.min(i, 25)] = ARGV[1] end return all",
                      "0", Bytes(1 << 20, 'v')}});
  h.s.RunFor(seconds(12));
  h.counts = false;
  EXPECT_GT(largest.replies->at(0).size(), 25U << 20);
  EXPECT_LT(h.longest_wait, milliseconds(200));
  EXPECT_EQ(sent >> 20, 60U);
  EXPECT_GT(h.StateOf(2).last.at.index, h.counted - 100);
}

// Each value needs 5 s on the link. The client's node is the sequencer, or forwards to it.
TEST(LargeValuesTest, ACommandWaitsForEarlierLargeWritesButNotForLaterOnes) {
  ClusterOptions options = OptionsForLargeValues({.partition_bits = 4});
  AddHome(options.topology, {1});
  AddStandbys(options.topology, 2, topology::Survives::kRegion);
  StandbySchedule h(options);
  h.AwaitWhole();
  h.s.cluster().network().SetRate(3'400'000);
  const RedisWords large{"SET", "large", Bytes(kLargestValueBytes, 'v')};
  HomeClients::Sent writer = h.Begin(h.Replica(1), {large});
  h.s.RunFor(milliseconds(200));
  std::vector<HomeClients::Sent> small;
  for (const ProcessId node : {h.Replica(1), h.Replica(1, 2)}) {
    small.push_back(h.Begin(node, {{"GET", "absent"}}));
    small.push_back(h.Begin(node, {{"INCR", "n"}}));
  }
  h.s.RunFor(milliseconds(200));
  HomeClients::Sent rival = h.Begin(h.Replica(1), {large});
  for (int i = 0; i < 90; ++i) {
    h.s.RunFor(milliseconds(100));
    for (HomeClients::Sent* const one : {&writer, &rival}) {
      if (!one->connection->IsWaiting()) *one = h.Begin(h.Replica(1), {large});
    }
  }
  for (const HomeClients::Sent& sent : small) {
    ASSERT_EQ(sent.replies->size(), 1U);
    EXPECT_FALSE(sent.replies->front().starts_with('-')) << sent.replies->front();
  }
}

TEST(LargeValuesTest, SmallWritesOvertakeOneAndAWipedRegionGetsItFromACollectedStore) {
  UsedStore store(OptionsForLargeValues({.partition_bits = 4, .regions = 2}), {.count = 20});
  Scenario& s = store.s;
  store.SetLink(milliseconds(40), kBytesOf100Mbit);
  const auto arrived = [&](const Bytes& key) {
    return s.Ask(Scenario::Node(2, 1), api::Get{{"last", key}}).status == api::Status::kOk;
  };
  for (const char* const key : {"large", "larger"})
    s.Ask(Scenario::Node(1, 1), api::Put{{"last", key}, Bytes(kLargestValueBytes, 'v')});
  for (int i = 0; i < 12; ++i) {
    s.Ask(Scenario::Node(1, 1), api::Put{{"last", std::to_string(i)}, "small"});
    s.RunFor(milliseconds(250));
    EXPECT_TRUE(arrived(std::to_string(i))) << i;
  }
  store.Collect();
  store.Wipe();
  s.RunFor(seconds(20));
  EXPECT_TRUE(arrived("large") && arrived("larger"));
  // Each value crosses twice. A report of what is held can be older than the last acknowledgement,
  // and then repeats that one row.
  EXPECT_LE(store.sent / kLargestValueBytes, 5U);
}

}  // namespace
}  // namespace meridian::sim
