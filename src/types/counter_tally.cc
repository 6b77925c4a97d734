#include "types/counter_tally.h"

#include <algorithm>

#include "base/codec.h"
#include "crdt/kind_traits.h"
#include "types/counter.h"

namespace meridian::types {
namespace {

std::uint64_t MagnitudeOf(std::int64_t amount) {
  const auto bits = static_cast<std::uint64_t>(amount);
  return amount < 0 ? 0 - bits : bits;
}

// Retries of one increment write the same bytes.
bool HasDifferentVersions(const crdt::Row& row) {
  return std::ranges::any_of(row.versions, [&](const crdt::Version& version) {
    return version.value != row.versions.front().value;
  });
}

}  // namespace

bool CounterTally::Suits(Kind kind) {
  return kind == Kind::kCounter || (crdt::HasFields(kind) && !crdt::HasScores(kind));
}

crdt::Amount CounterTally::AmountIn(ByteView element, const crdt::Row& row) {
  std::vector<Content> contents;
  if (!view().Read(element, row, fold_, contents)) return 0;
  CounterValue alone;
  alone.Add(view(), element, row);
  return alone.Value().value_or(0);
}

void CounterTally::CountIn(ByteView element, const crdt::Row& row) {
  const auto [amount, fraction] = AmountIn(element, row);
  fractions_ = crdt::Plus(fractions_, {0, fraction}).amount;
  std::uint64_t& total = amount < 0 ? subtracted_ : added_;
  total += MagnitudeOf(amount);
  has_overflowed_ = has_overflowed_ || total > INT64_MAX;
  if (crdt::OwnerIn(element) == crdt::kFoldOwner || !HasDifferentVersions(row)) return;
  has_mixed_cells_ = true;
  for (const crdt::Version& version : row.versions) {
    const std::uint64_t end_ms = view().HeaderOf(kind_).DeadlineOf(version.stamp, version.lineage);
    if (end_ms > view().now_ms()) {
      steady_until_ms_ = std::min(steady_until_ms_, end_ms);
    } else {
      steady_from_ms_ = std::max(steady_from_ms_, end_ms);
    }
  }
}

void CounterTally::ForgetSumIfEmpty() {
  if (tally_.summary().count != 0) return;
  added_ = subtracted_ = 0;
  fractions_ = {};
  has_overflowed_ = false;
}

void CounterTally::Add(ByteView element, const crdt::Row& row) {
  tally_.Add(element, row);
  CountIn(element, row);
}

bool CounterTally::AdvanceTo(std::uint64_t now_ms) {
  const crdt::Life& life = view().HeaderOf(kind_).life;
  const bool is_steady = steady_from_ms_ <= now_ms && now_ms < steady_until_ms_ &&
                         life.HorizonAt(now_ms) == life.HorizonAt(view().now_ms());
  if (!is_steady || !tally_.AdvanceTo(now_ms)) return false;
  ForgetSumIfEmpty();
  return true;
}

// A new fold changes what all cells mean.
bool CounterTally::Replace(ByteView element, const crdt::Row& before, const crdt::Row& after) {
  if (crdt::OwnerIn(element) == crdt::kFoldOwner) return false;
  const auto [amount, fraction] = AmountIn(element, before);
  fractions_ = crdt::Minus(fractions_, {0, fraction}).amount;
  (amount < 0 ? subtracted_ : added_) -= MagnitudeOf(amount);
  CountIn(element, after);
  if (!tally_.ReplaceCell(element, before, after)) return false;
  ForgetSumIfEmpty();
  return true;
}

// Only timers are followed.
bool CounterTally::SetHeader(const crdt::Row& life) {
  const crdt::Header header = crdt::HeaderOf(life);
  const crdt::Header& before = view().HeaderOf(kind_);
  if (Encode(header) == Encode(before)) return true;
  if (has_mixed_cells_ || header.deleted != before.deleted || header.life != before.life ||
      !tally_.SetHeader(life, {})) {
    return false;
  }
  ForgetSumIfEmpty();
  return true;
}

bool CounterTally::IsFolded(ByteView element) const {
  const std::optional<ByteView> owner = crdt::OwnerIn(element);
  return owner && fold_.fold.Hides(crdt::GenerationOf(*owner));
}

bool CounterTally::HasHeaderOf(const KeyView& view) const {
  return Encode(view.HeaderOf(kind_)) == Encode(this->view().HeaderOf(kind_));
}

std::optional<crdt::Amount> CounterTally::Value() const {
  if (tally_.summary().count == 0) return std::nullopt;
  const std::int64_t whole =
      static_cast<std::int64_t>(added_) - static_cast<std::int64_t>(subtracted_);
  return crdt::Plus(whole, fractions_).amount;
}

}  // namespace meridian::types
