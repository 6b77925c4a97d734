// What the client library decides: which node gets a call, when it is tried again, how it ends.
//
//     Start ──> first primary of the key's partition ──answer──> Finished
//                  │ no answer within the attempt's share, its process lost, "unavailable", ...
//                  └──> next node of the preference list (after a jittered pause if all refused)
//                          └── ... until the call's deadline: kTimeout, or the last refusal
//
// An attempt's share is a fifth of the call's timeout, at most a second, then doubling (1 s, 2 s
// and what is left of the default 5 s). A node that did not answer is avoided for a second, then
// gets one call to prove itself. A late answer of an earlier attempt counts if it is a success; one
// that failed after any attempt went unanswered says `maybe`.
//
// Each attempt of a write ends before the next one begins: it names its end on the clock of its
// node, which refuses what it meets later. So who was told that a write is done can write again,
// and nothing of the first comes on top. Before its first write a node is asked for its clock.
//
// A delete without context covers whatever is there when it is done, so it is sent a second time
// only if nothing can have come of the first, which gets all the time there is. A call that lets
// nobody stand in (not sloppy) does not wait for better times: it ends when all nodes that can be
// reached have refused it.
//
// An increment counts once, however often it is sent: one that names no contributor gets this
// client's (client/contributor.h).
//
// Pure, like a Machine: time is handed in, what is to be done is taken out. client.h drives it.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/peer_clock.h"
#include "base/random.h"
#include "base/time.h"
#include "client/contributor.h"
#include "topology/partition_table.h"
#include "topology/topology.h"

namespace meridian::client {

// How one call went, beside its answer.
struct CallFigures {
  std::uint32_t attempts = 0;
};

// What all calls of a client went through.
struct ClientFigures {
  std::uint64_t calls = 0;
  std::uint64_t retries = 0;   // attempts beyond the first
  std::uint64_t timeouts = 0;  // attempts that got no answer in their share
  std::uint64_t lost = 0;      // attempts whose node was lost before it answered
  std::uint64_t maybes = 0;    // writes whose caller was told that they may surface later
  std::uint64_t refused = 0;   // calls refused here because too many were in flight
};

// What may be asked: something about a key, or a page of the keys of a namespace, which any node
// gives.
using CallCommand = std::variant<api::KeyCommand, api::ListKeys>;

using Callback = std::function<void(api::ClientAnswer, CallFigures)>;

class Calls {
 public:
  // The id of questions for a node's clock; calls have others.
  static constexpr std::uint64_t kClockId = UINT64_MAX - 1;

  // An encoded request for a node.
  struct Send {
    NodeId to;
    std::uint64_t id = 0;
    Bytes body;
    Instant until;  // after this another attempt is made
  };
  struct Finished {
    Callback callback;
    api::ClientAnswer answer;
    CallFigures figures;
    // Of a call that was refused because other regions hold its namespace: the command, to be sent
    // there, and when the call ends.
    std::optional<CallCommand> unserved = {};
    Instant deadline = {};
  };

  // Requires a valid topology that has `region`.
  Calls(topology::Topology topology, RegionId region, std::size_t max_in_flight, Random random,
        Contributor contributor);

  Contributor& contributor() { return contributor_; }
  void AllowEmptyKey(bool allows) { allows_empty_key_ = allows; }

  // The ring is another one; calls in flight go on by it. Requires that the topology has the
  // region.
  void Follow(topology::Topology topology, topology::PartitionTable table);

  // The command's own timeout is set here, for each attempt. Requires timeout > 0.
  void Start(Instant now, CallCommand command, Duration timeout, Callback callback);
  // An answer from a node, also about its clock; whatever is unknown, late or malformed is ignored.
  void Receive(Instant now, NodeId from, std::uint64_t id, ByteView body);
  // The attempt could not even be sent: another node is tried at once.
  void Undeliverable(Instant now, NodeId to, std::uint64_t id);
  // The node's process has ended: what was sent to it is not answered any more.
  void Lost(Instant now, NodeId node);
  void Tick(Instant now);
  // For closing: the attempt was never sent, so it leaves no doubt.
  void NeverSent(NodeId to, std::uint64_t id);
  // Ends every call with kUnavailable; for closing. What TakeSends would give was never sent.
  void Abandon();

