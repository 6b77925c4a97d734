// Two regions that compare what they hold: three nodes each with real replicas, a gateway each with
// the parts that compare, and the messages between them carried by hand.
//
//     TwoRegions both;
//     both.Put("milk", {kA, 1}, "fresh");                 on all nodes of both regions
//     both.Erase(both.eu, "milk");                        behind the nodes' backs
//     both.Compare({.with = kEu});                        by us-east's gateway, to its end
//
// Time stands still but where the comparison waits.

#pragma once

#include <deque>
#include <memory>

#include "local/repair/audit_peer.h"
#include "local/repair/copy_teller.h"
#include "support/three_regions.h"
#include "wan/audit/region_audit.h"
#include "wan/audit/region_audit_peer.h"

namespace meridian::test {

struct AuditedNode {
  AuditedNode(topology::Topology topology, ProcessId self)
      : ring(std::move(topology), self), turn(self, disk), replica(ring, turn) {
    replica.Start();
    replica.minter().Begin({}, 0, 0);
    End();
  }
  // Ends the turn; all that was written is durable.
  Output End() {
    Output output = turn.Take();
    disk.Apply(output.writes);
    turn.MarkDurable(output.writes.id);
    return output;
  }
  crdt::Row Stored(const crdt::RowKey& key) const {
    const auto bytes = disk.Get(Column::kData, crdt::StorageKey(key));
    return bytes && *bytes ? *crdt::DecodeRow(**bytes) : crdt::Row{};
  }

  topology::Ring ring;
  MemoryDisk disk;
  Turn turn;
  local::Replica replica;
  local::AuditPeer mender{ring, turn, replica};
  local::CopyTeller teller{ring, turn, replica, mender};
};

struct AuditedGateway {
  AuditedGateway(topology::Topology topology, ProcessId self, std::uint64_t boot_id)
      : ring(std::move(topology), self),
        turn(self, no_disk),
        copies(ring, turn, boot_id),
        peer(turn, copies),
        audit(ring, copies, boot_id, {}, [this](Moment, RegionId to, const wan::WanMessage& m) {
          turn.Send(Gateway(to), wan::Pack(m));
        }) {}

  topology::Ring ring;
  MemoryDisk no_disk;
  Turn turn;
  wan::RingCopies copies;
  wan::RegionAuditPeer peer;
  wan::RegionAudit audit;
};

class TwoRegions {
 public:
  TwoRegions() : topology(ThreeRegions(3)) {
    for (const RegionId region : {kUs, kEu}) {
      for (std::uint32_t n = 1; n <= 3; ++n) {
        nodes[Node(n, region)] = std::make_unique<AuditedNode>(topology, Node(n, region));
      }
      gateways[region] =
          std::make_unique<AuditedGateway>(topology, Gateway(region), region.value * 1000U);
    }
    Beat();
  }

  AuditedGateway& us() { return *gateways.at(kUs); }
  AuditedGateway& eu() { return *gateways.at(kEu); }

  // Each second in a gateway; no standing comparison begins, unless a minute has passed.
  void Beat(bool is_alive = true) {
    us().audit.OnBeat(now, 0, 1, {{kEu, is_alive, {}}});
    eu().audit.OnBeat(now, 0, 1, {{kUs, is_alive, {}}});
  }

  void Apply(const crdt::RowUpdate& update, std::vector<RegionId> regions = {kUs, kEu}) {
    for (auto& [process, node] : nodes) {
      if (std::ranges::count(regions, process.region) == 0) continue;
      node->replica.Apply(update);
      node->End();
    }
  }
  // Other bytes in place of a row's, or none, on all nodes of a region; each takes its rows for
  // right.
  void Alter(RegionId region, const crdt::RowKey& key, const std::optional<crdt::Row>& row) {
    for (auto& [process, node] : nodes) {
      if (process.region != region) continue;
      AlterOn(process, key, row);
      const auto partition = node->ring.PartitionOfToken(key.placement, key.token());
      node->mender.Recount({partition, LeafOf(key)});
      node->End();
    }
  }
  void AlterOn(ProcessId process, const crdt::RowKey& key, const std::optional<crdt::Row>& row) {
    const WriteBatch batch{{1000},
                           {{Column::kData, crdt::StorageKey(key),
                             row ? std::optional(crdt::EncodeRow(*row)) : std::nullopt}}};
    nodes.at(process)->disk.Apply(batch);
  }
  static std::uint16_t LeafOf(const crdt::RowKey& key) {
    return static_cast<std::uint16_t>(crdt::LeafOf(key.token(), 2));
  }

