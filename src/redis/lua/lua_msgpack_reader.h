// The functions of the library `cmsgpack` that decode MessagePack.
//
//     cmsgpack.unpack('\7\8\9')                7, 8, 9
//     cmsgpack.unpack_one('\7\8\9', 1)         2, 8           The first result is the next offset,
//     cmsgpack.unpack_limit('\7\8\9', 5, 1)    -1, 8, 9       or -1 at the end.
//
// Binary values become strings, and extensions become nil.

#pragma once

struct lua_State;

namespace meridian::redis {

// Pushes a table with those functions. Requires the state of a LuaSandbox.
void PushMsgpackReader(lua_State* lua);

}  // namespace meridian::redis
