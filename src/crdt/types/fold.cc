#include "crdt/types/fold.h"

#include <tuple>

#include "crdt/element.h"
#include "crdt/types/counter.h"

namespace meridian::crdt {

void Fold::Merge(const Fold& other) {
  closed = std::max(closed, other.closed);
  complete = std::max(complete, other.complete);
  deleted = std::max(deleted, other.deleted);
  const auto total = std::tie(other.folded, other.last_ms, other.sum);
  if (std::tie(folded, last_ms, sum) < total) std::tie(folded, last_ms, sum) = total;
}

Fold FoldOf(const Row& row) {
  Fold fold;
  for (const Version& version : row.versions) {
    if (!version.value) continue;
    if (const Result<Fold> one = Decode<Fold>(*version.value)) fold.Merge(*one);
  }
  return fold;
}

void CounterSum::Add(ByteView owner, const Row& row, std::uint64_t horizon_ms) {
  const auto add = [&](std::int64_t amount) {
    std::int64_t& sum = sums_[GenerationOf(owner)];
    sum = AddWithinBounds(sum, amount);
  };
  if (owner == kFoldOwner) {
    fold_ = FoldOf(row);
    if (fold_.IsLive(horizon_ms)) add(fold_.sum);
  } else if (const Cell cell = CellOf(row, horizon_ms); cell.IsLive()) {
    add(cell.Value());
  }
}

std::optional<std::int64_t> CounterSum::Value() const {
  std::optional<std::int64_t> value;
  for (const auto& [generation, sum] : sums_) {
    if (!fold_.Hides(generation)) value = AddWithinBounds(value.value_or(0), sum);
  }
  return value;
}

}  // namespace meridian::crdt
