#include "types/collection.h"

namespace meridian::types {

Bytes ElementOfName(Kind kind, ByteView name) {
  return kind == Kind::kMap ? crdt::FieldElement(name) : crdt::MemberElement(name);
}

ElementRange RowsBetween(Kind kind, ByteView from, ByteView to) {
  return {from.empty() ? crdt::FirstOf(kind) : ElementOfName(kind, from),
          to.empty() ? crdt::EndOf(kind) : ElementOfName(kind, to)};
}

void Entry::Add(const KeyView& view, const crdt::Element& name, ByteView element,
                const crdt::Row& row) {
  if (name.IsCell()) return counter.Add(view, name, row);
  value = ReadRegister(view, element, row);
  if (name.kind == Kind::kMap) context = {row.context, value.latest, std::nullopt};
}

}  // namespace meridian::types
