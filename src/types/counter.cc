#include "types/counter.h"

namespace meridian::types {

ElementRange CellsOf(ByteView counter) {
  const bool is_field = counter != crdt::CounterElement();
  return {Bytes(counter) + '\0',
          is_field ? crdt::EndOfElement(counter) : crdt::EndOf(Kind::kCounter)};
}

std::optional<crdt::Fold> DeleteInFold(const crdt::Fold& fold, ByteView owner) {
  if (owner != crdt::kFoldOwner && !fold.Deletes(crdt::GenerationOf(owner))) return std::nullopt;
  return crdt::Fold{.deleted = fold.complete};
}

void CounterValue::Add(const KeyView& view, ByteView element, const crdt::Row& row) {
  if (const std::optional<crdt::Element> name = crdt::ParseElement(element)) Add(view, *name, row);
}

}  // namespace meridian::types
