// Collects the revoked tokens that a restore must keep revoked. An older backup lacks later
// revocations, and restoring it must not make those tokens good again.

#pragma once

#include "cli/backup/backup_place.h"

namespace meridian::cli {

// Returns those of all backups in the place. If its last name is the region's, as in
// backups/eu-west, it adds those of the other regions' places beside it. It warns of what it cannot
// read, but fails if the place itself does not answer.
Result<TokenIds> SavedRevocationsAround(const BackupPlace& place, const Manifest& restored);

}  // namespace meridian::cli
