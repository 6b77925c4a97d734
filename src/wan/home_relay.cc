#include "wan/home_relay.h"

#include <algorithm>

#include "topology/redis_nodes.h"

namespace meridian::wan {

void HomeRelay::SendRequest(Moment now, local::HomeRequest request) {
  const topology::Placement* const placement = ring_.topology().FindPlacement(request.placement);
  const RegionId region = request.region;
  if (placement == nullptr || !placement->replicas.contains(region) ||
      !ring_.topology().MayEnter(placement->id, ring_.self().region)) {
    return;
  }
  host_.ask_region(now, region, RegionHomeRequest{std::move(request)});
}

// The first primary is usually the sequencer. Each further try begins at another one.
void HomeRelay::DeliverRequest(Moment now, RegionId from, const local::HomeRequest& request) {
  const topology::Topology& topology = ring_.topology();
  if (request.asker.region != from || !topology.MayEnter(request.placement, from)) return;
  const topology::PreferenceList* const list =
      ring_.ListOf({request.placement, topology.PartitionOfHome(request.placement)});
  if (list == nullptr) return;
  std::vector<NodeId> nodes = list->Primaries();
  const auto is_silent = [&](NodeId node) { return !host_.hears(now, node); };
  if (!std::ranges::all_of(nodes, is_silent)) std::erase_if(nodes, is_silent);
  turn_.Send(ring_.Process(nodes[request.tries % nodes.size()]), local::Pack(request));
}

void HomeRelay::SendAnswer(Moment now, local::HomeAnswer answer) {
  const RegionId region = answer.asker.region;
  host_.ask_region(now, region, RegionHomeAnswer{std::move(answer)});
}

// A shard that no topology has any more still finishes the requests of its node's clients.
void HomeRelay::DeliverAnswer(const local::HomeAnswer& answer) {
  const auto runs = [&](NodeId member) { return ring_.region().NodeOf(member) != nullptr; };
  const NodeId node{answer.asker.number};
  if (answer.asker != ring_.Process(node)) return;
  if (!runs(node) && std::ranges::count(ring_.Nodes(), node) == 0) return;
  const NodeId to = answer.hold.empty() ? node : answer.hold.node;
  if (runs(to)) turn_.Send(ring_.Process(to), local::Pack(answer));
}

void HomeRelay::SendLog(Moment now, local::HomeLogMessage message) {
  const topology::Placement* const placement = ring_.topology().FindPlacement(message.placement);
  const auto remote = remotes_.find(message.region);
  if (placement == nullptr || remote == remotes_.end()) return;
  if (!placement->replicas.contains(message.region)) return;
  remote->second.TellInOrder(now, RegionHomeLog{std::move(message)});
}

void HomeRelay::DeliverLog(RegionId from, const local::HomeLogMessage& message) {
  const topology::PreferenceList* const list =
      ring_.ListOf({message.placement, ring_.topology().PartitionOfHome(message.placement)});
  if (list == nullptr || message.from.region != from) return;
  const Bytes packed = local::Pack(message);
  for (const NodeId node : list->Primaries()) {
    if (node == message.node || !list->IsPrimary(message.node))
      turn_.Send(ring_.Process(node), packed);
  }
}

void HomeRelay::SendPublication(Moment now, local::Publication publication) {
  const PlacementId placement = publication.placement;
  const WanMessage message = RegionPublication{std::move(publication)};
  for (auto& [id, remote] : remotes_) {
    if (ring_.topology().MayEnter(placement, id)) remote.TellInOrder(now, message);
  }
}

void HomeRelay::SendCounts(Moment now, local::SubscriberCounts counts) {
  const auto remote = remotes_.find(counts.region);
  if (remote != remotes_.end())
    remote->second.TellInOrder(now, RegionSubscriberCounts{std::move(counts)});
}

void HomeRelay::TellRedisNodes(const Bytes& message) {
  for (const NodeId node : RedisNodesOf(ring_)) turn_.Send(ring_.Process(node), message);
}

void HomeRelay::DeliverResendRequest(const local::ResendRequest& request) {
  const NodeId node{request.origin.number};
  if (request.origin == ring_.Process(node) && ring_.HasNode(node))
    turn_.Send(request.origin, local::Pack(request));
}

void HomeRelay::SendUses(Moment now, local::KeysUsed used) {
  const topology::Placement* const placement = ring_.topology().FindPlacement(used.placement);
  if (placement == nullptr) return;
  const WanMessage message = RegionKeysUsed{std::move(used)};
  for (auto& [id, remote] : remotes_) {
    if (placement->replicas.contains(id) && remote.Delivers(now)) remote.Ask(now, message);
  }
}

}  // namespace meridian::wan
