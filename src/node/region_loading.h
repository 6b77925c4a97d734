// Decides when a node that has started may serve. It has up to two things to find out.
//
// An empty, salvaged, copied or outdated disk may lack what the node has acknowledged:
//
//     the node is in doubt, durably, until
//       its peers vouch: every write quorum of its partitions has a node that is not in doubt
//       or a gateway finds that the region holds what all others had after this start
//       or there is no other region to ask, or the region has joined, or an operator forces it
//     and until the system's format is in force here
//
// Meanwhile the node refuses ordered requests, and confirms no sequencer's barrier. So one lost
// disk costs a round trip within the region, and only the loss of a quorum needs the other regions.
//
// On any disk, the region may have been down, or the disk may be a snapshot. So from format 6 on:
//
//     the node withholds the placements that other regions share, until
//       a majority of each of its partitions serves without it, so that none has missed a write
//       or a gateway finds that the region holds what all others had after this start
//       or nothing more can be had (return_wait.h), and the disk is not in doubt
//
// It then refuses all requests for them, counts in no read quorum, and mints no dots for them. The
// answers tell which incarnations it has used there. Homes are not affected.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/turn.h"
#include "local/membership/liveness.h"
#include "local/messages/loading_messages.h"
#include "local/messages/view_messages.h"
#include "local/part.h"
#include "local/upgrade/format_gossip.h"
#include "node/lost_homes.h"
#include "node/requests/loading_options.h"
#include "node/return_wait.h"
#include "topology/ring.h"

namespace meridian::node {

class RegionLoading final : public local::Part {
 public:
  // The references must outlive this object. `nonce` differs at every start.
  RegionLoading(const topology::Ring& ring, Turn& turn, Log& log, local::FormatGossip& formats,
                const local::Liveness& liveness, LoadingOptions options, std::uint64_t nonce)
      : ring_(ring),
        turn_(turn),
        log_(log),
        formats_(formats),
        liveness_(liveness),
        options_(options),
        nonce_(nonce) {}

  // The node is held for this reason (local/upgrade/upgrade.h), which outranks any other.
  void Hold(const std::string& why);
  // Call this once, when the view and the disk's format are known.
  void Start(Moment now, bool has_mark, bool is_empty);
  // The peers have judged the disk. A late answer may lead to a second call.
  void Begin(Moment now, bool is_outdated);

  // Call this with every message.
  void Heard(ProcessId from) {
    if (IsAsking() || !has_begun_) Meet(from);
  }
  // `incarnation` is the asker's highest in this node's copies of shared placements.
  void OnQuestion(Moment now, ProcessId from, const local::LoadingQuestion& question,
                  std::uint32_t incarnation);
  // Returns false if the answer is for another start.
  bool OnAnswer(Moment now, ProcessId from, const local::LoadingAnswer& answer);
  // Whether a node that was asked has yet to answer, in the first moments of this start. A gateway
  // may be the only one to remember a home, so then its first order is awaited too.
  bool AwaitsAnswers(Moment now, bool has_order) const;
  // An operator lets the region go on alone. The reply waits for that, but at most a second.
  void Force(Moment now, RequestTag tag);

  // While this is true, call Settle at the end of each turn.
  bool HasWork() const {
    return IsAsking() || withholds_ || stored_ != doubt_ || !forcing_.empty() ||
           lost_homes_.HasWork();
  }
  // `is_filled` says that the node has pulled all of its partitions from its peers. Returns true
  // when the doubt has just ended.
  bool Settle(Moment now, bool is_filled, bool may_write, const LostHomes::IsEmpty& is_empty);
  LostHomes& lost_homes() { return lost_homes_; }

  // Whether its disk may lack what it has acknowledged, and whether it did at any time of this
  // start.
  bool IsInDoubt() const { return doubt_ != Doubt::kNone; }
  bool has_doubted() const { return has_doubted_; }

  // These are about the node as a whole, as of the last turn.
  bool IsLoading() const { return !why_.empty(); }
  const std::string& why() const { return why_; }
  api::ClientAnswer Refusal() const;
  bool HoldsHomes() const { return IsLoading() && !is_returning_; }
  bool withholds() const { return withholds_; }
  bool Withholds(PlacementId placement) const { return withholds_ && IsShared(placement); }

  // Whether this node is sure that a quorum read of the partition finds all acknowledged writes.
  bool Knows(crdt::PartitionKey key) const;
  // Returns the refusal of a request whose partition is loading.
  std::optional<api::ClientAnswer> ObjectionTo(const api::KeyCommand& command) const;
  std::optional<api::ClientAnswer> ObjectionToListing(PlacementId placement) const;

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  // These numbers are stored.
  enum class Doubt : std::uint8_t { kNone = 0, kRows = 1, kFormat = 2 };
  struct Peer {
    bool vouches = false;
    bool has_answered = false;
    bool is_returning = false;
  };
  struct LoadingPeer {
    Instant said_at;
    bool is_returning = false;
  };

  bool IsAsking() const { return doubt_ != Doubt::kNone || return_.is_open(); }
  bool IsShared(PlacementId placement) const;
  bool IsBehind() const;
  void SettleReturn(Moment now);
  bool HasServedWithoutSelf(crdt::PartitionKey key) const;
  bool LacksServingQuorum(crdt::PartitionKey key) const;
  void Explain();
  // Whether the peer has sent a later question than this one. It notes the question otherwise.
  bool IsLate(NodeId peer, const local::LoadingQuestion& question);
  local::LoadingDetails Details() const;
  void Enter(Moment now);
  void Prove();
  void Store();
  void Meet(ProcessId from);
  void Ask(ProcessId peer);
  void AskAll(Role role);
  bool HasFormat() const;
  bool IsVouchedFor(crdt::PartitionKey key) const;
  bool HasLoadingQuorum(crdt::PartitionKey key) const;
  void JudgeVouchers();
  std::string Reason() const;
  std::string ReasonOfGateway() const;
  std::string ReasonOfFormat() const;
  std::string Advice() const;

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  local::FormatGossip& formats_;
  const local::Liveness& liveness_;
  const LoadingOptions options_;
  const std::uint64_t nonce_;
  Doubt doubt_ = Doubt::kNone;
  Doubt stored_ = Doubt::kNone;
  bool has_begun_ = false;
  bool has_doubted_ = false;  // This start has been in doubt of its rows already.
  bool is_joining_ = false;
  bool needs_nobody_ = false;
  bool is_vouched_for_ = false;
  bool are_vouchers_judged_ = false;
  ReturnWait return_;
  LostHomes lost_homes_{ring_, turn_, log_};
  bool withholds_ = false;
  bool is_returning_ = false;  // It is loading for no other reason than that.
  std::map<ProcessId, Peer> peers_;
  std::optional<local::LoadingAnswer> of_gateway_;
  std::map<NodeId, LoadingPeer> loading_peers_;
  // This is the nonce and the number of changes in each peer's latest question.
  std::map<NodeId, std::pair<std::uint64_t, std::uint32_t>> latest_questions_;
  std::uint32_t changes_ = 0;
  std::string why_;
  std::vector<RequestTag> forcing_;
  Instant started_at_{};
  Instant awaits_until_{};
  Instant forcing_until_{};
  Instant next_step_{};
  std::uint64_t steps_ = 0;
};

}  // namespace meridian::node
