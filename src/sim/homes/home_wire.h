// Translates between the words of a home's history and those on the wire.
//
//     ~e7                        is 900 bytes longer, so that a few elements fill a page
//     EVAL shift 2 a b text      declares no keys, and finds them among its arguments
//
// The padding comes first. That keeps the order of names, and makes the bounds in inner pages long,
// so that small trees are high.

#pragma once

#include <vector>

#include "sim/homes/home_history.h"

namespace meridian::sim {

RedisWords OnHomeWire(RedisWords words);

// Ends the operation with the reply to its command or its EXEC, in the terms of the model.
void RecordHomeReply(HomeOp& op, Instant now, const Bytes& reply);

// Returns the bulk strings of a reply, at any depth.
std::vector<Bytes> TextsOfReply(const Bytes& reply);
Bytes ReplyOfText(ByteView text);

}  // namespace meridian::sim
