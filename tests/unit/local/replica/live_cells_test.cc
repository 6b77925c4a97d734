#include "local/replica/live_cells.h"

#include <gmock/gmock.h>

#include <map>

#include "crdt/types/cell.h"
#include "types/counter.h"

namespace meridian::local {
namespace {

class LiveCellsTest : public testing::Test {
 protected:
  static crdt::Row RowWith(Bytes value, bool is_header = false) {
    return {{}, {{kDot, {1 << 16}, std::move(value), 0, {}, is_header}}};
  }
  static crdt::Row Live() { return RowWith(crdt::EncodeCell({1, 5, 0, 0})); }
  static crdt::Row Deleted() { return RowWith(crdt::EncodeCell({1, 5, 1, 5})); }
  Bytes CellOf(const Bytes& id) const { return field_ + "i0." + id; }

  static constexpr crdt::Dot kDot{Actor::Of({1}, {1}, 1), 1};
  const Bytes field_ = crdt::FieldElement("f");
  LiveCells live_{field_, {}};
};

TEST_F(LiveCellsTest, AForgottenListIsKnownAgainOnceItsCellsAreDeleted) {
  live_.Add(CellOf("a"), Live());
  live_.Add(CellOf("b"), Deleted());
  ASSERT_TRUE(live_.Forget());
  ASSERT_TRUE(live_.Replace(CellOf("c"), {}, Live()));
  EXPECT_FALSE(live_.IsKnown());
  ASSERT_TRUE(live_.Replace(CellOf("a"), Live(), Deleted()));
  EXPECT_TRUE(live_.IsKnown());
  EXPECT_EQ(live_.deleted(), 2U);
  EXPECT_EQ(live_.Next(CellOf("a")), CellOf("c"));
  EXPECT_EQ(live_.Next(CellOf("d")), types::CellsOf(field_).to);
}

TEST_F(LiveCellsTest, AMarkOrAFoldThatShrinksMayShowCellsAgain) {
  crdt::Header marked;
  marked.deleted.Add(kDot);
  const crdt::Row fold = RowWith(Encode(crdt::Fold{9, 9, 9, 100, 1}));
  EXPECT_TRUE(live_.SetHeader(RowWith(Encode(marked), true)));
  EXPECT_TRUE(live_.Replace(types::FoldElementOf(field_), {}, fold));
  EXPECT_FALSE(LiveCells(live_).Forget());
  EXPECT_FALSE(LiveCells(live_).SetHeader({}));
  EXPECT_FALSE(LiveCells(live_).Replace(types::FoldElementOf(field_), fold, {}));
}

TEST_F(LiveCellsTest, AScanReadsTheValueTheListedCellsAndOtherFields) {
  const Bytes next_field = crdt::FieldElement("g");
  std::map<Bytes, crdt::Row> rows{{field_, RowWith("1")}, {next_field + "i0.x", Deleted()}};
  for (int id = 100; id < 200; ++id) {
    const crdt::Row row = id % 50 == 25 ? Live() : Deleted();
    live_.Add(CellOf(std::to_string(id)), row);
    rows[CellOf(std::to_string(id))] = row;
  }
  std::size_t reads = 0;
  const auto scan = [&](const types::ElementRange& range, const types::RowVisitor& visit) {
    for (auto at = rows.lower_bound(range.from); at != rows.lower_bound(range.to); ++at) {
      ++reads;
      if (!visit(at->first, at->second)) return;
    }
  };
  const auto next_live = [&](ByteView from) {
    return from.starts_with(field_) ? std::optional(live_.Next(from)) : std::nullopt;
  };
  std::vector<Bytes> visited;
  ScanLive(types::AllOf(crdt::Kind::kMap), scan, next_live,
           [&](ByteView element, const crdt::Row&) {
             visited.emplace_back(element);
             return true;
           });
  EXPECT_THAT(visited,
              testing::ElementsAre(field_, CellOf("125"), CellOf("175"), next_field + "i0.x"));
  EXPECT_EQ(reads, 5U);
}

}  // namespace
}  // namespace meridian::local
