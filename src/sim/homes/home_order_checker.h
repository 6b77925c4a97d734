// Checks that the operations on each group of keys in a home are linearizable, from whichever
// regions they come.
//
// The rules are those of checkers/redis_checker.h, and the model is home_model.h. A pop whose reply
// reached no client may be followed by its undoing, at any later time. So may one that was
// delivered, but only after an outage that allows it. A FLUSHDB counts for all groups of its
// database.

#pragma once

#include "sim/checkers/violations.h"
#include "sim/homes/home_coverage.h"
#include "sim/homes/home_history.h"
#include "sim/homes/home_outages.h"

namespace meridian::sim {

void CheckHomeOrder(const HomeHistory& history, const HomeOutages& outages, HomeCoverage& coverage,
                    Violations& violations);

}  // namespace meridian::sim
