// Brings the partitions that this node lacks, and proves that they are complete.
//
//     lost     held by name, not on this disk:       PartitionReceiver from the other primaries
//     gained   of a new view, from the former ones:  PartitionReceiver from them, then
//                                                    compare Merkle roots while both have seen the
//                                                    same, with enough of the former primaries
//     kept     while N goes down:                    as gained, but it is read meanwhile
//     all gained so ─> IsDone() ─> reads may move here
//
// Writes reach this node meanwhile as well, so roots can be compared only at moments when both
// sides have seen the same dots: a root is asked for again until both seen vectors are equal. If
// that never happens, because a key is written all the time, the partition passes once nothing is
// missing, and the case is counted. "Enough" means N - quorum + 1 former primaries: they overlap
// every quorum write that was acknowledged before the change began. Until then the partition is
// marked as incomplete (rule 9). No other progress is kept over a restart: rows that are here are
// not pulled again, and comparing roots is quick.
//
// Of three replicas, a source may hold an acknowledged write only as a vote, and apply it at any
// time. So a node that has lost its votes begins its pull again once it has learned them.

#pragma once

#include <map>
#include <set>
#include <vector>

#include "local/messages/move_messages.h"
#include "local/ordered/vote_learner.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/transfer/partition_receiver.h"

namespace meridian::local {

struct PartitionBootstrapOptions {
  std::size_t sums_max = 16;  // asked for at once
  Duration ask_timeout = std::chrono::seconds(1);
};

struct PartitionBootstrapFigures {
  std::size_t partitions = 0;  // that this view gives to this node
  std::size_t filled = 0;      // and verified
  std::uint64_t sums_equal = 0;
  std::uint64_t sums_differ = 0;  // both had seen the same: a copy is wrong
  std::uint64_t sums_unheld = 0;  // that never stood still
};

class PartitionBootstrap final : public Part {
 public:
  // All of these must outlive this object.
  PartitionBootstrap(const topology::Ring& ring, Turn& turn, Replica& replica,
                     PartitionReceiver& receiver, const VoteLearner& votes,
                     PartitionBootstrapOptions options)
      : ring_(ring),
        turn_(turn),
        replica_(replica),
        receiver_(receiver),
        votes_(votes),
        options_(options) {}

  // Call this each time the node begins. Requests are numbered from `first_id` on.
  void Start(std::uint64_t first_id);
  // Works out which partitions are lacking and begins to bring them. Call this after Start, after
  // each new view, and after a partition has begun anew.
  void Follow(Moment now);
  void FollowView(Moment now) override {
    if (started_) Follow(now);
  }

  // Answers with this node's Merkle root, unless the partition is incomplete here.
  void OnRootDigestRequest(NodeId from, const RootDigestRequest& ask, bool begun);
  // Compares the root of a former primary with this node's own.
  void OnRootDigest(Moment now, const RootDigest& sum);

  // Goes on with the partitions that PartitionReceiver has filled. Returns true when it has none
  // left to fill.
  bool TakeFilled(Moment now);
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_; }
  void Describe(Moment now, api::Report& report) const override;

  bool IsDone() const { return started_ && figures_.filled == figures_.partitions; }
  // Whether rows are missing that other nodes believe this node to hold.
  bool LacksOwn() const;
  const PartitionBootstrapFigures& figures() const { return figures_; }

 private:
  enum class Phase { kReceiving, kSumming, kDone };
  struct Target {
    bool gained = false;  // or kept while N goes down
    bool lost = false;
    std::vector<NodeId> sources;
    std::size_t needed = 1;
    Phase phase = Phase::kReceiving;
    std::set<NodeId> passed;  // with whom it was compared
    std::size_t source = 0;
    std::size_t tries = 0;     // of this sum
    std::uint64_t ask_id = 0;  // 0: none is under way
    Instant asked_at;          // or when it was filled once more
    Instant not_before;
  };
  using Targets = std::map<crdt::PartitionKey, Target>;

  void FollowOne(Moment now, crdt::PartitionKey key);
  void PullAfterVotes(Moment now);
  void Advance(Moment now);
  void NextSource(Target& target);
  void PassSource(crdt::PartitionKey key, Target& target);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  PartitionReceiver& receiver_;
  const VoteLearner& votes_;
  PartitionBootstrapOptions options_;
  Targets targets_;
  std::set<crdt::PartitionKey> awaiting_votes_;
  bool started_ = false;
  std::uint64_t view_ = 0;
  std::uint64_t last_id_ = 0;
  Instant next_ = kNever;
  PartitionBootstrapFigures figures_;
};

}  // namespace meridian::local
