// One entry of a topology file can stand for many Redis databases:
//
//     db: {id: 100, placement: everywhere, databases: 1-15}
//
// These are the namespaces db1 to db15, with the ids 101 to 115. A name and an id depend only on
// the database's number, so changing the range moves no rows. The entry is expanded when the file
// is read, and nothing else knows of ranges.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "topology/topology.h"

namespace meridian::topology {

struct DatabaseRange {
  std::uint16_t first = 0;
  std::uint16_t last = 0;  // Inclusive.
};

// Reads "1-15". Returns nothing unless first <= last <= kDatabaseMax.
std::optional<DatabaseRange> ParseDatabaseRange(std::string_view text);

// Returns the namespace of one database of `entry`. The sum of its id and `number` must fit an id.
Namespace NamespaceOfDatabase(Namespace entry, std::uint16_t number);

}  // namespace meridian::topology
