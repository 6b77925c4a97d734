#include "types/home/layout.h"

#include <gtest/gtest.h>

#include <set>

#include "base/cluster_slot.h"
#include "base/hash.h"

namespace meridian::types {
namespace {

bool IsWithin(PositionRange range, const Bytes& row) {
  const std::uint64_t position = TokenOf({1}, row).value >> PositionRange::kShift;
  return position >= range.from && position < range.to;
}

TEST(HomeLayoutTest, EveryPartitionHasATagForEachOfItsSlots) {
  for (std::uint16_t partition = 0; partition < 4096; ++partition) {
    const HomeLayout layout({partition}, 12);
    std::set<unsigned> slots{SlotOf(layout.ControlRow()), SlotOf(layout.PageRow(7))};
    for (const char* const key : {"a", "b", "c", "d", "{e}", "}", ""})
      slots.insert(SlotOf(layout.KeyRow(key)));
    const unsigned first = partition * 4U;
    ASSERT_EQ(slots, (std::set{first, first + 1, first + 2, first + 3}));
  }
}

TEST(HomeLayoutTest, AScanOfKeysMeetsNoOtherRows) {
  const HomeLayout layout({255}, 8);
  for (std::uint32_t i = 0; i < 100; ++i) {
    const Bytes name = std::to_string(i);
    EXPECT_TRUE(IsWithin(layout.Keys(), layout.KeyRow(name)));
    EXPECT_EQ(HomeLayout::NameIn(layout.KeyRow(name)), name);
    EXPECT_FALSE(IsWithin(layout.Keys(), layout.PageRow(i)));
    EXPECT_FALSE(IsWithin(layout.Receipts(), layout.PageRow(i)));
    EXPECT_TRUE(IsWithin(layout.Receipts(), layout.ReceiptRow({{1}, Role::kNode, 2}, i)));
  }
  EXPECT_FALSE(HomeLayout::IsReceipt(layout.ControlRow()));
  EXPECT_FALSE(HomeLayout::IsReceipt(layout.GarbageRow()));
}

TEST(HomeLayoutTest, TheRowsOfADatabaseFindTheirPlacesInAnotherLayout) {
  const HomeLayout saved({2}, 4);
  const HomeLayout here({700}, 12);
  EXPECT_EQ(here.RowFrom(saved, saved.ControlRow()), here.ControlRow());
  EXPECT_EQ(here.RowFrom(saved, saved.PageRow(77)), here.PageRow(77));
  for (const Bytes& name : {Bytes("c"), Bytes(), Bytes(HomeLayout::NameIn(saved.PageRow(77)))}) {
    EXPECT_EQ(here.RowFrom(saved, saved.KeyRow(name)), here.KeyRow(name));
  }
  EXPECT_EQ(here.RowFrom(saved, here.KeyRow("key")), std::nullopt);
}

}  // namespace
}  // namespace meridian::types
