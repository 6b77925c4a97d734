// The commands that a database refuses because its regions merge (base/merge_rules.h).
//
//     SET lock me NX     two regions would both be told that they have it
//     APPEND log x       each region would write its own text, and one of them would be lost
//     INCR hits          runs: the effects add up, and the reply is that of one region

#pragma once

#include <string>

#include "redis/command_table.h"

namespace meridian::redis {

// Whether an option makes the command depend on what its key holds, or return that.
bool HasCondition(const RedisCommand& command, Words words);

// Returns the error for the command in this database, or an empty string. Requires words that suit
// its arity.
std::string ObjectionOfMerging(const RedisCommand& command, Words words, const Database& database);
// Returns the error for what cannot be right in all regions together. `what` begins its sentence.
std::string StrictMergeError(ByteView what);

}  // namespace meridian::redis
