// Compares a backup with its checksums and Merkle roots, and tells what it holds.

#pragma once

#include <cstddef>
#include <cstdint>

#include "cli/backup/open_backup.h"

namespace meridian::cli {

// Reads all of it, and notes which namespaces it has values of. Returns the exit code.
int CheckBackup(OpenBackup& backup);
// Checks a backup as `--check` does, but an empty one fails too. Returns the exit code.
int RequireRestorable(const BackupFolder& folder, std::uint64_t number, std::size_t streams);

}  // namespace meridian::cli
