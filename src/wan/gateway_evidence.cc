#include "wan/gateway_evidence.h"

#include <algorithm>

#include "api/survey.h"

namespace meridian::wan {
namespace {

// By then the other regions have told whether they still reach a silent one.
constexpr Duration kSilenceIsSharedAfter = std::chrono::seconds(5);

// An age that is rounded down would claim too much.
std::uint64_t MillisecondsAtMost(Duration duration) {
  const auto rounded = std::chrono::ceil<std::chrono::milliseconds>(std::max(duration, Duration{}));
  return static_cast<std::uint64_t>(rounded.count());
}

}  // namespace

void AddDotsAndWatermarks(Moment now, const ReplicaProgress& replicas, const RemoteRegions& remotes,
                          api::Evidence& evidence) {
  evidence.clock_ms = EpochMilliseconds(now.wall);
  evidence.age_ms = MillisecondsAtMost(now.monotonic - replicas.ReportedSince());
  for (const crdt::PartitionKey key : replicas.partitions()) {
    api::PartitionEvidence& one = evidence.partitions.emplace_back();
    one.key = key;
    if (replicas.AcknowledgedUntil(key)) one.acknowledged = replicas.LiveUnion(key);
    one.held = replicas.LiveHeld(key);
  }
  for (const auto& [id, remote] : remotes) {
    const LagNow lag = remote.lag().Now(now);
    api::LinkEvidence link{id, remote.Alive(now), lag.complete_until_ms, lag.mutations};
    if (const auto ago = remote.CompleteFor(now)) link.delivered_ms_ago = MillisecondsAtMost(*ago);
    link.undelivered = remote.backlog().mutations;
    evidence.links.push_back(link);
  }
}

std::optional<std::uint64_t> LagBehindPeers(Moment now, const topology::Ring& ring,
                                            const RemoteRegions& remotes, const Relay& relay) {
  std::optional<std::uint64_t> longest;
  for (const RegionId peer : api::PeersOf(ring.topology(), ring.self().region)) {
    const auto remote = remotes.find(peer);
    if (remote == remotes.end()) continue;
    const Duration age = remote->second.lag().Now(now).age;
    const bool runs = remote->second.Alive(now) ||
                      (age > kSilenceIsSharedAfter && relay.IsReachedByOthers(now, peer));
    if (runs) longest = std::max(longest.value_or(0), MillisecondsAtMost(age));
  }
  return longest;
}

}  // namespace meridian::wan
