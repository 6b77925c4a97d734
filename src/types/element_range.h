// A range of one key's rows, named by their elements (crdt/element.h).

#pragma once

#include "crdt/element.h"

namespace meridian::types {

struct ElementRange {
  Bytes from;
  Bytes to;  // This end is exclusive.
};

inline ElementRange AllOf(crdt::Kind kind) {
  return {crdt::FirstOf(kind), crdt::EndOf(kind)};
}

// Whether a request names a whole set, map or counter, and not one member or field.
inline bool IsWhole(crdt::Kind kind, ByteView element) {
  return element.empty() || kind == crdt::Kind::kCounter;
}

// Returns the rows that such a request covers.
inline ElementRange RowsOf(crdt::Kind kind, ByteView element) {
  return IsWhole(kind, element) ? AllOf(kind)
                                : ElementRange{Bytes(element), crdt::EndOfElement(element)};
}

}  // namespace meridian::types
