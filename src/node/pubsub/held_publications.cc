#include "node/pubsub/held_publications.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

// Between these two, a poll follows after a quarter of the longest wait so far.
constexpr Duration kBetweenPollsLeast = std::chrono::milliseconds(2);
constexpr Duration kBetweenPollsMost = std::chrono::milliseconds(100);
constexpr Duration kBetweenGapRequests = std::chrono::seconds(1);
constexpr Duration kGapForgottenAfter =
    std::chrono::hours(2);  // Publications has forgotten it too.

std::size_t HeldBytesOf(const local::Publication& publication) {
  static constexpr std::size_t kOfAnEntry = 256;
  return kOfAnEntry * (1 + publication.dependencies.dots.size()) + publication.body.value().size();
}

}  // namespace

HeldPublications::Stream HeldPublications::StreamOf(const local::Publication& publication) {
  return {publication.origin, publication.start, publication.placement};
}

void HeldPublications::NoteGap(Instant now, const local::Publication& publication,
                               std::uint64_t until) {
  Gap& gap = gaps_[StreamOf(publication)];
  gap.until = std::max(gap.until, until);
  gap.heard_at = now;
  if (gap.cumulative && gap.cumulative->number < gap.until) gap.cumulative.reset();
}

void HeldPublications::Add(Moment now, local::Publication publication, std::uint64_t missed_until) {
  if (missed_until != 0) NoteGap(now.monotonic, publication, missed_until);
  const ProcessId origin = publication.origin;
  const bool has_queue = queues_.contains(origin);
  const auto gap = gaps_.find(StreamOf(publication));
  if (gap != gaps_.end()) gap->second.heard_at = now.monotonic;
  if (!publication.body) {
    // The first one stays, or under steady writes the goal would run away.
    if (!publication.dependencies.is_cumulative || !has_queue || gap == gaps_.end() ||
        gap->second.cumulative || publication.number < gap->second.until) {
      return;
    }
    Want(publication.dependencies);
    gap->second.cumulative = std::move(publication);
  } else if (has_queue || Waits(publication)) {
    Want(publication.dependencies);
    const std::size_t bytes = HeldBytesOf(publication);
    bytes_ += bytes;
    queues_[origin].push_back({std::move(publication), now.monotonic, bytes});
    if (has_queue && bytes_ <= bytes_max_) return;
  } else {
    return host_.deliver(now, std::move(publication));
  }
  poll_at_ = std::min(poll_at_, polled_at_ + kBetweenPollsLeast);
  Poll(now.monotonic);
  Release(now);
}

void HeldPublications::Want(const local::Dependencies& dependencies) {
  for (const auto& [key, dots] : dependencies.dots) {
    if (ring_.ListOf(key) != nullptr) wanted_[key].Merge(dots);
  }
}

bool HeldPublications::AreHeld(const local::Dependencies& dependencies) const {
  return std::ranges::all_of(dependencies.dots, [&](const crdt::PartitionSeen& partition) {
    return poll_.IsHeld(partition.key, partition.seen);
  });
}

// Nobody can read here what the region does not hold.
bool HeldPublications::Waits(const local::Publication& publication) const {
  return std::ranges::any_of(publication.dependencies.placements, [&](PlacementId placement) {
    return ring_.ListOf({placement, {}}) != nullptr;
  });
}

bool HeldPublications::CloseGap(Moment now, const local::Publication& publication) {
  const auto at = gaps_.find(StreamOf(publication));
  if (at == gaps_.end()) return true;
  Gap& gap = at->second;
  if (gap.cumulative && AreHeld(gap.cumulative->dependencies)) {
    host_.deliver(now, *std::move(gap.cumulative));
    gaps_.erase(at);
    return true;
  }
  if (!gap.cumulative && now.monotonic >= gap.ask_at) {
    gap.ask_at = now.monotonic + kBetweenGapRequests;
    host_.ask_origin(now, {publication.origin, publication.placement, gap.until});
  }
  return false;
}

void HeldPublications::Release(Moment now) {
  for (auto& [origin, queue] : queues_) {
    for (bool has_told = false; !queue.empty(); queue.pop_front()) {
      local::Publication& first = queue.front().publication;
      if (!Waits(first) || (CloseGap(now, first) && AreHeld(first.dependencies))) {
        has_told = false;
        host_.deliver(now, std::move(first));
      } else if (now.monotonic - queue.front().since >= kHeldAtMost || bytes_ > bytes_max_) {
        ++dropped_;
        NoteGap(now.monotonic, first, first.number);
        if (!std::exchange(has_told, true)) host_.tell_of_gap();
      } else {
        break;
      }
      bytes_ -= queue.front().bytes;
    }
  }
  std::erase_if(queues_, [](const auto& one) { return one.second.empty(); });
  if (!queues_.empty()) return;
  poll_.Reset();
  wanted_.clear();
  for (auto& [stream, gap] : gaps_) gap.cumulative.reset();
}

void HeldPublications::Poll(Instant now) {
  if (now < poll_at_) return;
  Instant oldest = now;
  for (const auto& [origin, queue] : queues_) oldest = std::min(oldest, queue.front().since);
  polled_at_ = now;
  poll_at_ = now + std::clamp((now - oldest) / 4, kBetweenPollsLeast, kBetweenPollsMost);
  std::erase_if(wanted_, [&](const auto& one) { return poll_.IsHeld(one.first, one.second); });
  poll_.Ask(wanted_);
}

void HeldPublications::OnAnswer(Moment now, NodeId from, const local::SeenAnswer& answer) {
  if (poll_.OnAnswer(from, answer)) Release(now);
}

// Other nodes may make the majorities now.
void HeldPublications::FollowView() {
  poll_.Reset();
  for (const auto& [origin, queue] : queues_) {
    for (const Held& held : queue) Want(held.publication.dependencies);
  }
  for (const auto& [stream, gap] : gaps_) {
    if (gap.cumulative) Want(gap.cumulative->dependencies);
  }
}

void HeldPublications::Tick(Moment now) {
  if (now.monotonic < poll_at_) return;
  std::erase_if(gaps_, [&](const auto& one) {
    return now.monotonic - one.second.heard_at > kGapForgottenAfter;
  });
  Poll(now.monotonic);
  Release(now);
  if (queues_.empty()) poll_at_ = now.monotonic + kGapForgottenAfter;
}

}  // namespace meridian::node
