// A reply that this process has made itself, taken apart for a command that goes on with it.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"

namespace meridian::redis {

struct ReplyView {
  // Takes the first reply from the front. Returns nothing, and takes nothing, unless it is whole.
  // Of the types of RESP3 it knows only the null.
  static std::optional<ReplyView> Take(ByteView& bytes);

  bool IsError() const { return raw.starts_with('-'); }
  bool IsNull() const { return raw.starts_with('_') || raw == "$-1\r\n" || raw == "*-1\r\n"; }
  std::int64_t Integer() const;

  // These point into the bytes.
  ByteView raw{};
  ByteView text{};  // This is a string's value, or else the first line without its type.
  std::vector<ReplyView> elements{};
};

}  // namespace meridian::redis
