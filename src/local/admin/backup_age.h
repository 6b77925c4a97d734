// The age of a region's last good backup, as the audit log knows it (api/backup_note.h).

#pragma once

#include <optional>
#include <string>

#include "local/admin/admin_log.h"

namespace meridian::local {

// Returns nothing if the log holds no such event.
std::optional<Duration> BackupAgeOf(const AdminLog& log, const std::string& region, WallTime now);

}  // namespace meridian::local
