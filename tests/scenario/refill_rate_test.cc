// What it costs to bring a region up to date by pages: time on the link, bytes, and rows read.

#include <cstdlib>

#include "support/end_of_loading.h"
#include "support/used_store.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t kHundredMegabits = 12'500'000;

ClusterOptions ThreeCopiesEach(unsigned partition_bits = 4, std::uint32_t gateways = 1) {
  return UsedStore::OptionsOf({3, 1, gateways, 3, partition_bits, 2, 3});
}

bool RunsLongFills() {
  return std::getenv("MERIDIAN_LONG_FILLS") != nullptr;
}

// The link is measured from a tenth to nine tenths of the bytes.
void ExpectBusyLinkAndEachRowOnce(UsedStore& store, std::size_t rate) {
  const std::size_t stored = store.StoredBytes();
  ASSERT_TRUE(store.AwaitPages(stored / 10));
  const Instant began = store.s.now();
  const std::size_t before = store.arrived;
  ASSERT_TRUE(store.AwaitPages(stored * 9 / 10));
  const auto took_ms = static_cast<std::size_t>(Milliseconds(store.s.now() - began));
  const std::size_t busy_percent = (store.arrived - before) * 100'000 / took_ms / rate;
  EXPECT_GE(busy_percent, 90U);
  EXPECT_EQ(store.Fault(), "");
  EXPECT_LE(store.sent, stored * 115 / 100);
  testing::Test::RecordProperty("busy_percent", std::to_string(busy_percent));
  testing::Test::RecordProperty("sent_permille", std::to_string(store.sent * 1000 / stored));
}

class RefillRateTest : public testing::TestWithParam<int> {};

// Each fill lasts 100 round trips. Distant links have 100 Mbit/s only with MERIDIAN_LONG_FILLS.
TEST_P(RefillRateTest, PagesKeepTheLinkBusyAndCrossItOnce) {
  const auto one_way_ms = static_cast<std::size_t>(GetParam());
  const std::size_t rate = RunsLongFills() ? kHundredMegabits : kHundredMegabits * 5 / one_way_ms;
  UsedStore store(ThreeCopiesEach(), {rate * one_way_ms / 5000});
  store.SetLink(milliseconds(GetParam()), rate);
  store.Wipe();
  ExpectBusyLinkAndEachRowOnce(store, rate);
}

INSTANTIATE_TEST_SUITE_P(OneWayMs, RefillRateTest, testing::Values(5, 40, 150),
                         testing::PrintToStringParamName());

