#include "local/membership/quorum_health.h"

#include <set>

#include "api/request_rules.h"

namespace meridian::local {
namespace {

// Adds the nodes that they lack to `missing`.
std::size_t FindWithoutQuorum(const topology::Ring& ring,
                              const std::vector<crdt::PartitionKey>& partitions,
                              const ServesPartition& serves, std::set<NodeId>& missing) {
  std::size_t lacking = 0;
  for (const crdt::PartitionKey key : partitions) {
    bool has_quorum = true;
    // While a partition moves, a write needs a quorum of both lists.
    for (const topology::PreferenceList* list : {ring.ListOf(key), ring.AlsoWrittenTo(key)}) {
      if (list == nullptr) continue;
      std::vector<NodeId> silent;
      for (std::size_t i = 0; i < list->primaries; ++i) {
        if (!serves(list->nodes[i], key)) silent.push_back(list->nodes[i]);
      }
      if (list->primaries - silent.size() >= list->primaries / 2 + 1) continue;
      has_quorum = false;
      missing.insert(silent.begin(), silent.end());
    }
    if (!has_quorum) ++lacking;
  }
  return lacking;
}

}  // namespace

std::size_t CountWithoutQuorum(const topology::Ring& ring,
                               const std::vector<crdt::PartitionKey>& partitions,
                               const ServesPartition& serves) {
  std::set<NodeId> missing;
  return FindWithoutQuorum(ring, partitions, serves, missing);
}

api::ClientAnswer QuorumHealth(const topology::Ring& ring,
                               const std::vector<crdt::PartitionKey>& partitions,
                               const ServesPartition& serves) {
  std::set<NodeId> missing;
  const std::size_t lacking = FindWithoutQuorum(ring, partitions, serves, missing);
  if (lacking == 0) return {};
  std::string names;
  for (const std::string& name : ring.NamesOf({missing.begin(), missing.end()})) {
    names += (names.empty() ? "" : ", ") + name;
  }
  return api::Refused(api::Status::kUnavailable,
                      std::to_string(lacking) + " of " + std::to_string(partitions.size()) +
                          " partitions lack a quorum of their replicas; not serving: " + names);
}

}  // namespace meridian::local
