// The machine of a WAN gateway: between the nodes of its region and the gateways of the others.
//
//     FeedRows, SeenReport, LogRows   <─ nodes ─>   FeedOrder, LogRead, Replicate
//     Batch, BatchAck, HeldDots, Heartbeat   <─ other regions' gateways ─>  the same
//
// Keeps nothing that may not be lost. A new process orders the feed, asks every region what it
// holds and goes on from the answers. Never on the path of a client's request, but for the
// levels that span regions.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "api/evidence.h"
#include "api/metrics.h"
#include "base/ports.h"
#include "base/turn.h"
#include "local/admin/admin_log.h"
#include "local/membership/liveness.h"
#include "local/upgrade/format_gossip.h"
#include "topology/ring.h"
#include "wan/audit/region_audit.h"
#include "wan/audit/region_audit_peer.h"
#include "wan/clock_watch.h"
#include "wan/cut_relay.h"
#include "wan/home_relay.h"
#include "wan/lifecycle/acknowledged_teller.h"
#include "wan/lifecycle/fill_pace.h"
#include "wan/lifecycle/fill_source.h"
#include "wan/lifecycle/join_proof.h"
#include "wan/lifecycle/loading_check.h"
#include "wan/lifecycle/placement_exit.h"
#include "wan/lifecycle/region_life.h"
#include "wan/shipping/byte_rate.h"
#include "wan/shipping/client_traffic.h"
#include "wan/shipping/held_questions.h"
#include "wan/shipping/large_messages.h"
#include "wan/shipping/peer_reports.h"
#include "wan/shipping/piece_gatherer.h"
#include "wan/shipping/quorum_reader.h"
#include "wan/shipping/quorum_writer.h"
#include "wan/shipping/relay.h"
#include "wan/shipping/remote_region.h"
#include "wan/shipping/replica_progress.h"
#include "wan/view_follower.h"

namespace meridian::wan {

struct GatewayOptions {
  topology::Topology topology;
  ProcessId self;
  std::uint64_t boot_id = 1;  // differs at every start
  Protocol protocol_ceiling = kNewestProtocol;
  OutboxOptions outbox;
  Duration beat = std::chrono::seconds(1);
  std::size_t beats_per_held_dots = 10;
  RegionAuditOptions audit;
  LargeMessageOptions large_messages;
};

class GatewayNode final : public Machine {
 public:
  // `log` outlives this. Requires a topology that has the gateway.
  GatewayNode(GatewayOptions options, Log& log);
  ~GatewayNode() override;

  // What the links to other regions can take; without it all is sent at once. It outlives this.
  void UseLinks(const LinkGauge& links) { relay_.UseLinks(links); }
  // Once, before anything else.
  void Start(Moment now);

  void Receive(Moment now, Message message) override;
  void Serve(Moment now, Request request) override;
  void Durable(Moment, BatchId) override {}  // it has no disk
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  Output TakeOutput() override;

  const local::AdminLog& admin_log() const { return admin_log_; }
  const topology::Ring& ring() const { return ring_; }
  const local::FormatGossip& formats() const { return formats_; }
  // How many gateways of this region share its work; 0 until a node has told.
  std::size_t sharing() const { return view_.gateways().size(); }
  const Relay& relay() const { return relay_; }
  const RegionAudit& audit() const { return audit_; }
  const RegionLifeFigures& life() const { return life_.figures(); }
  const std::map<RegionId, RemoteRegion>& remotes() const { return remotes_; }

 private:
  class NoStorage;

