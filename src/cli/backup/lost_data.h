// Finds data that a region has lost between two backups, as when it runs on empty disks and was
// never restored. Deleting keys is no loss, because the region remembers having seen them.

#pragma once

#include <string>
#include <vector>

#include "cli/backup/backup_folder.h"

namespace meridian::cli {

// Returns the names of the namespaces that have none of the writes which `earlier` holds of them.
// The files of both are in the folder, and `later` has a description.
Result<std::vector<std::string>> NamespacesLostSince(const BackupFolder& folder,
                                                     const Manifest& earlier,
                                                     const Manifest& later);

}  // namespace meridian::cli
