// The Merkle audit of a node's partitions: proves that the replicas hold the same data, and repairs
// the copies that differ.
//
//     every minute, and when asked:  roots ─> branches ─> leaves   (differing ones only)
//     a leaf that differs, deviates from its tree or has a row that cannot be read
//         ── an interval later, if it was a difference of sums ──> its rows, from all primaries
//         ──> Judge ──> the right replica gives its row to the wrong one; the leaf is listed again
//
// On a healthy ring the audit finds nothing, whatever is in flight. A partition is audited by its
// first primary, or by another one when the first has not been heard for three rounds. Only
// Replica::Restore may bypass rule 4, and only the audit calls it. docs/adr/0010 has the figures.
//
// Versions with a TTL are compared with each peer whose trees cover them, if this node's do. A leaf
// is then listed only if it differs both with and without the recent erasures.

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "local/part.h"
#include "local/repair/audit_peer.h"
#include "local/repair/audit_verdict.h"
#include "local/repair/scrubber.h"

namespace meridian::local {

struct AuditOptions {
  Duration interval = std::chrono::seconds(60);
  Duration settle = std::chrono::seconds(1);  // between two looks at a leaf
  Duration answer_timeout = std::chrono::seconds(3);
  RebuildOptions rebuild;
};

struct AuditFigures {
  bool running = false;
  std::uint64_t rounds = 0;               // completed
  std::uint64_t partitions_compared = 0;  // with a peer, ever
  std::uint64_t peers_silent = 0;
  CountByCause findings{};
  bool ttl_values = false;        // The last completed round compared versions with a TTL.
  std::uint64_t leaves_open = 0;  // still to be listed
  Instant last_end;               // of a round; of the start, before the first
};

class Audit final : public Part {
 public:
  // All of these must outlive this object.
  Audit(const topology::Ring& ring, Turn& turn, Replica& replica, AuditOptions options);

  void Start(Moment now);
  // Starts to compare every partition held here with every peer; with `rebuild`, after every row
  // has been read from disk. This may be called while a round is running.
  void Begin(Moment now, bool rebuild);

  void OnRoots(Moment now, NodeId from, const AuditRoots& roots);
  void OnBranches(Moment now, NodeId from, const AuditBranches& branches);
  void OnDiffering(Moment now, NodeId from, const AuditDiffering& differing);
  void OnRows(Moment now, NodeId from, AuditRows rows);
  AuditPeer& peer() { return peer_; }

  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

  AuditFigures Figures() const;
  const AuditPeer& peer() const { return peer_; }
  const Scrubber& rebuild() const { return rebuild_; }
  void WatchRows(Scrubber::OnRow on_row) { rebuild_.Watch(std::move(on_row)); }
  std::vector<std::string> TakeLines();

 private:
  // The comparing with one peer: groups of roots, one message out at a time.
  struct Dialogue {
    std::vector<crdt::PartitionKey> left;
    std::vector<std::pair<crdt::PartitionKey, std::size_t>>
        branches;               // that differ, to be descended
    std::uint64_t awaited = 0;  // id of the message that is out; 0: none
    Instant sent_at;
    crdt::TtlScope ttl;
    std::vector<crdt::PartitionKey> asked;  // in the last group of roots
    std::set<LeafName> doubted;             // They differ with the recent erasures.
  };
  struct Look {
    Instant due;
    int times = 0;  // that it was listed already
  };
  // Pages listed together, of one set of primaries.
  struct Listing {
    std::uint64_t id = 0;  // 0: none is out
    std::vector<LeafPage> pages;
    std::vector<int> times;
    std::vector<NodeId> nodes;
    crdt::TtlScope ttl;
    std::map<NodeId, AuditRows> answers;
    Instant sent_at;
  };
  // One page of rows, as each replica that answered shows it.
  struct PageView;

  void DescribeCauses(const CountByCause& findings, api::Report& report) const;
  bool IsComparing() const;
  void Compare(Moment now, bool all);
  void SendNext(Moment now, NodeId node, Dialogue& dialogue);
  AuditRoots NextRoots(Dialogue& dialogue);
  AuditLeaves NextLeaves(Dialogue& dialogue) const;
  AuditLeaves DoubtedLeaves(const Dialogue& dialogue) const;
  BranchLeaves LeavesOf(crdt::PartitionKey key, std::size_t branch, crdt::TtlScope ttl) const;
  void CountTtlValues(Moment now);
  void Suspect(Instant due, LeafPage page, int times);
  void GatherSuspects(Moment now);
  void GiveUpOnSilent(Moment now);
  void ListNext(Moment now);
  void EndListing(Moment now);
  void JudgePage(Moment now, const Listing& listing, std::size_t index);
  std::size_t JudgeRows(const PageView& view);
  bool Settle(const PageView& view);
  // Takes the leaf's sum from its rows.
  void HaveRecounted(NodeId node, const LeafName& leaf);
  Bytes LeafBeginOf(const LeafName& name) const;
  void Count(NodeId wrong, AuditCause cause, const Bytes& storage_key);
  void SendMends();
  std::vector<NodeId> PrimariesOf(crdt::PartitionKey key) const;

  const topology::Ring& ring_;
  Replica& replica_;
  AuditOptions options_;
  AuditPeer peer_;
  Scrubber rebuild_;
  Random random_{0};
  std::map<NodeId, Dialogue> dialogues_;
  std::map<LeafPage, Look> suspects_;
  std::vector<LeafPage> deferred_;  // in doubt, and no peer answered: for the next round
  bool overflowed_ = false;         // leaves were left out: the next round follows at once
  Listing listing_;
  ReadGate listing_gate_;  // A listing ends only when the own rows are in memory.
  std::map<std::pair<NodeId, NodeId>, std::vector<Mend>> mends_;  // (source, wrong)
  std::set<std::pair<NodeId, Bytes>> counted_;                    // found in this round already
  std::map<crdt::PartitionKey, Instant> audited_;
  Instant next_round_ = kNever;
  bool compare_after_rebuild_ = false;
  bool in_round_ = false;
  bool round_covers_ttl_ = false;
  Instant next_count_{};
  std::uint64_t last_id_ = 0;
  AuditFigures figures_;
  std::vector<std::string> lines_;
};

}  // namespace meridian::local
