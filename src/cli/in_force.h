// What the ring goes by, as its nodes tell it: GET /topology.
//
//     const auto told = AskInForce(file);    // `file` says where the nodes are
//     told->topology.FindNamespace("carts")  // which may have been applied from another file
//
// A topology file is what somebody once wrote. What was applied since counts, so commands use the
// file to find the nodes and ask them for the rest.

#pragma once

#include <optional>
#include <set>
#include <string>

#include "topology/view.h"

namespace meridian::cli {

struct InForce {
  topology::Topology topology;  // what was decided last
  // The same; until the change is complete also with the processes that it takes away, which are
  // needed so long. A process that has moved has the file's addresses here (io/tcp/moved_peers.h).
  topology::Topology everybody;
  // Where the rows are, under the present epoch: what a change is planned from.
  topology::Layout serving;
  Format format = kOldestFormat;
  std::string file = {};  // as it was applied; empty at epoch 1
};

// The newest that any region tells; nothing when none answers. A region that was removed, cut off
// or down may tell an old one. A silent region is not waited for if the one that decides and a
// majority have answered.
std::optional<InForce> AskInForce(const topology::Topology& known);

struct RegionSurvey {
  std::optional<InForce> newest;
  std::set<RegionId> answered;
};
// As AskInForce, but every region that is not removed is waited for.
RegionSurvey AskAllRegions(const topology::Topology& known);

// Whether any node of the region answers HTTP, be it with a refusal.
bool IsReachable(const topology::Region& region);

// Of a node of this region.
std::optional<InForce> AskRegion(const topology::Region& region);

// Of a node of the region that decides about changes by the newest topology.
std::optional<InForce> AskDecidingRegion(const topology::Topology& known);

// Reads the body of GET /topology. Nothing for that of a node that is not told yet.
std::optional<InForce> ParseInForce(const std::string& body);

// How the file differs from what is in force, and what to do; nothing when it does not, or when no
// node answers.
std::optional<std::string> MismatchWithRing(const std::string& name,
                                            const topology::Topology& file);

}  // namespace meridian::cli