  Instant NextDeadline() const;
  std::vector<Send> TakeSends();
  std::vector<Finished> TakeFinished();

  // True once after a node has refused for itself: the ring may be another one.
  bool TakeDoubt() { return std::exchange(doubt_, false); }

  bool has_finished() const { return !finished_.empty(); }
  std::size_t in_flight() const { return calls_.size(); }
  const ClientFigures& figures() const { return figures_; }

 private:
  struct Call {
    CallCommand command;
    Callback callback;
    const topology::PreferenceList* list = nullptr;
    Instant deadline;
    Duration share{};
    Instant wake;               // when the attempt, or the pause before the next one, is over
    bool waiting = false;       // for an answer of tried.back(); else pausing
    bool sent = false;          // to that one; else its clock is being asked for
    std::vector<NodeId> tried;  // in order, repeats included
    bool uncertain = false;     // an attempt may have taken effect
    NodeId preferred;           // of a read that any copy may answer
    bool contributes = false;   // an increment in the name of this client
    api::ClientAnswer refusal;  // the last one, told at the deadline
    std::optional<api::ClientAnswer> success;  // of an earlier attempt: told when this one is over
  };
  // Whether a node deserves calls.
  struct Health {
    bool suspect = false;
    Instant avoid_until;  // then one call may try it, which moves this on
  };
  struct Clock {
    PeerClock clock;
    Instant asked_until;  // until then an answer is waited for
  };
  using CallMap = std::map<std::uint64_t, Call>;

  // Who is asked. A namespace may have been applied since this client heard of the ring, so of one
  // that it does not know any node can tell.
  const topology::PreferenceList* ListFor(const CallCommand& command);
  // Why a command is not sent at all.
  std::optional<api::ClientAnswer> Objection(const CallCommand& command,
                                             const topology::PreferenceList& list) const;
  void Attempt(Instant now, CallMap::iterator call);
  void SendTo(Instant now, NodeId node, std::uint64_t id, Call& call);
  void AskForClock(Instant now, NodeId node, Instant until);
  void OnClock(Instant now, NodeId node, ByteView body);
  std::vector<std::uint64_t> AwaitingClockOf(NodeId node) const;
  NodeId Pick(Instant now, const Call& call) const;
  bool Avoided(Instant now, NodeId node) const;
  // A node that this call has not tried and that is not avoided.
  bool HasFresh(Instant now, const Call& call) const;
  void GiveUpAttempt(Instant now, CallMap::iterator call);
  void Refused(Instant now, CallMap::iterator call, api::ClientAnswer answer);
  void Wait(std::uint64_t id, Call& call, Instant until);
  void Finish(CallMap::iterator call, api::ClientAnswer answer);
  void Expire(CallMap::iterator call);

  topology::Topology topology_;
  RegionId region_;
  topology::PartitionTable table_;
  topology::PreferenceList anyone_;  // all nodes of the region
  std::size_t max_in_flight_;
  Random random_;
  Contributor contributor_;
  CallMap calls_;
  std::set<std::pair<Instant, std::uint64_t>> wakes_;
  std::map<NodeId, Health> health_;
  std::map<NodeId, Clock> clocks_;
  std::uint64_t next_id_ = 1;
  std::vector<Send> sends_;
  std::vector<Finished> finished_;
  ClientFigures figures_;
  bool doubt_ = false;
  bool allows_empty_key_ = false;
};

// Whether repeating the call at another node may help.
bool IsWorthRetrying(api::Status status);

}  // namespace meridian::client
