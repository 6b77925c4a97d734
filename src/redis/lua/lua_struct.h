// The library `struct` of scripts, which converts between Lua values and binary records.
//
//     struct.pack('>Hs', 258, 'ab')          "\1\2ab\0"
//     struct.unpack('>Hs', '\1\2ab\0')       258, "ab", 6
//     struct.size('!4bi')                    8
//
// Formats, results and errors are those of Redis on a 64-bit little-endian machine.

#pragma once

struct lua_State;

namespace meridian::redis {

// Requires the state of a LuaSandbox.
void PushStructLibrary(lua_State* lua);

}  // namespace meridian::redis
