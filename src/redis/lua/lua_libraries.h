// The libraries that Redis adds to Lua: cjson, bit, cmsgpack and struct.

#pragma once

struct lua_State;

namespace meridian::redis {

// Each is loaded when a script first names it. Requires the state of a LuaSandbox.
void OfferLibraries(lua_State* lua);

}  // namespace meridian::redis
