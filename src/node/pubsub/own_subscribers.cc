#include "node/pubsub/own_subscribers.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

constexpr Duration kBetweenCountPages = std::chrono::milliseconds(20);
constexpr Duration kBetweenCountBeats = std::chrono::seconds(1);
constexpr Duration kBetweenCountPasses = std::chrono::seconds(1);
constexpr std::size_t kCountPageBytes = std::size_t{16} << 10;

}  // namespace

void OwnSubscribers::Set(Entries::iterator at, std::int64_t count, std::int64_t told) {
  Entry& entry = at->second;
  const bool was_queued = entry.count != entry.told;
  if (was_queued && count == told) changed_.erase(entry.queued);
  if (!was_queued && count != told) entry.queued = changed_.insert(changed_.end(), &at->first);
  entry.count = count;
  entry.told = told;
  if (count == 0 && told == 0) entries_.erase(at);
}

void OwnSubscribers::Change(const std::vector<api::SubscriberCount>& changes) {
  for (const auto& [subscription, by] : changes) {
    const auto at = entries_.try_emplace(subscription).first;
    Set(at, std::max<std::int64_t>(at->second.count + by, 0), at->second.told);
  }
}

// A pass has half of each page, so that it ends however much changes.
std::vector<api::SubscriberCount> OwnSubscribers::NextPage() {
  static constexpr std::size_t kBesideTheName = 8;
  std::vector<api::SubscriberCount> page;
  std::size_t bytes = 0;
  const auto add = [&](Entries::iterator at) {
    page.push_back({at->first, at->second.count});
    bytes += at->first.name.size() + at->first.space.size() + kBesideTheName;
    Set(at, at->second.count, at->second.count);
  };
  while (!changed_.empty() && bytes < (pass_at_ ? kCountPageBytes / 2 : kCountPageBytes))
    add(entries_.find(*changed_.front()));
  if (!pass_at_) return page;
  bytes = std::min(bytes, kCountPageBytes / 2);
  auto next = entries_.lower_bound(*pass_at_);
  while (next != entries_.end() && bytes < kCountPageBytes) add(next++);
  pass_at_ = next == entries_.end() ? std::nullopt : std::optional(next->first);
  return page;
}

std::vector<RegionId> OwnSubscribers::Receivers() const {
  const topology::Topology& topology = ring_.topology();
  const bool has_home = std::ranges::any_of(topology.placements, &topology::Placement::IsHome);
  std::vector<RegionId> regions;
  if (!ring_.Supports(Capability::kSystemWidePubSub) || (!topology.global_pubsub && !has_home))
    return regions;
  for (const topology::Region& region : topology.regions) {
    if (region.id != ring_.self().region && !topology.IsRemoved(region.id))
      regions.push_back(region.id);
  }
  return regions;
}

bool OwnSubscribers::MayKnow(RegionId region, const api::Subscription& subscription) const {
  const topology::Topology& topology = ring_.topology();
  const topology::Namespace* const space = topology.FindNamespace(subscription.space);
  if (space != nullptr && !api::IsEventChannel(subscription.name))
    return topology.MayEnter(space->placement, region);
  return std::ranges::all_of(topology.placements, [&](const topology::Placement& placement) {
    return topology.MayEnter(placement.id, region);
  });
}

Instant OwnSubscribers::NextDeadline() const {
  if (!changed_.empty() || pass_at_) return page_at_;
  if (entries_.empty() && sent_at_ >= beats_until_) return kNever;
  const Instant beat_at = sent_at_ + kBetweenCountBeats;
  return wants_pass_ ? std::min(beat_at, std::max(page_at_, next_pass_at_)) : beat_at;
}

std::vector<local::SubscriberCounts> OwnSubscribers::TakeDue(Instant now) {
  if (now < NextDeadline()) return {};
  // After a silence the others have forgotten this node, and would have to ask for a pass.
  const bool was_silent = number_ == 0 || now - sent_at_ > 2 * kBetweenCountBeats;
  if (!pass_at_ && (was_silent || (wants_pass_ && now >= next_pass_at_))) {
    wants_pass_ = false;
    pass_at_.emplace();
    pass_began_ = number_ + 1;
    next_pass_at_ = now + kBetweenCountPasses;
  }
  const bool is_beat = changed_.empty() && !pass_at_;
  const std::vector<api::SubscriberCount> page = NextPage();
  sent_at_ = now;
  if (!is_beat) {
    ++number_;
    page_at_ = now + kBetweenCountPages;
    beats_until_ = now + kBetweenCountBeats;
  }
  std::vector<local::SubscriberCounts> due;
  for (const RegionId region : Receivers()) {
    due.push_back({ring_.self(), start_, region, number_, is_beat, pass_began_, !pass_at_});
    for (const api::SubscriberCount& count : page) {
      if (MayKnow(region, count.subscription)) due.back().counts.push_back(count);
    }
  }
  return due;
}

}  // namespace meridian::node
