#include "node/status/node_status.h"

#include <nlohmann/json.hpp>
#include <set>

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "local/membership/quorum_health.h"

namespace meridian::node {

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

// A peer that was never heard of is taken for alive by who sends requests; here it has to be seen.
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
                        "this region joins the system and is being filled by the others");
  }
  std::set<NodeId> alive;
  for (const local::PeerView& peer : detector.View(now.monotonic)) {
    if (peer.state == local::PeerState::kAlive && peer.incarnation != 0) alive.insert(peer.node);
  }
  const NodeId self{ring.self().number};
  return local::QuorumHealth(ring, ring.Partitions(), [&](NodeId node, crdt::PartitionKey key) {
    return node == self ? !replica.Lacks(key) : alive.contains(node);
  });
}

}  // namespace meridian::node
