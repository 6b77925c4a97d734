#include "types/sorted_set.h"

#include <algorithm>
#include <limits>
#include <tuple>

#include "base/double_text.h"
#include "types/register.h"

namespace meridian::types {
namespace {

constexpr char kReplacesLower = '>';
constexpr char kReplacesHigher = '<';

bool HasRule(ByteView stored) {
  return stored.starts_with(kReplacesLower) || stored.starts_with(kReplacesHigher);
}

double ScoreOfAmount(crdt::Amount amount) {
  return std::bit_cast<double>(amount.whole);
}

// A sum that stays finite cannot turn an infinite score into NaN.
std::int64_t FiniteAmount(double score) {
  static constexpr double kLargest = std::numeric_limits<double>::max();
  return AmountOfScore(std::clamp(score, -kLargest, kLargest));
}

}  // namespace

crdt::Amount AddAmounts(Kind kind, crdt::Amount one, crdt::Amount other) {
  if (kind != Kind::kSortedSet) return crdt::Plus(one, other).amount;
  return FiniteAmount(ScoreOfAmount(one) + ScoreOfAmount(other));
}

crdt::Amount AmountOfCell(Kind kind, const crdt::Cell& cell) {
  if (kind != Kind::kSortedSet) return cell.Added();
  return FiniteAmount(ScoreOfAmount(cell.sum) - ScoreOfAmount(cell.sum0));
}

Bytes StoredScore(ByteView text, ScoreRule replaces) {
  if (replaces == ScoreRule::kAny) return Bytes(text);
  return (replaces == ScoreRule::kLower ? kReplacesLower : kReplacesHigher) + Bytes(text);
}

bool HasScoreRules(const crdt::Row& row) {
  return std::ranges::any_of(row.versions, [](const crdt::Version& version) {
    return version.HasClientValue() && HasRule(*version.value);
  });
}

ByteView SetScoreIn(const crdt::Row& visible) {
  std::vector<const crdt::Version*> sets;
  for (const crdt::Version& version : visible.versions) {
    if (version.HasClientValue()) sets.push_back(&version);
  }
  std::ranges::sort(sets, {},
                    [](const crdt::Version* one) { return std::tie(one->stamp, one->dot); });
  ByteView best;
  for (const crdt::Version* const set : sets) {
    const ByteView stored = *set->value;
    const ByteView text = stored.substr(HasRule(stored) ? 1 : 0);
    const auto is_better = [&] {
      const double score = DoubleIn(text).value_or(0);
      const double before = DoubleIn(best).value_or(0);
      return stored.front() == kReplacesLower ? score > before : score < before;
    };
    if (best.empty() || !HasRule(stored) || is_better()) best = text;
  }
  return best;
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
  std::optional<crdt::Amount> sum;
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
