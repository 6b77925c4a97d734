#include "local/admin/backup_age.h"

#include <algorithm>
#include <ranges>

#include "api/backup_note.h"

namespace meridian::local {

std::optional<Duration> BackupAgeOf(const AdminLog& log, const std::string& region, WallTime now) {
  for (const auto& [id, record] : std::views::reverse(log.gossip().events().records())) {
    // This spares each scrape the decoding of thousands of other events.
    if (record.find(api::kBackupCompleteAction) == Bytes::npos) continue;
    const api::AdminEvent event = log.Events({1, id + '\0'}).events.front().second;
    if (event.action != api::kBackupCompleteAction || event.detail != region) continue;
    return std::max<Duration>(now - WallTime(std::chrono::milliseconds(event.time_ms)), {});
  }
  return std::nullopt;
}

}  // namespace meridian::local
