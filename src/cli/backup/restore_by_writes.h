// Restores the values of a backup by ordinary writes, so that each counter counts once.

#pragma once

#include "cli/backup/open_backup.h"
#include "cli/backup/restore.h"

namespace meridian::cli {

// Returns the exit code.
int RestoreByWrites(const CommonOptions& common, const RestoreOptions& options,
                    const OpenBackup& backup, const api::RestorePlan& plan,
                    const topology::Topology& target);

// Fails if saved rows would count beside what a restore by writes has added.
Result<Done> RequireNoRewrites(const OpenBackup& backup, const api::RestorePlan& plan,
                               const topology::Topology& target);

// Fails if saved rows have a prefix that has moved since, unless another region has those keys.
Result<Done> RequireMovedKeysElsewhere(const OpenBackup& backup, const api::RestorePlan& plan,
                                       const topology::Topology& target);

}  // namespace meridian::cli
