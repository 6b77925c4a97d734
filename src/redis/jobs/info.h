// INFO, which asks the node for the numbers of keys if its words want them.

#pragma once

#include "redis/call.h"

namespace meridian::redis {

// It replies at once unless it counts keys, and it never fails.
void ReplyWithInfo(Call& call);

}  // namespace meridian::redis
