#include "node/homes/publications.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

constexpr Duration kBetweenPublicationBeats = std::chrono::seconds(1);
constexpr Duration kOriginForgottenAfter = std::chrono::hours(1);

}  // namespace

void Publications::SendToGateway(Instant now, Bytes message) {
  const std::vector<ProcessId> gateways = gateways_.Candidates(now);
  if (!gateways.empty()) turn_.Send(gateways.front(), std::move(message));
}

void Publications::Send(Instant now, PlacementId placement, const Last& last,
                        std::optional<Bytes> body, local::Dependencies dependencies) {
  const auto quiet_ms = static_cast<std::uint64_t>(Milliseconds(now - last.at));
  SendToGateway(now, Pack(local::Publication{ring_.self(), start_, placement, last.number, quiet_ms,
                                             std::move(body), std::move(dependencies)}));
}

bool Publications::LeavesRegion(PlacementId placement) const {
  return std::ranges::any_of(ring_.topology().regions, [&](const topology::Region& region) {
    return region.id != ring_.self().region && ring_.topology().MayEnter(placement, region.id);
  });
}

void Publications::Publish(Instant now, PlacementId placement, std::optional<Bytes> body,
                           local::Dependencies dependencies) {
  if (!LeavesRegion(placement)) return;
  Last& last = sent_.try_emplace(placement, Last{0, now}).first->second;
  ++last.number;
  if (!body) last.at = now;
  Send(now, placement, last, std::move(body), std::move(dependencies));
  last.at = now;
}

void Publications::Repeat(Instant now, PlacementId placement, local::Dependencies dependencies) {
  const auto last = sent_.find(placement);
  if (last == sent_.end()) return;
  repeated_[placement] = {last->second.number, now};
  Send(now, placement, last->second, std::nullopt, std::move(dependencies));
}

bool Publications::HasJustRepeated(Instant now, PlacementId placement, std::uint64_t number) const {
  const auto last = repeated_.find(placement);
  return last != repeated_.end() && last->second.number >= number &&
         now - last->second.at < kBetweenPublicationBeats / 2;
}

// What was published before this process began had no subscribers here.
Publications::Verdict Publications::Receive(Instant now, const local::Publication& publication) {
  const auto [at, is_first] =
      received_.try_emplace({publication.origin, publication.start, publication.placement});
  Last& last = at->second;
  last.at = now;
  if (publication.number <= last.number) return {};
  const std::uint64_t before = publication.number - (publication.body ? 1 : 0);
  const auto up_ms = static_cast<std::uint64_t>(Milliseconds(now - std::min(now, up_since_)));
  const bool lacks_some = before > std::exchange(last.number, publication.number);
  return {lacks_some && (!is_first || publication.quiet_ms < up_ms), publication.body.has_value(),
          lacks_some ? before : 0};
}

void Publications::Tick(Instant now) {
  up_since_ = std::min(up_since_, now);
  if (now < beat_at_) return;
  beat_at_ = now + kBetweenPublicationBeats;
  for (const auto& [placement, last] : sent_) Send(now, placement, last, std::nullopt);
  std::erase_if(received_,
                [&](const auto& one) { return now - one.second.at > kOriginForgottenAfter; });
}

}  // namespace meridian::node
