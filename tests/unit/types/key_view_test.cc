#include "types/key_view.h"

#include <gmock/gmock.h>

#include "support/typed_rows.h"

namespace meridian::types {
namespace {

TEST(KeyViewTest, ALifeHidesWhatWasWrittenBeforeItsDeadlineAndOnlyOfItsKind) {
  const Bytes milk = crdt::MemberElement("milk");
  EXPECT_TRUE(ViewUntil500(Kind::kSet, 499).Add(milk, RowAt(100, "")));
  EXPECT_EQ(ViewUntil500(Kind::kSet, 499).TtlMsOf(Kind::kSet), 1U);
  KeyView later = ViewUntil500(Kind::kSet, 500);
  EXPECT_FALSE(later.Add(milk, RowAt(499, "")));
  EXPECT_TRUE(later.Add(milk, RowAt(500, "")));
  EXPECT_TRUE(later.Add(crdt::FieldElement("name"), RowAt(100, "Ada")));
  EXPECT_EQ(later.TtlMsOf(Kind::kSet), 0U);
}

TEST(KeyViewTest, AFoldHidesOnlyTheCellsOfItsOwnField) {
  KeyView view(crdt::Policy::kLww, 1000);
  const crdt::Row fold = RowAt(100, Encode(crdt::Fold{300, 300, 300, 7, 100}));
  EXPECT_TRUE(view.Add(crdt::FieldElement("a") + Bytes(crdt::kFoldOwner), fold));
  EXPECT_FALSE(view.Add(crdt::FieldElement("a") + crdt::OwnerOf("5.x"), CellAt(100, 5)));
  EXPECT_TRUE(view.Add(crdt::FieldElement("b") + crdt::OwnerOf("5.x"), CellAt(100, 5)));
}

}  // namespace
}  // namespace meridian::types
