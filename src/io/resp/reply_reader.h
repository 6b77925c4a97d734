// Parses replies in RESP2, for code that is a client of Redis commands.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

struct redisReader;  // NOLINT(readability-identifier-naming): hiredis names it.

namespace meridian::io::redis {

using CommandWords = std::vector<Bytes>;

struct ParsedReply {
  enum class Kind : std::uint8_t { kNull, kText, kNumber, kList, kError };

  bool IsError() const { return kind == Kind::kError; }

  Kind kind = Kind::kNull;
  Bytes text{};  // This is also the message of an error.
  std::int64_t number = 0;
  std::vector<ParsedReply> list{};
};

class ReplyReader {
 public:
  ReplyReader();

  void Feed(ByteView bytes);
  // Returns nothing until a whole reply has been fed. Fails if the bytes are not RESP2.
  Result<std::optional<ParsedReply>> Next();

 private:
  std::unique_ptr<redisReader, void (*)(redisReader*)> reader_;
};

}  // namespace meridian::io::redis
