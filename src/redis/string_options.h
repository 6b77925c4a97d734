// The options of SET and GETEX. As in Redis, an option may be repeated, and the last TTL counts.

#pragma once

#include <optional>

#include "redis/expiry.h"

namespace meridian::redis {

enum class OptionsFor : std::uint8_t { kSet, kGet };

struct StringOptions {
  bool only_new = false;
  bool only_old = false;
  bool returns_before = false;
  bool persists = false;
  Expiry expiry;  // It holds the error of a bad TTL, which GETEX reports only if the key exists.
};

// Returns nothing if the options have a syntax error.
std::optional<StringOptions> StringOptionsOf(Words words, std::uint64_t now_ms, OptionsFor command);

}  // namespace meridian::redis
