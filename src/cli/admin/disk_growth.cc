#include "cli/admin/disk_growth.h"

#include <algorithm>

#include "cli/text.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::uint64_t kWorthTellingMs = 120'000;

std::uint64_t NumberIn(const json& status, const char* section, const char* name) {
  const json part = status.value(section, json::object());
  return part.value(name, std::uint64_t{0});
}

}  // namespace

std::string DiskGrowthText(const std::map<std::string, json>& statuses) {
  std::uint64_t longest = 0;
  std::uint64_t log_rows = 0;
  std::uint64_t deletes = 0;
  std::string by;
  for (const auto& [name, status] : statuses) {
    log_rows = std::max(log_rows, NumberIn(status, "log", "waiting"));
    deletes = std::max(deletes, NumberIn(status, "deleted", "waiting"));
    const std::uint64_t held_ms = NumberIn(status, "stable_cut", "held_up_ms");
    if (held_ms <= longest) continue;
    longest = held_ms;
    by = status.at("stable_cut").value("held_up_by", "");
  }
  if (longest <= kWorthTellingMs) return {};
  return "\ndisks keep what was overwritten or deleted: for " + FormatCount(longest / 60'000) +
         " min, because of " + by + ": " + FormatCount(log_rows) + " log rows and " +
         FormatCount(deletes) + " deletes\n";
}

}  // namespace meridian::cli
