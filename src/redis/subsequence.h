// The longest common subsequence of two strings. Of several, it is the one that Redis finds.
//
//     "ohmytext", "mynewtext"      "text" at 4 and 5, then "my" at 2 and 0

#pragma once

#include <cstddef>
#include <vector>

#include "base/bytes.h"

namespace meridian::redis {

// Consecutive bytes that both strings have, at these places.
struct CommonRun {
  std::size_t in_first = 0;
  std::size_t in_second = 0;
  std::size_t length = 0;

  friend bool operator==(const CommonRun&, const CommonRun&) = default;
};

// The search takes time in proportion to this, and up to twice as much memory.
std::size_t SubsequenceTableBytes(ByteView first, ByteView second);
// Returns the runs of the subsequence, from the last to the first.
std::vector<CommonRun> LongestCommonRuns(ByteView first, ByteView second);

}  // namespace meridian::redis
