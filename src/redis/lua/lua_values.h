// Converts between Lua's values and RESP, as Redis' "Lua API reference" describes.

#pragma once

#include "redis/reply.h"

struct lua_State;

namespace meridian::redis {

// Pushes a table with this one field, and returns 1.
int PushTagged(lua_State* lua, const char* tag, ByteView text);
// Pushes the first reply, and takes it off `rest`.
void PushReply(lua_State* lua, ByteView& rest);
// Writes the value on top of the stack. `inner` is the protocol that the script has chosen.
void ReplyWithTop(lua_State* lua, Resp inner, Reply& reply);

}  // namespace meridian::redis
