// When something ends, as clients of Redis say it: EX 10, PXAT 1767225600000.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "redis/call.h"

namespace meridian::redis {

// Of a value that is written: nothing of all this, and it never ends.
struct Expiry {
  std::optional<std::int64_t> in_ms;  // from now; not above 0: it has ended
  bool keeps = false;                 // what the value before had
  std::string error;                  // empty: none
};

// EX, PX, EXAT, PXAT.
bool IsExpiry(ByteView word);
// `unit` is one of these. Whether the number has to be above 0 differs from command to command.
Expiry ExpiryOf(const Call& call, ByteView unit, ByteView number, bool may_have_ended = false);

}  // namespace meridian::redis
