// Finds what a source holds besides its keys, and an import therefore does not copy.

#pragma once

#include <set>
#include <string>

#include "cli/transfer/redis_store.h"

namespace meridian::cli {

// Returns a sentence for each such thing, as far as the source's user may see it.
std::set<std::string> LeftBehindIn(RedisStore& source, bool is_dump);

}  // namespace meridian::cli
