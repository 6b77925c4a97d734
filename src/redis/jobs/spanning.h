// Commands that span the namespaces of a database. Each runs in one namespace after the other, as
// if that were its database, and the replies are joined.
//
//     MGET, MSET, DEL, UNLINK, EXISTS, TOUCH     each namespace gets its own keys
//     KEYS, DBSIZE, RANDOMKEY, SCAN              each namespace that the token allows
//
// A command on all keys is run again if keys may have moved between its parts.

#pragma once

#include "redis/call.h"

namespace meridian::redis {

// Requires a call that spans namespaces.
void RunAcrossNamespaces(Call& call);

// A cursor of SCAN that names a namespace means nothing in a database that has only one.
void ForgetSpanningCursor(Call& call);

}  // namespace meridian::redis
