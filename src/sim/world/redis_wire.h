// The client's side of RESP2: it encodes commands, and splits what comes back into replies.
//
//     EncodeRedisCommand({"GET", "a"})       "*2\r\n$3\r\nGET\r\n$1\r\na\r\n"
//     SplitReplies("+OK\r\n*1\r\n:7\r\n")    {"+OK\r\n", "*1\r\n:7\r\n"}
//
// Replies stay encoded, so that checkers compare them byte for byte.

#pragma once

#include <string>
#include <vector>

#include "base/bytes.h"

namespace meridian::sim {

using RedisWords = std::vector<Bytes>;

Bytes EncodeRedisCommand(const RedisWords& words);

// Requires whole, well-formed replies.
std::vector<Bytes> SplitReplies(ByteView bytes);
// Requires an array.
std::vector<Bytes> ElementsOfReply(ByteView reply);

// Returns the reply on one line, for traces and violations.
std::string ReplyToString(ByteView reply);

}  // namespace meridian::sim
