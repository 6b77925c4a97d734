// Brings the databases of a home back from a backup's snapshot. Snapshots never merge, so what a
// database holds is erased first, and only if the operator says so.

#pragma once

#include "api/restore_plan.h"
#include "cli/backup/backup_folder.h"
#include "cli/backup/restore.h"

namespace meridian::cli {

// All of these outlive the calls that are given it.
struct HomeRestoreTerms {
  const BackupFolder& folder;
  const Manifest& manifest;
  const api::SavedRegion& saved;
  const topology::Topology& target;
  const RestoreOptions& options;
};

// Returns the snapshot that --home or --namespace names, or null.
const SavedHome* NamedHome(const Manifest& manifest, const api::SavedRegion& saved,
                           const RestoreOptions& options);

// Keeps the saved databases of homes from serving empty. Call this before that region
// gets its rows.
void CloseLostHomes(const HomeRestoreTerms& terms, RegionId region);

// These return the exit code. The first opens the home's closed databases without their keys.
int GiveUpRestore(const topology::Topology& topology, const topology::Placement& home, bool yes);
int RestoreNamedHome(const HomeRestoreTerms& terms, const SavedHome& home);
// Restores the homes that only this region had, where it has lost them. Any other saved home makes
// it fail, unless that serves and has lost nothing.
int RestoreHomesOf(const HomeRestoreTerms& terms, RegionId region);

}  // namespace meridian::cli
