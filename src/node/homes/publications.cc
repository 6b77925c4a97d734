#include "node/homes/publications.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

constexpr Duration kBetweenPublicationBeats = std::chrono::seconds(1);
constexpr Duration kOriginForgottenAfter = std::chrono::hours(1);

}  // namespace

void Publications::Send(Instant now, PlacementId placement, const Last& last,
                        std::optional<Bytes> body) {
  const std::vector<ProcessId> gateways = gateways_.Candidates(now);
  if (gateways.empty()) return;
  const auto quiet_ms = static_cast<std::uint64_t>(Milliseconds(now - last.at));
  turn_.Send(gateways.front(), Pack(local::Publication{ring_.self(), start_, placement, last.number,
                                                       quiet_ms, std::move(body)}));
}

void Publications::Publish(Instant now, PlacementId placement, const Bytes& body) {
  const auto is_reached = [&](const topology::Region& region) {
    return region.id != ring_.self().region && ring_.topology().MayEnter(placement, region.id);
  };
  if (std::ranges::none_of(ring_.topology().regions, is_reached)) return;
  Last& last = sent_.try_emplace(placement, Last{0, now}).first->second;
  ++last.number;
  Send(now, placement, last, body);
  last.at = now;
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
  return {lacks_some && (!is_first || publication.quiet_ms < up_ms), publication.body.has_value()};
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
