// The name of a row below its key: which member, field or cell it is.
//
//     register                  ""
//     member "milk" of a set    "s" "milk"
//     field "name" of a map     "m" "name" 00 01                 a register
//     a counter                 "c" + owner                      one row a cell
//     a counter in a field      "m" "visits" 00 01 + owner       one row a cell
//     member of a sorted set    "z" "ada" 00 01, and cells       as in a map
//     what a counter has folded "c" "F", or as above in a field  crdt/types/fold.h
//     when the set ends         "a" "s", likewise other kinds    crdt/types/life.h
//
// Rows of one key lie in the order of these bytes, so members and fields can be read in theirs: in
// a field's name 00 is written 00 ff, and what follows 00 01 belongs to the field. A counter is
// named by what its cells begin with; the owner of a cell is whoever writes it
// (crdt/types/counter.h).

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/ids.h"
#include "crdt/kind_traits.h"

namespace meridian::crdt {

// Of a row: a cell of a map's field is a counter's.
constexpr bool IsCell(Kind kind, ByteView owner) {
  return !owner.empty() || kind == Kind::kCounter;
}

struct Element {
  Kind kind = Kind::kRegister;
  Bytes name;   // of the member or field
  Bytes owner;  // of a counter's cell, also in a field; else empty

  bool IsCell() const { return crdt::IsCell(kind, owner); }
};

// Every element is from the first of these on, and before the second.
inline constexpr ByteView kFirstElement{"\0", 1};
inline constexpr ByteView kEndOfElements = "\xff";

Bytes MemberElement(ByteView member);
Bytes FieldElement(ByteView field);
Bytes CounterElement();
// Returns the element of an entry of any collection.
Bytes ElementOfName(Kind kind, ByteView name);

// Nothing when it is the name of no row and of no counter.
std::optional<Element> ParseElement(ByteView element);

// The same for those who need no name: it returns the owner, which is empty unless the row is a
// cell.
std::optional<ByteView> OwnerIn(ByteView element);

// Who increments in its own name: a node under one of its incarnations.
Bytes OwnerOf(Actor actor, std::uint64_t generation = 0);
// Who increments under a name that it brings, wherever it is served.
Bytes OwnerOf(ByteView contributor);
// In the place of an owner, before all of them.
inline constexpr ByteView kFoldOwner = "F";
bool IsContributor(ByteView owner);
// Seconds since 1970: cells are folded in this order. 0: this one never is.
std::uint64_t GenerationOf(ByteView owner);

// The row that says when a key's set, map or counter ends. Clients cannot name it.
Bytes LifeElement(Kind kind);
// Nothing when the element is no life.
std::optional<Kind> KindOfLife(ByteView element);
// Of a member, a field or a cell; kRegister for every other row.
Kind KindOf(ByteView element);

// All elements of the kind lie from the first (inclusive) to the second (exclusive).
Bytes FirstOf(Kind kind);
Bytes EndOf(Kind kind);
// All that belongs to a member or field, cells included, lies before this, and the next name after.
Bytes EndOfElement(ByteView element);
// The member or field of which EndOfElement says this; nothing when there is none.
std::optional<Bytes> ElementBefore(ByteView end);

}  // namespace meridian::crdt
