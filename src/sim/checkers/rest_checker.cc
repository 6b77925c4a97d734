#include "sim/checkers/rest_checker.h"

#include <algorithm>
#include <array>

#include "api/metrics.h"
#include "base/fail_stop.h"

namespace meridian::sim {
namespace {

constexpr std::array<std::string_view, 10> kZeroAtRest{
    "node_loading",           "lag_seconds",   "lag_unknown",
    "behind_mutations",       "waiting_bytes", "dangling_log_rows_total",
    "corrupt_messages_total", "hints_held",    "node_requests_waiting",
    "partitions_filling"};

std::string Name(crdt::PartitionKey key) {
  return "partition " + std::to_string(key.partition.value) + " of placement " +
         std::to_string(key.placement.value);
}

// Everybody who must hold the partition, in every region.
std::vector<ProcessId> HoldersOf(const SimCluster& cluster, crdt::PartitionKey key) {
  std::vector<ProcessId> holders;
  for (const topology::Region& region : cluster.topology().regions) {
    const topology::PreferenceList* list = cluster.ring(region.id).ListOf(key);
    if (list == nullptr) continue;
    for (std::uint32_t i = 0; i < list->primaries; ++i) {
      holders.push_back(NodeProcess(region.id, list->nodes[i]));
    }
  }
  return holders;
}

// What each row shows. Replicas collect tombstones, and contexts with them, at different times.
using Rows = std::map<Bytes, std::vector<crdt::Version>>;

Rows RowsOf(const Storage& disk, crdt::PartitionKey key, unsigned partition_bits) {
  Rows rows;
  OrStop(disk.Scan(Column::kData, {}, {}, [&](const Entry& entry) {
    const crdt::RowKey row = OrStop(crdt::ParseStorageKey(entry.key));
    const crdt::PartitionKey of{row.placement, PartitionOf(row.token(), partition_bits)};
    if (of != key) return true;
    std::vector<crdt::Version> live = OrStop(crdt::DecodeRow(entry.value)).versions;
    std::erase_if(live, [](const crdt::Version& version) { return !version.value; });
    if (!live.empty()) rows.emplace(entry.key, std::move(live));
    return true;
  }));
  return rows;
}

std::string FirstOdd(const Rows& one, const Rows& other) {
  const auto [mine, theirs] = std::ranges::mismatch(one, other);
  const Bytes& key = mine != one.end() ? mine->first : theirs->first;
  std::string text = "key " + OrStop(crdt::ParseStorageKey(key)).key + ": ";
  for (const Rows* rows : {&one, &other}) {
    const auto at = rows->find(key);
    text += at == rows->end() ? "none" : ToString(at->second.front().dot) + "...";
    text += rows == &one ? " against " : "";
  }
  return text;
}

std::optional<std::string> DifferenceIn(SimCluster& cluster, crdt::PartitionKey key) {
  const std::vector<ProcessId> holders = HoldersOf(cluster, key);
  const auto rows_of = [&](ProcessId process) {
    return RowsOf(cluster.at(process).disk(), key, cluster.topology().partition_bits);
  };
  const Rows rows = rows_of(holders.front());
  const crdt::SeenVector& seen = cluster.ring_node(holders.front()).replica().log().Seen(key);
  for (const ProcessId other : holders) {
    // After a region's outage, an acknowledged write may be in votes and in no copy.
    if (cluster.ring_node(other).replica().open_votes().DotsOf(key) != nullptr)
      return Name(key) + " has an open vote at " + ToString(other);
    const std::string pair =
        Name(key) + " differs between " + ToString(holders.front()) + " and " + ToString(other);
    const crdt::SeenVector& theirs = cluster.ring_node(other).replica().log().Seen(key);
    if (theirs != seen) {
      return pair + ", only the first has seen [" + seen.Without(theirs).ToString() +
             "], only the second [" + theirs.Without(seen).ToString() + "]";
    }
    if (const Rows others = rows_of(other); others != rows) {
      return pair + ", " + FirstOdd(rows, others);
    }
  }
  return std::nullopt;
}

// A member that another does not take for alive.
std::optional<std::string> MistakenForDead(SimCluster& cluster) {
  for (const topology::Region& region : cluster.topology().regions) {
    const std::vector<NodeId> members = cluster.ring(region.id).region().Members();
    for (const NodeId member : members) {
      const ProcessId judge = NodeProcess(region.id, member);
      const local::Liveness& liveness = cluster.ring_node(judge).liveness();
      for (const NodeId other : members) {
        if (liveness.StateOf(other) == local::PeerState::kAlive) continue;
        return ToString(judge) + " takes " + ToString(NodeProcess(region.id, other)) + " for " +
               NameOf(liveness.StateOf(other));
      }
    }
  }
  return std::nullopt;
}

bool EndsWithOne(const std::string& name) {
  return std::ranges::any_of(kZeroAtRest,
                             [&](std::string_view end) { return name.ends_with(end); });
}

std::optional<std::string> ComplaintIn(const std::string& who, const api::ClientAnswer& answer) {
  if (answer.values.empty()) return who + " shows no figures";
  for (const api::Metric& metric : OrStop(api::DecodeMetrics(answer.values.front())).metrics) {
    if (metric.value == 0 || !EndsWithOne(metric.name)) continue;
    std::string text = who + " reports " + metric.name;
    for (const auto& [label, value] : metric.labels) text += ' ' + label + '=' + value;
    return text + " = " + std::to_string(metric.value);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> DifferenceOfReplicas(SimCluster& cluster) {
  for (const ProcessId process : cluster.nodes()) {
    if (!cluster.IsUp(process)) return "node " + ToString(process) + " is down";
  }
  for (const topology::Placement& placement : cluster.topology().placements) {
    if (placement.HasLog()) continue;  // Each region has rows of its own for that.
    for (std::uint32_t p = 0; p < cluster.topology().partitions(); ++p) {
      const crdt::PartitionKey key{placement.id, {static_cast<std::uint16_t>(p)}};
      if (auto difference = DifferenceIn(cluster, key)) return difference;
    }
  }
  return std::nullopt;
}

std::optional<std::string> ComplaintOfFigures(SimCluster& cluster) {
  if (auto mistake = MistakenForDead(cluster)) return mistake;
  std::map<ProcessId, api::ClientAnswer> answers;
  std::vector<ProcessId> all = cluster.nodes();
  all.insert(all.end(), cluster.gateways().begin(), cluster.gateways().end());
  for (const ProcessId process : all) {
    cluster.Ask(process, api::GetMetrics{}, [&answers, process](const api::ClientAnswer& answer) {
      answers[process] = answer;
    });
  }
  cluster.RunFor(std::chrono::milliseconds(5));
  for (const ProcessId process : all) {
    if (!answers.contains(process)) return ToString(process) + " does not answer for its figures";
    if (auto complaint = ComplaintIn(ToString(process), answers.at(process))) return complaint;
  }
  // The asking took time, in which a node may have written by itself, as when a key expires.
  return DifferenceOfReplicas(cluster);
}

}  // namespace meridian::sim
