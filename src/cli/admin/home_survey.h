// What the regions of a home with standbys report, and what follows from that. Nothing here asks.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "api/home_report.h"
#include "topology/topology.h"

namespace meridian::cli {

bool HasHomes(const topology::Topology& topology);
// Without standbys, Placement::home is where the home is. With them, only its regions know that.
bool HasStandbys(const topology::Placement& placement);
std::vector<RegionId> RegionsOfHome(const topology::Placement& placement);

bool EndsEarlier(const api::LogEnd& one, const api::LogEnd& other);
bool IsOfEarlierTerm(const api::LogEnd& one, const api::LogEnd& other);
bool Hears(const api::HomeReport& report, RegionId region);

struct HomeSurvey {
  // Both outlive the survey.
  const topology::Topology* topology = nullptr;
  const topology::Placement* placement = nullptr;
  std::map<RegionId, api::HomeReport> reports{};
  std::map<RegionId, std::string> silences{};  // This says why the other regions have no report.
  bool is_forbidden = false;                   // A region has refused the credentials.
  // This sentence says why the home fails commands although it serves. It is empty otherwise.
  std::string hindrance{};
  std::vector<RegionId> out_of_space{};  // These standbys would take no new values.
  std::vector<RegionId> unfit{};         // The home does not move to these, because of their disks.

  std::string NameOf(RegionId region) const;
  bool SurvivesRegion() const { return placement->survives == topology::Survives::kRegion; }
  // Returns null unless that region has reported.
  const api::HomeReport* Of(RegionId region) const;
  // Returns the complete copy whose log ends last, or null.
  const api::HomeReport* Furthest(RegionId except = {}) const;
  // Returns null if no region that reported is the home, or if another knows of a later one.
  const api::HomeReport* Home() const;
  // Returns the present home, or else the last that is known. It is unset if none is.
  RegionId Where() const;
  bool Serves() const;
  // Returns a sentence such as "home queues does not serve: ...". Requires that it does not.
  std::string Outage(const std::string& noun = "home") const;

  // Returns the furthest standby that hears a majority of its voters, or null.
  const api::HomeReport* Candidate() const;
  // Returns a sentence with the command that helps. Requires that it does not serve.
  std::string Advice() const;
  // Whether each region that has reported hears exactly the others that have.
  bool IsSettled() const;

  // The rest requires that the home serves.
  // Returns the voter that is best fit to take over. It is unset if the home hears none.
  RegionId Successor() const;
  bool StopsWithout(RegionId standby) const;
  std::string CostOfLosing(RegionId region) const;
};

using HomeSurveys = std::map<PlacementId, HomeSurvey>;

}  // namespace meridian::cli
