#include "node/status/node_status.h"

#include <nlohmann/json.hpp>
#include <set>

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "local/membership/quorum_health.h"

namespace meridian::node {
namespace {

// A peer that was never heard of is taken for alive by who sends requests; here it has to be seen.
bool IsReached(const local::FailureDetector& detector, const local::PeerView& peer) {
  return peer.state == local::PeerState::kAlive && peer.incarnation != 0 &&
         !detector.GetsNoAnswers();
}

local::ServesPartition ServingNodes(Moment now, const topology::Ring& ring,
                                    const local::Replica& replica,
                                    const local::FailureDetector& detector) {
  // Of itself a node knows which partitions it lacks.
  Health own = detector.own().health;
  own.is_unfilled = false;
  const NodeId self{ring.self().number};
  std::set<NodeId> alive;
  if (own.CountsAsReplica()) alive.insert(self);
  // Shards that are just starting must not make all nodes unready at once. So the first shard of a
  // node, which comes before its others, stands for them, and only a first shard judges those.
  for (const local::PeerView& peer : detector.View(now.monotonic)) {
    const bool is_unheard = peer.state == local::PeerState::kAlive && peer.incarnation == 0;
    const bool is_starting =
        is_unheard && (ring.shard() != 0 || alive.contains(ring.NodeOf(peer.node)));
    const bool runs = is_starting || ring.IsLocal(peer.node) || IsReached(detector, peer);
    if (runs && peer.health.CountsAsReplica()) alive.insert(peer.node);
  }
  return [&replica, alive, own, self](NodeId node, crdt::PartitionKey key) {
    return node == self ? own.CountsAsReplica() && !replica.Lacks(key) : alive.contains(node);
  };
}

}  // namespace

nlohmann::json StatusJson(const api::Report& report) {
  nlohmann::json page = nlohmann::json::object();
  for (const api::Report::Field& field : report.fields()) {
    nlohmann::json* at = &page;
    for (const std::string& name : field.path) at = &(*at)[name];
    std::visit(Overloaded{
                   [&](api::Report::Section) {
                     if (at->is_null()) *at = nlohmann::json::object();
                   },
                   [&](const auto& value) { *at = value; },
               },
               field.value);
  }
  return page;
}

api::ClientAnswer ReadyAnswer(Moment now, const topology::Ring& ring, const local::Replica& replica,
                              const local::FailureDetector& detector) {
  if (!replica.HasStarted()) {
    return api::Refused(api::Status::kUnavailable, "this node is starting");
  }
  if (ring.removed() != Epoch{}) {
    return api::Refused(api::Status::kUnavailable, "this region was removed from the system");
  }
  if (ring.IsJoining()) {
    return api::Refused(api::Status::kUnavailable,
                        "this region is joining the system and is still bootstrapping");
  }
  return local::QuorumHealth(ring, ring.Partitions(), ServingNodes(now, ring, replica, detector));
}

std::size_t PartitionsWithoutQuorum(Moment now, const topology::Ring& ring,
                                    const local::Replica& replica,
                                    const local::FailureDetector& detector) {
  return local::CountWithoutQuorum(ring, ring.Partitions(),
                                   ServingNodes(now, ring, replica, detector));
}

api::ClientAnswer NodeReadyAnswer(Moment now, const topology::Ring& ring,
                                  const local::Replica& replica,
                                  const local::FailureDetector& detector) {
  if (!replica.HasStarted())
    return api::Refused(api::Status::kUnavailable, "this node is starting");
  const Health& own = detector.own().health;
  std::size_t reached = 1;
  bool has_better_peer = false;
  for (const local::PeerView& peer : detector.View(now.monotonic)) {
    if (!IsReached(detector, peer) || !ring.HasNode(peer.node)) continue;
    ++reached;
    has_better_peer = has_better_peer || own.HasWorseDiskThan(peer.health);
  }
  if (2 * reached < ring.region().nodes.size() * ring.region().shards) {
    return api::Refused(api::Status::kUnavailable,
                        "this node reaches fewer than half of the region's nodes");
  }
  if (!has_better_peer) return {};
  return api::Refused(api::Status::kUnavailable,
                      own.is_disk_hung ? "this node's disk hangs"
                                       : "this node's disk is fuller than its peers' disks");
}

}  // namespace meridian::node
