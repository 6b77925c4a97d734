#include "cli/admin/home_survey.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

namespace meridian::cli {
namespace {

// A region counts as heard for this long after its last message.
constexpr std::uint64_t kLeastSilenceMs = 3000;

std::size_t VotersHeardBy(const api::HomeReport& report, RegionId except = {}) {
  return static_cast<std::size_t>(
      std::ranges::count_if(report.peers, [&](const api::HomePeerReport& peer) {
        return peer.is_heard && peer.is_voter && peer.region != except;
      }));
}

std::string CostOfLosingHome(const api::HomeReport& home, bool survives_region) {
  const std::size_t heard = VotersHeardBy(home);
  if (std::ranges::none_of(home.peers, &api::HomePeerReport::is_voter))
    return "all data: no other region is a voter yet";
  if (heard == 0) {
    return survives_region ? "an outage until a standby returns"
                           : "an outage until a standby returns, and the writes that it lacks";
  }
  if (2 * heard > home.voters.size()) {
    return survives_region ? "nothing: it fails over by itself"
                           : "up to 5 s of writes, and an outage until `home promote`";
  }
  // What a silent voter has confirmed is older than its silence.
  const bool holds_all = std::ranges::any_of(home.peers, [](const api::HomePeerReport& peer) {
    return peer.is_heard && peer.is_voter && peer.behind_ms.value_or(UINT64_MAX) < kLeastSilenceMs;
  });
  return survives_region && (home.voters.size() == 2 || holds_all)
             ? "an outage until `home promote --force`"
             : "the writes that the standby lacks, and an outage until `home promote --force`";
}

}  // namespace

bool HasHomes(const topology::Topology& topology) {
  return std::ranges::any_of(topology.placements, &topology::Placement::IsHome);
}

bool HasStandbys(const topology::Placement& placement) {
  return placement.HasLog() && placement.replicas.size() > 1;
}

std::vector<RegionId> RegionsOfHome(const topology::Placement& placement) {
  std::vector<RegionId> regions;
  regions.reserve(placement.replicas.size());
  for (const auto& [region, copies] : placement.replicas) regions.push_back(region);
  return regions;
}

bool EndsEarlier(const api::LogEnd& one, const api::LogEnd& other) {
  return std::tie(one.generation, one.round, one.index) <
         std::tie(other.generation, other.round, other.index);
}

bool IsOfEarlierTerm(const api::LogEnd& one, const api::LogEnd& other) {
  return std::tie(one.generation, one.round) < std::tie(other.generation, other.round);
}

bool Hears(const api::HomeReport& report, RegionId region) {
  return std::ranges::any_of(report.peers, [&](const api::HomePeerReport& peer) {
    return peer.region == region && peer.is_heard;
  });
}

std::string HomeSurvey::NameOf(RegionId region) const {
  const topology::Region* const found = topology->FindRegion(region);
  return found != nullptr ? found->name : "region " + std::to_string(region.value);
}

const api::HomeReport* HomeSurvey::Of(RegionId region) const {
  const auto found = reports.find(region);
  return found == reports.end() ? nullptr : &found->second;
}

const api::HomeReport* HomeSurvey::Furthest(RegionId except) const {
  const api::HomeReport* best = nullptr;
  for (const auto& [region, report] : reports) {
    if (region == except || report.condition != api::CopyCondition::kComplete) continue;
    if (best == nullptr || EndsEarlier(best->last, report.last)) best = &report;
  }
  return best;
}

const api::HomeReport* HomeSurvey::Home() const {
  const api::HomeReport* home = nullptr;
  for (const auto& [region, report] : reports) {
    if (report.is_home && (home == nullptr || EndsEarlier(home->last, report.last))) home = &report;
  }
  const api::HomeReport* const furthest = Furthest();
  if (home == nullptr || furthest == nullptr) return home;
  return IsOfEarlierTerm(home->last, furthest->last) ? nullptr : home;
}

RegionId HomeSurvey::Where() const {
  if (const api::HomeReport* const home = Home()) return home->region;
  for (const auto& [region, report] : reports) {
    if (report.follows != RegionId{}) return report.follows;
  }
  const api::HomeReport* const furthest = Furthest();
  return furthest == nullptr ? RegionId{} : furthest->last.written_by;
}

bool HomeSurvey::Serves() const {
  const api::HomeReport* const home = Home();
  return home != nullptr && home->why_not_serving.empty();
}

std::string HomeSurvey::Outage(const std::string& noun) const {
  const std::string subject = noun + ' ' + placement->name;
  if (const api::HomeReport* const home = Home()) {
    return subject + " does not serve: " + home->why_not_serving;
  }
  if (reports.empty()) {
    const auto& [region, why] = *silences.begin();
    return subject + " has no region that reports (" + NameOf(region) + ": " + why + ')';
  }
  const RegionId last = Where();
  if (last == RegionId{} || Of(last) != nullptr) {
    const api::HomeReport* const furthest = Furthest();
    return subject + " does not serve: " +
           (furthest != nullptr ? *furthest : reports.begin()->second).why_not_serving;
  }
  const bool is_followed =
      std::ranges::any_of(reports, [&](const auto& one) { return one.second.follows == last; });
  return subject + (is_followed ? " is in " : " does not serve: it was in ") + NameOf(last) +
         ", which does not report";
}

const api::HomeReport* HomeSurvey::Candidate() const {
  const api::HomeReport* best = nullptr;
  for (const auto& [region, report] : reports) {
    const bool may_win = !report.is_home && report.is_voter &&
                         report.condition == api::CopyCondition::kComplete &&
                         2 * (1 + VotersHeardBy(report)) > report.voters.size();
    if (may_win && (best == nullptr || EndsEarlier(best->last, report.last))) best = &report;
  }
  return best;
}

std::string HomeSurvey::Advice() const {
  const auto promote = [&](const api::HomeReport& copy, const char* flag) {
    return "`meridian home promote " + placement->name + ' ' + NameOf(copy.region) + flag + '`';
  };
  const auto follows = [&](const auto& one) { return silences.contains(one.second.follows); };
  if (reports.empty() || std::ranges::any_of(reports, follows)) {
    return "`meridian status` shows which nodes do not answer, or are still loading";
  }
  if (const api::HomeReport* const candidate = Candidate()) {
    return "if this lasts, " + promote(*candidate, "") + " holds an election";
  }
  const std::string when =
      silences.empty() ? "if this lasts, " : "start the silent regions. If they stay away, ";
  const api::HomeReport* copy = Home() != nullptr ? Home() : Furthest();
  if (copy != nullptr) return when + promote(*copy, " --force") + " lets it go on alone";
  for (const auto& [region, report] : reports) {
    const bool is_doubtful = report.condition == api::CopyCondition::kDoubtful;
    if (is_doubtful && (copy == nullptr || EndsEarlier(copy->last, report.last))) copy = &report;
  }
  if (copy != nullptr)
    return when + promote(*copy, " --force") + " lets it go on from a copy that may lack writes";
  for (const auto& [region, report] : reports) {
    const bool is_blank = report.condition == api::CopyCondition::kBlank;
    if (is_blank && (copy == nullptr || region == placement->home)) copy = &report;
  }
  const std::string restore = "`meridian restore BACKUP --home " + placement->name + '`';
  if (copy == nullptr)
    return "all copies that report are incomplete: start its other regions. If their disks are "
           "empty, " +
           restore + " brings it back";
  return when + promote(*copy, " --force") + " begins its log, and " + restore +
         " brings lost keys back";
}

bool HomeSurvey::IsSettled() const {
  return std::ranges::all_of(reports, [&](const auto& one) {
    return std::ranges::all_of(one.second.peers, [&](const api::HomePeerReport& peer) {
      return peer.is_heard == reports.contains(peer.region);
    });
  });
}

RegionId HomeSurvey::Successor() const {
  RegionId best{};
  std::tuple<bool, bool, std::uint64_t> best_rank;
  for (const api::HomePeerReport& peer : Home()->peers) {
    const topology::Region* const region = topology->FindRegion(peer.region);
    if (!peer.is_heard || !peer.is_voter || region == nullptr ||
        !topology::Topology::Serves(*region) || !placement->IsServedIn(peer.region)) {
      continue;
    }
    const std::tuple rank(std::ranges::count(unfit, peer.region) != 0,
                          region->state != topology::RegionState::kServing,
                          peer.behind_ms.value_or(UINT64_MAX));
    if (best != RegionId{} && rank >= best_rank) continue;
    best = peer.region;
    best_rank = rank;
  }
  return best;
}

// Under `survives: node`, a home with two voters waits for nobody.
bool HomeSurvey::StopsWithout(RegionId standby) const {
  const api::HomeReport& home = *Home();
  return (SurvivesRegion() || home.voters.size() > 2) &&
         2 * (1 + VotersHeardBy(home, standby)) <= home.voters.size();
}

std::string HomeSurvey::CostOfLosing(RegionId region) const {
  const bool is_home = region == Home()->region;
  if (!is_home && StopsWithout(region)) return "an outage until `home promote --force`";
  std::string cost = is_home ? CostOfLosingHome(*Home(), SurvivesRegion()) : "nothing";
  const auto full = std::ranges::find_if(out_of_space, [&](RegionId one) { return one != region; });
  if (full == out_of_space.end()) return cost;
  return (cost.starts_with("nothing") ? "" : cost + "; ") + "new values, until " + NameOf(*full) +
         " has disk space";
}

}  // namespace meridian::cli
