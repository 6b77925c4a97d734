#include "local/repair/catch_up.h"

#include <algorithm>

#include "base/check.h"
#include "local/messages/collection_messages.h"
#include "local/repair/page_choice.h"

namespace meridian::local {

CatchUp::CatchUp(const topology::Ring& ring, Turn& turn, Replica& replica, CatchUpOptions options)
    : ring_(ring), turn_(turn), replica_(replica), options_(options) {
  FindPeers();
}

// All who are written a partition, but who is being filled: that has its own ways.
void CatchUp::FindPeers() {
  peers_.clear();
  const NodeId self{ring_.self().number};
  const auto takes_part = [&](crdt::PartitionKey key, NodeId node) {
    return ring_.IsWritten(key, node) && !ring_.GainsPartition(key, node);
  };
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    if (!takes_part(key, self)) continue;
    for (const NodeId node : ring_.Nodes()) {
      if (node != self && takes_part(key, node)) peers_[node].shared.push_back(key);
    }
  }
}

void CatchUp::Start(Moment now) {
  MERIDIAN_CHECK(replica_.minter().HasBegun());
  last_id_ = FirstIdOf(replica_.actor());
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    settled_[key].Reset(replica_.log().Seen(key), replica_.log().ChangedAt(key));
  }
  next_probe_ = now.monotonic;
}

void CatchUp::FollowView(Moment) {
  FindPeers();
  std::erase_if(settled_, [&](const auto& one) { return !replica_.log().Holds(one.first); });
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    const auto [settled, is_new] = settled_.try_emplace(key);
    if (is_new) settled->second.Reset(replica_.log().Seen(key), replica_.log().ChangedAt(key));
  }
}

void CatchUp::Describe(Moment, api::Report& report) const {
  report.Counter("catch_up_rows_sent_total", "Rows sent to replicas that lacked them.",
                 counters_.rows_sent);
  report.Counter("catch_up_rows_received_total", "Rows received in catch-up.",
                 counters_.rows_received);
}

void CatchUp::Tick(Moment now) {
  if (now.monotonic < next_probe_) return;
  next_probe_ = now.monotonic + options_.interval;
  for (auto& [key, settled] : settled_) {
    if (!replica_.log().Holds(key)) continue;  // given up since
    settled.Advance(replica_.log().Seen(key), replica_.log().ChangedAt(key));
  }
  // While the disk is full none leaves, and they would pile up.
  if (turn_.Unless(probed_after_) != BatchId{}) return;
  std::vector<NodeId> in_sync;
  for (const auto& [node, peer] : peers_) {
    IsInSync(peer) ? in_sync.push_back(node) : Probe(node, peer);
  }
  for (std::size_t i = 0; i < std::min(in_sync.size(), options_.probes_in_sync); ++i) {
    const NodeId node = in_sync[rotation_++ % in_sync.size()];
    Probe(node, peers_.at(node));
  }
  probed_after_ = turn_.Barrier();
}

bool CatchUp::IsInSync(const Peer& peer) const {
  const auto digest = [&](crdt::PartitionKey key) { return replica_.log().Digest(key); };
  return std::ranges::equal(peer.digests, peer.shared, {}, {}, digest);
}

void CatchUp::Probe(NodeId node, const Peer& peer) {
  SeenProbe probe;
  for (const crdt::PartitionKey key : peer.shared)
    probe.digests.push_back({replica_.log().Digest(key)});
  probe.incarnation = replica_.actor().packed;
  turn_.Send(ring_.Process(node), Pack(probe), turn_.Barrier());
}

void CatchUp::OnProbe(Moment now, NodeId from, const SeenProbe& probe) {
  const auto found = peers_.find(from);
  // Another number of partitions: the peer is of another epoch.
  if (found == peers_.end() || probe.digests.size() != found->second.shared.size()) return;
  Peer& peer = found->second;
  peer.digests.clear();
  for (const auto& digest : probe.digests) peer.digests.push_back(digest.value);
  if (peer.ask_id != 0 && now.monotonic - peer.asked_at < options_.ask_timeout) return;
  std::vector<crdt::PartitionKey> differing;
  for (std::size_t i = 0; i < peer.shared.size(); ++i) {
    const crdt::PartitionKey key = peer.shared[i];
    if (replica_.log().IsIncomplete(key)) continue;  // comes otherwise
    if (probe.digests[i].value != replica_.log().Digest(key)) differing.push_back(key);
  }
  LeaveToPages(now, differing);
  if (!differing.empty()) Ask(now, from, peer, std::move(differing));
}

