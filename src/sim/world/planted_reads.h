// Bugs of nearest reads, planted in messages (tests/sim/nearest_swarm_test.cc).

#pragma once

#include "base/bytes.h"

namespace meridian::sim {

// The answer to a step says that a copy needs no dots to show it.
Bytes NeedNoDots(const Bytes& body);
// A home's answer says that its log was empty.
Bytes NeedNoEntries(const Bytes& body);
// An append repeats a pulse that its standby will send only in an hour.
Bytes PostdatePulses(const Bytes& body);

}  // namespace meridian::sim
