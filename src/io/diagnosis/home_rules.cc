// What is wrong with the homes that have a log.

#include <algorithm>
#include <map>
#include <tuple>

#include "io/diagnosis/rules.h"

namespace meridian::io {
namespace {

constexpr double kStandbyBehindSeconds = 10;

// Only the sequencer of each region reports a home.
struct ReportedCopy {
  // The latest log is the greatest, and within its term the home.
  auto Standing() const {
    return std::tuple(FigureIn(*told, "generation"), FigureIn(*told, "round"),
                      MemberOf(*told, "is_home") == true, FigureIn(*told, "index"));
  }
  bool Serves() const { return MemberOf(*told, "serves") == true; }

  std::string region;
  const nlohmann::json* told = nullptr;
};

// Returns an empty string for one that is ready to take over.
std::string TroubleOfStandby(const nlohmann::json& standby) {
  if (MemberOf(standby, "heard") != true) return "is not heard";
  if (MemberOf(standby, "voter") != true)
    return MemberOf(standby, "copy") == "copying" ? "is still copying" : "is not a voter yet";
  const double seconds = FigureIn(standby, "behind_ms").value_or(0) / 1000;
  return seconds > kStandbyBehindSeconds ? "is " + SpanText(seconds) + " behind" : "";
}

void DiagnoseLatestCopy(const std::string& name, const ReportedCopy& latest, Diagnoses& found) {
  const auto of_standby = [&](const std::string& region, const std::string& trouble) {
    if (trouble.empty()) return;
    found.push_back({Diagnosis::Level::kWarn,
                     2,
                     "The standby of home " + name + " in " + region + ' ' + trouble + '.',
                     "Losing " + latest.region + " now may stop the home or lose writes.",
                     "lag-grows",
                     {region}});
  };
  for (const auto& standby : ObjectIn(*latest.told, "standbys").items())
    of_standby(standby.key(), TroubleOfStandby(standby.value()));
  if (latest.Serves()) return;
  found.push_back({.level = Diagnosis::Level::kBad,
                   .what = "Home " + name + " does not serve.",
                   .why = latest.region + " reports: " + WordsIn(*latest.told, "why_not") + '.',
                   .runbook = "a-region-is-lost",
                   .weight = 1});
}

void DiagnoseCopy(const std::string& name, const ReportedCopy& copy, const ReportedCopy& latest,
                  Diagnoses& found) {
  if (copy.Serves() && copy.region != latest.region) {
    found.push_back({Diagnosis::Level::kBad,
                     0,
                     copy.region + " still acts as home " + name + '.',
                     "It has not heard that " + latest.region +
                         " was promoted, and its writes will be discarded.",
                     "a-region-returns",
                     {copy.region}});
  }
  const double discarded = FigureIn(*copy.told, "discarded").value_or(0);
  if (discarded == 0) return;
  found.push_back({Diagnosis::Level::kNote,
                   4,
                   copy.region + " has discarded " + CountedText(discarded, "request", "requests") +
                       " to home " + name + '.',
                   "A failover has undone them.",
                   "a-region-returns",
                   {copy.region}});
}

}  // namespace

void DiagnoseHomes(const SurveyedSystem& system, Diagnoses& found) {
  std::map<std::string, std::vector<ReportedCopy>> homes;
  for (const SurveyedRegion& region : system.regions()) {
    for (const SurveyedProcess& node : region.nodes) {
      for (const auto& home : ObjectIn(node.status(), "homes").items())
        homes[home.key()].push_back({region.name, &home.value()});
    }
  }
  for (const auto& [name, copies] : homes) {
    const ReportedCopy& latest = *std::ranges::max_element(copies, {}, &ReportedCopy::Standing);
    DiagnoseLatestCopy(name, latest, found);
    for (const ReportedCopy& copy : copies) DiagnoseCopy(name, copy, latest, found);
  }
}

}  // namespace meridian::io
