#include "cli/admin/upgrade_risks.h"

#include <cstdint>
#include <map>
#include <sstream>

#include "cli/connect.h"
#include "io/http/http_client.h"
#include "topology/merge_settings.h"
#include "topology/merged_databases.h"
#include "types/string.h"

namespace meridian::cli {
namespace {

constexpr std::chrono::seconds kMetricsWait{5};

struct SpanningCommands {
  std::map<std::string, std::int64_t> counts{};
  std::string silent_nodes{};
};

void AddSpanningCommands(const topology::Node& node, SpanningCommands& seen) {
  static constexpr ByteView kSeries = "meridian_redis_cross_slot_writes_total{";
  static constexpr ByteView kLabel = "command=\"";
  const auto reply = io::HttpClient(UrlOf(node.http), kMetricsWait).Fetch({.path = "/metrics"});
  if (!reply || reply->status != 200) {
    seen.silent_nodes += (seen.silent_nodes.empty() ? "" : ", ") + node.name;
    return;
  }
  std::istringstream page(reply->body);
  for (std::string line; std::getline(page, line);) {
    if (!line.starts_with(kSeries)) continue;
    const std::size_t name = line.find(kLabel) + kLabel.size();
    seen.counts[line.substr(name, line.find('"', name) - name)] +=
        types::IntegerIn(line.substr(line.rfind(' ') + 1)).value_or(0);
  }
}

std::string RiskOfRefusals(const topology::Topology& topology) {
  SpanningCommands seen;
  for (const topology::Region& region : topology.regions) {
    if (region.away || region.state == topology::RegionState::kRemoved) continue;
    for (const topology::Node& node : region.nodes) AddSpanningCommands(node, seen);
  }
  std::string commands;
  for (const auto& [name, count] : seen.counts) {
    commands += (commands.empty() ? "" : ", ") + name + " x" + std::to_string(count);
  }
  return "renames, copies and stores across slots will be refused, and so will a write on several "
         "keys that exceeds a transaction, and a MULTI on several slots where that is "
         "`linearizable`. Give such keys one {tag}, or move them into a home. Since their start, "
         "the nodes have seen " +
         (commands.empty() ? "none of these" : commands) +
         (seen.silent_nodes.empty() ? "" : "; no count has come from " + seen.silent_nodes);
}

}  // namespace

std::vector<std::string> RisksOfFinalizing(const topology::Topology& topology) {
  std::vector<std::string> merged;
  std::vector<std::string> shared;
  for (const topology::Namespace& space : topology.namespaces) {
    if (!IsMergedDatabase(topology, space) || space.merge != topology::Merge::kUnset) continue;
    merged.push_back(space.name);
    if (IsSharedDatabase(topology, space)) shared.push_back(space.name);
  }
  if (merged.empty() || !HasRedisPort(topology)) return {};
  std::vector<std::string> risks{topology::NamesOfSpaces(merged) + ": " + RiskOfRefusals(topology)};
  if (shared.empty()) return risks;
  risks.push_back(topology::NamesOfSpaces(shared) +
                  ": the keys go on merging between regions as under `merge: loose`, so two "
                  "regions can win one lock or give one id. Afterwards, say `merge` in the "
                  "topology, or move the keys into a home");
  return risks;
}

}  // namespace meridian::cli
