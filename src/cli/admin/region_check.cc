#include "cli/admin/region_check.h"

#include <chrono>

#include "api/loading.h"
#include "cli/admin/utc_text.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

// Watermarks and counts of mutations cover only the data that regions merge.
const char* ScopeOf(const api::Inquiry& inquiry) {
  return HasHomes(inquiry.topology()) ? " outside homes" : "";
}

void TellWhatADeathCosts(const api::Inquiry& inquiry, RegionReport& report) {
  report.json["loss"] = nullptr;
  if (api::PeersOf(inquiry.topology(), inquiry.region()).empty()) return;
  const auto loss = inquiry.survey().LossOf(inquiry.topology(), inquiry.region());
  if (!loss) {
    report.text += "If it died now, the loss would be unknown: no watermark is known.\n";
    return;
  }
  const double seconds = std::chrono::duration<double>(loss->window).count();
  const std::string& best = inquiry.topology().FindRegion(loss->best)->name;
  report.text += std::string("If it died now, what was written") + ScopeOf(inquiry) +
                 " in the last " + FormatNumber(seconds, 1) +
                 " s could be lost: " + (loss->is_count_partial ? "at least " : "") +
                 FormatCount(loss->mutations) + " mutations that " + best +
                 " is not known to hold, and any writes in flight.\n";
  report.json["loss"] = {{"seconds", seconds},
                         {"mutations", loss->mutations},
                         {"mutations_is_lower_bound", loss->is_count_partial},
                         {"best", best}};
}

// Of each survivor: up to when everything of the silent region is there.
void TellWhatIsLeft(const api::Inquiry& inquiry, RegionReport& report) {
  const topology::Topology& topology = inquiry.topology();
  report.json["complete_until"] = report.json["missing_at_least"] = json::object();
  for (const RegionId peer : api::PeersOf(topology, inquiry.region())) {
    const std::string& survivor = topology.FindRegion(peer)->name;
    const api::Remains remains = inquiry.survey().RemainsIn(peer, inquiry.region());
    if (remains.until_ms == 0) {
      const bool answers = inquiry.survey().Of(peer) != nullptr;
      report.text +=
          survivor + (answers ? " has no watermark for it.\n" : " could not be asked either.\n");
      continue;
    }
    report.json["complete_until"][survivor] = remains.until_ms;
    report.json["missing_at_least"][survivor] = remains.mutations;
    report.text += survivor + " holds everything that " +
                   topology.FindRegion(inquiry.region())->name + " had acknowledged" +
                   ScopeOf(inquiry) + " until " + UtcText(remains.until_ms) + " by its clock";
    if (remains.mutations != 0) {
      report.text +=
          ". It may lack at least " + FormatCount(remains.mutations) + " mutations after that";
    }
    report.text += ".\n";
  }
  if (report.json["complete_until"].empty()) return;
  report.text +=
      "Nobody has counted what it acknowledged after it was last heard, so any number of later "
      "writes may be missing.\n";
}

// Returns a sentence on what is left of a home if that region is lost.
std::string RemainsOfHome(const HomeSurvey& survey, RegionId region) {
  const std::string without = "Without " + survey.NameOf(region) + ", ";
  const api::HomeReport* const copy = survey.Furthest(region);
  if (copy == nullptr) return without + "no complete copy of it is known.";
  return without + "its furthest known copy is in " + survey.NameOf(copy->region) +
         ", and ends at " + UtcText(copy->last.time_ms) + " by the clock of " +
         survey.NameOf(copy->last.written_by) + '.';
}

void TellOfHomeWithStandbys(const HomeSurvey& survey, RegionId region, RegionReport& report) {
  const std::string& name = survey.placement->name;
  const RegionId where = survey.Where();
  report.json["homes"][name] = where == RegionId{} ? json() : json(survey.NameOf(where));
  if (!survey.Serves()) {
    report.json["homes_not_serving"].push_back(name);
    report.text += survey.Outage("Home") + ". ";
    if (survey.placement->replicas.contains(region))
      report.text += RemainsOfHome(survey, region) + ' ';
    report.text += "See `meridian home status`.\n";
    return;
  }
  report.text += "Home " + name + " is in " + survey.NameOf(where) + ". ";
  if (!survey.placement->replicas.contains(region)) {
    report.text += "Commands are forwarded there, which this check does not cover.\n";
  } else if (region != where && !Hears(*survey.Home(), region)) {
    report.text += "It serves without " + survey.NameOf(region) + ".\n";
  } else {
    report.text +=
        "Losing " + survey.NameOf(region) + " would cost it " + survey.CostOfLosing(region) + ".\n";
  }
}

