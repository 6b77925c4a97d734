// Catch-up: replicas of one region compare their seen vectors and send each other the rows that are
// missing.
//
//     A                                   B
//     SeenProbe (a digest a partition) ─>
//                                      <─ CatchUpRequest (B's vectors where the digests differ)
//     CatchUpRows (rows of the dots that B lacks, from A's log) ─>
//                                      <─ CatchUpRequest again, while there was more
//
// This is what completes a replica that was away, and repairs a lost message or a put that reached
// only W of N replicas. The replica that lacks rows pulls them, so the sender keeps no state. Only
// settled dots are sent, which leaves writes in flight alone. A seen vector is sent only when
// everything that it claims is durable. A large backlog is left to pages (repair/page_choice.h).
//
// A peer whose last probe showed what this node has is in sync. Those are probed in turn, two at
// each beat, so that an idle node sends no more probes in a large ring than in a small one. All
// others are probed every beat.
//
// Under load the digests always differ, so vectors travel every second. A vector leaves out the
// floor if the peer's last request showed the same one. It then has only the recent writers.

#pragma once

#include <map>
#include <vector>

#include "crdt/settled.h"
#include "local/messages/catch_up_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/replica/seen_snapshot.h"

namespace meridian::local {

// What this node is getting in pages, so that logs do not send it too.
class PagesUnderWay {
 public:
  virtual bool ComesFromPeer(Moment now, crdt::PartitionKey key) const = 0;
  // Returns the dots that a pass under way brings, or null.
  virtual const crdt::SeenVector* Arriving(Moment now, crdt::PartitionKey key) const = 0;

 protected:
  ~PagesUnderWay() = default;
};

struct CatchUpOptions {
  Duration interval = std::chrono::seconds(1);
  Duration ask_timeout = std::chrono::seconds(3);
  std::size_t probes_in_sync = 2;  // at each beat
  std::size_t bytes_per_answer = 256 * 1024;
};

struct CatchUpCounters {
  std::uint64_t asks = 0;
  std::uint64_t rows_sent = 0;
  std::uint64_t rows_received = 0;
  std::uint64_t dangling = 0;  // dots logged here whose data row is missing
};

class CatchUp final : public Part {
 public:
  // All of these must outlive this object.
  CatchUp(const topology::Ring& ring, Turn& turn, Replica& replica, CatchUpOptions options);

  // Lets pages of this size bring large backlogs. `refill` must outlive this object.
  void UsePages(const PagesUnderWay& refill, std::size_t page_bytes) {
    refill_ = &refill;
    page_bytes_ = page_bytes;
  }
  void Start(Moment now);
  // The ring has changed: works out again which partitions are shared with which peer.
  void FollowView(Moment now) override;
  void OnProbe(Moment now, NodeId from, const SeenProbe& probe);
  void OnAsk(Moment now, NodeId from, const CatchUpRequest& ask);
  void OnAsk(Moment now, NodeId from, const AbridgedCatchUpRequest& ask);
  void OnRows(Moment now, NodeId from, CatchUpRows rows);
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_probe_; }
  void Describe(Moment now, api::Report& report) const override;

  const CatchUpCounters& counters() const { return counters_; }

 private:
  struct Peer {
    std::vector<crdt::PartitionKey> shared;  // partitions that both hold, ascending
    std::uint64_t ask_id = 0;                // of the ask that is out; 0: none
    std::vector<crdt::PartitionKey> asked;
    Instant asked_at;
    std::vector<std::uint64_t> digests;  // These are from its last probe.
    // These digests are from its last request. Each is used once, so a stale one costs one beat.
    std::map<crdt::PartitionKey, std::uint64_t> floors;
  };
  void FindPeers();
  // Takes out the partitions that come in pages. Returns whether there were any.
  bool LeaveToPages(Moment now, std::vector<crdt::PartitionKey>& partitions) const;
  void Ask(Moment now, NodeId node, Peer& peer, std::vector<crdt::PartitionKey> partitions);
  Bytes RequestTo(Peer& peer) const;
  bool IsInSync(const Peer& peer) const;
  void Probe(NodeId node, const Peer& peer);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  CatchUpOptions options_;
  const PagesUnderWay* refill_ = nullptr;
  std::size_t page_bytes_ = 0;
  std::map<NodeId, Peer> peers_;
  std::map<crdt::PartitionKey, crdt::BasicSettled<SeenSnapshot>> settled_;
  std::size_t rotation_ = 0;  // The peers in sync take turns from here.
  Instant next_probe_ = kNever;
  BatchId probed_after_;  // what the last probes wait for
  std::uint64_t last_id_ = 0;
  CatchUpCounters counters_;
};

}  // namespace meridian::local
