// The databases that a node's Redis clients see, as its ring has them.

#pragma once

#include <vector>

#include "redis/client.h"

namespace meridian::topology {
class Ring;
}

namespace meridian::redis {

// They are in the order of their numbers. One that no namespace serves has no name.
std::vector<Database> DatabasesIn(const topology::Ring& ring);

}  // namespace meridian::redis
