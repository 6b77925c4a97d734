#include "sim/checkers/region_checker.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "base/fail_stop.h"
#include "sim/checkers/rest_checker.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {
namespace {

constexpr Duration kComparisonPatience = std::chrono::seconds(120);
constexpr Duration kStep = std::chrono::milliseconds(50);

// Of {"id":7}.
std::uint64_t NumberIn(const Bytes& answer) {
  const std::size_t colon = answer.find(':');
  std::uint64_t number = 0;
  if (colon != Bytes::npos) {
    std::from_chars(answer.data() + colon + 1, answer.data() + answer.size(), number);
  }
  return number;
}

ProcessId GatewayOf(const topology::Region& region) {
  return {region.id, Role::kGateway, region.gateways.front().id};
}

std::vector<ProcessId> NodesOf(SimCluster& cluster, RegionId region) {
  std::vector<ProcessId> nodes = cluster.nodes();
  std::erase_if(nodes, [&](ProcessId node) { return node.region != region; });
  return nodes;
}

// Each node reads all of its rows and compares them with its peers.
void AuditRegion(SimCluster& cluster, RegionId region) {
  std::map<ProcessId, std::uint64_t> rounds;
  for (const ProcessId node : NodesOf(cluster, region)) {
    rounds[node] = cluster.ring_node(node).audit().Figures().rounds;
    cluster.Ask(node, api::BeginAudit{.rebuild = true}, [](const api::ClientAnswer&) {});
  }
  const Instant until = cluster.queue().now() + kComparisonPatience;
  const auto runs = [&](const auto& node) {
    const local::AuditFigures figures = cluster.ring_node(node.first).audit().Figures();
    return figures.running || figures.rounds == node.second;
  };
  do {
    cluster.RunFor(kStep);
  } while (std::ranges::any_of(rounds, runs) && cluster.queue().now() < until);
}

// A live row that the region shares with another one; nothing when there is none.
std::optional<Bytes> AnySharedRow(SimCluster& cluster, RegionId region, bool with_ttl,
                                  Random& random) {
  // A region that has joined since the clocks jumped is behind, and the others' clocks count too.
  std::uint64_t latest_ms = 0;
  for (const ProcessId node : cluster.nodes()) {
    latest_ms = std::max(latest_ms, EpochMilliseconds(cluster.at(node).Now().wall));
  }
  const std::uint64_t far_ms = latest_ms + kLongTtlMs / 2;
  std::vector<Bytes> rows;
  const SimStorage& disk = cluster.at(NodesOf(cluster, region).front()).disk();
  OrStop(disk.Scan(Column::kData, {}, {}, [&](const Entry& entry) {
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
    const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
    // What may expire during the check need not be repaired.
    const bool is_live = std::ranges::any_of(row.versions, [&](const crdt::Version& version) {
      return version.value && (with_ttl ? version.expires_ms > far_ms : version.expires_ms == 0);
    });
    if (is_live && cluster.ring(region).LeavesRegion(key.placement)) rows.emplace_back(entry.key);
    return true;
  }));
  if (rows.empty()) return std::nullopt;
  return rows[random.Below(rows.size())];
}

// Not every run has values with a TTL that outlive it.
void PutLongLived(SimCluster& cluster, RegionId region) {
  for (int i = 0; i < 4; ++i) {
    const api::Put put{{"last", "rots-" + std::to_string(i), {}}, "login", {}, kLongTtlMs};
    cluster.Ask(NodesOf(cluster, region).front(), put, [](const api::ClientAnswer&) {});
  }
  const Instant until = cluster.queue().now() + kComparisonPatience;
  do {
    cluster.RunFor(std::chrono::seconds(1));
  } while (DifferenceOfReplicas(cluster) && cluster.queue().now() < until);
}

Bytes WithOtherValues(const Bytes& stored) {
  if (stored.empty()) return stored;
  crdt::Row row = OrStop(crdt::DecodeRow(stored));
  for (crdt::Version& version : row.versions) {
    if (version.value) *version.value += "rot";
  }
  return crdt::EncodeRow(row);
}

bool SeenVectorsAgree(const SimCluster& cluster) {
  std::map<crdt::PartitionKey, std::uint64_t> digests;
  for (const ProcessId node : cluster.nodes()) {
    const local::PartitionLog& log = cluster.ring_node(node).replica().log();
    for (const crdt::PartitionKey key : log.partitions()) {
      if (digests.try_emplace(key, log.Digest(key)).first->second != log.Digest(key)) return false;
    }
  }
  return true;
}

}  // namespace

