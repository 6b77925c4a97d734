// Admits and routes the requests of clients at a ring node, and sends their answers.
//
//     KeyCommand ── Resolve ──┬── this is a primary ──> an executor ──> answer
//                             ├── it is not ──> Forwarder ──> a primary ──> answer
//                             └── none can be had ──> this node stands in, with an executor
//
// The executors are RowRequests and PagedRequests, which use quorums, and OrderedRequests. A
// request to a home first passes HomeService, each of whose tries is admitted here or in the
// home's region. A nearest read leaves this way at its first step, if NearestReads can answer it.
//
// A request is made once, in the table of those that wait. A step for a sequencer stays there, and
// its order refers to it.
//
// Everything a client can get wrong is answered here, with what to do about it. What another node
// has forwarded is served or refused, never forwarded on: two nodes that disagree on the owner
// would play ball. node/requests/forwarder.h has the one exception.

#pragma once

#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "api/exchange.h"
#include "base/id_table.h"
#include "base/ports.h"
#include "base/turn.h"
#include "local/coordinator/coordinator.h"
#include "local/messages/forward_messages.h"
#include "local/messages/message.h"
#include "local/ordered/ordering.h"
#include "local/part.h"
#include "local/transfer/disk_check.h"
#include "node/homes/home_service.h"
#include "node/hot_keys.h"
#include "node/listings/change_feed.h"
#include "node/listings/key_counter.h"
#include "node/listings/key_lister.h"
#include "node/moves/change_tracker.h"
#include "node/ordered_requests.h"
#include "node/region_loading.h"
#include "node/requests/batches.h"
#include "node/requests/forwarder.h"
#include "node/requests/heard_writes.h"
#include "node/requests/key_request.h"
#include "node/requests/machine_options.h"
#include "node/requests/majority_waits.h"
#include "node/requests/outcome_answer.h"
#include "node/requests/own_writes.h"
#include "node/requests/paged_requests.h"
#include "node/requests/recent_ids.h"
#include "node/requests/row_requests.h"
#include "node/requests/sessions.h"
#include "node/requests/step_groups.h"
#include "node/requests/tickets.h"
#include "node/transactions/nearest_reads.h"

namespace meridian::node {

class Evictor;

class ClientService final : public local::Part {
 public:
  // All outlive this.
  ClientService(const RingNodeOptions& options, const topology::Ring& ring, Turn& turn,
                local::Coordinator& coordinator, local::Ordering& ordering,
                const local::Liveness& liveness, const local::ChangeJournal& journal,
                const RegionLoading& loading, const local::DiskCheck& disk_check,
                const Signer& signer, Log& log);
  ~ClientService();

  // Once the replica has started as this actor.
  void Start(Actor actor) {
    tickets_.Start(actor);
    homes_.Start(actor);
    incarnation_ = actor.packed;
  }

  // With an exchange, the answer may be left there.
  void Serve(Moment now, RequestTag tag, api::KeyCommand&& command,
             std::shared_ptr<api::Exchange> exchange);
  // Requires an exchange with steps.
  void ServeSteps(Moment now, RequestTag tag, const std::shared_ptr<api::Exchange>& whole);
  void ServeMany(Moment now, RequestTag tag, api::ManyKeysCommand command);
  // The process ends: what peers forward from now on is for others.
  void Leave() {
    leaving_ = true;
    changes_.Leave();
    homes_.Leave();
  }
  void OnJournalPage(Moment now, NodeId from, local::JournalPage page) {
    changes_.OnPage(now, from, std::move(page));
  }
  // `left` is what is left of the sender's time.
  void OnForward(Moment now, ProcessId from, local::Forward forward, Duration left);
  void OnForward(Moment now, ProcessId from, local::ForwardGroup group, Duration left);
  // Not done: one of the two has an older view of the ring.
  void RefuseForward(ProcessId from, const local::Forward& forward);
  void RefuseForward(ProcessId from, const local::ForwardGroup& group);
  void OnForwarded(Moment now, ProcessId from, local::Forwarded forwarded);
  void OnForwarded(Moment now, ProcessId from, local::ForwardedGroup answers);
  void OnForwardRefused(Moment now, ProcessId from, const local::ForwardRefused& refused);
  // A peer says which incarnation it is; 0: none yet.
  void OnPeerIncarnation(ProcessId peer, std::uint64_t incarnation) {
    forwarder_.OnPeerIncarnation(peer, incarnation);
  }
  void Heard(Moment now, NodeId peer) { forwarder_.Heard(now, peer); }
  // A peer that is busy with a long turn answers in this way.
  void OnSignOfLife(NodeId peer) { forwarder_.choice().Answered(peer); }
  void HeardGateway(Moment now, ProcessId gateway);
  void OnKeysUsed(Moment now, const local::KeysUsed& used);
  // How much of other regions is here, for sessions.
  void OnRegionMarks(Moment now, ProcessId gateway, const local::RegionMarks& marks) {
    sessions_.OnMarks(now, gateway, marks);
    homes_.requests().OnReached(now, marks.reached);
  }
  void OnHeldElsewhere(const local::HeldEverywhere& held) { majorities_.OnHeld(held.id); }
  HomeService& homes() { return homes_; }
  ChangeTracker& tracker() { return tracker_; }
  // Whether a request that came in an earlier view has yet to end. Of those to homes, only the ones
  // to a namespace that is about to be removed count.
  bool HasRequestBefore(std::uint64_t view) const;
  HeardWrites& heard_writes() { return heard_writes_; }
  void FollowView(Moment now) override;
  void OnPrefetched(Moment, const std::vector<std::uint64_t>& ids) override {
    nearest_.OnPrefetched(ids);
  }
  // Answers what the coordinator has decided, and orders what follows from it.
  void Settle(Moment now);
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

