// The number of copies in a region changes, and a region gets a placement that others have, while
// all serve.

#include "support/changing_ring.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr int kRows = 40;

class PlacementsTest : public ChangingRing {
 protected:
  // Five nodes and 16 partitions a region; N is 3 everywhere.
  PlacementsTest() : ChangingRing({5, 1, 1, 2, 4}) {
    for (int i = 0; i < kRows; ++i) Put(1, i, "v" + std::to_string(i));
    s.RunFor(seconds(3));
  }

  topology::Topology WithCopies(std::uint32_t copies, std::uint64_t epoch) const {
    topology::Topology next = s.topology();
    next.epoch = {epoch};
    next.placements[0].replicas[{1}] = copies;
    return next;
  }
  std::size_t RowsInAll() {
    std::size_t rows = 0;
    for (std::uint32_t node = 1; node <= 5; ++node) rows += RowsOn(node);
    return rows;
  }
};

TEST_F(PlacementsTest, NGoesUpAndDownAndEveryRowHasSoManyCopies) {
  Change(WithCopies(5, 2));
  ASSERT_EQ(RunUntilComplete(), "");
  EXPECT_EQ(RowsInAll(), 5U * kRows);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  Change(WithCopies(2, 3));
  ASSERT_EQ(RunUntilComplete(), "");
  EXPECT_EQ(RowsInAll(), 2U * kRows);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  for (int i = 0; i < kRows; ++i) {
    EXPECT_THAT(s.Get(Scenario::Node(1, 4), Key(i)).values, ElementsAre("v" + std::to_string(i)));
  }
  EXPECT_EQ(s.Violated(), "");
}

// W of the former three says nothing about the new five: each layout counts its own majority.
TEST_F(PlacementsTest, WritesOfEveryMomentAreReadInTheNext) {
  Change(WithCopies(5, 2));
  for (int i = 0; i < 200; ++i) {
    const std::string value = "w" + std::to_string(i);
    const std::uint32_t at = 1 + static_cast<std::uint32_t>(i) % 5;
    const auto read = s.Get(Scenario::Node(1, at), Key(i % 7));
    const auto put = s.Put(Scenario::Node(1, at), Key(i % 7), value, {.context = read.context});
    ASSERT_EQ(put.status, Status::kOk) << put.message;
    const std::uint32_t other = 1 + static_cast<std::uint32_t>(i + 2) % 5;
    ASSERT_THAT(s.Get(Scenario::Node(1, other), Key(i % 7)).values, ElementsAre(value)) << i;
    s.RunFor(std::chrono::milliseconds(20));
  }
  EXPECT_EQ(RunUntilComplete(), "");
  EXPECT_EQ(s.RunUntilQuiet(), "");
}

// Region 3 does not hold the placement "pair" at first.
TEST_F(PlacementsTest, ARegionGetsAPlacementThatOthersHave) {
  const Asking pair{.space = "pair"};
  ASSERT_EQ(s.Put(Scenario::Node(1, 1), "shared", "by two", pair).status, Status::kOk);
  EXPECT_EQ(s.Get(Scenario::Node(3, 1), "shared", pair).status, Status::kBadRequest);
  topology::Topology next = s.topology();
  next.epoch = {2};
  next.placements[1].replicas[{3}] = 3;
  Change(next);
  api::ClientAnswer read;
  for (int i = 0; i < 60 && read.values.empty(); ++i) {
    s.RunFor(seconds(1));
    read = s.Get(Scenario::Node(3, 1), "shared", pair);
    EXPECT_NE(read.status, Status::kNotFound) << "it was read before it was there";
    EXPECT_THAT(s.Get(Scenario::Node(3, 1), Key(1)).values, ElementsAre("v1"));
  }
  EXPECT_THAT(read.values, ElementsAre("by two"));
}

TEST_F(PlacementsTest, ANewPlacementWithANamespaceServesAtOnce) {
  topology::Topology next = s.topology();
  next.epoch = {2};
  next.placements.push_back({{7}, "two", {{{1}, 3}, {{2}, 3}}});
  next.namespaces.push_back({{7}, "new", {7}});
  Change(next);
  s.RunFor(seconds(3));
  const Asking there{.space = "new"};
  EXPECT_EQ(s.Put(Scenario::Node(2, 1), "a", "b", there).status, Status::kOk);
  s.RunFor(seconds(2));
  EXPECT_THAT(s.Get(Scenario::Node(1, 5), "a", there).values, ElementsAre("b"));
}

// Three of five acknowledge a write, and only one of them is among the three that stay.
TEST_F(PlacementsTest, WhenNGoesDownThoseThatStayCatchUpBeforeTheyAreRead) {
  Change(WithCopies(5, 2));
  ASSERT_EQ(RunUntilComplete(), "");
  const topology::PartitionTable fewer =
      topology::PartitionTable::Build(WithCopies(3, 3), {1}, &s.cluster().ring({1}).table());
  const crdt::RowKey row{{1}, s.topology().FindNamespace("default")->id, "late", {}};
  const std::vector<NodeId> stay = fewer.ListOf({1}, PartitionOf(row.token(), 4))->Primaries();
  const auto node = [&](std::size_t i) { return NodeProcess({1}, stay[i]); };
  s.Crash(node(1));
  s.Crash(node(2));
  ASSERT_EQ(s.Put(node(0), "late", "value", {.sloppy = false}).status, Status::kOk);
  ASSERT_EQ(s.Apply(node(0), WithCopies(3, 3)).status, Status::kOk);
  s.RunFor(seconds(10));
  EXPECT_EQ(s.cluster().ring({1}).stage(), topology::Stage::kStaging) << "reads have moved";
  s.Crash(node(0));
  s.Restart(node(1));
  s.Restart(node(2));
  for (int i = 0; i < 200; ++i) {
    ASSERT_NE(s.Get(node(1), "late", {.sloppy = false}).status, Status::kNotFound);
    s.RunFor(std::chrono::milliseconds(20));
  }
  s.Restart(node(0));
  EXPECT_EQ(RunUntilComplete(), "");
  EXPECT_THAT(s.Get(node(1), "late").values, ElementsAre("value"));
}

}  // namespace
}  // namespace meridian::sim
