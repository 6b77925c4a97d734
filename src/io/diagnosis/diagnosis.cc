#include "io/diagnosis/diagnosis.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "io/diagnosis/rules.h"

namespace meridian::io {
namespace {

constexpr double kCollectionHeldUpMs = 600'000;
constexpr double kOldBackupSeconds = 30 * 3600;

// A node that lacks something holds up its region, and that region the others. The node is named.
void DiagnoseCollection(const SurveyedSystem& system, Diagnoses& found) {
  std::optional<std::tuple<bool, double, std::string>> worst;
  for (const nlohmann::json* const status : system.NodeStatuses()) {
    const nlohmann::json& cut = MemberOf(*status, "stable_cut");
    const double held_up_ms = FigureIn(cut, "held_up_ms").value_or(0);
    if (held_up_ms <= kCollectionHeldUpMs) continue;
    const std::string by = WordsIn(cut, "held_up_by");
    const bool is_node = std::ranges::count(system.regions(), by, &SurveyedRegion::name) == 0;
    worst = std::max(worst, std::optional(std::tuple(is_node, held_up_ms, by)));
  }
  if (!worst) return;
  const auto& [is_node, held_up_ms, by] = *worst;
  found.push_back(
      {Diagnosis::Level::kNote, 4, "Garbage collection is blocked until " + by + " catches up.",
       "Logs and tombstones have accumulated for " + SpanText(held_up_ms / 1000) + '.'});
}

// A system without any backup may be a sandbox, so a missing one counts only beside others.
void DiagnoseBackups(const SurveyedSystem& system, Diagnoses& found) {
  std::map<std::string, std::optional<double>> ages;
  for (const nlohmann::json* const status : system.NodeStatuses()) {
    for (const auto& backup : ObjectIn(*status, "backups").items()) {
      std::optional<double>& age = ages[backup.key()];
      if (MemberOf(backup.value(), "exists") != true) continue;
      const double seconds = FigureIn(backup.value(), "age_seconds").value_or(0);
      age = std::min(age.value_or(seconds), seconds);
    }
  }
  if (std::ranges::none_of(ages, [](const auto& one) { return one.second.has_value(); })) return;
  for (const auto& [name, age] : ages) {
    if (age && *age <= kOldBackupSeconds) continue;
    found.push_back(
        {Diagnosis::Level::kWarn, 4,
         age ? "The last backup of placement " + name + " is " + SpanText(*age) + " old."
             : "Placement " + name + " has no backup.",
         "Back up a region that holds it."});
  }
}

}  // namespace

// The nodes of a region often say the same.
std::vector<Diagnosis> Diagnose(const nlohmann::json& system, const nlohmann::json& earlier) {
  const SurveyedSystem surveyed(system, earlier);
  Diagnoses found;
  for (const SurveyedRegion& region : surveyed.regions()) {
    if (region.answers) DiagnoseRegion(surveyed, region, found);
  }
  DiagnoseLinks(surveyed, found);
  DiagnoseHomes(surveyed, found);
  DiagnoseCollection(surveyed, found);
  DiagnoseBackups(surveyed, found);
  std::set<std::string> said;
  Diagnoses findings;
  for (Diagnosis& one : found) {
    if (one.why.ends_with(' ')) one.why.pop_back();
    if (said.insert(one.problem.empty() ? one.what : one.problem).second)
      findings.push_back(std::move(one));
  }
  std::ranges::stable_sort(findings, {}, [](const Diagnosis& one) {
    return std::tuple(one.level, one.rank, -one.weight);
  });
  return findings;
}

nlohmann::json DiagnosesJson(const std::vector<Diagnosis>& findings) {
  static constexpr std::array kLevels{"bad", "warn", "note"};
  nlohmann::json all = nlohmann::json::array();
  for (const Diagnosis& one : findings) {
    all.push_back({{"level", kLevels.at(static_cast<std::size_t>(one.level))},
                   {"what", one.what},
                   {"why", one.why},
                   {"regions", one.regions}});
    if (!one.runbook.empty()) all.back()["runbook"] = one.runbook;
  }
  return all;
}

}  // namespace meridian::io