TEST(LongRefillRateTest, PartitionsOfLessThanAPageFillALink) {
  if (!RunsLongFills()) GTEST_SKIP() << "scripts/nightly runs this";
  UsedStore store(ThreeCopiesEach(8), {12'500});
  store.Write(0, 2000);  // Now every partition has a trimmed log.
  store.Collect();
  store.SetLink(milliseconds(5), kHundredMegabits);
  store.Wipe();
  store.sent = 0;
  ExpectBusyLinkAndEachRowOnce(store, kHundredMegabits);
}

TEST(RefillCostTest, OneLargeKeyFillsADistantLink) {
  UsedStore store(UsedStore::OptionsOf({1, 1, 1, 1, 4, 2, 1}),
                  {.count = 5000, .value_bytes = 8000, .is_one_key = true});
  store.SetLink(milliseconds(150), 5'000'000);
  store.Wipe();
  ExpectBusyLinkAndEachRowOnce(store, 5'000'000);
}

TEST(RefillCostTest, ABacklogComesInPagesFromAllNodesAndThroughAllGateways) {
  UsedStore store(ThreeCopiesEach(4, 2), {100, 4000});
  store.Cut();
  store.Write(0, 3000);
  store.SetLink(milliseconds(40), 1'000'000);
  store.Heal();
  store.sent = 0;
  ExpectBusyLinkAndEachRowOnce(store, 2'000'000);
  EXPECT_EQ(store.pages_from.size(), 7U);
  for (const auto& [process, bytes] : store.pages_from)
    EXPECT_GE(bytes, store.arrived / 6) << ToString(process);
}

TEST(RefillFaultsTest, AnotherNodeFetchesWhenTheFirstRunsOutOfSpace) {
  for (const bool is_wiped : {false, true}) {
    UsedStore store(ThreeCopiesEach(0), {is_wiped ? 1000U : 20U});
    store.SetLink(milliseconds(40), 500'000);
    if (is_wiped) {
      store.Wipe();
    } else {
      store.Cut();
      store.Write(0, 1000);
      store.Heal();
    }
    ASSERT_TRUE(store.AwaitPages(1));
    const auto nodes = store.s.cluster().ring({2}).ListOf({{1}, {0}})->Primaries();
    store.s.SetRoom(NodeProcess({2}, nodes[0]), DiskRoom::kNone);
    store.s.RunFor(seconds(25));
    const auto seen_by = [&](ProcessId node) {
      return store.s.cluster().ring_node(node).replica().log().Seen({{1}, {0}}).Count();
    };
    EXPECT_EQ(seen_by(NodeProcess({2}, nodes[2])), seen_by(Scenario::Node(1, 1))) << is_wiped;
    store.s.SetRoom(NodeProcess({2}, nodes[0]), DiskRoom::kPlenty);
    EXPECT_EQ(store.Fault(), "");
  }
}

TEST(RefillFaultsTest, ABacklogCrossesALinkOnWhichAPageTakesTenSeconds) {
  UsedStore store(ThreeCopiesEach(), {20});
  store.Cut();
  store.Write(0, 3000);
  store.SetLink(milliseconds(40), 12'500);
  store.Heal();
  store.s.RunFor(seconds(300));  // The rows alone take 250 seconds.
  EXPECT_EQ(store.Fault(), "");
}

TEST(RefillCostTest, AFreshRowPassesThePagesEvenOnASlowLink) {
  UsedStore store(ThreeCopiesEach(), {500, 8000});
  store.SetLink(milliseconds(40), 200'000);
  store.Wipe();
  ASSERT_TRUE(store.AwaitPages(500'000));
  for (std::size_t i = 0; i < 10; ++i) {
    ASSERT_EQ(store.s.Put(Scenario::Node(1, 1), store.KeyOf(i), "v").status, api::Status::kOk);
    store.s.RunFor(milliseconds(250));
    EXPECT_TRUE(store.s.Stored(Scenario::Node(2, 1), store.KeyOf(i))) << i;
  }
}

TEST(RefillCostTest, AKilledProcessCostsOnlyWhatWasUnderWay) {
  for (const ProcessId victim :
       {Scenario::Node(1, 2), Scenario::Gateway(1), Scenario::Gateway(2), Scenario::Node(2, 2)}) {
    SCOPED_TRACE(ToString(victim));
    UsedStore store(ThreeCopiesEach(5, 2), {2500, 8000});
    const std::size_t stored = store.StoredBytes();
    store.SetLink(milliseconds(40), 1'000'000);
    store.Wipe();
    ASSERT_TRUE(store.AwaitPages(stored / 2));
    store.s.Crash(victim);
    EXPECT_TRUE(store.AwaitPages(stored * 95 / 100, seconds(25)));
    store.s.Restart(victim);
    EXPECT_EQ(store.Fault(), "");
    EXPECT_LE(store.sent, stored * 115 / 100);
  }
}

TEST(RefillCostTest, AReturnReadsWhatHasChanged) {
  static constexpr std::size_t kRows = 20'000;  // That is ten for each leaf.
  ClusterOptions options = ThreeCopiesEach();
  options.audit.rebuild.interval = std::chrono::hours(1);  // The scrubber reads at all times.
  UsedStore store(options, {.count = kRows, .partitions = 2});
  store.CallAway();
  store.Write(7, 1);
  store.Write(7, 1);
  ASSERT_EQ(store.s.Delete(Scenario::Node(1, 1), store.KeyOf(8), {"last"}).status,
            api::Status::kOk);
  store.Collect();
  const auto rows_read = [&] {
    std::uint64_t rows = 0;
    for (const ProcessId node : store.s.cluster().nodes())
      rows += store.s.cluster().at(node).disk().rows_read();
    return rows;
  };
  const std::uint64_t before = rows_read();
  store.Heal();
  store.s.RunFor(seconds(15));
  EXPECT_LE(rows_read() - before, kRows / 20) << "on all six disks together";
  RecordProperty("rows_read", std::to_string(rows_read() - before));
  EXPECT_GT(store.arrived, 0U);
  EXPECT_FALSE(store.s.cluster().ring({1}).topology().IsAway({2}));
  EXPECT_EQ(store.Fault(), "");
}

TEST(PausedLinkTest, ItsLagShowsWhatTheOtherSideHasLost) {
  UsedStore store(ThreeCopiesEach(), {100});
  topology::Topology next = store.NextTopology();
  next.links = {{{1}, {2}, 0, true}};
  store.Apply(next);
  store.s.RunFor(seconds(5));
  store.Wipe();
  store.s.RunFor(seconds(20));
  EXPECT_NE(store.s.Status(Scenario::Gateway(1)).find(R"("behind_mutations":105)"),
            std::string::npos);
}

TEST(PausedLinkTest, RowsAndPagesWaitAndNoneIsLost) {
  UsedStore store(ThreeCopiesEach(), {500, 8000});
  store.SetLink(milliseconds(40), 200'000);
  store.Wipe();
  ASSERT_TRUE(store.AwaitPages(500'000));
  topology::Topology next = store.NextTopology();
  next.links = {{{1}, {2}, 0, true}};
  store.Apply(next);
  store.s.RunFor(seconds(5));
  const std::size_t arrived = store.arrived;
  ForceEndOfLoading(store.s, {2});
  ASSERT_EQ(store.s.Put(Scenario::Node(1, 1), "out", "v").status, api::Status::kOk);
  ASSERT_EQ(store.s.Put(Scenario::Node(2, 1), "back", "v").status, api::Status::kOk);
  store.s.RunFor(seconds(30));
  EXPECT_EQ(store.arrived, arrived);
  EXPECT_FALSE(store.s.Stored(Scenario::Node(2, 1), "out"));
  EXPECT_FALSE(store.s.Stored(Scenario::Node(1, 1), "back"));
  EXPECT_NE(store.s.Status(Scenario::Gateway(2)).find(R"("paused":true)"), std::string::npos);
  next = store.NextTopology();
  next.links.clear();
  store.Apply(next);
  EXPECT_EQ(store.Fault(), "");
}

}  // namespace
}  // namespace meridian::sim
