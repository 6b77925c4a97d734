// Takes a region's ring from one view to the next: proposes views, votes on them, spreads what was
// decided, and refuses messages of stale views.
//
//     operator: apply ──> the next view ──> Paxos ──> chosen: adopted, stored, told to all
//     ViewNotice to all at each change        a newer one heard of: ViewRequest, ViewTold
//     each second: ViewNotice to all who are not known to be done, and to others in turn
//     staging, and all gaining nodes are filled            ──> proposes "transitional"
//     transitional, known to enough former primaries, and
//     enough new ones know the votes on what is ordered ──> proposes "stable"
//
// A change begins in the first region that serves. Other regions get each layout from their
// gateways and go through views of their own. So does a region that the layout has and that has no
// view yet: once all of its nodes have said that they have none, the first of them makes it. Any
// voter takes the next step when it is due, so no
// step depends on the node that began the change. A view that was decided is applied to the ring in
// place; the node then tells its parts (TakeAdopted).

#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "api/answer.h"
#include "api/command.h"
#include "base/turn.h"
#include "local/membership/paxos.h"
#include "local/membership/peer_rotation.h"
#include "local/part.h"
#include "topology/ring.h"
#include "topology/start_file.h"

namespace meridian::local {

struct ViewChangeOptions {
  Duration interval = std::chrono::seconds(1);           // of notices
  Duration tell_again = std::chrono::milliseconds(200);  // the same to the same peer
  Duration gone_after = std::chrono::seconds(30);        // who has left and says nothing so long
  Duration apply_timeout = std::chrono::seconds(10);
  PaxosOptions paxos;
  // The format of view 1. The simulator raises it for a system that was finalized long ago.
  Format first_format = kOldestFormat;
  // View 1, if it has been computed already. That takes seconds in a large system.
  std::shared_ptr<const topology::View> first_view;
};

class ViewChange final : public Part {
 public:
  // The view that a process starts with: the one on its disk; without one, the first view, if the
  // topology file is of epoch 1; otherwise none, because the node joins an existing ring and waits
  // to be told its view. A first view is left in `options`.
  static topology::Ring RingAtStart(const topology::Topology& file, ProcessId self,
                                    const Storage& disk, ViewChangeOptions& options);

  // All of these must outlive this object.
  ViewChange(topology::Ring& ring, Turn& turn, Log& log, ViewChangeOptions options)
      : ring_(ring),
        turn_(turn),
        log_(log),
        options_(options),
        paxos_(ring.self(), turn, options.paxos) {}

  // Once, before anything else. `file`: what the process was started with; how that differs from
  // what is in force is logged once this is known.
  void Start(Moment now, const topology::Topology& file);

  // Whether a message of this view may be processed, because sender and receiver are in the same
  // view. If not, the one that is ahead tells the other, or the one that is behind asks.
  bool Accept(Moment now, ProcessId from, std::uint64_t view);
  // Whether the rows that were sent in that other view may be kept all the same. They may at the
  // beginning of a hold of moving keys, which waits until every replica has them.
  bool KeepsRowsOf(std::uint64_t view) const;
  // Call this for any message: a node that sends anything has not gone, even if its notices are
  // held up by a full disk.
  void Heard(Moment now, ProcessId from);
  void OnNotice(Moment now, ProcessId from, const ViewNotice& notice);
  void OnAsk(Moment now, ProcessId from, const ViewRequest& ask);
  void OnTold(Moment now, ViewTold told);
  void OnLayout(Moment now, LayoutTold told);
  void OnAllHeld(Moment now, const AllHeld& told);
  void OnHandedOver(Moment now, const HandedOver& told);
  void OnCall(Moment now, NodeId from, PaxosCall call);
  void OnDurable(Moment now, BatchId up_to) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

  // Handles an operator's request. The answer goes through the turn, at once or when something has
  // been decided.
  void Apply(Moment now, RequestTag tag, const api::ApplyTopology& command);
  void TakeBack(Moment now, RequestTag tag, const api::TakeBackTopology& command);

  // Proposes the next epoch without an operator: one that moves no partition. False when this node
  // may not, or a change is under way. Whether it was chosen shows in the next view.
  bool Propose(Moment now, topology::Topology next);

