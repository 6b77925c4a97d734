#include "types/format2_rows.h"

#include <utility>

namespace meridian::types {
namespace {

// No node has this actor.
constexpr crdt::Dot kWrapperDot{{}, 1};
// This is no valid number, so nothing decodes the wrapper as a cell, a fold or a life.
constexpr ByteView kWrapperPrefix = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff";

}  // namespace

bool UnwrapFromFormat2(crdt::Row& row) {
  const crdt::Version* const wrapper = row.Find(kWrapperDot);
  if (wrapper == nullptr) return true;
  if (!wrapper->value || !wrapper->value->starts_with(kWrapperPrefix)) return false;
  Result<crdt::Row> exact =
      crdt::DecodeRow(ByteView(*wrapper->value).substr(kWrapperPrefix.size()));
  if (!exact) return false;
  for (crdt::Version& version : exact->versions) {
    const crdt::Version* const visible = row.Find(version.dot);
    if (visible == nullptr) continue;
    if (!visible->value) return false;
    version.value = visible->value;
  }
  row = *std::move(exact);
  return true;
}

}  // namespace meridian::types
