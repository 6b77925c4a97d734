// Gives a call the namespace of its keys, in a database that has several.
//
//     GET sess:1              runs in the namespace with the longest prefix
//     MGET sess:1 lock        spans namespaces, and runs in each in turn (redis/jobs/spanning.h)
//     SCAN 0                  spans them too
//     RENAME sess:1 lock      is refused, as is a transaction or script with both keys
//     PUBLISH c m             has no keys, and gets the namespace without prefixes
//
// A node that runs a command judges its keys again. If they have moved meanwhile, or are held for a
// move, nothing is done and the conversation routes the call anew.

#pragma once

#include <string>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

// Sets the call's database to `whole`, or to a part of it. Returns the error for a command that
// must not span namespaces, or an empty string.
std::string Route(Call& call, const Database& whole);
// Sets the call's database, with the reads that its client has chosen.
void UsePart(Call& call, const Database& part);

// Whether the call needs a key that a move holds, as far as its own routing knows.
bool IsHeld(const Call& call);
// Returns the parts that the client may use, or else the one that it will be refused.
std::vector<Database> UsablePartsOf(const Database& whole, const Client& client);

// Completes the reply of a call that has written some of its keys before it was routed anew.
void AddEarlierResults(Call& call);

}  // namespace meridian::redis
