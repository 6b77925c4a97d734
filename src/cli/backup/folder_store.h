// Keeps the files of backups in a local directory.

#pragma once

#include "cli/backup/backup_store.h"

namespace meridian::cli {

std::unique_ptr<BackupStore> MakeFolderStore(std::string path);

}  // namespace meridian::cli
