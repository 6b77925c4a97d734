// What a counter counts in: a fixed-point number with 64 bits before the point and 17 decimals.
//
//     12.5     {12, 50000000000000000}
//     -0.25    {-1, 75000000000000000}
//
// Redis writes the result of INCRBYFLOAT with 17 decimals. So amounts hold those results exactly,
// and their sum is the same in every order and on every machine.

#pragma once

#include <compare>
#include <cstdint>

namespace meridian::crdt {

struct Amount {
  static constexpr int kDecimals = 17;
  static constexpr std::uint64_t kOne = 100'000'000'000'000'000;

  constexpr Amount(std::int64_t integer = 0, std::uint64_t decimals = 0)
      : whole(integer), fraction(decimals) {}

  friend auto operator<=>(const Amount&, const Amount&) = default;

  std::int64_t whole;      // The number is rounded down to this.
  std::uint64_t fraction;  // This is below kOne.
};

// A result that may have met an end of 64 bits. It then stays at that end.
struct BoundedAmount {
  Amount amount;
  bool is_exact = true;
};

BoundedAmount Plus(Amount one, Amount other);
BoundedAmount Minus(Amount one, Amount other);

}  // namespace meridian::crdt
