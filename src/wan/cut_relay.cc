#include "wan/cut_relay.h"

#include <algorithm>
#include <map>

#include "local/messages/view_messages.h"
#include "wan/shipping/remote_region.h"

namespace meridian::wan {

void CutRelay::OnQuestion(ProcessId node, const local::CutQuestion& question, const Ask& ask) {
  std::map<RegionId, RegionCutQuestion> questions;
  for (const crdt::PartitionSeen& one : question.partitions) {
    const topology::Placement* const placement = ring_.topology().FindPlacement(one.key.placement);
    if (placement == nullptr || placement->HasLog()) continue;
    for (const auto& [region, n] : placement->replicas) {
      if (region != ring_.self().region) questions[region].partitions.push_back(one);
    }
  }
  for (auto& [region, passed_on] : questions) {
    passed_on.node = {node.number};
    ask(region, passed_on);
  }
}

void CutRelay::OnRegionQuestion(ProcessId gateway, const RegionCutQuestion& question) {
  RegionCutAnswer answer{question.node, {}, UINT64_MAX};
  for (const crdt::PartitionSeen& one : question.partitions) {
    if (!replicas_.IsHeldByAll(one.key, one.seen)) continue;
    answer.clock_ms = std::min(answer.clock_ms, replicas_.EarliestClock(one.key));
    answer.held.push_back({one.key, {one.seen.Digest()}});
  }
  if (!answer.held.empty()) turn_.Send(gateway, Pack(answer));
}

void CutRelay::Tell(NodeId node, Bytes message) {
  const std::vector<NodeId>& nodes = ring_.Nodes();
  if (std::ranges::find(nodes, node) == nodes.end()) return;
  turn_.Send(ring_.Process(node), std::move(message));
}

void CutRelay::OnRegionAnswer(RegionId region, const RegionCutAnswer& answer) {
  Tell(answer.node, local::Pack(local::CutAnswer{region, false, answer.held, answer.clock_ms}));
}

void CutRelay::OnRegionTrimmed(RegionId region, const RegionTrimmed& trimmed) {
  for (const crdt::PartitionSeen& one : trimmed.partitions) {
    const std::optional<NodeId> node = ReceiverOf(region, one);
    if (node)
      Tell(*node, local::Pack(local::Trimmed{0, {one}, NodeProcess(region, trimmed.source)}));
  }
}

// The first primary is usually the sequencer, which would otherwise have to pull all that a voter
// has.
std::optional<NodeId> CutRelay::ReceiverOf(RegionId region, const crdt::PartitionSeen& offer) {
  constexpr int kTimesLeftToRing = 5;
  if (const std::optional<NodeId> node = replicas_.RefillerOf(offer.key)) return node;
  const bool is_here = std::ranges::any_of(
      replicas_.HoldersOf(offer.key, offer.seen),
      [&](NodeId node) { return replicas_.Offers(node, offer.key, offer.seen); });
  int& times = left_to_ring_[offer.key];
  times = is_here ? times + 1 : 0;
  const std::vector<NodeId> lacking = replicas_.Lacking(offer.key, offer.seen);
  if (lacking.empty() || times % kTimesLeftToRing != 0) return std::nullopt;
  constexpr std::size_t kOffersToOneNode = 2;
  Told& told = told_[{region, offer.key}];
  const bool was_taken = told.dots.empty() || replicas_.Offers(told.node, offer.key, told.dots);
  const std::size_t in_vain = was_taken ? 0 : told.in_vain + 1;
  told = {lacking[in_vain / kOffersToOneNode % lacking.size()], offer.seen, in_vain};
  return told.node;
}

// A region is shown only what it is to hold.
void CutRelay::OnRegionFill(RegionId region, RegionFillRequest fill) {
  const auto* const placement = ring_.topology().FindPlacement(fill.request.key.placement);
  if (placement == nullptr || !placement->IsSharedWith(region)) return;
  if (IsPausedTowards(ring_, region)) return;
  Tell(fill.to,
       local::Pack(local::FillElsewhere{NodeProcess(region, fill.from), std::move(fill.request)}));
}

void CutRelay::OnRegionFill(RegionId region, RegionFillRows fill) {
  page_bytes_ += fill.answer.rest.size();
  Tell(fill.to, TaggedCodec<local::OpaqueFilledElsewhere>::Pack(
                    {NodeProcess(region, fill.from), std::move(fill.answer)}));
}

void CutRelay::OnRegionCaughtUp(RegionId region, const RegionCaughtUp& caught_up) {
  const Bytes message = local::Pack(local::CaughtUp{region, caught_up.epoch});
  for (const NodeId node : ring_.Nodes()) turn_.Send(ring_.Process(node), message);
}

void CutRelay::OnRegionHandedOver(RegionId region, const RegionHandedOver& word) {
  const Bytes message = local::Pack(local::HandedOver{region, word.epoch, word.placement});
  for (const NodeId node : ring_.Nodes()) turn_.Send(ring_.Process(node), message);
}

void CutRelay::OnRegionLine(RegionId region, const local::LineCall& call) {
  if (call.from.region == region) Tell({call.to.number}, local::Pack(call));
}

}  // namespace meridian::wan
