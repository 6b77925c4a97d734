#include "node/pubsub/remote_subscribers.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "base/glob.h"
#include "node/pubsub/own_subscribers.h"

namespace meridian::node {
namespace {

constexpr Duration kBetweenCountRequests = std::chrono::seconds(1);
constexpr Duration kBetweenLapseLooks = std::chrono::milliseconds(500);

std::size_t StoredBytesOf(const api::Subscription& subscription) {
  static constexpr std::size_t kOfANode = 144;
  return kOfANode + subscription.name.size() + subscription.space.size();
}

bool IsConcerned(const api::ChannelQuestion& question, ByteView channel,
                 const api::Subscription& subscription) {
  return api::Concerns(question.scope, channel, subscription.space, subscription.is_confined);
}

auto EntriesOfTopic(const auto& entries, api::Topic topic) {
  const auto next = static_cast<api::Topic>(static_cast<std::uint8_t>(topic) + 1);
  return std::ranges::subrange(entries.lower_bound({topic, {}, {}}),
                               entries.lower_bound({next, {}, {}}));
}

}  // namespace

void RemoteSubscribers::Store(Origin& origin, const api::SubscriberCount& count) {
  const std::size_t bytes = StoredBytesOf(count.subscription);
  bytes_ -= bytes * origin.entries.erase(count.subscription);
  if (count.count <= 0) return;
  if (bytes_ + bytes > bytes_max_) {
    ++left_out_;
    origin.left_out_at = origin.number;
    return;
  }
  bytes_ += bytes;
  origin.entries[count.subscription] = {static_cast<std::uint64_t>(count.count), origin.number};
}

void RemoteSubscribers::EraseBefore(Origin& origin, std::uint64_t number) {
  origin.swept_before = number;
  std::erase_if(origin.entries, [&](const auto& one) {
    if (one.second.number < number) bytes_ -= StoredBytesOf(one.first);
    return one.second.number < number;
  });
}

// Counts are absolute, so a page is of use even after a gap.
std::optional<local::ResendRequest> RemoteSubscribers::OnCounts(
    Instant now, const local::SubscriberCounts& counts) {
  Origin& origin = origins_[counts.origin];
  if (origin.start != counts.start) {
    EraseBefore(origin, UINT64_MAX);
    origin = {counts.start};
  }
  origin.heard_at = now;
  if (counts.number > origin.number) {
    const std::uint64_t before = counts.number - (counts.is_beat ? 0 : 1);
    if (before > origin.number) origin.missed_until = before;
    origin.number = counts.number;
    for (const api::SubscriberCount& count : counts.counts) Store(origin, count);
  }
  const bool is_intact = origin.missed_until < counts.pass_began;
  if (is_intact && counts.is_pass_complete && origin.swept_before < counts.pass_began)
    EraseBefore(origin, counts.pass_began);
  const bool has_room_again = origin.left_out_at >= counts.pass_began && bytes_ < bytes_max_ / 2;
  if ((is_intact && !has_room_again) || now < origin.ask_at) return std::nullopt;
  origin.ask_at = now + kBetweenCountRequests;
  return local::ResendRequest{counts.origin, {}, std::max(origin.missed_until, origin.left_out_at)};
}

std::uint64_t RemoteSubscribers::CountIn(const Entries& entries,
                                         const api::ChannelQuestion& question,
                                         const Bytes& channel) {
  std::uint64_t sum = 0;
  for (auto at = entries.lower_bound({question.topic, channel, {}});
       at != entries.end() && at->first.topic == question.topic && at->first.name == channel;
       ++at) {
    if (IsConcerned(question, channel, at->first)) sum += at->second.count;
  }
  return sum;
}

std::uint64_t RemoteSubscribers::CountPatternsIn(const Entries& entries,
                                                 const api::ChannelQuestion& question) {
  const Bytes& channel = question.words[0];
  std::uint64_t sum = 0;
  for (const auto& [pattern, entry] : EntriesOfTopic(entries, api::Topic::kPattern)) {
    if (IsConcerned(question, channel, pattern) && Matches(pattern.name, channel))
      sum += entry.count;
  }
  return sum;
}

std::optional<api::ChannelFinding> RemoteSubscribers::Find(const api::ChannelQuestion& question,
                                                           PlacementId placement) const {
  using Kind = api::ChannelQuestion::Kind;
  std::set<ByteView> names;
  std::vector<std::uint64_t> counts(question.kind == Kind::kCount ? question.words.size() : 1);
  for (const auto& [process, origin] : origins_) {
    if (!ring_.topology().MayEnter(placement, process.region)) continue;
    if (question.kind == Kind::kMatching) {
      for (const auto& [one, entry] : EntriesOfTopic(origin.entries, question.topic)) {
        if (IsConcerned(question, one.name, one) && Matches(question.words[0], one.name))
          names.insert(one.name);
      }
      continue;
    }
    for (std::size_t i = 0; i < counts.size(); ++i)
      counts[i] += CountIn(origin.entries, question, question.words[i]);
    if (question.kind == Kind::kTell && question.topic == api::Topic::kChannel)
      counts[0] += CountPatternsIn(origin.entries, question);
  }
  if (names.empty() && std::ranges::count(counts, 0U) == std::ssize(counts)) return std::nullopt;
  return api::ChannelFinding{std::vector<Bytes>(names.begin(), names.end()), {}, std::move(counts)};
}

void RemoteSubscribers::Tick(Instant now) {
  if (now < look_at_) return;
  look_at_ = now + kBetweenLapseLooks;
  for (auto at = origins_.begin(); at != origins_.end();) {
    const bool has_lapsed = now - at->second.heard_at >= kSubscribersLapseAfter;
    if (has_lapsed) EraseBefore(at->second, UINT64_MAX);
    at = has_lapsed ? origins_.erase(at) : std::next(at);
  }
}

}  // namespace meridian::node
