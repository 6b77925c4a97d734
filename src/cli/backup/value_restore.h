// Goes through the keys of a backup that a restore by writes is about, and writes or previews them.

#pragma once

#include "api/restore_plan.h"
#include "cli/backup/changed_keys.h"
#include "cli/backup/open_backup.h"
#include "cli/backup/restore.h"
#include "cli/backup/restore_lock.h"

namespace meridian::cli {

struct ValueRestoreTerms {
  const CommonOptions& common;
  const RestoreOptions& options;
  const OpenBackup& backup;
  const api::RestorePlan& plan;
  const topology::Topology& target;
};

// These report, and return the exit code. Counters are adjusted only if it `adds`.
int WriteValues(const ValueRestoreTerms& terms, const RestoreLock& lock, bool adds);
// It needs no lock, and leaves no trace.
int PreviewValues(const ValueRestoreTerms& terms, ChangedKeys& changed, bool adds);

// A system that was made anew from the same file has the same ids, and has deleted nothing. It is
// known by the fact that no region has seen any of the saved writes.
bool IsProvedNew(const topology::Topology& target, RegionId first, crdt::PartitionKey partition,
                 const crdt::SeenVector& saved);

}  // namespace meridian::cli
