// Restores the values of a backup by ordinary writes, so that each counter counts once.

#pragma once

#include <optional>

#include "cli/backup/value_restore.h"

namespace meridian::cli {

// Shows what a restore of one namespace would change, if the options or a terminal call for that.
// Returns the exit code, or nothing if the restore is to go on.
std::optional<int> EndAfterPreview(const ValueRestoreTerms& terms);

// Returns the exit code.
int RestoreByWrites(const ValueRestoreTerms& terms);

// Fails if saved rows would count beside what a restore by writes has added.
Result<Done> RequireNoRewrites(const OpenBackup& backup, const api::RestorePlan& plan,
                               const topology::Topology& target);

// Fails if saved rows have a prefix that has moved since, unless another region has those keys.
Result<Done> RequireMovedKeysElsewhere(const OpenBackup& backup, const api::RestorePlan& plan,
                                       const topology::Topology& target);

}  // namespace meridian::cli
