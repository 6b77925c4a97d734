// Finds the topology that a region is to be restored under, and gives it to the region's nodes.
//
//     a node of any region has a view   ──> the newest topology in force
//     none has                          ──> the file, with the ids that the backup's rows have
//
// A restore runs without gateways, so nothing else would tell empty nodes their view.

#pragma once

#include "api/backup.h"
#include "api/restore_plan.h"
#include "base/result.h"
#include "cli/in_force.h"
#include "topology/topology.h"

namespace meridian::cli {

// Whether a node of each region that is not removed answers, with or without a view.
bool AllRegionsAnswer(const topology::Topology& topology);

// Without a view anywhere, its format is that of the backup.
api::RestoredLayout LayoutForRestore(const topology::Topology& file, const api::SavedRegion& backup,
                                     Format backup_format);

// Returns what the region goes by once that is no older than the layout. It tries for half a
// minute.
Result<topology::Topology> GiveLayout(api::RestoredLayout layout, RegionId region);

// What the region's own nodes go by. It tries for half a minute.
Result<InForce> InForceIn(const topology::Region& region);

}  // namespace meridian::cli
