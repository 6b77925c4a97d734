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

TEST(CounterValueTest, AFoldedCellIsNotCountedAgainInEitherOrder) {
  const KeyView view(crdt::Policy::kLww, 1000);
  CounterValue sum;
  sum.Add(view, "c" + crdt::OwnerOf("299.a"), CellAt(100, 5));
  sum.Add(view, FoldElementOf("c"), RowAt(100, Encode(crdt::Fold{300, 300, 300, 7, 100})));
  sum.Add(view, "c" + crdt::OwnerOf(Actor{1}, 299), CellAt(100, 5));
  EXPECT_EQ(sum.Value(), 7);
  for (const char* const id : {"0.for-ever", "300.open"})
    sum.Add(view, "c" + crdt::OwnerOf(id), CellAt(100, 5));
  EXPECT_EQ(sum.Value(), 17);
}

}  // namespace
}  // namespace meridian::types
