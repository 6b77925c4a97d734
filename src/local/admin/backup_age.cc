#include "local/admin/backup_age.h"

#include <algorithm>
#include <ranges>

#include "api/backup_note.h"

namespace meridian::local {

BackupAges BackupAgesOf(const AdminLog& log, const std::string& region, WallTime now) {
  BackupAges ages;
  for (const auto& [id, record] : std::views::reverse(log.gossip().events().records())) {
    // This spares each scrape the decoding of thousands of other events.
    if (record.find(api::kBackupCompleteAction) == Bytes::npos) continue;
    if (ages.latest && record.find(api::kWithoutHomes) != Bytes::npos) continue;
    const api::AdminEvent event = log.Events({1, id + '\0'}).events.front().second;
    if (event.action != api::kBackupCompleteAction) continue;
    if (event.detail != region && event.detail != region + api::kWithoutHomes) continue;
    const auto age =
        std::max<Duration>(now - WallTime(std::chrono::milliseconds(event.time_ms)), {});
    if (!ages.latest) ages.latest = age;
    if (event.detail == region) return {ages.latest, age};
  }
  return ages;
}

void DescribeBackups(const BackupAges& ages, const topology::Topology& topology, RegionId region,
                     api::Report& report) {
  report.Gauge("backed_up", "1 if the region is known to have a good backup.", ages.latest ? 1 : 0);
  if (ages.latest) {
    report.Seconds("backup_age_seconds", "Time since the region's last good backup ended.",
                   *ages.latest);
  }
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.replicas.contains(region) ||
        std::ranges::count(topology.namespaces, placement.id, &topology::Namespace::placement) == 0)
      continue;
    const std::optional<Duration> age = placement.IsHome() ? ages.with_homes : ages.latest;
    const api::Report::Labels labels = {{"placement", placement.name}};
    report.Show({"backups", placement.name, "exists"}, age.has_value());
    report.Gauge("placement_backed_up", "1 if a good backup of the region holds the placement.",
                 age ? 1 : 0, labels);
    if (!age) continue;
    report.Show({"backups", placement.name, "age_seconds"},
                std::chrono::duration_cast<std::chrono::seconds>(*age).count());
    report.Seconds("placement_backup_age_seconds", "Time since the last such backup ended.", *age,
                   labels);
  }
}

}  // namespace meridian::local
