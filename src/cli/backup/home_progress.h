// Tells a home without standbys that has gone on from a backup from one that was put back to an
// earlier copy of its disks. Both have the saved databases, but only the first has seen their dots.

#pragma once

#include <optional>

#include "cli/backup/backup_folder.h"

namespace meridian::cli {

// Returns nothing for a home in several regions, or if too few of its replicas can tell.
std::optional<HomeProgress> ProgressOfHome(const topology::Topology& topology,
                                           const topology::Placement& home);

// Whether the home that had this placement in the backup lacks writes which the backup holds.
bool HasGoneBack(const BackupDescription& saved, PlacementId placement, const HomeProgress& now);

}  // namespace meridian::cli
