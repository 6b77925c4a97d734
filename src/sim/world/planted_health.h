// Bugs in what nodes tell of their health, for the runs of outages/outage_run.h.

#pragma once

#include "api/answer.h"
#include "base/bytes.h"

namespace meridian::sim {

// Gossip calls every node healthy.
Bytes HideHealth(const Bytes& body);
// Every region of a home tells the others that it is low on space.
Bytes CallStandbysUnfit(const Bytes& body);
// A gateway tells each other one that it hears it.
Bytes ClaimToHear(const Bytes& body);
// A status page lists no problem.
api::ClientAnswer WithoutProblems(api::ClientAnswer answer);

}  // namespace meridian::sim
