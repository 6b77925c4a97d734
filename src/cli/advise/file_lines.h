// Turns advice into lines for a topology file.
//
//     namespaces:
//       local-strict: {id: 3, placement: everywhere, policy: lww, database: 0, merge: strict, ...}
//       # "token:" could merge loosely, but each region would have its own winner.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/advise/advice.h"
#include "topology/topology.h"

namespace meridian::cli {

// A topology with the prefixes of its namespaces.
struct DatabaseLayout {
  // Returns the namespace that has the keys of this prefix now, or null without such a database.
  const topology::Namespace* OwnerOf(std::uint32_t database, ByteView prefix) const;
  // Whether that namespace is in no home.
  bool IsLocal(std::uint32_t database, ByteView prefix) const;

  topology::Topology topology{};
  std::map<NamespaceId, std::vector<std::string>> prefixes{};  // No list is empty.
};

DatabaseLayout LayoutOfDatabases(topology::Topology topology);

// Without a layout, the lines also give each database its home.
std::string FileLinesFor(const std::vector<PrefixAdvice>& advice, const DatabaseLayout* layout);

}  // namespace meridian::cli
