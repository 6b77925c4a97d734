// The refusal of a command for which a disk has too little room.

#pragma once

#include <string>

#include "api/answer.h"
#include "api/request_rules.h"
#include "base/disk_room.h"

namespace meridian::api {

// Nodes of earlier releases use these words too.
inline constexpr const char* kRefusesValues = " is nearly full: new values are refused";
inline constexpr const char* kRefusesWrites = " is full: nothing is written";

inline ClientAnswer RoomRefusal(const std::string& node, DiskRoom room) {
  const std::string disk = "the disk of " + node;
  return Refused(Status::kUnavailable,
                 room == DiskRoom::kNone
                     ? disk + kRefusesWrites + ", reads outside homes continue; free disk space"
                     : disk + kRefusesValues +
                           ", reads and deletes continue; delete keys, or free disk space");
}

// Whether it comes from a disk that still takes deletes.
inline bool IsRefusalOfValues(const ClientAnswer& answer) {
  return answer.message.find(kRefusesValues) != std::string::npos;
}

// Whether it comes from a disk that cannot even write the ballot of an ordered read.
inline bool IsRefusalOfAllWrites(const ClientAnswer& answer) {
  return answer.message.find(kRefusesWrites) != std::string::npos;
}

}  // namespace meridian::api
