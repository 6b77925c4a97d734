// DEL: all that keys have, in each of their shapes, as far as it is known in the region.

#pragma once

#include <functional>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

// `then` gets how many of them there were; a key that is named twice counts once.
void DeleteAll(Call& call, std::vector<Bytes> keys, std::function<void(Call&, std::int64_t)> then);

}  // namespace meridian::redis
