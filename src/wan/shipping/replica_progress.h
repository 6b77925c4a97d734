// What the nodes of this region have seen, as a gateway knows it from their reports.
//
//     union     dots that some replica holds durably: what can be shipped
//     held      dots that a quorum of the partition's primaries holds: what may be called held
//     settled   the union two advances ago: what is not merely in flight
//
// An order says when it was sent, and the report that answers it repeats that. So it is known of
// each partition up to when all that was acknowledged is in the union, by this process's own clock.
//
// Rebuilt from nothing in a second after a start. Until enough nodes have reported it says it is
// not ready: an answer from half the region would make others send everything again.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "crdt/settled.h"
#include "local/collection/possible_holders.h"
#include "local/messages/feed_messages.h"
#include "topology/ring.h"

namespace meridian::wan {

class ReplicaProgress {
 public:
  explicit ReplicaProgress(const topology::Ring& ring);

  // The order to renew with this node now.
  local::FeedOrder OrderFor(NodeId node, Instant now = {}) const;
  // Requires a report of no later view than this process has, which is the default.
  void OnReport(NodeId from, const local::SeenReport& report,
                std::optional<std::uint64_t> view = std::nullopt);
  // Every now and then: what was new two advances ago is settled.
  void Advance();
  // The ring has changed: other nodes' reports say what is held.
  void FollowRing();
  // Counts every change of anything here; equal counts mean that nothing new was reported.
  std::uint64_t changes() const { return changes_; }
  // The gateways of this region that share its partitions, ascending; from the latest report.
  const std::vector<std::uint32_t>& gateways() const { return gateways_; }

  // A quorum of every partition's primaries has reported since this process started.
  bool ready() const { return ready_; }

  // Partitions of placements that other regions hold too, ascending.
  const std::vector<crdt::PartitionKey>& partitions() const { return keys_; }
  crdt::SeenVector Union(crdt::PartitionKey key) const;
  crdt::SeenVector Held(crdt::PartitionKey key) const;
  // The dots of the union that this region has minted. It is computed once for all other regions,
  // and is valid until the next report.
  const crdt::SeenVector& OwnUnion(crdt::PartitionKey key) const;
  // The same two, without the last reports of nodes that have fallen silent.
  crdt::SeenVector LiveUnion(crdt::PartitionKey key) const;
  crdt::SeenVector LiveHeld(crdt::PartitionKey key) const;
  // Whether the live union has all that a quorum of the primaries held at that instant.
  bool CoversQuorumsAt(crdt::PartitionKey key, Instant instant) const;
  // Dots that any node has reported, whether it is a primary or not.
  crdt::SeenVector OnAnyNode(crdt::PartitionKey key) const;
  // The nodes that are silent, have not reported since then in this view, or keep hints of the
  // placement or are being filled with it.
  std::vector<NodeId> UnsettledNodes(PlacementId placement, Instant since) const;
  // All live nodes have reported since this instant.
  Instant ReportedSince() const;
  // Whether a node that garbage collection waits for is silent, being filled, or keeps hints.
  bool MissesANode() const;
  // What is held, and still will be when the partition has moved. Only this may other regions
  // believe.
  crdt::SeenVector HeldInBothLayouts(crdt::PartitionKey key) const;
  // The part of that which these regions have minted.
  crdt::SeenVector HeldInBothLayouts(crdt::PartitionKey key,
                                     const std::vector<RegionId>& origins) const;
  // Whether every node that the partition is written to holds all of these dots, and no
  // possible holder keeps hints of it. Nodes that the view leaves out are not asked.
  bool IsHeldByAll(crdt::PartitionKey key, const crdt::SeenVector& dots) const;
  // The primaries that are up and lack some of these dots, in the order of the preference list.
  std::vector<NodeId> Lacking(crdt::PartitionKey key, const crdt::SeenVector& dots) const;
  // What the clocks of the partition's possible holders have passed, in milliseconds since 1970.
  std::uint64_t EarliestClock(crdt::PartitionKey key) const;
  local::PossibleHolders& possible_holders() { return possible_; }
  const crdt::SeenVector& Settled(crdt::PartitionKey key) const;
  std::uint64_t changed_at(crdt::PartitionKey key) const;  // in terms of changes()
  // What was acknowledged at a quorum here before that instant is in the union. Nothing while a
  // node keeps writes for primaries that lack them, or while so few primaries report that a write
  // may have been acknowledged without them.
  std::optional<Instant> AcknowledgedUntil(crdt::PartitionKey key) const;
  // The 99th percentile of what clients' requests took lately, of the slowest node.
  Duration SlowestP99() const;
  // Of the partitions that both this region and `other` hold: what is settled here, what is held
  // here. Equal to the other's when the two have seen the same.
  std::uint64_t SettledDigest(RegionId other) const;
  std::uint64_t HeldDigest(RegionId other) const;

