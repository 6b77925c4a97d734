// Puts and deletes that this node runs, as a primary of the partition or standing in for all of
// them: mints, sends, counts.
//
//     read own row ─> mint a dot ─> apply here and send to the primaries at once
//     ─> W of them durable (own copy counts when its batch is) ─> outcome
//
// What a write replaces, and whether it is refused, is the data type's to say (crdt/types).
//
// A delete covers what is known of the row. Without a context that has to be what a quorum holds,
// and a write that the context names must be known too. Where more than the own copy is needed, the
// order is handed back (TakeUnread) and comes again with what was read. So does a write that
// depends on what is held: another end for a value that stays.
//
// Who has not answered after a quarter of the time is sent it again, so one lost message does not
// fail a request. A put that fails may have reached some replicas and may surface later.
//
// Sloppy puts: fallbacks keep hints. With fewer than W primaries up, as many healthy fallbacks as
// are missing stand in at once; halfway to the deadline, while W is not reached, the next one does
// for each primary that is silent. A stand-in's copy counts towards W (rule 8 sees that it stays
// until W primaries have it). Where W cannot be had at all, the put is refused before anything is
// written. With no primary up, a fallback coordinates: its own copy is a hint as well.

#pragma once

#include <deque>
#include <map>
#include <vector>

#include "base/timer_queue.h"
#include "crdt/hybrid_clock.h"
#include "local/coordinator/coordinator_options.h"
#include "local/coordinator/operations.h"
#include "local/coordinator/write_quorum.h"
#include "local/hints/hint_store.h"
#include "local/hints/stand_ins.h"
#include "local/membership/liveness.h"
#include "local/messages/hint_messages.h"
#include "local/messages/replica_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct PutCounters {
  std::uint64_t puts = 0;
  std::uint64_t timeouts = 0;
  std::uint64_t resends = 0;
  std::uint64_t stand_ins = 0;   // fallbacks asked to keep a write
  std::uint64_t stood_in = 0;    // puts coordinated here for absent primaries
  std::uint64_t too_few_up = 0;  // puts refused because W could not be had
};

class PutCoordinator {
 public:
  // All outlive this.
  PutCoordinator(const topology::Ring& ring, Turn& turn, Replica& replica, HintStore& hints,
                 const Liveness& liveness, CoordinatorOptions options);

  // Requires that this node is in the partition's preference list and 1 <= w <= N.
  void Put(Moment now, PutOrder order);
  // Whether Put will find all that it reads in memory. If not, the gate has it fetched.
  bool IsInMemory(Moment now, const PutOrder& order, Token token, ReadGate& gate);

  void OnReplicateAck(NodeId from, std::uint64_t id);
  void OnHintRefused(Moment now, NodeId from, const HintRefused& refusal);
  void OnDurable(Moment now, BatchId up_to);
  // The ring is another one: what is under way is for whom it concerns now. At once, since lists of
  // the ring before are gone.
  void FollowView(Moment now);
  void Tick(Moment now);
  Instant NextDeadline() const { return timers_.Next(); }

  std::vector<Outcome> TakeOutcomes() { return std::exchange(outcomes_, {}); }
  // Rows minted since the last call that other regions hold, too, with the batch that makes them
  // durable; for the gateways.
  struct Minted {
    crdt::EncodedRows rows;
    BatchId batch;
  };
  std::vector<Minted> TakeMinted() { return std::exchange(minted_, {}); }
  // Those that need to know what others hold of their row, each with its deadline.
  struct Delayed {
    PutOrder order;
    Instant deadline;
  };
  bool HasUnread() const { return !unread_.empty(); }
  std::vector<Delayed> TakeUnread() { return std::exchange(unread_, {}); }

  std::size_t in_flight() const { return puts_.size() + awaiting_term_.size(); }
  std::size_t bytes() const { return bytes_; }  // of messages kept for a second sending
  const PutCounters& counters() const { return counters_; }

 private:
  // What a put is about, looked up once.
  struct Place {
    Token token;
    crdt::PartitionKey partition;
    const topology::PreferenceList& list;
    const topology::Namespace& space;
    bool stands_in;  // this node is no primary of it
  };
  struct PendingPut {
    WriteQuorum quorum;
    Outcome outcome;
    Bytes message;  // Replicate, kept for a second sending
    Instant deadline;
    Duration step{};
    int steps = 0;
    bool sloppy = false;
    bool refused = false;  // by someone who was to stand in
    const topology::PreferenceList* list = nullptr;
  };
  using PutMap = std::map<std::uint64_t, PendingPut>;

  NodeId self() const { return {ring_.self().number}; }
  Place PlaceOf(const crdt::RowKey& key) const;
  // False, and refused, when W cannot be had.
  bool CanBeHad(const PutOrder& order, const Place& place);
  bool MayMint(const Place& place);
  void Run(Moment now, PutOrder order, const Place& place);
  const crdt::Row* LookAtOwn(const PutOrder& order, const Place& place, const Bytes& storage_key,
                             crdt::Row& scratch);
  // What the order's type makes of it, without dot and stamp: takes the order's value and what its
  // client had read. None, and refused, when it may not be done.
  std::optional<crdt::Change> Decide(const crdt::Row& held, PutOrder& order, const Place& place);
  // Ends an order that finds nothing to change.
  void EndUnchanged(const PutOrder& order, const crdt::Row& held);
  void Refuse(const PutOrder& order, OutcomeStatus status, std::size_t reached = 0,
              std::size_t asked = 0);
  // Takes what the message has to the own copy.
  void WriteOwn(Moment now, const crdt::Row& stored, crdt::RowUpdate update, const PutOrder& order,
                const Place& place, Bytes storage_key);
  void StartPut(Moment now, const PutOrder& order, std::uint64_t id, Outcome outcome, Bytes message,
                const Place& place);
  WriteQuorum QuorumFor(const Place& place, std::size_t w) const;
  // `resent_bytes` counts what this turn has sent again.
  void StepPut(Moment now, std::uint64_t id, PendingPut& put, std::size_t& resent_bytes);
  std::vector<NodeId> AbsentOf(const PendingPut& put) const;
  // Asks up to so many healthy fallbacks that were not asked yet; how many it were.
  std::size_t AskStandIns(PendingPut& put, std::size_t count);
  void StandInForTheSilent(PendingPut& put);
  // Whether the nodes that hold it and those that still may are too few.
  bool IsHopeless(const PendingPut& put) const;
  // Of a put that stand-ins have refused: ends it when nobody is left who could be asked.
  void EndIfHopeless(PendingPut& put);
  // Ends the put if it is decided; true when it is.
  bool SettlePut(PutMap::iterator put);
  void RunDelayed(Moment now);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  HintStore& hints_;
  const Liveness& liveness_;
  CoordinatorOptions options_;
  crdt::HybridClock clock_;
  PutMap puts_;
  std::size_t bytes_ = 0;
  std::deque<Delayed> awaiting_term_;  // until the new incarnation is durable, a few milliseconds
  std::deque<std::pair<BatchId, std::uint64_t>> own_copies_;  // puts waiting for this node's sync
  TimerQueue timers_;
  std::vector<Outcome> outcomes_;
  std::vector<Minted> minted_;
  std::vector<Delayed> unread_;
  PutCounters counters_;
};

}  // namespace meridian::local
