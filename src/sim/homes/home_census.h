// Reads all rows of a home from the disk of one replica, and says what must not be there at rest:
//
//     a receipt that still owes a pop
//     the row of a key that has expired or was flushed, or is about to expire
//     a page that no key reaches, or a key with a page missing
//     a control row whose counts are not those of the keys

#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "sim/homelog/log_rows.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

struct HomeCensus {
  std::map<Bytes, std::size_t> sizes{};  // Each key of any database has so many entries.
  std::size_t pages = 0;
  std::optional<std::string> complaint{};
};

HomeCensus CensusOfHome(const SimCluster& cluster, ProcessId replica);

// Returns the primaries of the home's partition. The first is its usual sequencer.
std::vector<ProcessId> ReplicasOfHome(const SimCluster& cluster);
std::vector<ProcessId> ReplicasOfHome(const SimCluster& cluster, RegionId region);
// Of a home with a log, this is the region that its disks show as the home of the latest term.
RegionId RegionOfHome(const SimCluster& cluster);
// Returns the rows of the home and its log on that disk.
LogDisk CopyOfHomeOn(const SimCluster& cluster, ProcessId replica);
// Says why not every replica of every region has the home's rows, and every region a vote.
std::optional<std::string> ComplaintOfStandbys(const SimCluster& cluster);

}  // namespace meridian::sim
