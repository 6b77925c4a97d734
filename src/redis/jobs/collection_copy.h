// Copies a hash, set or sorted set of a move, page by page.
//
// In merged data each entry is a row, which all regions have to get. So a key of several pages is
// compared with its earlier copy there, and only the differences are written.

#pragma once

#include <cstdint>
#include <memory>

#include "redis/jobs/key_copy.h"

namespace meridian::redis {

// Returns null for any other type.
std::unique_ptr<KeyCopy> BeginCollectionCopy(CopyJob& job, const Bytes& key, ByteView type,
                                             std::int64_t deadline_ms);

}  // namespace meridian::redis
