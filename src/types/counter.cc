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
  if (const auto owner = crdt::OwnerIn(element)) Add(view, crdt::KindOf(element), *owner, row);
}

crdt::Amount& CounterValue::SumOf(std::uint64_t generation) {
  if (lowest_ && generation > lowest_->first) return sums_[generation];
  if (lowest_ && generation == lowest_->first) return lowest_->second;
  if (lowest_) sums_.insert(*lowest_);
  return lowest_.emplace(generation, 0).second;
}

void CounterValue::Add(const KeyView& view, Kind kind, ByteView owner, const crdt::Row& row) {
  const auto add = [&](crdt::Amount amount) {
    crdt::Amount& sum = SumOf(crdt::GenerationOf(owner));
    sum = crdt::Plus(sum, amount).amount;
  };
  if (owner == crdt::kFoldOwner) {
    fold_ = view.ReadFold(kind, row);
    if (view.ShowsSum(kind, fold_, timers_)) add(fold_.sum);
  } else if (const CellState state = view.ReadCell(kind, row, timers_); state.is_visible) {
    add(state.cell.Added());
  }
}

std::optional<crdt::Amount> CounterValue::Value() const {
  std::optional<crdt::Amount> value;
  if (lowest_ && !fold_.Hides(lowest_->first)) value = lowest_->second;
  for (const auto& [generation, sum] : sums_) {
    if (!fold_.Hides(generation)) value = crdt::Plus(value.value_or(0), sum).amount;
  }
  return value;
}

}  // namespace meridian::types
