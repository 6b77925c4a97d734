#include "types/sorted_set.h"

#include <algorithm>
#include <limits>

#include "base/double_text.h"
#include "types/register.h"

namespace meridian::types {
namespace {

double ScoreOfAmount(std::int64_t amount) {
  return std::bit_cast<double>(amount);
}

// A sum that stays finite cannot turn an infinite score into NaN.
std::int64_t FiniteAmount(double score) {
  static constexpr double kLargest = std::numeric_limits<double>::max();
  return AmountOfScore(std::clamp(score, -kLargest, kLargest));
}

}  // namespace

std::int64_t AddAmounts(Kind kind, std::int64_t one, std::int64_t other) {
  if (kind != Kind::kSortedSet) return crdt::AddWithinBounds(one, other);
  return FiniteAmount(ScoreOfAmount(one) + ScoreOfAmount(other));
}

std::int64_t AmountOfCell(Kind kind, const crdt::Cell& cell) {
  if (kind != Kind::kSortedSet) return cell.Value();
  return FiniteAmount(ScoreOfAmount(cell.sum) - ScoreOfAmount(cell.sum0));
}

void Score::Add(const KeyView& view, const crdt::Element& name, ByteView element,
                const crdt::Row& row) {
  if (!name.IsCell()) {
    const std::vector<Bytes> values = ReadRegister(view, element, row).values;
    if (!values.empty()) last_set_ = DoubleIn(values.front()).value_or(0);
  } else if (name.owner == crdt::kFoldOwner) {
    fold_ = view.ReadFold(name.kind, row);
    if (view.ShowsSum(name.kind, fold_)) amounts_[name.owner] = fold_.sum;
  } else if (const CellState state = view.ReadCell(name.kind, row); state.is_visible) {
    amounts_[name.owner] = AmountOfCell(name.kind, state.cell);
  }
}

std::optional<double> Score::Increments() const {
  std::optional<std::int64_t> sum;
  for (const auto& [owner, amount] : amounts_) {
    if (fold_.Hides(crdt::GenerationOf(owner))) continue;
    sum = AddAmounts(Kind::kSortedSet, sum.value_or(0), amount);
  }
  return sum ? std::optional(ScoreOfAmount(*sum)) : std::nullopt;
}

std::optional<double> Score::Value() const {
  const std::optional<double> increments = Increments();
  return increments ? last_set_.value_or(0) + *increments : last_set_;
}

}  // namespace meridian::types
