// A node that is the only primary of all it holds: what its coordinator is ordered is done at once.
//
//     LoneNode lone;
//     lone.Put(KeyOf("key", kFast), "value");
//     lone.Settle([&](Outcome o) { ... }, [&](RangeOutcome r) { ... });

#pragma once

#include "local/coordinator/coordinator.h"
#include "node/requests/key_request.h"
#include "node/requests/tickets.h"
#include "support/local_node.h"
#include "support/three_regions.h"

namespace meridian::node {

inline topology::Topology LoneTopology() {
  topology::Topology topology = local::SmallTopology(1);
  for (topology::Placement& placement : topology.placements) {
    for (auto& [region, copies] : placement.replicas) copies = 1;
  }
  return topology;
}

struct LoneNode {
  LoneNode() {
    coordinator.Start();
    tickets.Start(node.replica.actor());
  }

  // Writes what no later order has to wait for: the namespace is kFast.
  void Put(const Bytes& key, const Bytes& element, const Bytes& value = {}) {
    local::PutOrder order{{tickets.Next()}, RowOf(key, element), value};
    order.timeout = std::chrono::seconds(1);
    coordinator.Put(local::At(0), std::move(order));
    coordinator.TakeOutcomes(local::At(0));
    node.Sync();
  }
  static crdt::RowKey RowOf(const Bytes& key, const Bytes& element) {
    crdt::RowKey row = local::KeyOf(key, local::kFast);
    row.element = element;
    return row;
  }
  KeyRequest Ask(const api::KeyCommand& command) {
    KeyRequest request{command};
    MERIDIAN_CHECK(!Resolve(node.ring, signer, request));
    return request;
  }

  local::LocalNode node{1, {}, LoneTopology()};
  local::Coordinator coordinator{node.ring,  node.turn,     node.replica,
                                 node.hints, node.liveness, local::CoordinatorOptions{}};
  test::PlainSigner signer;
  Tickets tickets;
};

}  // namespace meridian::node
