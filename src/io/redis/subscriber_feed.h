// Tells a node how the subscriptions of one connection loop change, for other regions to count.

#pragma once

#include <memory>

#include "io/redis/redis_session.h"

namespace meridian::io::redis {

// One request is at the node at a time, so changes that cancel each other meanwhile cost nothing.
void FeedSubscribersOf(const std::shared_ptr<RedisLoop>& loop);

}  // namespace meridian::io::redis
