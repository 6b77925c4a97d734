// What a copy of one region would lack: namespaces that only others hold, and writes that have not
// arrived yet.

#pragma once

#include <string>
#include <vector>

#include "base/time.h"
#include "topology/topology.h"

namespace meridian::cli {

// Returns words such as "namespace customers, held only in eu-west" for each placement with
// namespaces that the region does not hold.
std::vector<std::string> NamespacesOutside(const topology::Topology& topology, RegionId region);

struct Backlog {
  bool IsRuledOut() const { return !is_known && !is_possible; }

  bool is_known = false;     // The region lacks writes that another has acknowledged, or is away.
  bool is_possible = false;  // Some region could not be asked.
  std::string reasons{};     // These are whole sentences, each after a space.
};

// Gives the region so long to receive what the others have now.
Backlog BacklogOf(const topology::Topology& topology, RegionId region, Duration patience);

}  // namespace meridian::cli
