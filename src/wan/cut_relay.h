// What a gateway does so that logs can be trimmed in all regions: it passes questions about the
// stable cut on (local/collection/stable_cut.h), and answers those of other regions.
//
//     node ──CutQuestion──> gateway ──RegionCutQuestion──> gateway of every other region:
//     node <──CutAnswer──── gateway <──RegionCutAnswer────   do all its primaries hold that?
//
// It answers from what the nodes report, so no node is asked. It also passes on which dots were
// trimmed when a region lacks them, the pages that it then asks for, and that a region which is
// away has caught up. It keeps nothing: who gets no answer asks again.

#pragma once

#include <functional>
#include <map>

#include "base/turn.h"
#include "wan/messages/messages.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

class CutRelay {
 public:
  // Asks one of the region's gateways.
  using Ask = std::function<void(RegionId, const WanMessage&)>;

  // All of these must outlive this object.
  CutRelay(const topology::Ring& ring, const ReplicaProgress& replicas, Turn& turn)
      : ring_(ring), replicas_(replicas), turn_(turn) {}

  void OnQuestion(ProcessId node, const local::CutQuestion& question, const Ask& ask);
  void OnRegionQuestion(ProcessId gateway, const RegionCutQuestion& question);
  void OnRegionAnswer(RegionId region, const RegionCutAnswer& answer);
  // One primary of each partition is told, so that its pages cross the link once. The next one is
  // when the ring does not pass them on, or the first takes none.
  void OnRegionTrimmed(RegionId region, const RegionTrimmed& trimmed);
  void OnRegionFill(RegionId region, RegionFillRequest fill);
  void OnRegionFill(RegionId region, RegionFillRows fill);
  void OnRegionHandedOver(RegionId region, const RegionHandedOver& word);
  void OnRegionLine(RegionId region, const local::LineCall& call);
  void OnRegionCaughtUp(RegionId region, const RegionCaughtUp& caught_up);

  // Of rows that came in pages, roughly.
  std::uint64_t page_bytes() const { return page_bytes_; }

 private:
  struct Told {
    NodeId node;
    crdt::SeenVector dots;
    std::size_t in_vain = 0;  // So many offers before this one were not taken up.
  };
  std::optional<NodeId> ReceiverOf(RegionId region, const crdt::PartitionSeen& offer);
  // Nothing is sent when this ring has no such node.
  void Tell(NodeId node, Bytes message);

  const topology::Ring& ring_;
  const ReplicaProgress& replicas_;
  Turn& turn_;
  std::map<crdt::PartitionKey, int> left_to_ring_;  // how often in a row
  std::map<std::pair<RegionId, crdt::PartitionKey>, Told> told_;
  std::uint64_t page_bytes_ = 0;
};

}  // namespace meridian::wan
