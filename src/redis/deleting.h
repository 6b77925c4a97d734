// DEL: all that keys have, in each of their shapes, as far as it is known in the region.

#pragma once

#include <functional>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

// Returns the deletes of a key's counter and collections, where they have anything to write. That
// may be so after a key has expired, for another region may have lengthened its TTL. Requires
// KnowsSizes().
std::vector<api::Clear> ClearsOfHeld(const Call& call, const Bytes& key);

// `then` gets how many of them there were; a key that is named twice counts once.
void DeleteAll(Call& call, std::vector<Bytes> keys, std::function<void(Call&, std::int64_t)> then);

}  // namespace meridian::redis
