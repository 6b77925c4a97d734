#include "crdt/types/amount.h"

namespace meridian::crdt {
namespace {

__extension__ using WideInteger = __int128;

BoundedAmount WithinBounds(WideInteger whole, std::uint64_t fraction) {
  if (whole > INT64_MAX) return {INT64_MAX, false};
  if (whole < INT64_MIN) return {INT64_MIN, false};
  return {{static_cast<std::int64_t>(whole), fraction}};
}

}  // namespace

BoundedAmount Plus(Amount one, Amount other) {
  const std::uint64_t fraction = one.fraction + other.fraction;
  const bool carries = fraction >= Amount::kOne;
  return WithinBounds(WideInteger{one.whole} + other.whole + (carries ? 1 : 0),
                      carries ? fraction - Amount::kOne : fraction);
}

BoundedAmount Minus(Amount one, Amount other) {
  const bool borrows = one.fraction < other.fraction;
  return WithinBounds(WideInteger{one.whole} - other.whole - (borrows ? 1 : 0),
                      one.fraction + (borrows ? Amount::kOne : 0) - other.fraction);
}

}  // namespace meridian::crdt