  // Makes this the region's first view. False unless this is the region's first node, and all its
  // nodes have just said that they have no view.
  bool BeginWith(Moment now, topology::View first);

  // Proposes the next view with this format, unless a change is under way or this node has no vote.
  void ProposeFormat(Moment now, Format format, bool is_new_system);
  // Proposes that garbage collection leaves the node out, or waits for it again. A node comes back
  // only after it has confirmed the view that left it out. Returns whether anything was proposed.
  bool ProposeLeftOut(Moment now, NodeId node, bool is_left_out);

  // A node whose disk was lost has forgotten its votes, so it abstains until it is refilled. By
  // then every slot that it may have voted in is decided.
  void SetAbstains(bool abstains) { paxos_.SetAbstains(abstains); }
  // Sets how far this node is with the current view, and tells the others when that changes.
  void SetProgress(Moment now, bool filled, bool handed_on);

  // Returns true once after each new view.
  bool TakeAdopted() { return std::exchange(adopted_, false); }
  const topology::View& view() const { return view_; }
  // The nodes that the current view still waits for.
  std::vector<NodeId> Awaited() const;
  // Whether the node has been heard since both it and this node entered the view. For a node that
  // has left the ring: whether it has been heard lately.
  bool HasSpoken(NodeId node) const { return notices_.contains(ring_.Process(node)); }
  std::uint64_t stale_messages() const { return stale_messages_; }

 private:
  struct Wish {
    RequestTag tag;
    Epoch epoch;
    Bytes layout;  // encoded; by the time it is known to be chosen, the ring may be further in it
    Instant deadline;
  };

  void Store();
  bool NobodyHasView(Moment now, const topology::Region& region) const;
  void ReportMissingChoice();
  void CompareFile(const topology::Topology& in_force);
  bool CanChange(RequestTag tag, std::uint64_t epoch);
  // A removed node that still has rows for others, and that the next change would cut off from
  // them.
  std::optional<NodeId> HandsOnStill() const;
  void Begin(Moment now, RequestTag tag, topology::Layout next);
  void Refuse(RequestTag tag, api::Status status, std::string why);
  void Adopt(Moment now, topology::View view);
  void OpenSlot(Moment now);
  void AnswerWishes(Moment now);
  void CheckChosen(Moment now);
  void CheckGate(Moment now);
  bool IsGateOpen() const;
  bool MostFormerKnow(crdt::PartitionKey key) const;
  bool MostNewHaveLearned(crdt::PartitionKey key) const;
  bool WaitsForFormerSequencers() const;
  std::vector<ProcessId> Peers() const;
  void SendNotices() { SendNotices(Peers()); }
  void SendNotices(const std::vector<ProcessId>& peers);
  std::vector<ProcessId> PeersDueANotice();
  void ForgetSilent(Moment now);
  void Tell(Moment now, ProcessId to);
  void AskFor(Moment now, ProcessId from);

  topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  ViewChangeOptions options_;
  Paxos paxos_;
  topology::View view_;
  // This is the view before the present one, if that has only begun a hold.
  std::optional<std::uint64_t> before_hold_;
  ViewNotice own_;
  std::map<ProcessId, ViewNotice> notices_;
  std::map<ProcessId, Instant> heard_at_;  // of those that sent one, any message
  Instant adopted_at_{};                   // or started
  BatchId own_after_;                      // own_ counts when this is durable
  bool had_time_ = false;                  // everybody who is up has spoken in this view
  std::vector<ProcessId> up_at_adoption_;  // These nodes were heard shortly before this view.
  std::optional<topology::StartFile> start_file_;
  // These have said that they have no view.
  struct Viewless {
    Instant said_at;
    std::uint32_t further_shards = 0;
  };
  std::map<ProcessId, Viewless> viewless_;
  std::set<NodeId> gaining_;  // of this view, while it is staging
  std::map<ProcessId, Instant> told_;
  PeerRotation rotation_{ring_.self().number};
  std::uint64_t beats_ = 0;
  std::map<ProcessId, std::uint64_t> notified_in_;  // This is the beat of the last notice to each.
  Instant asked_at_{};
  std::optional<Wish> wish_;
  std::optional<Instant> gate_open_since_;
  Instant next_notice_ = kNever;
  bool adopted_ = false;
  std::uint64_t stale_messages_ = 0;
};

}  // namespace meridian::local
