#include "cli/admin/clock_readings.h"

#include <algorithm>
#include <optional>

#include "cli/text.h"

namespace meridian::cli {
namespace {

// Sums of greater ones could overflow.
constexpr std::int64_t kClockFieldMsMax = std::int64_t{1} << 48;

std::optional<Duration> ClockFieldOf(const nlohmann::json& object, const char* name) {
  const auto field = object.find(name);
  if (field == object.end() || !field->is_number_integer()) return std::nullopt;
  return std::chrono::milliseconds(
      std::clamp(field->get<std::int64_t>(), -kClockFieldMsMax, kClockFieldMsMax));
}

}  // namespace

std::vector<api::ClockReading> ClocksIn(const nlohmann::json& status, RegionId region,
                                        WallTime asked, WallTime answered) {
  const auto clock = status.find("clock");
  const auto name = status.find("name");
  if (clock == status.end() || name == status.end() || !name->is_string()) return {};
  const std::optional<Duration> shown = ClockFieldOf(*clock, "now_ms");
  if (!shown) return {};
  const api::ClockOffset own =
      api::OffsetOfClock(EpochMilliseconds(WallTime(*shown)), asked, answered);
  std::vector<api::ClockReading> readings{{name->get<std::string>(), region, own}};
  const nlohmann::json nodes = clock->value("nodes", nlohmann::json::object());
  for (const auto& [node, offset] : nodes.items()) {
    const std::optional<Duration> least = ClockFieldOf(offset, "ahead_at_least_ms");
    const std::optional<Duration> most = ClockFieldOf(offset, "ahead_at_most_ms");
    if (least && most) readings.push_back({node, region, own + api::ClockOffset{*least, *most}});
  }
  return readings;
}

std::string ClocksText(const topology::Topology& topology,
                       const std::vector<api::ClockReading>& readings) {
  const api::ClockComparison clocks(readings);
  if (clocks.size() < 2) return {};
  std::string text;
  for (const std::string& finding : clocks.Findings(topology)) text += Wrong(finding) + '\n';
  if (!text.empty()) return '\n' + text + "See docs/runbooks/a-clock-is-wrong.md\n";
  const auto spread = std::chrono::ceil<std::chrono::milliseconds>(clocks.SpreadAtMost());
  return "\nthe " + std::to_string(clocks.size()) + " clocks that were read differ by at most " +
         FormatCount(static_cast<std::uint64_t>(spread.count())) + " ms\n";
}

}  // namespace meridian::cli
