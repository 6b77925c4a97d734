// SET and its kin: new strings take the place of all that their keys had, whatever it was.
//
//     ReplaceStrings(call, {{"a", "1"}, {"b", "milk"}}, {.in_ms = 5000})      both end in 5 s
//
// A whole number is added to the counter beside it, so what that has counted is deleted first of
// all that a quorum knows. Anything else a key has only if it changes its type: for that one copy
// is looked at, which costs nothing between nodes.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "redis/call.h"
#include "redis/expiry.h"
#include "redis/lookups.h"

namespace meridian::redis {

using NewStrings = std::map<Bytes, Bytes>;

// Where they have ended, the keys are deleted.
void ReplaceStrings(
    Call& call, const NewStrings& strings, const Expiry& expiry,
    Call::Then then = [](Call& done) { done.reply.Ok(); });

// The end that the key has, for the string that takes its place.
Expiry EndOf(const KeyState& state);

}  // namespace meridian::redis
