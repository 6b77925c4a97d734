// How far a region is in joining or leaving, as its gateways tell it, for people.
//
//     sa-east   joining   200,114   48,220   75 %   31 MB, 2.6 MB/s   10 MB, 4 s   -
//
// A gateway counts mutations and `bytes` for the whole region, so one speaks for all.

#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "topology/topology.h"

namespace meridian::cli {

class RegionLook {
 public:
  // `told`: `region_state` of a gateway's /status; null when none answered.
  RegionLook(topology::RegionState state, nlohmann::json told)
      : state_(state), told_(std::move(told)) {}

  // "ready", "isolated", "returning", "away", "joining", "leaving", "rescuing", "left" (the others
  // hold all it has), "drained", "removed", "silent", "refused".
  std::string State() const;
  // Whether nothing is under way in it.
  bool IsSettled() const;
  // Whether other regions are filling it, as it joins or returns.
  bool IsReceiving() const;
  // "received 31.0 MB, 2.6 MB/s; 10.0 MB, 4 s left". Requires IsReceiving().
  std::string FillText() const;
  std::vector<std::string> Cells(const std::string& name) const;
  // "rescuing: 120 of 3,400 mutations are missing".
  std::string Sentence() const;
  // Lines that say why /ready/region fails there, and which placements it is giving up.
  std::string Remarks(const std::string& name) const;
  nlohmann::json ToJson() const;

 private:
  std::uint64_t Number(const char* field) const;
  // Whether regions that have not answered are left out of the counts.
  bool IsPartial() const;
  std::string CountText(const char* field) const;
  std::string ReceivedCell() const;
  std::string LeftCell() const;
  bool HasCount() const {
    return State() == "joining" || State() == "leaving" || State() == "left";
  }

  topology::RegionState state_;
  nlohmann::json told_;
};

// Asks its gateways for the state, and its nodes whether it takes clients.
RegionLook LookAtRegion(const topology::Region& region);

}  // namespace meridian::cli
