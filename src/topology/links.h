// What the settings of links, and the source of a new region, mean for a change of the topology.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "topology/topology.h"
#include "topology/topology_plan.h"

namespace meridian::topology {

inline constexpr std::uint64_t kBitsInMbit = 1'000'000;

// The exact number of Mbit/s, such as "200" or "2.5".
std::string MbitText(std::uint64_t bits_per_second);
// "link between us-east and eu-west"
std::string LinkName(const Topology& topology, const Link& link);

void SortLinks(std::vector<Link>& links);
// Afterwards no link and no `filled_from` names a region that is removed.
void DropLinksOfRemoved(Topology& topology);

// Why the `filled_from` of a region of `next` cannot give it all that the change adds to it.
std::optional<std::string> ObjectionToSource(const Topology& present, const Topology& next,
                                             const Region& region);
// The regions among which a region of `next` chooses its source. None is behind a paused link.
std::vector<RegionId> SourcesOfFill(const Topology& present, const Topology& next,
                                    const Region& region);

// Adds what differs in links and sources, and what would wait for a pause.
void CompareLinks(const Topology& present, const Topology& next, TopologyPlan& plan);

}  // namespace meridian::topology
