// Topologies in which a region comes or goes, made from the one in force.
//
//     WithRegion(present, {.name = "sa-east", .like = "eu-west", .hosts = {"10.4.0.1", ...}})
//         the same nodes, gateways and copies as eu-west, under the next free id; epoch + 1
//     WithoutRegion(present, "eu-west", false)    it is told to leave; epoch + 1
//     WithoutRegion(that, "eu-west", true)        it is removed, and holds nothing; epoch + 1
//
//     WithState(present, "eu-west", RegionState::kDrained)    clients are sent elsewhere; epoch + 1
//
// Pure. What these return still has to be planned and applied like any other change.

#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "topology/topology.h"

namespace meridian::topology {

struct NewRegion {
  std::string name;
  std::string like;                // an existing region, whose shape it gets
  std::vector<std::string> hosts;  // of its nodes, in order; empty: those of `like`
  std::string from = {};           // the region that fills it; empty: the nearest
};

// The new region holds what `like` does, except for restricted placements.
// On a host that has the same ports already, all ports of the region are higher by some hundreds.
// kInvalidArgument when the name is taken, `like` does not exist, the hosts are too few, or `from`
// cannot fill it.
Result<Topology> WithRegion(const Topology& present, const NewRegion& wanted);

// kInvalidArgument when there is no such region, or it is removed already.
Result<Topology> WithoutRegion(const Topology& present, const std::string& name, bool for_good);

// The same with another state that it can have while it serves. kInvalidArgument as above.
Result<Topology> WithState(const Topology& present, const std::string& name, RegionState state);

// The same with the region taken out of the stable cut, or back in. kInvalidArgument as above.
Result<Topology> WithAway(const Topology& present, const std::string& name, bool away);

}  // namespace meridian::topology
