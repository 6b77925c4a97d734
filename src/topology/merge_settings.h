// `merge` and `pubsub` in a topology file, and in a change of the topology.
//
//     merge: strict                                    the default of the namespaces
//     namespaces:
//       sessions: {id: 3, placement: all, policy: lww, merge: loose}
//
// Nobody can tell whether the reply of an INCR becomes an id, so Redis keys merge between regions
// only where the operator has said so. A new system needs that choice, and so does a change that
// adds a database or a writing region. A system that only goes on running is never asked.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "topology/topology.h"
#include "topology/topology_plan.h"

namespace meridian::topology {

class YamlMap;

// Returns kUnset if the mapping has no `merge`.
Merge ReadMerge(YamlMap& map);
// Call this once the other settings of the namespace are read. `of_file` is the file's default.
void ReadMergeOfNamespace(YamlMap& map, const Topology& topology, Merge of_file, Namespace& space);
// Call this once the namespaces are read.
void ReadPubSub(YamlMap& top, Topology& topology);

// Returns "strict" or "loose", and an empty string if neither was chosen.
std::string MergeText(Merge merge);
// Returns "namespace a", or "namespaces a, b, c and 13 more". Requires some.
std::string NamesOfSpaces(const std::vector<std::string>& names);
bool HasRedisPort(const Topology& topology);

// Says which databases lack the choice, if a new system cannot begin with this topology.
std::optional<std::string> ObjectionToNewSystem(const Topology& topology);

// What `next` leaves out stays as it is in `present`.
void KeepMerging(const Topology& present, Topology& next);
// Marks the databases of `next` that have no `merge` and are not in `present`, so that they do not
// pass for those of an earlier format. Releases before 0.6 cannot read the result.
void MarkUndecided(const Topology& present, Topology& next);

void CompareMerging(const Topology& present, const Topology& next, TopologyPlan& plan);
void RefuseMissingChoices(const Topology& present, const Topology& next, TopologyPlan& plan);

}  // namespace meridian::topology
