// Passes reads and writes on to the primaries of their keys, one try after the other.
//
//     Start(7) ──> Forward to the first primary ── it answers ────────────> TakeEnded: 7, answer
//                     │ silent until the try ends, or it cannot serve the request
//                     └──> to the next one ... ── only this node is left ─> TakeEnded: 7, stand in
//
// Each try of a write ends before the next one begins: the command names its end on the clock of
// its receiver, and a primary that meets it later, after a standstill or in a queue, refuses it.
// Else a value could be written once more after its client was answered and has written again. For
// the same reason the success of an earlier try is told only when the present one is over. A peer
// whose clock is not known is asked for it first.
//
// A Forward also names the incarnation of its receiver. Another one refuses it and says its own;
// the request is then sent again, to that one. A command that must not be done twice (api::IsOnce)
// is not, if the incarnation that it was meant for may have done it; and it has one try only.
//
// A command for a sequencer goes to the primary that SequencerChoice names, and moves on when that
// falls silent, unless it may have written there. A primary passes such a command on only to one
// before it in the preference list, so it cannot go round in circles.
//
// Sequencers keep receipts of forwarded writes (local/ordered/receipts.h). So the
// node that a client has asked tries such a write again, under a new id, if it may have been done.
// It goes on with that until the write's time is over.
//
// From format 5 on, the steps that are gathered for one sequencer make their first try as a group,
// with one message, one timer and one answer. On any surprise the group is dissolved, and each step
// goes on as if it had been sent alone at the same moment.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/peer_clock.h"
#include "base/timer_queue.h"
#include "base/turn.h"
#include "local/membership/liveness.h"
#include "local/messages/forward_messages.h"
#include "local/messages/message.h"
#include "local/messages/request_deadline.h"
#include "node/requests/key_request.h"
#include "node/requests/sequencer_choice.h"
#include "node/requests/tickets.h"

namespace meridian::node {

// Where a command for a sequencer has been.
struct Route {
  NodeId sender{};          // that has forwarded it here; nobody if it is of a client
  bool skips_self = false;  // This node cannot run it.
  std::optional<local::Attempt> attempt{};  // A first try from here has none yet.
  bool pauses = false;                      // Its last try has failed, and was a retry itself.
};

class Forwarder {
 public:
  struct Ended {
    std::uint64_t id = 0;
    std::optional<Bytes> answer;  // none: this node is to stand in for the primaries
    api::KeyCommand command;
    bool may_have_acted = false;            // a primary that did not answer may have done it
    std::optional<local::Attempt> retry{};  // If this is set, it is to be started again with it.
    local::NeededDots needs{};              // These have come with the answer.
    bool pauses = false;                    // This is for the route of the retry.
  };
  // Returns what this replica can tell a sequencer of a hash slot.
  using Reporter = std::function<std::optional<local::ReplicaReport>(
      Moment, NodeId sequencer, crdt::PartitionKey, std::uint16_t slot)>;

  // All outlive this.
  Forwarder(const topology::Ring& ring, Turn& turn, const local::Liveness& liveness,
            Reporter reporter = {})
      : ring_(ring),
        turn_(turn),
        liveness_(liveness),
        reporter_(std::move(reporter)),
        choice_(liveness, Self()) {}

  // To be answered within `timeout`. `id` is unique also over restarts.
  void Start(Moment now, std::uint64_t id, KeyRequest&& request, Duration timeout,
             Route route = {});
  // Commands for sequencers that are started between these two calls leave at the second.
  void BeginGathering() { is_gathering_ = true; }
  void EndGathering(Moment now, Tickets& tickets);
  // Whether this node is the one to run a command for the partition's sequencer.
  bool IsSequencer(Moment now, const topology::PreferenceList& list, Route route) const;
  // Whether a primary is to pass on a request that needs no sequencer, because of its own disk.
  bool HasFitterPrimary(const KeyRequest& request) const;
  // Call this for any message of the peer.
  void Heard(Moment now, NodeId peer);
  SequencerChoice& choice() { return choice_; }
  void OnForwarded(Moment now, ProcessId from, local::Forwarded forwarded);
  void OnForwarded(Moment now, ProcessId from, local::ForwardedGroup answers);
  void OnRefused(Moment now, ProcessId from, const local::ForwardRefused& refused);
  // The ack is for a partition whose commands this node passes on.
  void PassOn(Moment now, NodeId sender, const local::ReceiptAck& ack);
  // A peer says which incarnation it is; 0: none yet.
  void OnPeerIncarnation(ProcessId peer, std::uint64_t incarnation);
  // The ring is another one: what was refused for that is sent to whom it concerns now.
  void FollowView(Moment now);
  void Tick(Moment now);
  Instant NextDeadline() const { return timers_.Next(); }

  // What has ended since the last time, in any of these calls.
  std::vector<Ended> TakeEnded() { return std::exchange(ended_, {}); }

 private:
  struct Peer {
    std::uint64_t incarnation = 0;
    PeerClock clock;
    Instant probed_at = Instant::min();     // for a sign of life
    std::vector<local::ReceiptAck> acks{};  // They leave with the next command.
  };
  struct Request {
    api::KeyCommand command;
    std::uint64_t view = 0;  // of the ring when the partition was looked up
    crdt::PartitionKey partition;
    std::uint16_t slot = 0;
    Instant deadline;
    std::uint64_t turn = 0;  // which primary is asked first, where any will do
    Duration share{};        // of the time, for a try
    bool is_once = false;    // It is sent again only if nothing can have come of it.

    std::optional<Route> route;  // of a command for a sequencer
    local::NeededDots needs;

