// Is this disk the one the node had, or an older copy, or an empty one?
//
//     start ─> ask all peers what they remember ─> all have answered, or a second is over ─> judged
//     each synced batch of rows or votes:  mark 41 ─> durable ─> every message to a peer carries it
//     every second:                        the latest mark goes to peers, which write it down
//
//     disk         peers remember               so it is
//     mark 20      mark 41, or an incarnation   an old copy: acknowledged writes are missing
//                  above the disk's
//     empty        anything, or hold anything,  lost, or of a node that joins: it lacks what
//                  or do not answer             it is to hold
//     empty        nothing, and are empty       a new ring's
//     no mark      as for an empty one          salvaged from a damaged one (local/salvage)
//
// A disk that lacks something must be filled before it counts for reads (rule 9). Peers that did
// not answer in time are asked again, and a later answer may still reveal that the disk is an old
// one. So this node forms no quorum of votes or reads with a peer until that peer has answered.
// A peer can tell a copy from a crash once it has heard this node after a batch that the copy
// lacks. If it has restarted since, it knows only what it has written down. In a large ring four
// peers do that, which change every second.

#pragma once

#include <deque>
#include <map>
#include <span>

#include "local/membership/peer_rotation.h"
#include "local/messages/disk_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct DiskCheckOptions {
  Duration grace = std::chrono::seconds(1);
  Duration ask_again = std::chrono::milliseconds(200);
  Duration beat = std::chrono::seconds(1);
};

class DiskCheck final : public Part {
 public:
  // All of these must outlive this object. `nonce` differs at every start.
  DiskCheck(const topology::Ring& ring, Turn& turn, Replica& replica, DiskCheckOptions options,
            std::uint64_t nonce);

  // Call this once, when the replica has loaded.
  void Start(Moment now);
  // Whether enough peers have answered, or their time is over, so that the node may begin.
  bool judged() const { return judged_; }
  bool must_fill() const;
  bool is_empty() const { return stored_incarnation_ == 0; }
  // Every start writes a mark, so only an empty disk and a salvaged one have none.
  bool has_mark() const { return stored_mark_ != 0; }
  // The highest incarnation of this node that the disk or any peer remembers.
  std::uint32_t known_incarnation() const { return known_incarnation_; }

  // The minter has begun in this turn. From now on marks advance and are sent to the peers.
  void Begin(Moment now);
  // Whether a peer's late answer has shown that this disk is old or that the incarnation was used
  // before, so that the node must begin again.
  bool contradicted() const { return contradicted_; }

  // Whether the peer has yet to say what it remembers of this disk.
  bool Awaits(NodeId peer) const;
  // A message of the peer has come. If it is awaited, it is asked without waiting for the beat.
  void Heard(Moment now, NodeId peer, std::uint64_t mark = 0);
  // Call this with each turn's output. `votes` counts the promises and votes that were written.
  void Mark(Output& output, std::uint64_t votes);

  // Call this when rows have come back that no peer remembered. They may be of a later incarnation.
  void LookAtOwnDots();

  // Somebody knows this incarnation of the node. `may_be_own` says that it may have learned of it
  // from this start. Requires that the node has begun.
  void OnUsed(std::uint32_t incarnation, bool may_be_own);
  // Returns that node's highest among the dots that are seen here in shared placements, or 0.
  std::uint32_t SharedIncarnationOf(NodeId node) const;

  // `unlogged` are the actors of what this node holds outside its logs: promises, votes and hints.
  void OnAsk(NodeId from, const DiskRequest& ask, std::span<const Actor> unlogged = {},
             bool has_loaded = false);
  void OnKnown(Moment now, NodeId from, const DiskKnown& known);
  void OnIncarnationMark(NodeId from, const IncarnationMark& mark);
  // The ring has changed. New peers are asked what they remember of this node, but not whether the
  // ring is new.
  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_; }

 private:
  struct Peer {
    bool answered = false;
    bool is_new = false;  // it holds nothing and knows nothing of us
    bool came_later = false;
    Instant prompt_from{};  // Until then, a message of it does not make this node ask again.
    // What we remember of it.
    std::uint32_t incarnation = 0;
    std::uint64_t mark = 0;
    std::uint64_t heard_mark = 0;  // A message has carried it. It is not written down.
  };
  void Ask(NodeId peer);
  void AskSilent();
  void Judge(Moment now);
  void AdvanceMark();
  // Returns the value of the next mark's row, which that batch has to hold.
  Bytes NextMark(BatchId batch);
  std::uint64_t MarkAfter(BatchId batch) const;
  std::uint32_t IncarnationSeen(NodeId node, const DiskRequest& ask,
                                std::span<const Actor> unlogged = {}) const;

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  DiskCheckOptions options_;
  std::uint64_t nonce_;
  std::map<NodeId, Peer> peers_;
  std::uint32_t stored_incarnation_ = 0;  // as the disk had it
  std::uint64_t stored_mark_ = 0;
  std::uint32_t known_incarnation_ = 0;  // as peers remember
  std::uint64_t known_mark_ = 0;
  std::uint64_t mark_ = 0;
  std::uint64_t durable_mark_ = 0;
  std::deque<std::pair<BatchId, std::uint64_t>> unsynced_marks_;
  std::uint64_t votes_marked_ = 0;
  IncarnationMark told_;  // This one was sent last.
  PeerRotation rotation_{ring_.self().number};
  std::uint64_t changes_marked_ = 0;  // the log's, at the last mark
  std::uint32_t first_ = 0;           // of this life's incarnations
  Instant judged_by_ = kNever;
  Instant next_ = kNever;
  BatchId told_after_;  // what the last marks wait for
  bool judged_ = false;
  bool begun_ = false;
  bool fills_ = false;  // began with everything to be filled
  bool contradicted_ = false;
};

}  // namespace meridian::local
