// Lets a context token say that its client saw exactly one value.
//
//     token.own = SoleValueOf(row);      // `own` lies within the token's context then
//     NamedSoleValue(token) == SoleValueOf(later_row)    // the key has not changed
//
// Each replica collects tombstones by itself. So copies of one value can differ in their contexts
// and tombstones, by deletes that came before it, and contexts cannot tell that it is unchanged.

#pragma once

#include <optional>

#include "crdt/context_token.h"
#include "crdt/row.h"

namespace meridian::crdt {

// The dot of the row's only value, if every tombstone beside it is older.
inline std::optional<Dot> SoleValueOf(const Row& row) {
  const auto value =
      std::ranges::find_if(row.versions, [](const Version& one) { return one.value.has_value(); });
  if (value == row.versions.end()) return std::nullopt;
  const bool is_sole = std::ranges::all_of(row.versions, [&](const Version& one) {
    return one.dot == value->dot || (!one.value && one.stamp < value->stamp);
  });
  return is_sole ? std::optional(value->dot) : std::nullopt;
}

// The token of a client that was shown the whole row.
inline ContextToken TokenOfRow(const Row& row) {
  return {row.context, row.MaxStamp(), SoleValueOf(row)};
}

inline std::optional<Dot> NamedSoleValue(const ContextToken& token) {
  return token.own && token.context.Covers(*token.own) ? token.own : std::nullopt;
}

}  // namespace meridian::crdt
