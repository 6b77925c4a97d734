// The work that this process has done, in units that are the same on every machine.
//
// The linker sends the calls of memcmp, memcpy, memmove and operator new here (cmake/tests.cmake).
// Keys and names are byte strings, so each comparison of two is a call of memcmp.

#pragma once

#include <cstdint>

namespace meridian::cost {

struct Work {
  std::uint64_t rows_read = 0;  // Each seek counts as one row too.
  std::uint64_t rows_written = 0;
  std::uint64_t comparisons = 0;
  std::uint64_t allocations = 0;
  std::uint64_t bytes_allocated = 0;
  std::uint64_t bytes_copied = 0;
};

// Returns the counts, which the caller may add to or reset.
Work& WorkDone();

}  // namespace meridian::cost