  // Until nothing is under way; messages to and from who is named in `cut` are lost.
  void Carry() {
    for (bool quiet = false; !quiet;) {
      quiet = true;
      std::vector<Message> all;
      const auto take = [&](Output output) {
        for (Outgoing& outgoing : output.messages) all.push_back(std::move(outgoing.message));
      };
      for (auto& [process, node] : nodes) take(node->End());
      for (auto& [region, gateway] : gateways) take(gateway->turn.Take());
      most_listings = std::max(most_listings, ListingsIn(all));
      for (Message& message : all) {
        quiet = false;
        if (cut.contains(message.from) || cut.contains(message.to)) continue;
        if (message.from.region != message.to.region) wan_bytes += message.body.size();
        Deliver(message);
      }
    }
  }

  // By a gateway of us-east; with time going on until it has ended.
  const wan::Comparison& Compare(wan::ComparisonOrder order = {.with = kEu}) {
    order.with = kEu;
    const std::uint64_t number = us().audit.Begin(now, std::move(order)).value();
    for (int step = 0; step < 1000; ++step) {
      Carry();
      const wan::Comparison* const comparison = us().audit.Find(number);
      if (comparison->is_done()) return *comparison;
      now.monotonic += std::chrono::milliseconds(100);
      for (auto& [region, gateway] : gateways) {
        gateway->copies.Tick(now);
        gateway->audit.Tick(now);
      }
    }
    ADD_FAILURE() << "it does not end";
    return *us().audit.Find(number);
  }

  topology::Topology topology;
  std::map<ProcessId, std::unique_ptr<AuditedNode>> nodes;
  std::map<RegionId, std::unique_ptr<AuditedGateway>> gateways;
  std::set<ProcessId> cut;
  std::size_t wan_bytes = 0;
  std::size_t most_listings = 0;  // that one node of us-east was asked for at once
  Moment now = At(0s);

 private:
  static std::size_t ListingsIn(const std::vector<Message>& messages) {
    return static_cast<std::size_t>(std::ranges::count_if(messages, [](const Message& message) {
      const auto read = UnpackIf<local::CopyRead>(message.body);
      return message.to == Node(1) && read && !read->pages.empty();
    }));
  }
  void Deliver(const Message& message) {
    if (message.to.role == Role::kNode) {
      AuditedNode& node = *nodes.at(message.to);
      if (const auto read = UnpackIf<local::CopyRead>(message.body)) {
        node.teller.OnRead(message.from, *read);
      } else if (const auto mend = UnpackIf<local::CopyMend>(message.body)) {
        node.teller.OnMend(message.from, *mend);
      }
      return;
    }
    AuditedGateway& gateway = *gateways.at(message.to.region);
    const NodeId node{message.from.number};
    if (auto told = UnpackIf<local::CopyTold>(message.body)) {
      gateway.copies.OnTold(now, node, std::move(*told));
    } else if (const auto mended = UnpackIf<local::CopyMended>(message.body)) {
      gateway.copies.OnMended(now, node, *mended);
    } else if (const auto roots = UnpackIf<wan::RootsRequest>(message.body)) {
      gateway.peer.OnRoots(now, message.from, *roots);
    } else if (const auto sums = UnpackIf<wan::SumsRequest>(message.body)) {
      gateway.peer.OnSums(now, message.from, *sums);
    } else if (auto copies = UnpackIf<wan::CopiesRequest>(message.body)) {
      gateway.peer.OnCopies(now, message.from, std::move(*copies));
    } else if (auto answer = wan::UnpackWanMessage(message.body)) {
      gateway.audit.OnAnswer(now, message.from.region, *answer);
    }
  }
};

}  // namespace meridian::test
