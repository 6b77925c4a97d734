#include "cli/admin/home_status.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>

#include "api/loading.h"
#include "cli/exit_codes.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

// The home knows how far a standby is behind, and each region knows its own copy best.
api::HomePeerReport MemberOfHome(const HomeSurvey& survey, RegionId region) {
  api::HomePeerReport member{region};
  const api::HomeReport* const home = survey.Home();
  const api::HomeReport* const own = survey.Of(region);
  if (own != nullptr) member.is_voter = own->is_voter;
  if (const api::HomeReport* const judge = home != nullptr ? home : survey.Furthest()) {
    const auto peer = std::ranges::find(judge->peers, region, &api::HomePeerReport::region);
    if (peer != judge->peers.end()) member = *peer;
  }
  if (own != nullptr) member.condition = own->condition;
  return member;
}

std::string LagOfStandby(const api::HomePeerReport& member) {
  if (!member.is_heard) return Wrong("not heard");
  if (!member.behind_ms) return "unknown";
  return FormatNumber(static_cast<double>(*member.behind_ms) / 1000, 1) + " s, " +
         FormatCount(member.behind_entries.value_or(0)) + " entries";
}

json AddMemberOfHome(const HomeSurvey& survey, RegionId region, Table& table) {
  const api::HomePeerReport member = MemberOfHome(survey, region);
  const api::HomeReport* const own = survey.Of(region);
  const bool is_home = survey.Home() != nullptr && survey.Where() == region;
  const std::string copy = member.condition ? NameOf(*member.condition) : "unknown";
  const bool is_stale = own == nullptr && !member.is_heard;
  const std::string copy_text = is_stale && member.condition ? "was " + copy : copy;
  const std::string cost = survey.Serves() ? survey.CostOfLosing(region) : "-";
  const std::string role = own == nullptr ? Wrong("silent") : (is_home ? "home" : "standby");
  table.Add({survey.NameOf(region), role, copy_text == "complete" ? copy : Wrong(copy_text),
             survey.reports.empty() ? "-" : (member.is_voter ? "yes" : Wrong("no")),
             survey.Home() == nullptr || is_home ? "-" : LagOfStandby(member), cost});
  return {{"role", Plain(role)},
          {"copy", copy},
          {"voter", survey.reports.empty() ? json() : json(member.is_voter)},
          {"heard", is_home || member.is_heard},
          {"stale", is_stale},
          {"behind_entries", member.behind_entries ? json(*member.behind_entries) : json()},
          {"behind_ms", member.behind_ms ? json(*member.behind_ms) : json()},
          {"discarded", own != nullptr ? json(own->discarded) : json()},
          {"cost_of_loss", survey.Serves() ? json(cost) : json()}};
}

std::string RemarksOnHome(const HomeSurvey& survey) {
  std::string text;
  for (const auto& [region, why] : survey.silences) {
    text += survey.NameOf(region) + " does not report: " + why + '\n';
  }
  if (!survey.Serves() && !survey.is_forbidden) text += survey.Advice() + '\n';
  for (const RegionId region : survey.unfit) {
    text += "it cannot be moved to " + survey.NameOf(region) +
            ", because of the disks there: see `meridian status`\n";
  }
  for (const auto& [region, report] : survey.reports) {
    if (report.why_not_serving.empty() && &report != survey.Home()) {
      text += Wrong(survey.NameOf(region) + " still acts as the home") +
              ", and its writes will be discarded\n";
    }
    if (report.discarded == 0) continue;
    text += survey.NameOf(region) + " has undone writes: see `meridian home discarded " +
            survey.placement->name + "`\n";
  }
  return text;
}

void AddHindrance(const std::string& name, const std::string& hindrance, View& view) {
  view.text += Wrong(hindrance) + '\n';
  view.json[name]["serves"] = false;
  view.json[name]["why_not"] = hindrance;
  view.code = std::max(view.code, kExitNo);
}

