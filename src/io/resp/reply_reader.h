// Parses replies in RESP2, for code that is a client of Redis commands.

#pragma once

#include <memory>
#include <optional>

#include "base/bytes.h"
#include "base/result.h"
#include "resp/parsed_reply.h"

struct redisReader;  // NOLINT(readability-identifier-naming): hiredis names it.

namespace meridian::io::redis {

using resp::CommandWords;
using resp::ParsedReply;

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
