#include "cli/admin/disk_growth.h"

#include <algorithm>

#include "cli/text.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::uint64_t kWorthTellingMs = 120'000;

std::uint64_t CutFigure(const json& status, const char* name) {
  const json part = status.value("stable_cut", json::object());
  return part.value(name, std::uint64_t{0});
}

// The status of the node whose stable cut has the highest of that figure. Requires one.
const json& Highest(const std::map<std::string, json>& statuses, const char* name) {
  const auto figure = [&](const auto& status) { return CutFigure(status.second, name); };
  return std::ranges::max_element(statuses, {}, figure)->second;
}

std::string HeldText(const std::map<std::string, json>& statuses) {
  const json& longest = Highest(statuses, "held_up_ms");
  const std::uint64_t held_ms = CutFigure(longest, "held_up_ms");
  if (held_ms <= kWorthTellingMs) return {};
  const json& fullest = Highest(statuses, "held_bytes");
  const std::uint64_t budget = CutFigure(fullest, "budget_bytes");
  return "\nthe stable cut is held for " + FormatCount(held_ms / 60'000) + " min by " +
         longest.at("stable_cut").value("held_up_by", "") + ": " +
         FormatCount(CutFigure(fullest, "held_log_rows")) + " log rows, " +
         FormatBytes(CutFigure(fullest, "held_bytes")) +
         (budget == 0 ? "" : " of a budget of " + FormatBytes(budget)) + '\n';
}

std::string AwayText(const std::map<std::string, json>& statuses) {
  for (const auto& [name, status] : statuses) {
    const std::string away = status.value("stable_cut", json::object()).value("away", "");
    if (!away.empty()) return "\naway, and not waited for until caught up: " + away + '\n';
  }
  return {};
}

}  // namespace

std::string DiskGrowthText(const std::map<std::string, json>& statuses) {
  return statuses.empty() ? "" : HeldText(statuses) + AwayText(statuses);
}

}  // namespace meridian::cli