  // Of the requests that this node coordinates.
  const HotKeys& hot_keys() const { return hot_keys_; }
  // So many keys were evicted by this node, or have expired on it, since its start.
  std::uint64_t evicted_keys() const;
  std::uint64_t expired_keys() const;
  // Requests not answered yet.
  std::size_t waiting() const { return requests_.size() - homes_.blocked() + counter_.waiting(); }
  bool IsIdle() const { return waiting() == 0 && homes_.IsIdle(); }

 private:
  // Where an answer goes: a client of this process, a node that forwarded, a batch, a part of a
  // connection's steps, or the homes.
  struct Peer {
    ProcessId process;
    std::uint64_t id;
    std::uint64_t group;  // This is 0 if the request has come alone.
  };
  struct GroupPart {
    std::uint64_t group;
    const api::Step* step;
  };
  struct BatchPlace {
    std::uint64_t batch;
    std::size_t place;
  };
  using Origin = std::variant<RequestTag, Peer, BatchPlace, GroupPart, HomeOrigin>;

  // What a majority of the regions must hold before a write at global_quorum is answered.
  struct GlobalWrite {
    crdt::PartitionKey partition;
    // It leaves out what is done already, perhaps by an earlier try that no other region has yet.
    bool builds_on_others = false;
    crdt::SeenVector dots{};
  };
  struct Waiting {
    template <class Command>
    Waiting(std::uint64_t first_id, const Origin& from, Command&& command)
        : id(first_id), origin(from), request{std::forward<Command>(command)} {}

    std::uint64_t id;
    Origin origin;
    KeyRequest request;         // The forwarder and the executors of quorums take it away.
    Instant begin_by = kNever;  // then whoever asked has turned to another node
    Instant deadline{};
    Shown shown = Shown::kValues;
    bool may_have_acted = false;  // a primary that was asked before this node stood in
    std::optional<SessionToken> session = std::nullopt;
    std::vector<RegionId> lacks{};  // what the session saw there is read there, as it may lack here
    std::unique_ptr<GlobalWrite> global{};
    bool may_move_on = false;  // It goes to the next primary, if this one cannot sequence it.
    std::shared_ptr<api::Exchange> exchange{};
    local::OrderTerms terms{};
    std::optional<OwnWrites::Request> noted{};
    local::NeededDots needs{};  // A peer has sent these with a nearest read.
    NearestReads::Attempt nearest{};
    std::unique_ptr<crdt::RowKey> removed{};  // This entry may be the last one of its key.
    std::uint64_t view = 0;                   // A request on merged data has come in this one.
  };

  std::optional<api::ClientAnswer> WhyNotServing() const;
  // Each request that is opened has to be admitted, or rejected.
  Waiting& Open(const Origin& origin, api::KeyCommand&& command);
  [[gnu::cold]] void Reject(const Waiting& waiting, const api::ClientAnswer& refusal);
  // `left` is of a request that was forwarded here. The steps of a batch share `accepted`.
  void Admit(Moment now, Waiting& waiting, std::optional<Duration> left,
             api::AcceptedStep* accepted = nullptr);
  // Rejects a request of a client or a peer that has switched to another node by now.
  bool RejectIfLate(Moment now, Waiting& waiting);
  void Assign(Moment now, Waiting& waiting, std::optional<Duration> left);
  // Gives the request a command that was taken from it. Returns false if that has ended it.
  bool ResolveAgain(Waiting& waiting, api::KeyCommand&& command);
  // The new id tells the answers of the next try from those of the one before.
  void Renumber(Waiting& waiting);

  // These are in client_service_peers.cc.
  // Returns false after it has refused a request for another incarnation.
  bool IsAddressee(ProcessId from, std::uint64_t id, std::uint64_t incarnation);
  void TakeAcks(Moment now, ProcessId from, const std::vector<local::ReceiptAck>& acks);
  void AdmitForwarded(Moment now, Peer origin, local::ForwardGroup::Step&& step, Duration left,
                      api::AcceptedStep* accepted = nullptr);

  // These are in client_service_nearest.cc.
  // Returns false if the request has to take the usual way.
  bool TakeNearest(Moment now, Waiting& waiting, std::optional<Duration> left);
  bool MayReadOwnCopy(const Waiting& waiting, const KeyRequest& request) const;
  void ResumeNearest(Moment now);
  // A standby may answer the command only if it has what this node's subscribers were told of.
  void RequireHeardEntries(api::KeyCommand& command) const;
  // The request has succeeded at this node. Returns what a peer is to be told with the answer.
  local::NeededDots NoteSuccess(const Waiting& waiting);

