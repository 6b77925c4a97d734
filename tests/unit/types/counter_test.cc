#include "types/counter.h"

#include <gmock/gmock.h>

#include "support/typed_rows.h"

namespace meridian::types {
namespace {

TEST(CounterValueTest, ItAddsUpTheCellsThatHaveNotExpired) {
  const KeyView view = ViewUntil500(Kind::kCounter, 600);
  CounterValue value;
  value.Add(view, crdt::CounterElement() + crdt::OwnerOf("0.a"), CellAt(100, 3));
  EXPECT_EQ(value.Value(), std::nullopt);
  value.Add(view, crdt::CounterElement() + crdt::OwnerOf("0.b"), CellAt(550, 4));
  value.Add(view, crdt::CounterElement() + crdt::OwnerOf("0.c"), CellAt(560, -1));
  EXPECT_EQ(value.Value(), 3);
}

TEST(CounterValueTest, TheCellsOfAFieldLeaveOutItsRegisterAndTheNextField) {
  const Bytes field = crdt::FieldElement("a");
  const ElementRange cells = CellsOf(field);
  EXPECT_GT(cells.from, field);
  EXPECT_LE(cells.from, FoldElementOf(field));
  EXPECT_GT(cells.to, field + crdt::OwnerOf("9.z"));
  EXPECT_LE(cells.to, crdt::FieldElement(Bytes("a\0", 2)));
}

TEST(CounterValueTest, TheFoldTakesTheDeletesOfCompleteGenerations) {
  const crdt::Fold fold{.closed = 600, .complete = 300};
  EXPECT_EQ(DeleteInFold(fold, crdt::OwnerOf("299.a")), crdt::Fold{.deleted = 300});
  EXPECT_EQ(DeleteInFold(fold, crdt::kFoldOwner), crdt::Fold{.deleted = 300});
  EXPECT_EQ(DeleteInFold(fold, crdt::OwnerOf("300.a")), std::nullopt);
  EXPECT_EQ(DeleteInFold(fold, crdt::OwnerOf("0.a")), std::nullopt);
}

}  // namespace
}  // namespace meridian::types
