#include "local/ordered/majorities.h"

#include <algorithm>

namespace meridian::local {
namespace {

Majorities::Groups GroupsOf(const topology::Ring& ring, crdt::PartitionKey partition,
                            bool with_other_layout) {
  const topology::PreferenceList* const list = ring.ListOf(partition);
  if (list == nullptr) return {};
  Majorities::Groups groups;
  groups.push_back(list->Primaries());
  const topology::PreferenceList* const also = ring.AlsoWrittenTo(partition);
  if (also != nullptr && with_other_layout) groups.push_back(also->Primaries());
  return groups;
}

}  // namespace

Majorities::Majorities(Groups groups) : groups_(std::move(groups)) {
  for (const std::vector<NodeId>& group : groups_) {
    waiting_.insert(waiting_.end(), group.begin(), group.end());
  }
  std::ranges::sort(waiting_);
  const auto repeated = std::ranges::unique(waiting_);
  waiting_.erase(repeated.begin(), repeated.end());
}

Majorities Majorities::OfVoters(const topology::Ring& ring, crdt::PartitionKey partition) {
  const bool both = ring.stage() == topology::Stage::kTransitional;
  return Majorities(GroupsOf(ring, partition, both));
}

Majorities Majorities::OfWriters(const topology::Ring& ring, crdt::PartitionKey partition) {
  return Majorities(GroupsOf(ring, partition, true));
}

void Majorities::Record(NodeId from) {
  std::erase(waiting_, from);
}

bool Majorities::IsMet() const {
  return CanBeMet([](NodeId) { return false; });
}

}  // namespace meridian::local
