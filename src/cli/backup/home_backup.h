// Writes the snapshot of a home into a backup, and reads it back.
//
// Its file is a series of lists of rows, each after its length. A row replaces an earlier one of
// its name. Every backup holds the whole snapshot.

#pragma once

#include "api/home_backup.h"
#include "cli/backup/backup_folder.h"

namespace meridian::cli {

// Asks the region's nodes, which reach the home wherever it is. It begins again a few times if the
// home's sequencer changes.
Result<SavedHome> BackUpHome(const BackupFolder& folder, std::uint64_t backup,
                             const topology::Topology& topology, const topology::Region& region,
                             const topology::Placement& home);

// Verifies the file's checksum before it calls `begin` and hands out any row.
Result<Done> ReadSavedHome(const BackupFolder& folder, std::uint64_t backup, const SavedHome& home,
                           const api::TakeHomeRows& take,
                           const std::function<Result<Done>()>& begin = {});

// Returns words such as "1,200 keys as of 2026-03-01 10:00:00.000 UTC, at entry 57 of its log".
std::string DescribeSavedHome(const SavedHome& home);

}  // namespace meridian::cli