// A home that does not serve yet may turn out to be closed, so that counts too.
bool RefusesClients(const HomeSurvey& survey) {
  return survey.hindrance.find(api::kClosedUntil) != std::string::npos ||
         (HasStandbys(*survey.placement) && !survey.Serves() && !survey.is_forbidden);
}

void TellOfHomes(const topology::Topology& topology, RegionId region, const HomeSurveys& surveys,
                 RegionReport& report) {
  report.json["homes"] = json::object();
  report.json["homes_not_serving"] = json::array();
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.IsHome() || !topology.MayEnter(placement.id, region)) continue;
    const auto survey = surveys.find(placement.id);
    if (survey != surveys.end() && !survey->second.hindrance.empty()) {
      report.json["homes_not_serving"].push_back(placement.name);
      report.text += "Problem: " + survey->second.hindrance + ".\n";
    }
    if (HasStandbys(placement)) {
      if (survey != surveys.end()) TellOfHomeWithStandbys(survey->second, region, report);
      continue;
    }
    const std::string& where = topology.FindRegion(placement.home)->name;
    report.json["homes"][placement.name] = where;
    report.text += "Home " + placement.name + " is in " + where +
                   (placement.home == region
                        ? ". It has no copy elsewhere, and is lost with the region.\n"
                        : ". Commands are forwarded there, which this check does not cover.\n");
  }
}

std::string StateIn(const api::Inquiry& inquiry) {
  if (inquiry.topology().IsRemoved(inquiry.region())) return "removed";
  if (const api::Evidence* const own = inquiry.survey().Of(inquiry.region())) {
    const bool is_alone = api::PeersOf(inquiry.topology(), inquiry.region()).empty();
    return own->is_of_gateway || is_alone ? own->state : "without gateways";
  }
  const auto surveyed = inquiry.survey().regions.find(inquiry.region());
  const bool is_refused =
      surveyed != inquiry.survey().regions.end() && !surveyed->second.refusal.empty();
  return is_refused ? "not allowed" : "silent";
}

}  // namespace

std::string ReasonsText(const api::Verdict& verdict) {
  std::string text;
  for (const std::string& reason : verdict.reasons) text += reason + '\n';
  return text;
}

RegionReport ReportOn(const api::Inquiry& inquiry, const HomeSurveys& homes) {
  api::Verdict verdict = inquiry.Judge();
  const bool holds_all = verdict.safety == api::Safety::kSafe;
  for (const auto& [id, survey] : homes) {
    if (!holds_all || !RefusesClients(survey)) continue;
    verdict.safety = api::Safety::kUnsafe;
    verdict.reasons.push_back("Home " + survey.placement->name + " refuses its clients.");
  }
  const std::string& name = inquiry.topology().FindRegion(inquiry.region())->name;
  const std::string state = StateIn(inquiry);
  const bool is_safe = verdict.safety == api::Safety::kSafe;
  const api::Evidence* const own = inquiry.survey().Of(inquiry.region());
  const std::vector<std::string> sole = api::SoleCopiesIn(inquiry.topology(), inquiry.region());
  RegionReport report;
  report.exit_code = is_safe ? kExitOk : (state == "not allowed" ? kExitUsage : kExitNo);
  report.json = {{"region", name},
                 {"state", state},
                 {"safe", is_safe},
                 {"verdict", NameOf(verdict.safety)},
                 {"reasons", verdict.reasons},
                 {"missing", verdict.missing},
                 {"missing_is_lower_bound", verdict.is_missing_partial},
                 {"clocks", inquiry.survey().Clocks().Findings(inquiry.topology())},
                 {"sole_copies", sole}};
  if (own != nullptr) report.text = name + " runs: " + state + ".\n";
  if (holds_all && !api::PeersOf(inquiry.topology(), inquiry.region()).empty()) {
    report.text += std::string("It holds all that the others had acknowledged") + ScopeOf(inquiry) +
                   " when this check began, and their rows agree.\n";
  }
  report.text += ReasonsText(verdict);
  if (state == "silent" || state == "without gateways") TellWhatIsLeft(inquiry, report);
  if (own != nullptr) TellWhatADeathCosts(inquiry, report);
  TellOfHomes(inquiry.topology(), inquiry.region(), homes, report);
  for (const std::string& space : sole) {
    if (inquiry.topology().HomeOf(*inquiry.topology().FindNamespace(space)) != nullptr) continue;
    report.text +=
        "Namespace " + space + " has no copy elsewhere, and is lost with " + name + ".\n";
  }
  report.text += std::string("Verdict for clients: ") + NameOf(verdict.safety);
  if (is_safe && !report.json["homes_not_serving"].empty())
    report.text += ", but not every home serves";
  report.text += ".\n";
  return report;
}

}  // namespace meridian::cli
