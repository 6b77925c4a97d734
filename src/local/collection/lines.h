// Draws lines. A line of a partition proves to the node that drew it: "whatever anybody wrote
// before it held what I had seen, and was or will be acknowledged, I have now."
//
//     begin      I have seen S
//     round 1    every possible holder in every region holds S, and tells its clock
//     round 2    no node keeps a hint or an open vote: what was minted before is at primaries
//     round 3    every node tells what it has seen besides
//     drawn      once I have seen all of that
//
// So a promise that is written into a row (crdt/types/fold.h) has bound everybody one line later.
// Fewer rounds would miss a write that moves from a node that is yet to answer to one that has.
//
// Lines are drawn only for partitions that need one, all of them at once, a round each beat. None
// is drawn while partitions move, or while one of the partition's possible holders is down
// (possible_holders.h). Another region names its strays in its answers; the first round is then
// repeated with them. Nothing of this is on disk.
//
// While a region is away, lines leave it out, as the stable cut does, so that expired values are
// still erased (row_collector.h). Such a line serves nothing else.

#pragma once

#include <functional>
#include <map>
#include <set>

#include "local/collection/possible_holders.h"
#include "local/hints/hint_store.h"
#include "local/messages/collection_messages.h"
#include "local/ordered/partition_voter.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/replica/seen_snapshot.h"

namespace meridian::local {

struct Line {
  std::uint64_t number = 0;     // of the lines that this process has begun; 0: none was drawn
  std::uint64_t passed_ms = 0;  // what was written before any clock showed this is here, too
};

class Lines final : public Part {
 public:
  // All of these must outlive this object. No read may take longer than four beats.
  Lines(Turn& turn, Replica& replica, const HintStore& hints, const PartitionVoter& voter,
        const PossibleHolders& possible, const topology::View& view, Duration beat)
      : ring_(replica.ring()),
        turn_(turn),
        replica_(replica),
        hints_(hints),
        voter_(voter),
        possible_(possible),
        view_(view),
        beat_(beat) {}

  // Once the node has begun, and again when it begins anew.
  void Start(Moment now);
  // Lines are tried for the partition until one that begins after this call is drawn.
  void Want(crdt::PartitionKey key) { wanted_[key] = begun_; }
  // The same, but a line that leaves out the regions that are away will do.
  void WantForExpiry(crdt::PartitionKey key) { wanted_for_expiry_.insert(key); }
  // A line with a higher number begins after now.
  std::uint64_t begun() const { return begun_; }
  // Is called with each line that is drawn.
  using OnDrawn = std::function<void(crdt::PartitionKey, Line)>;
  void Watch(OnDrawn on_drawn) { on_drawn_ = std::move(on_drawn); }
  // Is called whenever PartitionLog::SettledOf has advanced, also by a line that is partial.
  using OnSettled = std::function<void(crdt::PartitionKey)>;
  void WatchSettled(OnSettled on_settled) { on_settled_ = std::move(on_settled); }

  void OnCall(Moment now, const LineCall& call);
  void FollowView(Moment) override {
    drawing_.clear();
    silent_.clear();
  }
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  static constexpr int kRounds = 3;
  struct Drawing {
    SeenSnapshot seen;         // here, at the beginning
    crdt::SeenVector besides;  // by those who have answered in this round
    bool is_partial = false;   // A region of the placement is away.
  };

  void Begin();
  void NextRound(Moment now);
  void AskSilent();
  void GoOnWithoutSilent();
  // Returns whether any of them was news. Without `strays`, all nodes of the region count.
  bool AddStrays(RegionId region, const std::optional<std::vector<NodeId>>& strays);
  void Conclude();
  bool Holds(Moment now, const crdt::PartitionSeen& asked) const;
  LineCall AnswerTo(Moment now, const LineCall& question) const;
  void OnAnswer(const LineCall& answer);
  bool Concerns(crdt::PartitionKey key, RegionId region) const;
  bool IsAsked(crdt::PartitionKey key, RegionId region) const;
  bool IsAsked(crdt::PartitionKey key, ProcessId node) const;
  LineCall QuestionFor(ProcessId node) const;
  void Send(const LineCall& call);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  const HintStore& hints_;
  const PartitionVoter& voter_;
  const PossibleHolders& possible_;
  const topology::View& view_;
  Duration beat_;
  OnDrawn on_drawn_;
  OnSettled on_settled_;
  std::map<crdt::PartitionKey, std::uint64_t> wanted_;  // a line with a higher number than this
  std::set<crdt::PartitionKey> wanted_for_expiry_;
  std::map<crdt::PartitionKey, Drawing> drawing_;
  std::set<ProcessId> silent_;  // in this round
  int rounds_ = 0;              // of this line so far
  std::set<ProcessId> strays_;  // They are asked about every partition of this line.
  bool repeats_round_ = false;
  int beats_unanswered_ = 0;
  std::uint64_t round_id_ = 0;
  std::uint64_t passed_ms_ = 0;
  std::uint64_t begun_ = 0;
  std::uint64_t drawn_ = 0;
  std::uint64_t sent_ = 0;
  Instant next_ = kNever;
};

}  // namespace meridian::local
