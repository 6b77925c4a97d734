#include "wan/shipping/relay.h"

#include <algorithm>
#include <iterator>

namespace meridian::wan {
namespace {

// Two beats may be lost. The region itself counts as silent only after three seconds.
constexpr Duration kLinkIsDownAfter = std::chrono::milliseconds(2500);
constexpr Duration kRelayLooksForRoom = std::chrono::milliseconds(5);
constexpr std::size_t kRelayQueueBytesMax = std::size_t{32} << 20;

// Rows wait for room on the link, so that acknowledgements and heartbeats can overtake them.
bool CarriesRows(ByteView body) {
  const auto number = static_cast<std::uint8_t>(body.empty() ? 0 : body[0]);
  return number == Batch::kNumber || number == BatchPiece::kNumber ||
         number == RegionFillRows::kNumber || number == Fragment::kNumber;
}

}  // namespace

bool MayRelay(const topology::Topology& topology, RegionId one, RegionId other, RegionId third) {
  if (topology.LinkBetween(one, third).paused || topology.LinkBetween(other, third).paused) {
    return false;
  }
  return std::ranges::all_of(topology.placements, [&](const topology::Placement& placement) {
    const bool is_shared = placement.replicas.contains(one) && placement.replicas.contains(other);
    return !is_shared || topology.MayEnter(placement.id, third);
  });
}

std::optional<Message> Relay::Receive(Moment now, Message message) {
  const auto peer = peers_.find(message.from);
  if (peer != peers_.end()) peer->second.heard_at = now.monotonic;
  if (std::optional<LinkState> state = UnpackIf<LinkState>(message.body)) {
    if (peer != peers_.end()) peer->second.state = std::move(state);
    ChooseRoutes(now);
    return std::nullopt;
  }
  std::optional<Relayed> relayed = UnpackIf<Relayed>(message.body);
  if (!relayed) return message;
  if (peer == peers_.end() || !peers_.contains(relayed->from)) return std::nullopt;
  if (relayed->to != ring_.self()) {
    PassOn(message.from, *relayed, std::move(message.body));
    return std::nullopt;
  }
  message.from = relayed->from;
  message.body = std::move(relayed->body);
  return message;
}

void Relay::PassOn(ProcessId from, const Relayed& relayed, Bytes body) {
  const auto target = peers_.find(relayed.to);
  if (target == peers_.end() || relayed.from != from) return;
  if (!MayRelay(ring_.topology(), from.region, relayed.to.region, ring_.self().region)) return;
  Peer& peer = target->second;
  if (peer.queued_bytes >= kRelayQueueBytesMax && CarriesRows(relayed.body)) return;
  bytes_passed_on_ += body.size();
  if (!CarriesRows(relayed.body)) return SendDirectly(relayed.to, std::move(body));
  peer.queued_bytes += body.size();
  peer.queue.push_back(std::move(body));
  next_pump_ = Instant{};
}

void Relay::SendDirectly(ProcessId to, Bytes body) {
  direct_.push_back({{ring_.self(), to, std::move(body), ring_.view()}, {}});
}

void Relay::FollowTopology(Moment now) {
  std::map<ProcessId, Peer> before = std::exchange(peers_, {});
  if (ring_.removed() != Epoch{}) return;
  for (const topology::Region& region : ring_.topology().regions) {
    if (region.id == ring_.self().region || ring_.topology().IsRemoved(region.id)) continue;
    for (const topology::Gateway& gateway : region.gateways) {
      const ProcessId id{region.id, Role::kGateway, gateway.id};
      auto known = before.extract(id);
      peers_.emplace(id, known ? std::move(known.mapped()) : Peer{now.monotonic});
    }
  }
}

void Relay::Beat(Moment now) {
  FollowTopology(now);
  ChooseRoutes(now);
  // With one other region there is no detour.
  if (peers_.empty() || peers_.begin()->first.region == peers_.rbegin()->first.region) return;
  LinkState state;
  for (const auto& [id, peer] : peers_) {
    if (peer.state && !IsDown(now, id, peer)) state.reaches.push_back(id);
  }
  for (const auto& [id, peer] : peers_) {
    state.hears_receiver = now.monotonic - peer.heard_at < kLinkIsDownAfter;
    SendDirectly(id, Pack(state));
  }
}

std::optional<std::size_t> Relay::DirectRoomTo(ProcessId peer) const {
  return links_ == nullptr ? std::optional<std::size_t>(SIZE_MAX) : links_->RoomTo(peer);
}

bool Relay::IsDown(Moment now, ProcessId id, const Peer& peer) const {
  return now.monotonic - peer.heard_at >= kLinkIsDownAfter ||
         (peer.state && !peer.state->hears_receiver) || !DirectRoomTo(id);
}

bool Relay::IsReachedByOthers(Moment now, RegionId region) const {
  return std::ranges::any_of(peers_, [&](const auto& entry) {
    const auto& [id, peer] = entry;
    return id.region != region && peer.state && now.monotonic - peer.heard_at < kLinkIsDownAfter &&
           std::ranges::count(peer.state->reaches, region, &ProcessId::region) != 0;
  });
}

bool Relay::IsUnheard(Moment now) const {
  bool hears_any = false;
  for (const auto& [id, peer] : peers_) {
    if (now.monotonic - peer.heard_at >= kLinkIsDownAfter) continue;
    if (!peer.state || peer.state->hears_receiver) return false;
    hears_any = true;
  }
  return hears_any;
}

bool Relay::CanCarry(Moment now, ProcessId via, ProcessId to) const {
  const auto found = peers_.find(via);
  if (found == peers_.end() || via.region == to.region) return false;
  const Peer& peer = found->second;
  return peer.state && !IsDown(now, via, peer) &&
         std::ranges::count(peer.state->reaches, to) != 0 &&
         MayRelay(ring_.topology(), ring_.self().region, to.region, via.region);
}

void Relay::ChooseRoutes(Moment now) {
  for (auto& entry : peers_) {
    const ProcessId id = entry.first;
    std::optional<ProcessId> via = entry.second.via;
    if (!IsDown(now, id, entry.second)) {
      via.reset();
    } else if (!via || !CanCarry(now, *via, id)) {
      const auto found = std::ranges::find_if(
          peers_, [&](const auto& other) { return CanCarry(now, other.first, id); });
      via = found == peers_.end() ? std::nullopt : std::optional(found->first);
    }
    if (std::exchange(entry.second.via, via) != via) rerouted_.insert(id.region);
  }
}

std::optional<std::size_t> Relay::RoomTo(ProcessId peer) const {
  const auto found = peers_.find(peer);
  return DirectRoomTo(found == peers_.end() ? peer : found->second.via.value_or(peer));
}

std::optional<RegionId> Relay::Via(RegionId region) const {
  for (const auto& [id, peer] : peers_) {
    if (id.region == region && peer.via) return peer.via->region;
  }
  return std::nullopt;
}

// What cannot be delivered is dropped. Its sender repeats it.
void Relay::Pump(Moment now) {
  next_pump_ = kNever;
  for (auto& [id, peer] : peers_) {
    if (peer.queue.empty()) continue;
    const std::optional<std::size_t> is_connected = DirectRoomTo(id);
    for (std::size_t room = is_connected.value_or(SIZE_MAX); room != 0 && !peer.queue.empty();) {
      room -= std::min(room, peer.queue.front().size());
      peer.queued_bytes -= peer.queue.front().size();
      if (is_connected) SendDirectly(id, std::move(peer.queue.front()));
      peer.queue.pop_front();
    }
    if (!peer.queue.empty()) next_pump_ = now.monotonic + kRelayLooksForRoom;
  }
}

void Relay::Route(Moment now, std::vector<Outgoing>& messages) {
  for (Outgoing& outgoing : messages) {
    Message& message = outgoing.message;
    const auto peer = peers_.find(message.to);
    if (peer == peers_.end() || !peer->second.via) continue;
    // A new topology may have restricted a placement since the route was chosen.
    const ProcessId via = *peer->second.via;
    if (!MayRelay(ring_.topology(), message.from.region, message.to.region, via.region)) continue;
    message.body = Pack(Relayed{message.from, message.to, std::move(message.body)});
    message.to = via;
  }
  if (next_pump_ != kNever) Pump(now);
  std::ranges::move(direct_, std::back_inserter(messages));
  direct_.clear();
}

}  // namespace meridian::wan
