// The end of EXEC, for whoever has run its commands on keys.

#pragma once

#include <vector>

#include "redis/call.h"

namespace meridian::redis {

// There is a reply for each queued command. Those whose reply is empty are run now, in order.
void FinishTransaction(Call& call, std::vector<Bytes> replies);

}  // namespace meridian::redis
