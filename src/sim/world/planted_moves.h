// Deliberate bugs in the reports that the mover of keys gets. Each takes a message's body, and
// returns the one that a faulty node would have sent.

#pragma once

#include "base/bytes.h"

namespace meridian::sim {

Bytes ForgetChanges(const Bytes& body);
Bytes HideRestarts(const Bytes& body);
Bytes SkipDrain(const Bytes& body);

}  // namespace meridian::sim