  // The nodes that have reported any of `wanted`, in the order of the preference list.
  std::vector<NodeId> HoldersOf(crdt::PartitionKey key, const crdt::SeenVector& wanted) const;
  // Whether the node is up, and has reported all of these dots and at least one of the partition.
  bool Offers(NodeId node, crdt::PartitionKey key, const crdt::SeenVector& dots = {}) const;

  // The pages that live nodes are fetching, without those from regions that send none now.
  std::vector<local::RefillsFrom> Refills() const;
  void SetSilentRegions(std::set<RegionId> regions) { silent_ = std::move(regions); }
  // Returns a live node that fetches pages of the partition.
  std::optional<NodeId> RefillerOf(crdt::PartitionKey key) const;
  // What the nodes have taken in pages from other regions, through any gateway, from format 5 on.
  std::uint64_t page_bytes() const { return page_bytes_; }

 private:
  struct Reports {
    std::uint64_t incarnation = 0;
    std::uint64_t number = 0;
    std::map<crdt::PartitionKey, crdt::SeenVector> seen;
    Instant asked_at{};
    std::vector<crdt::PartitionKey> hinted;
    Duration p99{};
    std::uint64_t clock_ms = 0;
    local::RefillReport refills = {};
    bool had_loaded = false;  // A later start on an empty disk does not take this back.
  };
  // What the reports of the live nodes say together.
  struct Live {
    std::set<crdt::PartitionKey> hinted;
    Instant since;
  };
  struct Own {
    std::uint64_t changed_at = 0;
    crdt::SeenVector seen;
  };
  const Live& OfLive() const;
  using Digests = std::map<RegionId, std::uint64_t>;  // of what is shared with each region
  std::vector<const crdt::SeenVector*> VectorsOf(crdt::PartitionKey key,
                                                 const topology::PreferenceList* list) const;
  std::vector<const crdt::SeenVector*> LiveVectorsOf(crdt::PartitionKey key) const;
  crdt::SeenVector HeldByQuorumOf(crdt::PartitionKey key,
                                  const topology::PreferenceList* list) const;
  bool IsLive(const Reports& reports) const;
  void CheckReady();
  void FindKeys();
  void AddDigest(Digests& digests, crdt::PartitionKey key, const crdt::SeenVector& seen) const;

  const topology::Ring& ring_;
  local::PossibleHolders possible_{ring_};
  std::vector<crdt::PartitionKey> keys_;
  std::map<NodeId, Reports> reports_;
  Instant asked_last_{};  // the newest order that was answered
  std::map<crdt::PartitionKey, crdt::Settled> settled_;
  // What was held when a partition began to move. Who gains it is filled with all of that.
  std::map<crdt::PartitionKey, crdt::SeenVector> held_before_move_;
  std::map<crdt::PartitionKey, std::uint64_t> changed_at_;
  std::uint64_t changes_ = 0;
  mutable std::optional<Live> live_;  // Every report resets this.
  mutable std::map<crdt::PartitionKey, Own> own_;
  mutable Digests held_digests_;
  mutable std::uint64_t held_digests_at_ = UINT64_MAX;  // `changes_` when they were computed
  Digests settled_digests_;
  std::uint64_t advanced_at_ = UINT64_MAX;  // `changes_` at the last beat and the one before
  std::uint64_t advanced_before_ = UINT64_MAX;
  std::vector<std::uint32_t> gateways_;
  std::set<RegionId> silent_;
  std::uint64_t page_bytes_ = 0;
  bool ready_ = false;
};

}  // namespace meridian::wan