  void FollowView();
  // One RemoteRegion for each region of the topology that was not removed.
  void FollowRegions();
  void TakeBeforeView(ProcessId from, const WanMessage& message);
  // Whether batches of other regions could be stored and rows be read for them now.
  api::ClientAnswer ReadyAnswer(Moment now) const;
  // `view`: of the sender.
  void FromNode(Moment now, const Message& envelope, local::RingMessage message);
  // Returns the message, unless it is for another gateway or only a fragment. `began` is set to
  // when it began to arrive.
  std::optional<Message> Unwrap(Moment now, Message message, Instant& began);
  void FromGateway(Moment now, ProcessId from, WanMessage message, Instant began);
  void AskWhoIsCleared();
  void FromRemovedRegion(Moment now, ProcessId from, WanMessage message);
  void BeatOfRegion(Moment now);
  void AskRegion(Moment now, RegionId region, const WanMessage& question);
  // Returns false unless the message is a node's page for another region.
  bool TakePage(const Message& message);
  // Of the rows that have come from other regions.
  std::uint64_t ReceivedBytes() const;
  void BeatOfFills(Moment now);
  void BeatOfExits(Moment now);
  void TellHandedOver(Moment now, const RegionHandedOver& word);
  void TellCaughtUp(Moment now);
  // The other regions may not know yet which of them is to fill this one.
  bool IsChoosingSource() const;
  void ChooseSource(Moment now);
  // Regions that hold what this one joins to hold, and can be heard; the nearest first.
  std::vector<FillSource::Candidate> Sources(Moment now) const;
  void KeepLastWords(Moment now);
  bool IsFirst() const;
  // A region that was removed is silent, unless it is being rescued.
  bool Ships() const { return ring_.removed() == Epoch{} || life_.rescues(); }
  void OnLastWords(const local::LastWords& told);
  void OnHandedOver(Moment now, const local::HandedOver& word);
  void OnFeed(const local::FeedRows& rows);
  void OnReport(Moment now, RegionId from, const RegionReport& report);
  void OnHoldingsRequest(Moment now, ProcessId from, const HoldingsRequest& ask);
  void OnLoadingQuestion(Moment now, const Message& envelope,
                         const local::LoadingQuestion& question);
  void OnHoldings(Moment now, ProcessId from, const HoldingsAnswer& answer, Instant began);
  void OnPiece(Moment now, ProcessId from, const BatchPiece& piece);
  void OnReadElsewhere(Moment now, ProcessId from, const local::ReadElsewhere& ask,
                       bool needs_complete);
  void OnRowRequest(Moment now, ProcessId from, const RowRequest& ask, bool needs_complete);
  void OnRowAnswer(RegionId from, RowAnswer answer);
  void OnHeldRequest(Moment now, ProcessId from, std::uint64_t id, HeldQuestion question);
  bool IsHeld(const HeldQuestion& question) const;
  // This gateway's place among those that share the partitions; nothing until a node has told.
  std::optional<std::size_t> Share() const;
  void Order(Moment now);
  local::RegionMarks MarksOfRegions(Moment now) const;
  void FollowShares(Moment now);
  void Beat(Moment now);
  void ExchangeHeldDots(Moment now);
  void BeatOfAudit(Moment now);
  std::vector<RegionId> OriginsToAsk(Moment now, RegionId neighbour, bool is_helper) const;
  void AckWritten(Moment now);
  bool Hears(Moment now, NodeId node) const;
  std::size_t PartitionsWithoutQuorum(Moment now) const;
  // Returns the nodes as far as they have told of themselves.
  local::Liveness NodesAsHeard(Moment now) const;
  bool InvitesClients(Moment now) const;
  void TellStanding(Moment now);
  api::Evidence Testify(Moment now);
  void ServeAdmin(Moment now, RequestTag tag, const api::AdminCommand& command);
  api::ClientAnswer Administer(Moment now, const api::AdminCommand& command);
  api::ClientAnswer BeginRescue();
  auto ForNodes(Moment now, RegionId from);

  std::string StatusJson(Moment now) const;
  api::MetricSet Metrics(Moment now) const;

  GatewayOptions options_;
  topology::Ring ring_;
  std::unique_ptr<NoStorage> no_storage_;
  Turn turn_;
  ViewFollower view_change_;
  local::FormatGossip formats_;
  local::AdminLog admin_log_;
  ReplicaProgress view_;
  RegionLife life_;
  LoadingCheck loading_{ring_, view_, turn_, options_.boot_id};
  AcknowledgedTeller acknowledged_{ring_, view_, turn_};
  PlacementExit exits_{ring_, view_};
  CutRelay cuts_{ring_, view_, turn_};
  QuorumWriter writer_;
  QuorumReader reader_;
  PieceGatherer pieces_;
  Relay relay_{ring_};
  ClientTraffic client_traffic_;
  LargeMessages large_{options_.boot_id, options_.large_messages};
  PeerReports reports_{ring_};
  ClockWatch clocks_;
  std::map<RegionId, RemoteRegion> remotes_;
  HomeRelay homes_{
      ring_,
      turn_,
      remotes_,
      {std::bind_front(&GatewayNode::AskRegion, this), std::bind_front(&GatewayNode::Hears, this)}};
  RingCopies copies_;
  RegionAuditPeer audit_peer_;
  RegionAudit audit_;
  JoinProof proof_{audit_};
  FillSource source_;
  FillPace pace_;
  ByteRate stored_;  // of what other regions bring
  std::uint64_t received_when_ready_ = 0;
  std::uint64_t most_missing_ = 0;  // since the region was last ready
  std::size_t beats_of_join_ = 0;
  HeldQuestions held_questions_{turn_, [this](const HeldQuestion& one) { return IsHeld(one); }};
  struct Rescue {
    ProcessId gateway;
    Instant until;
  };
  std::map<RegionId, Rescue> rescues_;  // regions that were removed, by their last notice
  std::map<NodeId, Instant> heard_;  // nodes of this region; each answers the order of every beat
  std::map<NodeId, std::pair<Instant, Health>> ailments_;  // This is what each has told, and when.
  Log& log_;
  Moment now_;
  Instant next_beat_ = kNever;
  Instant next_order_ = kNever;
  std::size_t beats_ = 0;
  std::size_t silent_regions_ = 0;
  std::size_t words_due_ = 0;  // beats in which nodes are told the last words
  std::uint64_t rows_fed_ = 0;
  std::uint64_t dangling_ = 0;
  std::uint64_t corrupt_messages_ = 0;
};

}  // namespace meridian::wan
