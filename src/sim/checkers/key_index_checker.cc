#include "sim/checkers/key_index_checker.h"

#include <map>
#include <set>

#include "base/fail_stop.h"
#include "local/replica/partition_range.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {
namespace {

struct StoredKeys {
  std::map<NamespaceId, std::set<Bytes>> visible;
  std::set<Bytes> unlisted;  // A listing would pass over these.
};

StoredKeys StoredKeysOf(const Storage& disk, const local::Replica& replica,
                        crdt::PartitionKey partition) {
  const topology::Topology& topology = replica.ring().topology();
  const auto range = local::PartitionRange::Of(partition, topology.partition_bits);
  StoredKeys stored;
  std::map<crdt::RowKey, types::KeyView> views;
  OrStop(disk.Scan(Column::kData, range.begin, range.end, [&](const Entry& entry) {
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
    const auto span = replica.keys().NextSpan(partition, key.space, key.token());
    if (!span || !span->Contains(key.token())) stored.unlisted.insert(key.key);
    const topology::Namespace* const space = topology.FindNamespace(key.space);
    const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
    if (space == nullptr || !row) return true;
    types::KeyView& view =
        views.try_emplace(key.With({}), space->policy, replica.keys().as_of_ms()).first->second;
    if (view.Add(key.element, *row)) stored.visible[key.space].insert(key.key);
    return true;
  }));
  return stored;
}

}  // namespace

std::size_t CheckKeyIndexes(const SimCluster& cluster, Violations& violations) {
  std::size_t judged = 0;
  for (const ProcessId node : cluster.nodes()) {
    if (!cluster.at(node).up()) continue;
    const local::Replica& replica = cluster.ring_node(node).replica();
    if (!replica.keys().IsOn()) continue;
    const std::string where = "miscounted: the index of " + ToString(node);
    for (const crdt::PartitionKey partition : replica.log().partitions()) {
      StoredKeys stored = StoredKeysOf(cluster.at(node).disk(), replica, partition);
      for (const Bytes& key : stored.unlisted) violations.Add(where + " lacks " += key);
      for (const topology::Namespace& space : replica.ring().topology().namespaces) {
        const local::PartitionKeys count = replica.keys().CountOf(partition, {space.id});
        if (count.state != local::PartitionKeys::State::kCurrent) continue;
        ++judged;
        const std::uint64_t keys = count.spaces.empty() ? 0 : count.spaces.front().keys;
        if (keys == stored.visible[space.id].size()) continue;
        violations.Add(where + " has " + std::to_string(keys) + " keys of " + space.name +
                       " in partition " + std::to_string(partition.partition.value) +
                       ", and there are " + std::to_string(stored.visible[space.id].size()));
      }
    }
  }
  return judged;
}

}  // namespace meridian::sim
