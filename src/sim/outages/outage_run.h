// A run in which an outage lasts for longer than anybody would wait (outage_plan.h), and in which
// the system is judged by what its clients get and its operator is told (status_checker.h).

#pragma once

#include <cstdint>

#include "sim/simulation.h"

namespace meridian::sim {

// Whether such a run finds this bug.
bool IsOfOutages(Plant plant);
RunReport RunOutages(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
