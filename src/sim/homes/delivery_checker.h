// Checks by counting that a home does everything once. It needs no search, so it never gives up.
//
//     lost         an element whose push was acknowledged reached no client, and is in no queue
//     doubled      one reached clients or remains more often than it was pushed, or its push was
//                  refused; a delivery before an outage may not count (home_outages.h)
//     miscounted   the counter is not the number of its increments, or two got one number
//     given up     a write was answered as perhaps done, although its node could reach the home
//
// The history has to end with a read of each group at rest.

#pragma once

#include <cstddef>
#include <set>

#include "sim/checkers/violations.h"
#include "sim/homes/home_coverage.h"
#include "sim/homes/home_history.h"
#include "sim/homes/home_outages.h"

namespace meridian::sim {

void CheckDeliveries(const HomeHistory& history, const HomeOutages& outages, HomeCoverage& coverage,
                     Violations& violations);

// Returns the ids of the delivered pops that may have been put back, and whose elements were
// delivered by another pop too, or remain.
std::set<std::size_t> PopsThatCameBack(const HomeHistory& history, const HomeOutages& outages);

}  // namespace meridian::sim
