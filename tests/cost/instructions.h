// The machine instructions of a piece of work. Many virtual machines have no counter for them, so a
// copy of the process does the work one instruction at a time.

#pragma once

#include <cstdint>
#include <functional>

namespace meridian::cost {

// The work changes nothing in this process. It runs some thousand times slower than usual.
std::uint64_t CountInstructions(const std::function<void()>& work);

}  // namespace meridian::cost
