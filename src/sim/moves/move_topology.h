// The files of a system whose database 0 is divided by prefixes.
//
//     the rest      in the home `app`, or merged in `flat`
//     a:  b:        with the rest, merged in `local`, or in the second home `other`
//     steady:       always merged in `steady`

#pragma once

#include <array>
#include <cstdint>

#include "sim/world/sim_topology.h"

namespace meridian::sim {

inline constexpr std::array<const char*, 2> kMovablePrefixes{"a:", "b:"};
inline constexpr const char* kSteadyPrefix = "steady:";

struct KeyDivision {
  enum class Place : std::uint8_t { kWithRest, kMerged, kOtherHome };

  std::array<Place, kMovablePrefixes.size()> prefixes{};
  bool merges_rest = false;
  topology::Merge merge = topology::Merge::kStrict;
};

// The home begins in that region, and has a standby in each other one if it survives regions. The
// second home is in the last region.
topology::Topology MakeDividedTopology(const TopologyShape& shape, RegionId home,
                                       topology::Survives survives, const KeyDivision& division);
// Returns the file for the next epoch, with all else as in `present`.
topology::Topology WithDivision(const topology::Topology& present, const KeyDivision& division);

}  // namespace meridian::sim