  // Why the request's session cannot be kept, if so.
  std::optional<api::ClientAnswer> OpenSessionOf(Moment now, Waiting& waiting);
  // By this node's coordinator.
  void Run(Moment now, Waiting& waiting);
  // Returns whether the disk holds writes back, and notes since when.
  bool FollowStall(Moment now);
  // Goes on with the requests whose key has turned out to have increments.
  void RunHandedOn(Moment now);
  void RunPaged(Moment now, Waiting& waiting);
  void LookAgain(Moment now);
  api::ClientAnswer NotYet(Moment now, const Waiting& waiting) const;
  void RunOrdered(Moment now, Waiting& waiting);
  void Forward(Moment now, Waiting& waiting, Route route);
  void EndOrdered(Moment now, local::BatchOutcome& outcome);
  void StandIn(Moment now, Waiting& waiting, api::KeyCommand&& command);
  void Retry(Moment now, Waiting& waiting, Forwarder::Ended& ended);
  void EndForwarded(Moment now);
  void EndOutcome(Moment now, std::uint64_t id, const local::Outcome& outcome);
  void EndPaged(Moment now);
  void ListKeys(Moment now, RequestTag tag, api::ListKeys command);
  std::optional<api::ClientAnswer> WhyNotListing(const std::string& space) const;
  void ReadChanged(Moment now, ChangeFeed::Ended ended);
  void RunBatch(Moment now, RequestTag tag, api::Batch batch);
  void BeginBatched(Moment now);
  void SettleOnce(Moment now, std::vector<local::Outcome> outcomes,
                  std::vector<local::RangeOutcome> ranges);
  Duration TimeoutOf(const api::KeyCommand& command) const;
  Duration TimeoutOf(const api::RequestOptions& options) const;
  // `shown`: the row that the answer shows; null: more than one.
  void End(Moment now, std::uint64_t id, api::ClientAnswer&& answer, BatchId after,
           const crdt::Row* shown);
  // Returns whether the answer now waits for that (requests/emptied_keys.h).
  bool RemoveTtlIfEmptied(Moment now, std::uint64_t id, api::ClientAnswer& answer, BatchId after);
  void NoteWritten(std::uint64_t id, const crdt::Dot& dot);
  void AwaitMajority(Moment now, std::uint64_t id, api::ClientAnswer answer, BatchId after);
  void Finish(std::uint64_t id, api::ClientAnswer&& answer, BatchId after = {});
  void Tell(Waiting& waiting, api::ClientAnswer&& answer, BatchId after, local::NeededDots needs);
  void AnswerTo(const Origin& origin, Bytes answer, BatchId after = {},
                local::NeededDots needs = {});
  void CountUse(Moment now, const KeyRequest& request);
  void RefuseTo(const Origin& origin, api::Status status, std::string why);

  // Why a request from there is not admitted, whatever its key is.
  std::optional<api::ClientAnswer> ObjectionTo(const Origin& origin,
                                               const api::KeyCommand& command) const;

  bool IsSequencerOf(Moment now, crdt::PartitionKey partition) const;
  NodeId Self() const { return {ring_.self().number}; }

  const RingNodeOptions& options_;
  const topology::Ring& ring_;
  Turn& turn_;
  local::Coordinator& coordinator_;
  local::Ordering& ordering_;
  const local::Liveness& liveness_;
  const RegionLoading& loading_;
  const Signer& signer_;
  Forwarder forwarder_;
  Tickets tickets_;
  RowRequests rows_{ring_, coordinator_, tickets_};
  ChangeTracker tracker_{ring_, coordinator_.replica(), options_.chance};
  HomeService homes_;
  OrderedRequests ordered_{options_, ring_, ordering_, homes_, signer_};
  // It is behind a pointer, so that the users of a node need not compile its header.
  const std::unique_ptr<Evictor> evictor_;
  PagedRequests paged_;
  KeyLister lister_;
  KeyCounter counter_{coordinator_.replica(), liveness_, tickets_};
  ChangeFeed changes_;
  MajorityWaits majorities_{ring_, turn_};
  Batches batches_;
  StepGroups groups_{turn_};
  OwnWrites own_writes_{coordinator_.replica()};
  HeardWrites heard_writes_;
  NearestReads nearest_{options_, coordinator_.replica()};
  std::uint64_t nearest_passed_on_ = 0;
  HotKeys hot_keys_;
  bool is_settled_ = true;     // else the next turn has more to settle
  IdTable<Waiting> requests_;  // by ticket of the coordinator, and id of forward
  Sessions sessions_;
  // These need more of another region than can be read of it row by row, and wait until it is here.
  std::vector<std::uint64_t> too_early_;
  Instant look_again_ = kNever;
  Instant stalled_since_ = kNever;
  std::uint64_t incarnation_ = 0;  // the own one, in Forwards of others
  RecentIds forwarded_here_;
  bool leaving_ = false;
};

}  // namespace meridian::node
