#include "crdt/element.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace meridian::crdt {
namespace {

constexpr Actor kOwner = Actor::Of({1}, {2}, 3);

TEST(ElementTest, ANameIsReadAsItWasWritten) {
  for (const Bytes& name : {Bytes("milk"), Bytes(), Bytes("a\0b", 3), Bytes("\0\1", 2)}) {
    const auto member = ParseElement(MemberElement(name));
    ASSERT_TRUE(member);
    EXPECT_EQ(member->kind, Kind::kSet);
    EXPECT_EQ(member->name, name);
    const auto cell = ParseElement(FieldElement(name) + OwnerOf(kOwner));
    ASSERT_TRUE(cell);
    EXPECT_EQ(cell->kind, Kind::kMap);
    EXPECT_EQ(cell->name, name);
    EXPECT_EQ(cell->owner, OwnerOf(kOwner));
    EXPECT_TRUE(cell->IsCell());
    EXPECT_FALSE(ParseElement(FieldElement(name))->IsCell());
  }
  EXPECT_TRUE(ParseElement(CounterElement())->IsCell());
}

TEST(ElementTest, TheRowsOfASortedSetKeepTheirStoredNames) {
  const Bytes member = ElementOfName(Kind::kSortedSet, Bytes("a\0", 2));
  EXPECT_EQ(member, Bytes("za\0\xff\0\1", 6));
  EXPECT_EQ(LifeElement(Kind::kSortedSet), "az");
  EXPECT_EQ(ElementBefore(EndOfElement(member)), member);
  EXPECT_EQ(ParseElement(member + "F").value().kind, Kind::kSortedSet);
}

TEST(ElementTest, WhatNobodyWritesIsNoName) {
  EXPECT_FALSE(ParseElement("x"));
  EXPECT_FALSE(ParseElement("mfield")) << "it has no end";
  EXPECT_FALSE(ParseElement(Bytes("m\0", 2)));
  EXPECT_FALSE(ParseElement(Bytes("ma\0\2", 4)));
}

TEST(ElementTest, FieldsLieInTheOrderOfTheirNamesEachWithItsCells) {
  std::vector<Bytes> names{"", Bytes("\0", 1), Bytes("\0a", 2), "a", Bytes("a\0", 2), "a\1", "ab"};
  ASSERT_TRUE(std::ranges::is_sorted(names));
  Bytes last = FirstOf(Kind::kMap);
  for (const Bytes& name : names) {
    const Bytes field = FieldElement(name);
    EXPECT_LE(last, field);
    EXPECT_LT(field + OwnerOf("0.\xff"), EndOfElement(field));
    last = EndOfElement(field);
  }
  EXPECT_LE(last, EndOf(Kind::kMap));
}

TEST(ElementTest, AMemberEndsWhereTheNextBegins) {
  EXPECT_LT(MemberElement("milk"), EndOfElement(MemberElement("milk")));
  EXPECT_LE(EndOfElement(MemberElement("milk")), MemberElement(Bytes("milk\0", 5)));
}

TEST(ElementTest, AnElementIsFoundByItsEnd) {
  for (const Bytes& element :
       {MemberElement("milk"), FieldElement("name"), FieldElement(Bytes("a\0", 2))}) {
    EXPECT_EQ(ElementBefore(EndOfElement(element)), element);
  }
  for (const Bytes& other : {Bytes(), Bytes("s"), Bytes("smilk"), Bytes("mname"), Bytes("x\0", 2),
                             FieldElement("name")}) {
    EXPECT_FALSE(ElementBefore(other)) << other;
  }
}

TEST(ElementTest, NodesAndContributorsOwnDifferentCells) {
  const Bytes packed = OwnerOf(kOwner).substr(1);
  EXPECT_NE(OwnerOf(kOwner), OwnerOf(packed));
}

}  // namespace
}  // namespace meridian::crdt
