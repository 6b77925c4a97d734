// A command and its reply, for code that is a client of Redis commands.

#pragma once

#include <cstdint>
#include <vector>

#include "base/bytes.h"

namespace meridian::resp {

using CommandWords = std::vector<Bytes>;

struct ParsedReply {
  enum class Kind : std::uint8_t { kNull, kText, kNumber, kList, kError };

  bool IsError() const { return kind == Kind::kError; }

  Kind kind = Kind::kNull;
  Bytes text{};  // This is also the message of an error.
  std::int64_t number = 0;
  std::vector<ParsedReply> list{};
};

}  // namespace meridian::resp
