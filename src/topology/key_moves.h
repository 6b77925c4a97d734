// How an edit of the file moves keys between the namespaces of a Redis database.
//
//     the file has other routes    copying    the former routes serve, and the keys are copied
//     the copies keep up           holding    commands on those keys wait, and the rest is copied
//     that has taken too long      copying    again
//     all regions have all         erasing    the new routes serve, and the old copies are erased
//     they are erased                         the move is over
//
// Each step is an epoch, so the one that begins erasing is the stored decision that commits the
// move. Before that, a file with the former routes takes the move back. Pure.

#pragma once

#include <string>
#include <vector>

#include "topology/topology.h"
#include "topology/topology_plan.h"

namespace meridian::topology {

// The keys of a database that go from one namespace to another. They begin with the prefix, and
// with no longer one that has a route.
struct MovedKeys {
  std::uint16_t database = 0;
  std::string prefix;
  NamespaceId from;
  NamespaceId to;
};

// Returns the keys whose copies the move makes or erases.
std::vector<MovedKeys> MovedKeysOf(const Topology& topology);
// Returns those, unless the move has been committed or taken back.
std::vector<MovedKeys> PendingKeysOf(const Topology& topology);
// Returns a text such as `prefix "sess:" of database 0 moves from namespace app to sessions`.
std::string MovedKeysText(const Topology& topology, const MovedKeys& keys);
// "copying", "holding" or "erasing".
const char* NameOf(KeyMove::Stage stage);

// Whether a file of this epoch follows the present topology.
bool IsNextEpoch(const Topology& present, Epoch epoch);

// Gives `next` the move that it begins, keeps or takes back, and the namespaces that the move still
// needs. Requires its stored ids and database numbers. Returns why that is refused.
std::vector<std::string> PlanKeyMove(const Topology& present, Topology& next);
// Adds the changes of routes, and what a move that begins means for clients.
void CompareKeyRoutes(const Topology& present, const Topology& next, TopologyPlan& plan);
// Lets an earlier topology, which a change of the ring may return to, keep up with the move.
void KeepKeyMove(const Topology& latest, Topology& earlier);

// These two return the next epoch. They require a move.
Topology WithMoveAt(const Topology& present, KeyMove::Stage stage, std::uint64_t mover);
Topology WithMoveEnded(const Topology& present);

}  // namespace meridian::topology
