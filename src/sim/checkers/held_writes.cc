#include "sim/checkers/held_writes.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "crdt/context_token.h"

namespace meridian::sim {
namespace {

// A row that is absent may have been collected. Only a running node can tell, by what it has seen.
bool MayHoldDot(const SimCluster& cluster, ProcessId node, const crdt::RowKey& key,
                crdt::PartitionKey partition, const crdt::Dot& dot) {
  const auto stored = OrStop(cluster.at(node).disk().Get(Column::kData, crdt::StorageKey(key)));
  if (stored && OrStop(crdt::DecodeRow(*stored)).context.Covers(dot)) return true;
  if (cluster.WasReplaced(node) || !cluster.at(node).up()) return true;
  const local::PartitionLog& log = cluster.ring_node(node).replica().log();
  return !log.Holds(partition) || log.Seen(partition).Contains(dot);
}

// A sole replica may overwrite a put within its turn. No disk or message then shows its dot.
bool MayBeNameless(const SimCluster& cluster, const DotChecker& dots, RegionId region,
                   const Op& put) {
  const auto& replicas = cluster.topology().FindPlacement(PlacementOf(cluster, put))->replicas;
  const auto copies = replicas.find(region);
  return copies != replicas.end() && copies->second == 1 && dots.NamesOf(put.value).empty();
}

}  // namespace

PlacementId PlacementOf(const SimCluster& cluster, const Op& op) {
  return cluster.topology().FindNamespace(op.key.first)->placement;
}

bool LacksPut(const SimCluster& cluster, const DotChecker& dots, RegionId region, const Op& put) {
  const topology::Namespace& space = *cluster.topology().FindNamespace(put.key.first);
  const crdt::RowKey key{space.placement, space.id, put.key.second, {}};
  const topology::Ring& ring = cluster.ring(region);
  const crdt::PartitionKey partition = ring.PartitionOfToken(key.placement, key.token());
  const topology::PreferenceList* const list = ring.ListOf(partition);
  if (list == nullptr) return true;
  const bool is_ring_known = std::ranges::any_of(cluster.nodes(), [&](ProcessId node) {
    return node.region == region && cluster.at(node).up();
  });
  if (!is_ring_known || ring.stage() != topology::Stage::kStable) return false;
  if (MayBeNameless(cluster, dots, region, put)) return false;
  return std::ranges::none_of(dots.NamesOf(put.value), [&](const crdt::Dot& dot) {
    const auto holders = std::ranges::count_if(list->Primaries(), [&](NodeId node) {
      return MayHoldDot(cluster, NodeProcess(region, node), key, partition, dot);
    });
    return static_cast<std::size_t>(holders) >= list->primaries / 2 + 1;
  });
}

void CheckMajority(const SimCluster& cluster, const DotChecker& dots, const Op& put,
                   Violations& violations) {
  if (!put.global) return;
  const PlacementId placement = PlacementOf(cluster, put);
  const auto holders = std::ranges::count_if(
      cluster.topology().FindPlacement(placement)->replicas,
      [&](const auto& region) { return !LacksPut(cluster, dots, region.first, put); });
  // While a region comes or goes, the write may have been judged by the smaller placement.
  const topology::Ring& ring = cluster.ring(put.region);
  std::size_t regions = ring.topology().FindPlacement(placement)->replicas.size();
  if (ring.topology().epoch != Epoch{1} && regions > 1) --regions;
  if (static_cast<std::size_t>(holders) >= regions / 2 + 1) return;
  violations.Add("minority: " + ToString(put) + " when only " + std::to_string(holders) +
                 " regions held it");
}

// A put that was deleted may have been collected, and its context with it.
void CheckGlobalRead(const SimCluster& cluster, const DotChecker& dots, const History& history,
                     const Op& get, Violations& violations) {
  if (!get.global || !cluster.disks_lost().empty()) return;
  const topology::Namespace& space = *cluster.topology().FindNamespace(get.key.first);
  const crdt::RowKey key{space.placement, space.id, get.key.second, {}};
  crdt::Context seen;
  if (!get.context.empty())
    seen = OrStop(crdt::OpenToken(get.context, key, cluster.signer())).context;
  for (const Op& put : history) {
    if (!put.global || !put.writes() || put.key != get.key) continue;
    if (put.fate != Fate::kAcked || put.ended >= get.invoked) continue;
    const auto may_cover = [&](const Op& op) {
      if (op.kind != OpKind::kDelete || op.key != get.key || !op.may_be_done()) return false;
      if (op.token_from) return op.invoked >= put.invoked;
      return op.fate != Fate::kAcked || op.ended >= put.invoked;
    };
    if (std::ranges::any_of(history, may_cover)) continue;
    if (MayBeNameless(cluster, dots, put.region, put)) continue;
    const auto is_seen = [&](const crdt::Dot& dot) { return seen.Covers(dot); };
    if (std::ranges::any_of(dots.NamesOf(put.value), is_seen)) continue;
    return violations.Add("unseen: " + ToString(get) + " knew nothing of " + ToString(put));
  }
}

}  // namespace meridian::sim
