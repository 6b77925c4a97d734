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

void CounterValue::Add(const KeyView& view, const crdt::Element& name, const crdt::Row& row) {
  const auto add = [&](std::int64_t amount) {
    std::int64_t& sum = sums_[crdt::GenerationOf(name.owner)];
    sum = crdt::AddWithinBounds(sum, amount);
  };
  if (name.owner == crdt::kFoldOwner) {
    fold_ = view.ReadFold(name.kind, row);
    if (view.ShowsSum(name.kind, fold_)) add(fold_.sum);
  } else if (const CellState state = view.ReadCell(name.kind, row); state.is_visible) {
    add(state.cell.Value());
  }
}

std::optional<std::int64_t> CounterValue::Value() const {
  std::optional<std::int64_t> value;
  for (const auto& [generation, sum] : sums_) {
    if (!fold_.Hides(generation)) value = crdt::AddWithinBounds(value.value_or(0), sum);
  }
  return value;
}

}  // namespace meridian::types
