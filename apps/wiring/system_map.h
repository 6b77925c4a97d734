// Who there is in the whole system, for the console: what its page cannot learn from the processes
// themselves, for some of them may not answer.

#pragma once

#include "io/http/neighbours.h"
#include "topology/ring.h"

namespace meridian::apps {

// While a change is under way also the processes that it takes away.
io::SystemMap MapOf(const topology::Ring& ring);

}  // namespace meridian::apps
