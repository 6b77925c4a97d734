// Sets and maps. A set's member is one row. A map's field is a register's row and the cells of a
// counter, which follow each other.
//
//     rows      m"name" [register]   m"visits"+A [cell 3]   m"visits"+B [cell 4]
//     entries   name: "Ada"          visits: 7

#pragma once

#include <optional>

#include "crdt/context_token.h"
#include "types/counter.h"
#include "types/element_range.h"
#include "types/register.h"
#include "types/sorted_set.h"

namespace meridian::types {

using crdt::ElementOfName;
// Returns the rows of the names from `from` up to, but without, `to`. An empty bound is open.
ElementRange RowsBetween(Kind kind, ByteView from, ByteView to);

// One member or field, put together from its rows. A field's timers must come before its cells.
struct Entry {
  void Add(const KeyView& view, const crdt::Element& name, ByteView element, const crdt::Row& row);
  bool Exists() const { return !value.values.empty() || counter.Value(); }

  RegisterValue value;
  CounterValue counter;
  Score score;  // A sorted set has this, and shows its text as the only value.
  // A field that has a register's row can be written with this context, even if it was deleted.
  std::optional<crdt::ContextToken> context;
};

}  // namespace meridian::types
