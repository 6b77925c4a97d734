// What a node tells of itself to those who take it for a Redis: INFO and CONFIG GET.
//
//     INFO replication    "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n"
//
// Clients decide by some of these lines what they may ask for; the version is that of the Redis
// whose behaviour is followed. A figure that is not known is left out.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

inline constexpr ByteView kRedisVersion = "7.0.15";
inline constexpr ByteView kSlowFromSetting = "slowlog-log-slower-than";

using InfoLines = std::vector<std::pair<std::string, std::string>>;  // These are names and values.

// Returns 40 digits, which are always the same for a node of this name.
std::string NodeIdOf(const std::string& node);
// "cluster" where clients are told who holds what, else "standalone".
ByteView ModeOf(const Surroundings& around);
// Returns the sections that the words of INFO ask for.
std::string InfoPage(const Call& call, const InfoLines& keyspace);
// Whether these words of INFO ask for the section with the numbers of keys.
bool InfoCountsKeys(const std::vector<Bytes>& words);
// Name and value of each setting.
InfoLines Settings(const Call& call);

}  // namespace meridian::redis
