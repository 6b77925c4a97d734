// The glob patterns of Redis, for keys and channels.
//
//     Matches("user:[0-9]*", "user:7")    true

#pragma once

#include "base/bytes.h"

namespace meridian {

// A pattern has *, ?, [abc], [^a], [a-z], and \ before what stands for itself.
bool Matches(ByteView pattern, ByteView text);

}  // namespace meridian