void AddHomeWithStandbys(const HomeSurvey& survey, View& view) {
  const std::string& name = survey.placement->name;
  const std::string survives = survey.SurvivesRegion() ? "region" : "node";
  json& shown = view.json[name];
  shown = {{"home", survey.Where() != RegionId{} ? json(survey.NameOf(survey.Where())) : json()},
           {"serves", survey.Serves()},
           {"survives", survives},
           {"term", nullptr},
           {"voters", json::array()}};
  if (!survey.hindrance.empty()) {
    AddHindrance(name, survey.hindrance, view);
  } else if (survey.Serves()) {
    view.text += "home " + name + " is in " + survey.NameOf(survey.Where()) + ", and serves\n";
  } else {
    view.text += Wrong(survey.Outage()) + '\n';
    shown["why_not"] = survey.Outage();
    if (!survey.is_forbidden) shown["advice"] = survey.Advice();
    view.code = std::max(view.code, survey.is_forbidden ? kExitUsage : kExitNo);
  }
  view.text += "survives: " + survives;
  if (const api::HomeReport* const log = survey.Home() ? survey.Home() : survey.Furthest()) {
    shown["term"] = {{"generation", log->last.generation}, {"round", log->last.round}};
    shown["index"] = log->last.index;
    // A region that does not report may have a longer log than any that does.
    const bool may_be_longer = survey.Home() == nullptr && !survey.silences.empty();
    shown["index_is_lower_bound"] = may_be_longer;
    for (const RegionId voter : log->voters) shown["voters"].push_back(survey.NameOf(voter));
    view.text += "; generation " + std::to_string(log->last.generation) + ", round " +
                 std::to_string(log->last.round) + ", entry " + FormatCount(log->last.index) +
                 (may_be_longer ? " or later" : "");
  }
  Table table({"region", "role", "copy", "voter", "behind", "losing it would cost"});
  for (const RegionId region : RegionsOfHome(*survey.placement)) {
    shown["regions"][survey.NameOf(region)] = AddMemberOfHome(survey, region, table);
  }
  view.text += '\n' + table.Text() + RemarksOnHome(survey);
}

// Such a home serves whenever its region has a quorum, unless a node there says why it does not.
void AddHomeWithoutStandbys(const std::string& name, const topology::Region& region, View& view) {
  const std::vector<Answer> answers = AskNodesOf(region);
  const bool serves = std::ranges::any_of(answers, [](const Answer& answer) {
    return answer.is_ready ||
           (answer.status && api::SparesHomes(answer.status->value("why_not", std::string())));
  });
  view.json[name] = {{"home", region.name}, {"serves", serves}, {"survives", nullptr}};
  if (const std::string hindrance = HindranceIn(answers, name); !hindrance.empty())
    return AddHindrance(name, hindrance, view);
  view.text += "home " + name + " is in " + region.name + ", has no standbys, and " +
               (serves ? "serves" : Wrong("does not serve: no node there is ready")) + '\n';
  if (!serves) view.code = std::max(view.code, kExitNo);
}

auto RankInStatus(const json& home) {
  const std::uint64_t none = 0;
  return std::tuple(home.value("generation", none), home.value("round", none),
                    home.value("is_home", false), home.value("index", none));
}

}  // namespace

View HomeStatusView(const topology::Topology& topology, HomeLinks& links,
                    const std::vector<const topology::Placement*>& homes) {
  View view;
  view.json = json::object();
  for (const topology::Placement* const home : homes) {
    if (!view.text.empty()) view.text += '\n';
    if (HasStandbys(*home)) {
      AddHomeWithStandbys(links.Survey(*home), view);
    } else {
      AddHomeWithoutStandbys(home->name, *topology.FindRegion(home->home), view);
    }
  }
  if (homes.empty()) view.text = "the topology has no homes\n";
  return view;
}

std::string HomeLineOfStatus(const std::string& home,
                             const std::vector<std::pair<std::string, json>>& told) {
  const auto latest =
      std::ranges::max_element(told, {}, [](const auto& one) { return RankInStatus(one.second); });
  if (latest == told.end() || !latest->second.value("serves", false)) {
    const std::string why = latest == told.end() ? std::string("none of its regions reports")
                                                 : latest->second.value("why_not", std::string());
    return Wrong("home " + home + " does not serve") + ": " + why +
           "; see `meridian home status`\n";
  }
  std::string text = "home " + home + " serves in " + latest->first;
  const json standbys = latest->second.value("standbys", json::object());
  for (const auto& [region, standby] : standbys.items()) {
    text += "; " + region + " is ";
    if (!standby.value("heard", false)) {
      text += Wrong("not heard");
    } else if (!standby.value("voter", false)) {
      text += Wrong("no voter yet");
    } else {
      text += FormatNumber(standby.value("behind_ms", 0.0) / 1000, 1) + " s behind";
    }
  }
  return text + '\n';
}

}  // namespace meridian::cli
