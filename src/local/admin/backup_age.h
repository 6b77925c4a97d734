// The age of a region's last good backups, as the audit log knows it (api/backup_note.h).

#pragma once

#include <optional>
#include <string>

#include "api/report.h"
#include "local/admin/admin_log.h"

namespace meridian::local {

// Each is missing if the log holds no such event.
struct BackupAges {
  std::optional<Duration> latest;
  std::optional<Duration> with_homes;
};

BackupAges BackupAgesOf(const AdminLog& log, const std::string& region, WallTime now);

// Reports them for the region, and for each of its placements that has a namespace.
void DescribeBackups(const BackupAges& ages, const topology::Topology& topology, RegionId region,
                     api::Report& report);

}  // namespace meridian::local
