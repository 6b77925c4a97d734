// The options of `backup` and `restore` that say where backups are, and how they are reached.

#pragma once

#include <optional>
#include <string>

#include "cli/backup/backup_folder.h"

namespace meridian::cli {

struct BackupPlace {
  std::string directory;  // This is a path, or an s3:// URL.
  std::optional<std::string> key_file;
  double mb_per_second = 0;  // There is no cap if this is 0.
};

// It reads the key and the settings of a bucket, but no backup yet.
Result<BackupFolder> OpenBackupPlace(const BackupPlace& place);

}  // namespace meridian::cli
