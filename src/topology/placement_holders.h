// How a region gives a placement up.
//
//     a file leaves it out    it stays a holder, marked as leaving, and serves no clients there
//     the others hold all     the next epoch releases it (wan/lifecycle), and it erases
//     a file names it again   it serves again, or is filled anew if it was released
//
// One region at a time leaves a placement. So every majority of the holders before a release
// overlaps every majority after it.

#pragma once

#include <string>
#include <vector>

#include "topology/topology.h"
#include "topology/view.h"

namespace meridian::topology {

// Carries the released regions over, except those that `next` names again.
void KeepReleased(const Topology& present, Topology& next);

// Does that, and keeps the regions that `next` leaves out of a placement as leaving.
// Returns why that is refused.
std::vector<std::string> KeepLeavingHolders(const Topology& present, Topology& next);

// The next epoch, in which the leaving region no longer holds the placement. Requires that one is.
Topology WithReleased(const Topology& present, PlacementId placement);

// Gives the layout the leaving regions of `latest`, and takes out those that it has released.
void DropFormerHolders(const Topology& latest, Layout& layout);

}  // namespace meridian::topology
