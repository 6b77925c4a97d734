// When something ends, as clients of Redis say it: EX 10, PXAT 1767225600000.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "redis/handler.h"

namespace meridian::redis {

// Of a value that is written: nothing of all this, and it never ends.
struct Expiry {
  bool HasPassed() const { return in_ms && *in_ms <= 0; }
  // Requires that it has not passed.
  std::uint64_t TtlMs() const { return static_cast<std::uint64_t>(in_ms.value_or(0)); }

  std::optional<std::int64_t> in_ms;  // from now
  bool keeps = false;                 // what the value before had
  std::string error;                  // empty: none
};

enum class ExpiryUnit : std::uint8_t { kSeconds, kMilliseconds, kUnixSeconds, kUnixMilliseconds };

// Reads EX, PX, EXAT and PXAT.
std::optional<ExpiryUnit> ExpiryUnitIn(ByteView word);
// The number is the word at `place`. Whether it has to be above 0 differs from command to command.
Expiry ExpiryOf(Words words, std::size_t place, ExpiryUnit unit, std::uint64_t now_ms,
                bool may_have_ended = false);

}  // namespace meridian::redis
