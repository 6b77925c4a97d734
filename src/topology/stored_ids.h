// The ids that rows are stored under. Rows carry no names, so no id may ever stand for two things.
//
//     new: {id: 7}, and 7 was never used           stored under 7
//     new: {id: 1}, and `old` had 1                stored under 32832; the file may go on saying 1
//     new: {id: 7}, after a take-over              stored under 34944: the lost region may have 7
//     old: {id: 1} again                           stored under 1, and its rows are back
//
// Ids from 32768 on are handed out by the system, from a range that depends on the number of
// take-overs and on the deciding region. So regions that decide without knowing of each other do
// not choose the same one (docs/adr/0032). Pure, and for format 3 only.

#pragma once

#include "topology/topology.h"

namespace meridian::topology {

// Replaces the ids of a file in the placements and namespaces of `next` by stored ones. Requires
// its epoch and its deciding region to be set. False when the range has no id left.
bool AssignStoredIds(const Topology& present, Topology& next);

// Adds to `later.retired` each namespace that `earlier` has or had, and `later` does not.
void RetireMissing(const Topology& earlier, Topology& later);

}  // namespace meridian::topology
