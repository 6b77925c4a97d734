#include "local/collection/possible_holders.h"

#include <algorithm>

namespace meridian::local {

bool PossibleHolders::AreBounded() const {
  return ring_.HasRunningFormat() && ring_.stage() == topology::Stage::kStable &&
         ring_.HasShortLists();
}

bool PossibleHolders::IsCleared(NodeId node) const {
  if (!AreBounded()) return false;
  const std::uint64_t since = ring_.lists_since();
  return since == 0 || (since == lists_since_ && cleared_.contains(node));
}

std::vector<NodeId> PossibleHolders::Strays() const {
  std::vector<NodeId> strays = ring_.Nodes();
  std::erase_if(strays, [this](NodeId node) { return IsCleared(node); });
  return strays;
}

std::vector<NodeId> PossibleHolders::Of(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  std::vector<NodeId> holders = ring_.Nodes();
  if (list == nullptr) return holders;
  std::erase_if(holders, [&](NodeId node) { return !list->Contains(node) && IsCleared(node); });
  return holders;
}

bool PossibleHolders::Merge(const ClearedNodes& told) {
  if (!AreBounded() || told.lists_since != ring_.lists_since()) return false;
  if (std::exchange(lists_since_, told.lists_since) != told.lists_since) cleared_.clear();
  const std::size_t before = cleared_.size();
  cleared_.insert(told.nodes.begin(), told.nodes.end());
  return cleared_.size() != before;
}

ClearedNodes PossibleHolders::Cleared() const {
  if (lists_since_ != ring_.lists_since()) return {ring_.lists_since(), {}};
  return {lists_since_, {cleared_.begin(), cleared_.end()}};
}

}  // namespace meridian::local
