// Rows for tests of src/types, with times in milliseconds.

#pragma once

#include "types/key_view.h"

namespace meridian::types {

inline crdt::Row RowAt(std::uint64_t stamp_ms, Bytes value, std::uint64_t deadline_ms = 0) {
  crdt::Row row;
  row.versions.push_back({{}, {stamp_ms << 16}, std::move(value), deadline_ms});
  return row;
}

inline crdt::Row CellAt(std::uint64_t stamp_ms, std::int64_t sum) {
  return RowAt(stamp_ms, crdt::EncodeCell({1, sum}));
}

// Returns a view at `now_ms` of a key whose collection of this kind expires at 500.
inline KeyView ViewUntil500(Kind kind, std::uint64_t now_ms) {
  KeyView view(crdt::Policy::kSiblings, now_ms);
  view.Add(crdt::LifeElement(kind), RowAt(100, Encode(crdt::Life{{}, 500})));
  return view;
}

}  // namespace meridian::types
