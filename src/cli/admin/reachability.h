// Tries the addresses that a change brings, before it is decided.
//
//     node us-east-4 cannot be reached: nobody listens at 127.0.0.1:7514 (ring); ...
//
// A process that is to come runs already, and waits until it is a member, so it can answer for
// itself. If nobody can reach it the change would wait for it for ever. They are tried from here:
// all of a system listens on loopback only, so this command sees what the nodes see.

#pragma once

#include <string>
#include <vector>

#include "topology/topology.h"

namespace meridian::cli {

// A line for each process of `next` that is new, or has other addresses than in `present`, and
// cannot be reached, or is another one. Also a line for each node that holds up a change of shards.
std::vector<std::string> UnreachableIn(const topology::Topology& present,
                                       const topology::Topology& next);

// A line for each node that does not answer, since a move of keys needs them all.
std::vector<std::string> NodesThatStopAMove(const topology::Topology& next);

}  // namespace meridian::cli
