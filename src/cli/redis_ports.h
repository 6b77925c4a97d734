// How the command line reaches the Redis ports of a region, with the credentials that are in use.

#pragma once

#include <vector>

#include "io/redis/redis_link.h"
#include "topology/topology.h"

namespace meridian::cli {

// Returns the address of each node that serves Redis clients.
std::vector<io::redis::RedisUrl> RedisUrlsOf(const topology::Region& region);
io::redis::RedisTls RedisTlsOfSystem();

}  // namespace meridian::cli
