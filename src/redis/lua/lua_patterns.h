// Finds out beforehand whether a Lua pattern function would take too long.
//
// Lua's matcher backtracks and cannot be interrupted. A dry run makes the same steps, counts them
// and gives up at a limit. It follows section 5.4.1 of the Lua 5.1 manual.

#pragma once

#include <cstddef>

#include "base/bytes.h"

namespace meridian::redis {

struct PatternSearch {
  ByteView text;
  ByteView pattern;
  std::size_t start = 0;
  bool is_plain = false;    // The pattern is literal text.
  bool has_anchors = true;  // In gmatch, a leading caret is an ordinary character.
  std::size_t matches_max = 1;
  std::size_t steps_per_match = 0;  // This stands for the replacement.
};

struct SearchCost {
  bool is_affordable = true;
  std::size_t matches = 0;
  std::size_t steps = 0;
};

// A malformed pattern is affordable if Lua would find the error soon enough.
SearchCost CostOf(const PatternSearch& search);

}  // namespace meridian::redis
