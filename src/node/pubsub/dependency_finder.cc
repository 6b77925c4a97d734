#include "node/pubsub/dependency_finder.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

constexpr Duration kBetweenDotQuestions = std::chrono::milliseconds(100);
constexpr Duration kDotsAwaitedFor = std::chrono::seconds(3);

}  // namespace

void DependencyFinder::Add(RequestTag tag, api::Broadcast broadcast, PlacementId placement) {
  api::EarlierWrites earlier = std::exchange(broadcast.earlier, {});
  local::Dependencies dependencies{.homes = std::move(earlier.homes)};
  std::set<PlacementId> placements;
  std::set<crdt::PartitionKey> keys;
  for (const auto& [name, partitions] : earlier.merged) {
    const topology::Namespace* const space = ring_.topology().FindNamespace(name);
    if (space == nullptr || ring_.topology().HomeOf(*space) != nullptr) continue;
    placements.insert(space->placement);
    for (const PartitionId partition : partitions) {
      if (partition.value < ring_.topology().partitions())
        keys.insert({space->placement, partition});
    }
  }
  dependencies.placements.assign(placements.begin(), placements.end());
  for (const crdt::PartitionKey key : keys) {
    dependencies.dots.push_back({key, {}});
    named_[{}].insert(key);
    if (ring_.LeavesRegion(key.placement)) named_[placement].insert(key);
  }
  waiting_.push_back({tag, std::move(broadcast), placement, std::move(dependencies)});
}

void DependencyFinder::AddCumulative(PlacementId placement) {
  if (!cumulating_.insert(placement).second) return;
  local::Dependencies dependencies{.is_cumulative = true};
  for (const crdt::PartitionKey key : named_[placement]) dependencies.dots.push_back({key, {}});
  waiting_.push_back({.placement = placement, .dependencies = std::move(dependencies)});
}

// Other nodes may make the majorities now.
void DependencyFinder::FollowView() {
  in_round_ = 0;
  ask_at_ = {};
}

void DependencyFinder::BeginRound(Instant now) {
  poll_.Reset();
  unanswered_.clear();
  for (const Outgoing& one : waiting_) {
    for (const crdt::PartitionSeen& partition : one.dependencies.dots) unanswered_[partition.key];
  }
  in_round_ = waiting_.size();
  ask_at_ = now;
  give_up_at_ = now + kDotsAwaitedFor;
}

void DependencyFinder::EndRound(std::vector<Outgoing>& due) {
  for (; in_round_ != 0; --in_round_, waiting_.pop_front()) {
    Outgoing& first = due.emplace_back(std::move(waiting_.front()));
    for (auto& [key, dots] : first.dependencies.dots) {
      if (poll_.HasMajority(key)) {
        dots = poll_.Union(key);
      } else if (ring_.LeavesRegion(key.placement)) {
        first.is_complete = false;
      }
    }
    std::erase_if(first.dependencies.dots, [this](const crdt::PartitionSeen& one) {
      return one.seen.empty() && poll_.HasMajority(one.key);
    });
    if (first.dependencies.is_cumulative) cumulating_.erase(first.placement);
  }
}

std::vector<DependencyFinder::Outgoing> DependencyFinder::Advance(Instant now) {
  std::vector<Outgoing> due;
  while (!waiting_.empty()) {
    if (in_round_ == 0) BeginRound(now);
    if (now >= ask_at_) {
      ask_at_ = now + kBetweenDotQuestions;
      poll_.Ask(unanswered_);
    }
    std::erase_if(unanswered_, [&](const auto& one) {
      return poll_.HasMajority(one.first) || !poll_.MayGetMajority(one.first);
    });
    if (!unanswered_.empty() && now < give_up_at_) break;
    EndRound(due);
  }
  return due;
}

}  // namespace meridian::node
