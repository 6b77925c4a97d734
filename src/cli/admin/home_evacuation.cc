#include "cli/admin/home_evacuation.h"

#include <algorithm>
#include <cstdint>

#include "cli/admin/home_moves.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr Duration kVoterLeavesWithin = std::chrono::seconds(30);
constexpr Duration kBetweenLooksAtVoters = std::chrono::milliseconds(300);

std::vector<const topology::Placement*> HomesCopiedIn(const topology::Topology& topology,
                                                      RegionId region) {
  std::vector<const topology::Placement*> homes;
  for (const topology::Placement& placement : topology.placements) {
    const bool is_used =
        std::ranges::count(topology.namespaces, placement.id, &topology::Namespace::placement) != 0;
    if (is_used && HasStandbys(placement) && placement.replicas.contains(region)) {
      homes.push_back(&placement);
    }
  }
  return homes;
}

int MoveOneHomeFrom(HomeLinks& links, const topology::Placement& home, RegionId region) {
  const HomeSurvey survey = links.Survey(home);
  if (survey.Home() != nullptr && survey.Where() != region) return kExitOk;
  if (!survey.Serves()) {
    Complain(survey.Outage() + "\nanother region than " + survey.NameOf(region) +
             " has to be its home first: run `meridian home promote " + home.name + " REGION`");
    return survey.is_forbidden ? kExitUsage : kExitNo;
  }
  const RegionId successor = survey.Successor();
  if (successor != RegionId{}) return MoveHome(links, {home, successor});
  Complain("home " + home.name + " cannot leave " + survey.NameOf(region) +
           (survey.Home()->voters.size() == 1 ? ", which holds its only complete copy"
                                              : ", which hears no other voter that stays") +
           "; see `meridian home status`");
  return kExitNo;
}

// The change is committed once the entry is that the home had reached when it was first seen.
bool AwaitVotersWithout(HomeLinks& links, const topology::Placement& home, RegionId region) {
  const Instant deadline = io::Now().monotonic + kVoterLeavesWithin;
  std::uint64_t gone_at = UINT64_MAX;
  for (; io::Now().monotonic < deadline; io::SleepFor(kBetweenLooksAtVoters)) {
    const HomeSurvey survey = links.Survey(home);
    const api::HomeReport* const report = survey.Home();
    if (report == nullptr || std::ranges::count(report->voters, region) != 0) {
      gone_at = UINT64_MAX;
      continue;
    }
    gone_at = std::min(gone_at, report->last.index);
    if (report->committed >= gone_at) return true;
  }
  return false;
}

}  // namespace

int MoveHomesFrom(const topology::Topology& topology, RegionId region) {
  HomeLinks links(topology);
  int code = kExitOk;
  for (const topology::Placement* const home : HomesCopiedIn(topology, region)) {
    code = std::max(code, MoveOneHomeFrom(links, *home, region));
  }
  return code;
}

std::vector<std::string> HomesNeeding(const topology::Topology& topology, RegionId region) {
  HomeLinks links(topology);
  std::vector<std::string> reasons;
  for (const topology::Placement* const home : HomesCopiedIn(topology, region)) {
    const HomeSurvey survey = links.Survey(*home);
    if (!survey.Serves()) {
      reasons.push_back(survey.Outage("Home") + '.');
    } else if (survey.Where() == region) {
      reasons.push_back("Home " + home->name + " is in " + survey.NameOf(region) + '.');
    } else if (survey.StopsWithout(region)) {
      reasons.push_back("Home " + home->name + " stops without " + survey.NameOf(region) + '.');
    }
  }
  return reasons;
}

int AwaitEndOfVoting(const topology::Topology& topology, RegionId region) {
  HomeLinks links(topology);
  for (const topology::Placement* const home : HomesCopiedIn(topology, region)) {
    if (AwaitVotersWithout(links, *home, region)) continue;
    Complain("home " + home->name + " may still need the vote of " +
             topology.FindRegion(region)->name +
             "; `meridian home status` shows which other region is missing");
    return kExitNo;
  }
  return kExitOk;
}

}  // namespace meridian::cli
