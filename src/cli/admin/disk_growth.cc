#include "cli/admin/disk_growth.h"

#include <algorithm>
#include <set>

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
  const json& fullest = Highest(statuses, "held_bytes");
  const std::uint64_t budget = CutFigure(fullest, "budget_bytes");
  const bool has_warned = budget != 0 && CutFigure(fullest, "held_bytes") >= budget / 2;
  if (held_ms <= (has_warned ? 0 : kWorthTellingMs)) return {};
  const std::string time = held_ms > kWorthTellingMs ? FormatCount(held_ms / 60'000) + " min"
                                                     : FormatCount(held_ms / 1000) + " s";
  return "\ngarbage collection has been blocked for " + time + " by " +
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

std::string LeftOutText(const std::map<std::string, json>& statuses) {
  std::set<std::string> lists;  // Each region has its own.
  for (const auto& [name, status] : statuses)
    lists.insert(status.value("stable_cut", json::object()).value("left_out", ""));
  std::string text;
  for (const std::string& names : lists) {
    if (!names.empty()) text += "\ndown, and left out of garbage collection: " + names + '\n';
  }
  return text;
}

}  // namespace

std::string DiskGrowthText(const std::map<std::string, json>& statuses) {
  return statuses.empty() ? "" : HeldText(statuses) + AwayText(statuses) + LeftOutText(statuses);
}

}  // namespace meridian::cli