std::optional<std::pair<wan::ComparisonFigures, std::vector<wan::DifferingRow>>> Compare(
    SimCluster& cluster, ProcessId gateway, RegionId with, bool mends) {
  std::uint64_t number = 0;
  api::BeginComparison order;
  order.region = cluster.topology().FindRegion(with)->name;
  order.mends = mends;
  cluster.Ask(gateway, order, [&number](const api::ClientAnswer& answer) {
    if (!answer.values.empty()) number = NumberIn(answer.values.front());
  });
  cluster.RunFor(kStep);
  if (number == 0) return std::nullopt;
  const Instant until = cluster.queue().now() + kComparisonPatience;
  for (; cluster.queue().now() < until; cluster.RunFor(kStep)) {
    const wan::Comparison* const comparison = cluster.gateway(gateway).audit().Find(number);
    if (comparison == nullptr) return std::nullopt;
    if (comparison->is_done()) return std::pair(comparison->figures(), comparison->rows());
  }
  return std::nullopt;
}

void CheckRegionsAreEqual(SimCluster& cluster, Violations& violations) {
  for (const topology::Region& region : cluster.topology().regions) {
    for (const auto& [with, pair] : cluster.gateway(GatewayOf(region)).audit().pairs()) {
      for (std::size_t cause = 0; cause < pair.found.size(); ++cause) {
        if (pair.found[cause] == 0) continue;
        violations.Add("the audit of " + region.name + " with another region found " +
                       NameOf(static_cast<local::AuditCause>(cause)));
      }
    }
    for (const topology::Region& other : cluster.topology().regions) {
      if (other.id <= region.id) continue;
      const std::string pair = region.name + " and " + other.name;
      const auto compared = Compare(cluster, GatewayOf(region), other.id, false);
      if (!compared) {
        violations.Add("the comparison of " + pair + " does not end");
      } else if (!compared->first.complete) {
        violations.Add("the comparison of " + pair + " leaves something out");
      } else if (!compared->first.ttl_values) {
        violations.Add("the comparison of " + pair + " leaves values with a TTL out");
      } else if (compared->first.rows_differing != 0 || compared->first.left_to_ring != 0) {
        violations.Add("the audit says that " + pair + " differ");
      }
    }
  }
}

void CheckRotIsMended(SimCluster& cluster, Random random, Violations& violations) {
  const auto& regions = cluster.topology().regions;
  const topology::Region& region = regions[random.Below(regions.size())];
  const bool with_ttl = random.OneIn(2);
  if (with_ttl) PutLongLived(cluster, region.id);
  const auto row = AnySharedRow(cluster, region.id, with_ttl, random);
  if (!row) return;
  const bool erases = random.OneIn(2);
  for (const ProcessId node : NodesOf(cluster, region.id)) {
    cluster.at(node).disk().Rot(Column::kData, *row, [&](const Bytes& stored) {
      return erases ? Bytes() : WithOtherValues(stored);
    });
  }
  AuditRegion(cluster, region.id);
  for (const topology::Region& other : regions) {
    if (other.id != region.id) Compare(cluster, GatewayOf(region), other.id, true);
  }
  // Who did not answer when a quorum was mended has it from the others.
  AuditRegion(cluster, region.id);
  // Garbage collection may be writing just now. Rot leaves the seen vectors as they are.
  for (int i = 0; i < 50 && !SeenVectorsAgree(cluster); ++i) {
    cluster.RunFor(std::chrono::milliseconds(20));
  }
  if (const auto difference = DifferenceOfReplicas(cluster)) {
    violations.Add(std::string("unmended: a row was ") + (erases ? "erased" : "altered") +
                   " in all of " + region.name + ", and " + *difference);
  }
}

}  // namespace meridian::sim