    std::vector<NodeId> tried;
    // This node has refused it for its view, but could still run a duplicate of that message. Only
    // it can tell duplicates, so a write goes nowhere else until it has answered. One that may be
    // done twice also moves on at `bound_until`, when the duplicates have expired.
    std::optional<NodeId> bound_to;
    Instant bound_until;
    bool may_have_acted = false;  // one of those before the present try
    std::optional<Bytes> answer;  // of an earlier try that succeeded

    // The present try. `at` is nobody after a refusal, until the next one begins.
    ProcessId at;
    bool sent = false;  // else the clock of `at` is being asked for
    std::uint64_t incarnation = 0;
    Instant ends;
    Instant look_at = kNever;  // for silence

    // A request to a home is tried like a read, because it has a receipt there.
    bool writes() const { return api::CanChangeData(command) && !api::HasHomeTicket(command); }
    bool may_act() const { return at != ProcessId{} && sent; }
    bool may_have_run() const { return may_have_acted || may_act() || bound_to; }
    bool is_bound_at(Instant now) const { return bound_to && now < bound_until; }
  };
  using RequestMap = std::map<std::uint64_t, Request>;
  struct Member {
    std::uint64_t id = 0;
    Request request{};  // It has no try of its own.
    bool has_left = false;
  };
  // Its fields are those of the present try of each member.
  struct Group {
    ProcessId at;
    std::vector<Member> members{};  // Their ids ascend.
    std::size_t awaited = 0;
    bool writes = false;
    bool sent = false;
    std::uint64_t incarnation = 0;
    Instant ends = kNever;  // This is the earliest deadline.
    Instant look_at = kNever;
  };
  using GroupMap = std::map<std::uint64_t, Group>;

  // A peer is asked for its clock under this id, so that its answer is not taken for the request's.
  static std::uint64_t ClockIdOf(std::uint64_t id) { return ~id; }
  static bool IsSuccess(ByteView answer);
  // The primary is to have its say, a reason for a failure too, before this node's time is over.
  static Instant AnsweredBy(Instant now, Instant deadline);

  // These are in forwarder_groups.cc.
  // Returns the place for a request to this node, in the group that is being gathered for it.
  Request& Gather(NodeId sequencer, std::uint64_t id);
  void Send(Moment now, std::uint64_t id, Group& group);
  void LookAtGroup(Moment now, GroupMap::iterator at);
  void Detach(Group& group, Member& member);
  // Returns the ids of the requests that have come of it.
  std::vector<std::uint64_t> Dissolve(GroupMap::iterator at);
  // These two return false if the message is not about a group.
  bool OnClockForGroup(Moment now, ProcessId from, const local::Forwarded& forwarded);
  bool OnGroupRefused(Moment now, ProcessId from, local::ForwardRefused refused);

  NodeId Self() const { return {ring_.self().number}; }
  std::vector<NodeId> CandidatesFor(Moment now, const Request& request) const;
  bool MayAsk(const topology::PreferenceList& list, Route route, NodeId node) const;
  std::vector<NodeId> SequencersFor(Moment now, const topology::PreferenceList& list,
                                    Route route) const;
  // Of a command for a sequencer that has had no answer for a while.
  void LookAtSilence(Moment now, RequestMap::iterator at);
  bool MayWriteTo(Instant now, ProcessId sequencer);
  // Its end is on the clock of the peer, also in place of what the client has said.
  static Bytes Encoded(Request& request, const Peer& peer, Instant ends);
  std::optional<local::ReplicaReport> ReportFor(Moment now, ProcessId sequencer,
                                                const Request& request) const;
  void AcknowledgeSuccess(ProcessId sequencer, const Request& request);
  void Acknowledge(ProcessId sequencer, const local::ReceiptAck& ack);
  // Ends a write that may have been done, so that the node of its client tries it again. Returns
  // false if it has no receipt to rely on.
  bool EndForRetry(RequestMap::iterator at);
  void AskForClock(Moment now, std::uint64_t id, ProcessId at, std::uint64_t incarnation,
                   Instant deadline);
  // Returns whether a peer that has been quiet is to be asked for a sign of life now.
  bool TakeProbe(Instant now, ProcessId peer);
  // Returns false if the answer is no clock.
  bool HearClock(Instant now, ProcessId peer, const Bytes& answer);
  static bool WasTried(const Request& request, NodeId node);
  // Looks its place up again if the ring is another one; false when there is none any more, and
  // the request has ended.
  bool FollowRing(RequestMap::iterator at);
  void Try(Moment now, RequestMap::iterator at);
  void Send(Moment now, std::uint64_t id, Request& request);
  void EndTryAt(Instant when, std::uint64_t id, Request& request);
  void OnClock(Moment now, RequestMap::iterator at, const Bytes& answer);
  // True when it has done nothing and another primary may be asked, which has been done then.
  bool TryAnother(Moment now, RequestMap::iterator at, const Bytes& answer);
  void RefuseForRestart(RequestMap::iterator at);
  void Refuse(RequestMap::iterator at, api::Status status, const std::string& why, bool maybe);
  void End(RequestMap::iterator at, std::optional<Bytes> answer, local::NeededDots needs = {});

  const topology::Ring& ring_;
  Turn& turn_;
  const local::Liveness& liveness_;
  const Reporter reporter_;
  SequencerChoice choice_;
  RequestMap requests_;
  GroupMap groups_;
  std::vector<Group> gathered_;
  bool is_gathering_ = false;
  std::map<ProcessId, Peer> peers_;
  TimerQueue timers_;
  std::vector<Ended> ended_;
};

}  // namespace meridian::node
