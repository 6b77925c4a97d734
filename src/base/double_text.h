// Doubles as text, the way Redis reads and writes them.
//
//     DoubleIn("+1.5e3")     1500
//     ShortestText(0.1)      "0.1"
//     FullText(0.1)          "0.10000000000000001"

#pragma once

#include <optional>

#include "base/bytes.h"

namespace meridian {

// Accepts what strtod does, infinities included. Refuses NaN, blanks, and numbers out of range.
std::optional<double> DoubleIn(ByteView text);

// Both read back as the same double. The second has 17 digits, as in Redis 7.0.
Bytes ShortestText(double number);
Bytes FullText(double number);

}  // namespace meridian