bool CatchUp::LeaveToPages(Moment now, std::vector<crdt::PartitionKey>& partitions) const {
  const auto is_paged = [&](crdt::PartitionKey key) { return refill_->ComesFromPeer(now, key); };
  return refill_ != nullptr && std::erase_if(partitions, is_paged) != 0;
}

void CatchUp::Ask(Moment now, NodeId node, Peer& peer, std::vector<crdt::PartitionKey> partitions) {
  ++counters_.asks;
  peer.ask_id = ++last_id_;
  peer.asked = std::move(partitions);
  peer.asked_at = now.monotonic;
  turn_.Send(ring_.Process(node), RequestTo(peer), turn_.Barrier());
}

Bytes CatchUp::RequestTo(Peer& peer) const {
  const PartitionLog& log = replica_.log();
  AbridgedCatchUpRequest ask{peer.ask_id, {}};
  for (const crdt::PartitionKey key : peer.asked) {
    const crdt::SeenVector& seen = log.Seen(key);
    const crdt::SeenVector& floor = log.Floor(key);
    const std::uint64_t digest = floor.Digest();
    const auto theirs = peer.floors.extract(key);
    const bool omits = theirs && theirs.mapped() == digest && seen.Covers(floor);
    ask.partitions.push_back({{key, omits ? seen.Without(floor) : seen}, {digest}, omits});
  }
  return Pack(ask);
}

// A vector that omits another floor than this node's cannot be restored, and is passed over.
void CatchUp::OnAsk(Moment now, NodeId from, const AbridgedCatchUpRequest& ask) {
  const auto peer = peers_.find(from);
  CatchUpRequest whole{ask.id, {}};
  for (const AbridgedSeen& one : ask.partitions) {
    const crdt::PartitionKey key = one.partition.key;
    if (!replica_.log().Holds(key)) continue;
    if (peer != peers_.end()) peer->second.floors[key] = one.floor.value;
    const crdt::SeenVector& floor = replica_.log().Floor(key);
    if (one.omits_floor && floor.Digest() != one.floor.value) continue;
    whole.partitions.push_back(one.partition);
    if (one.omits_floor) whole.partitions.back().seen.Merge(floor);
  }
  OnAsk(now, from, whole);
}

void CatchUp::OnAsk(Moment now, NodeId from, const CatchUpRequest& ask) {
  const bool has_pages = refill_ != nullptr;
  PageChoice pages(replica_, page_bytes_);
  PartitionLog::Slice slice;
  for (const crdt::PartitionSeen& theirs : ask.partitions) {
    const auto settled = settled_.find(theirs.key);
    if (settled == settled_.end() || slice.more || !replica_.log().Holds(theirs.key)) continue;
    crdt::SeenVector missing = settled->second.vector().Without(theirs.seen);
    if (missing.empty()) continue;
    // What is arriving here is offered when all of it has come.
    const crdt::SeenVector* const arriving =
        has_pages ? refill_->Arriving(now, theirs.key) : nullptr;
    if (arriving != nullptr) missing = missing.Without(*arriving);
    if (has_pages && pages.Offer(theirs.key, missing, slice)) continue;
    replica_.log().Read(theirs.key, missing, options_.bytes_per_answer, slice);
  }
  if (turn_.HasMissed()) return;
  counters_.rows_sent += slice.rows.size();
  counters_.dangling += slice.dangling;
  if (!slice.trimmed.empty()) {
    turn_.Send(ring_.Process(from), Pack(Trimmed{ask.id, std::move(slice.trimmed), ring_.self()}));
  }
  turn_.Send(ring_.Process(from), Pack(CatchUpRows{ask.id, std::move(slice.rows), slice.more}),
             turn_.Barrier());
}

void CatchUp::OnRows(Moment now, NodeId from, CatchUpRows rows) {
  for (crdt::RowUpdate& update : rows.rows) replica_.Apply(std::move(update));
  counters_.rows_received += rows.rows.size();
  const auto peer = peers_.find(from);
  if (peer == peers_.end() || rows.id != peer->second.ask_id) return;
  peer->second.ask_id = 0;
  // Without rows the next answer would be the same: everything left is orphaned there.
  if (rows.more && (LeaveToPages(now, peer->second.asked) || !rows.rows.empty())) {
    Ask(now, from, peer->second, std::move(peer->second.asked));
  }
}

}  // namespace meridian::local
