// Collecting a large set keeps every turn within the budget of the turn checker.

#include <gmock/gmock.h>

#include "api/pages.h"
#include "base/fail_stop.h"
#include "sim/checkers/turn_checker.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;

constexpr std::size_t kLargeSetMembers = 2 * kRowsPerCallMax;

std::size_t RowsOnDisk(Scenario& s, ProcessId node, Column column) {
  std::size_t rows = 0;
  OrStop(
      s.cluster().at(node).disk().Scan(column, {}, {}, [&](const Entry&) { return ++rows != 0; }));
  return rows;
}

void DeleteLargeSet(Scenario& s, ProcessId node) {
  std::size_t added = 0;
  for (std::size_t i = 0; i < kLargeSetMembers; ++i) {
    const api::OnKey member{"default", "visitors", {}, api::MemberElement(std::to_string(i))};
    s.cluster().Ask(node, api::Put{member, {}, {}}, [&](const api::ClientAnswer& answer) {
      added += answer.status == Status::kOk ? 1 : 0;
    });
    if (i % 500 == 499) s.RunFor(std::chrono::milliseconds(20));
  }
  s.RunFor(std::chrono::seconds(3));
  ASSERT_EQ(added, kLargeSetMembers);
  api::Cleared page;
  do {
    const auto answer =
        s.Ask(node, api::Clear{{"default", "visitors"}, api::Kind::kSet, page.next, 1000});
    ASSERT_EQ(answer.status, Status::kOk) << answer.message;
    page = OrStop(Decode<api::Cleared>(answer.values.front()));
  } while (!page.next.empty());
}

const TopologyShape kOneNodeShape{
    .nodes = 1, .pair_n = 1, .partition_bits = 0, .regions = 1, .n = 1};

// A leaf is verified when a search of the log meets a collected row. The search runs beside the
// collection only if the node has room for all notes.
ClusterOptions OneNodeWithRoomForNotes(Plant plant) {
  ClusterOptions options;
  options.topology = MakeTopology(kOneNodeShape);
  options.notes = local::NoteBudget(100 * kLargeSetMembers);
  options.plant = plant;
  return options;
}

void ExpectCollectionWithoutALongTurn(Scenario& s) {
  const ProcessId node = Scenario::Node(1, 1);
  DeleteLargeSet(s, node);
  s.RunFor(std::chrono::minutes(15));
  EXPECT_EQ(s.Violated(), "");
  EXPECT_EQ(RowsOnDisk(s, node, Column::kData), 0U);
  EXPECT_EQ(RowsOnDisk(s, node, Column::kLog), 0U);
}

TEST(BoundedTurnsTest, ALargeSetIsCollectedWithoutALongTurn) {
  Scenario s(kOneNodeShape);
  ExpectCollectionWithoutALongTurn(s);
}

TEST(BoundedTurnsTest, SoItIsBesideASearchOfTheLog) {
  Scenario s(OneNodeWithRoomForNotes(Plant::kNothing));
  ExpectCollectionWithoutALongTurn(s);
}

TEST(BoundedTurnsTest, ALeafThatIsReadWholeIsFound) {
  Scenario s(OneNodeWithRoomForNotes(Plant::kReadWholeLeaves));
  DeleteLargeSet(s, Scenario::Node(1, 1));
  s.RunFor(std::chrono::minutes(3));
  EXPECT_THAT(s.Violated(), testing::StartsWith("unbounded: "));
}

}  // namespace
}  // namespace meridian::sim
