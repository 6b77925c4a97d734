#include "cli/backup/shortfall.h"

#include <utility>

#include "cli/admin/region_survey.h"

namespace meridian::cli {

std::vector<std::string> NamespacesOutside(const topology::Topology& topology, RegionId region) {
  std::vector<std::string> lines;
  for (const topology::Placement& placement : topology.placements) {
    if (placement.replicas.contains(region)) continue;
    std::string line;
    for (const topology::Namespace& space : topology.namespaces) {
      if (space.placement == placement.id) line += space.name + ", ";
    }
    if (line.empty()) continue;
    line.insert(0, "namespace ");
    const char* before = "held only in ";
    for (const auto& [holder, copies] : placement.replicas)
      line += std::exchange(before, " and ") + topology.FindRegion(holder)->name;
    lines.push_back(std::move(line));
  }
  return lines;
}

Backlog BacklogOf(const topology::Topology& topology, RegionId region, Duration patience) {
  if (api::PeersOf(topology, region).empty()) return {};
  const api::Verdict verdict =
      JudgeWithoutComparison({api::Question::kFitForClients, topology, region, patience});
  Backlog backlog{verdict.missing != 0 || topology.IsAway(region), verdict.is_missing_partial};
  for (const std::string& reason : verdict.reasons) backlog.reasons += ' ' + reason;
  return backlog;
}

}  // namespace meridian::cli
