#include "types/collection.h"

#include <gmock/gmock.h>

#include "support/typed_rows.h"

namespace meridian::types {
namespace {

Entry EntryOf(const KeyView& view, const std::map<Bytes, crdt::Row>& rows) {
  Entry entry;
  for (const auto& [element, row] : rows) {
    entry.Add(view, crdt::ParseElement(element).value(), element, row);
  }
  return entry;
}

TEST(CollectionEntryTest, AFieldWhoseValueHasExpiredKeepsItsContextAndLaterIncrements) {
  const KeyView view = ViewUntil500(Kind::kMap, 600);
  const Bytes field = crdt::FieldElement("visits");
  std::map<Bytes, crdt::Row> rows = {{field, RowAt(100, "10")}};
  EXPECT_FALSE(EntryOf(view, rows).Exists());
  EXPECT_TRUE(EntryOf(view, rows).context);
  rows[field + crdt::OwnerOf("0.a")] = CellAt(550, 4);
  EXPECT_TRUE(EntryOf(view, rows).Exists());
  EXPECT_EQ(EntryOf(view, rows).counter.Value(), 4);
}

TEST(CollectionEntryTest, AMemberHasNoContext) {
  const Entry member = EntryOf({}, {{crdt::MemberElement("milk"), RowAt(100, "")}});
  EXPECT_TRUE(member.Exists());
  EXPECT_FALSE(member.context);
}

TEST(CollectionEntryTest, AnEmptyBoundIsOpen) {
  EXPECT_EQ(RowsBetween(Kind::kMap, {}, "b").from, crdt::FirstOf(Kind::kMap));
  EXPECT_EQ(RowsBetween(Kind::kMap, {}, "b").to, crdt::FieldElement("b"));
  EXPECT_EQ(RowsBetween(Kind::kSet, "a", {}).from, crdt::MemberElement("a"));
  EXPECT_EQ(RowsBetween(Kind::kSet, "a", {}).to, crdt::EndOf(Kind::kSet));
}

}  // namespace
}  // namespace meridian::types
