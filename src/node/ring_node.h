// The machine of a ring node: decodes what arrives, hands it to whom it concerns, gathers one
// Output.
//
//     client ──> ClientService ──> Coordinator ──> Replica ──> PartitionLog
//     peer   ──> ReplicaServer, Coordinator's acks and reads, CatchUp, FailureDetector, ...
//     gateway ─> GatewayFeed, Replica
//
// It decides nothing itself. All parts share one Turn, so all they do in a turn is one batch. What
// works in the background is a local::Part and in the list `parts_`.

#pragma once

#include <set>
#include <vector>

#include "base/parked_work.h"
#include "base/ports.h"
#include "base/turn.h"
#include "local/admin/admin_log.h"
#include "local/collection/clearance.h"
#include "local/collection/cut_budget.h"
#include "local/collection/log_trimmer.h"
#include "local/collection/loser_sweeper.h"
#include "local/collection/marked_counters.h"
#include "local/collection/stable_cut.h"
#include "local/collection/timer_sweeper.h"
#include "local/coordinator/coordinator.h"
#include "local/coordinator/replica_server.h"
#include "local/hints/hint_store.h"
#include "local/hints/hinted_handoff.h"
#include "local/membership/failure_detector.h"
#include "local/membership/health_watch.h"
#include "local/membership/liveness.h"
#include "local/membership/view_change.h"
#include "local/messages/request_deadline.h"
#include "local/messages/ring_message.h"
#include "local/ordered/ordering.h"
#include "local/repair/audit.h"
#include "local/repair/catch_up.h"
#include "local/repair/copy_teller.h"
#include "local/replica/replica.h"
#include "local/transfer/disk_check.h"
#include "local/transfer/partition_bootstrap.h"
#include "local/transfer/partition_handoff.h"
#include "local/transfer/partition_receiver.h"
#include "local/transfer/partition_refill.h"
#include "local/transfer/partition_sender.h"
#include "local/transfer/peer_clocks.h"
#include "local/upgrade/upgrade.h"
#include "node/backup_service.h"
#include "node/broadcasts.h"
#include "node/client_service.h"
#include "node/message_intake.h"
#include "node/moves/move_service.h"
#include "node/region_loading.h"
#include "node/request_meter.h"
#include "node/requests/machine_options.h"
#include "node/status/region_readiness.h"
#include "wan/feed/gateway_feed.h"
#include "wan/feed/last_word_store.h"

namespace meridian::node {

class RingNode final : public Machine {
 public:
  // All outlive this. Reads its logs from `disk`. Requires a topology that has the node.
  RingNode(RingNodeOptions options, const Storage& disk, const Signer& signer, Log& log);

  // Once, before anything else.
  void Start(Moment now);

  void Receive(Moment now, Message message) override;
  void Serve(Moment now, Request request) override;
  void Durable(Moment now, BatchId up_to) override;
  void Prefetched(Moment now, const std::vector<std::uint64_t>& ids) override;
  void Tick(Moment now) override;
  void Leave(Moment now) override;
  bool IsIdle() const override { return clients_.IsIdle(); }
  HomeLogs& home_logs() { return clients_.homes().logs(); }
  Instant NextDeadline() const override;
  Output TakeOutput() override;

  const local::Replica& replica() const { return replica_; }
  const local::Liveness& liveness() const { return liveness_; }
  const Health& health() const { return health_.health(); }
  std::uint64_t evicted_keys() const { return clients_.evicted_keys(); }
  std::uint64_t expired_keys() const { return clients_.expired_keys(); }
  // Writes kept here for primaries that could not be had.
  std::uint64_t hint_count() const { return hints_.total().rows(); }
  const local::TypeSweeper& type_sweeper() const { return type_sweeper_; }
  const local::TimerSweeper& timer_sweeper() const { return timer_sweeper_; }
  const local::PossibleHolders& possible_holders() const { return clearance_.holders(); }
  const local::Audit& audit() const { return audit_; }
  const local::FormatGossip& formats() const { return upgrade_.gossip(); }
  const local::AdminLog& admin_log() const { return admin_log_; }
  const RegionLoading& loading() const { return loading_; }
  const topology::Ring& ring() const { return ring_; }

 private:
  struct Arrival {
    Message envelope;  // Its body has been decoded.
    local::RingMessage message;
    Instant at;
  };
  struct BackupRead {
    RequestTag tag;
    api::ReadRootedBackup read;
    bool is_rooted = true;
    Instant at;
  };

  void Decode(Moment now, Message message, local::Addressee addressee = {});
  // These two do the work, or park it until what it reads is in memory and decided.
  void Take(Moment now, ParkedWork<Arrival>::Item arrival);
  void Take(ParkedWork<BackupRead>::Item request);
  bool TryDispatch(Moment now, Arrival& arrival, ReadGate& gate);
  // Whether a message that only counts among nodes of one view may be taken; if not, its sender
  // knows.
  bool IsOfThisView(Moment now, const Message& message, local::RingMessage& decoded);
  // What became of views, and of this node's part in a change.
  void TellProgress(Moment now);
  void Dispatch(Moment now, ProcessId from, local::RingMessage& message);
  // Who takes which message, by topic; defined and used in ring_node_dispatch.cc.
  auto ForCopies(Moment now, ProcessId from);
  auto ForClients(Moment now, ProcessId from);
  auto ForLiveness(Moment now, NodeId from);
  auto ForAudit(Moment now, ProcessId from);
  auto ForMoves(Moment now, ProcessId from);
  auto ForCollection(Moment now, ProcessId from);
  void OnFillRows(Moment now, ProcessId from, local::FillRows rows);
  auto ForViews(Moment now, ProcessId from);
  // Nothing when nobody waits for the request any more: then it is dropped, and counted.
  template <class Request>
  std::optional<Duration> TimeLeft(ProcessId from, const Request& request) {
    return ages_.Left(now_.monotonic, from, request.id >> 32, request.deadline);
  }
  void OnFeedOrder(Moment now, ProcessId gateway, const local::FeedOrder& order);
  void Open(Moment now);
  void BeginWhenJudged(Moment now);
  void Begin(Moment now);
  void OnLoadingAnswer(Moment now, ProcessId from, const local::LoadingAnswer& answer);
  void OnFirstOrder(Moment now, const local::FeedOrder& order);
  void SettleLoading();
  // Whether this copy may count in a read of that process.
  bool MayShow(ProcessId reader, PlacementId placement) const;
  void EndTurn();
  bool IsHeld() const { return !is_open_ || upgrade_.IsHeld(); }
  void Administer(RequestTag tag, const api::AdminCommand& command);
  auto ForBackups(RequestTag tag);
  auto ForRedisServer(RequestTag tag);
  auto ForVerdicts(RequestTag tag);
  // What /ready and /ready/region say.
  api::ClientAnswer ServesAnswer() const;
  api::ClientAnswer RegionAnswer(std::optional<std::uint64_t> max_lag_ms = std::nullopt) const;
  void FollowLeftOut(Moment now);
  // All parts, and the machine itself.
  api::Report Describe() const;
  void DescribeSelf(api::Report& report) const;
  void DescribePrefetches(api::Report& report) const;
  void TellOfPeers();
  void FollowHealth(Moment now);

  RingNodeOptions options_;
  Log& log_;
  topology::Ring ring_;
  Turn turn_;
  local::ViewChange view_change_;
  local::Liveness liveness_;
  local::FailureDetector detector_;
  local::HealthWatch health_;
  local::Replica replica_;
  local::HintStore hints_;
  local::DiskCheck disk_check_;
  local::PeerClocks peer_clocks_;
  local::ReplicaServer replica_server_;
  local::Coordinator coordinator_;
  local::Ordering ordering_;
  local::CatchUp catch_up_;
  local::HintedHandoff handoff_;
  local::Audit audit_;
  local::CopyTeller copy_teller_{ring_, turn_, replica_, audit_.peer()};
  local::PartitionSender sender_;
  local::PageScheduler pages_{turn_, replica_, {options_.parked_messages_bytes_max, [this] {
                                                  return options_.IsStalled();
                                                }}};
  local::PartitionReceiver receiver_;
  local::PartitionBootstrap bootstrap_;
  local::PartitionHandoff partition_handoff_;
  local::PartitionRefill refill_{turn_, replica_, pages_};
  local::LogTrimmer trimmer_{turn_, replica_, options_.trimming};
  local::Clearance clearance_{turn_, replica_, hints_, partition_handoff_};
  local::StableCut stable_cut_{
      ring_, turn_, replica_, hints_, clearance_.holders(), trimmer_, options_.stable_cut};
  local::CutBudget budget_;
  local::DeadNodes dead_nodes_;
  local::LoserSweeper loser_sweeper_{ring_, replica_, coordinator_, options_.losers};
  local::Lines lines_{turn_,
                      replica_,
                      hints_,
                      ordering_.voter(),
                      clearance_.holders(),
                      view_change_.view(),
                      options_.line_beat};
  local::TypeSweeper type_sweeper_{turn_, replica_, coordinator_, lines_, options_.sweeps};
  local::TimerSweeper timer_sweeper_{replica_, coordinator_, lines_};
  local::MarkedCounters marked_counters_{turn_, replica_, coordinator_, ordering_.voter(), now_};
  wan::GatewayFeed feed_;
  wan::LastWordStore last_words_{turn_};
  local::ChangeJournal journal_{turn_, replica_, options_.chance};
  BackupService backups_{turn_, replica_};
  local::Upgrade upgrade_;
  RegionLoading loading_;
  ClientService clients_;
  Broadcasts broadcasts_{replica_, liveness_, clients_.heard_writes(), options_.chance,
                         options_.memory_bytes};
  MoveService moves_{{ring_, turn_, log_, options_, view_change_, liveness_, replica_, hints_,
                      clients_,
                      [this] { return coordinator_.IsReady() && !loading_.IsLoading(); }}};
  RequestMeter meter_;
  RegionReadiness region_readiness_;
  local::AdminLog admin_log_;
  // Each event goes through them in this order: what is held here, then who serves from it.
  const std::vector<local::Part*> parts_{&disk_check_,
                                         &partition_handoff_,
                                         &pages_,
                                         &receiver_,
                                         &sender_,
                                         &bootstrap_,
                                         &catch_up_,
                                         &detector_,
                                         &coordinator_,
                                         &ordering_,
                                         &clients_,
                                         &handoff_,
                                         &audit_,
                                         &view_change_,
                                         &meter_,
                                         &trimmer_,
                                         &stable_cut_,
                                         &loser_sweeper_,
                                         &broadcasts_,
                                         &refill_,
                                         &budget_,
                                         &lines_,
                                         &type_sweeper_,
                                         &timer_sweeper_,
                                         &marked_counters_,
                                         &replica_.summaries(),
                                         &replica_.keys(),
                                         &journal_,
                                         &backups_,
                                         &replica_.verifier(),
                                         &upgrade_,
                                         &loading_,
                                         &dead_nodes_,
                                         &clearance_,
                                         &admin_log_,
                                         &replica_.minter().incarnations(),
                                         &moves_};
  Moment now_;            // of the latest event
  bool is_open_ = false;  // The disk is not touched before.
  bool begun_ = false;
  bool may_have_shared_ = false;  // The present actor has been free to mint for shared placements.
  bool has_disk_shared_ = false;  // The same may hold for any actor of this disk.
  std::set<ProcessId> ordering_gateways_;
  std::uint32_t known_to_gateways_ = 0;  // An earlier start has reported under this incarnation.
  bool is_left_out_ = ring_.IsLeftOut({ring_.self().number});  // as of the last view
  Instant next_checkpoint_ = kNever;
  Instant sync_by_ = kNever;  // Then lazy writes are synced, if nothing else has done that.
  std::size_t checkpoint_part_ = 0;
  local::DeadlineTracker ages_;
  DiskIntake disk_intake_{ring_, liveness_};
  // Messages may be reordered anyway, so each has a lane of its own.
  ParkedWork<Arrival> parked_messages_;
  ParkedWork<BackupRead> parked_backups_;
  std::uint64_t dropped_for_disk_ = 0;
  std::uint64_t refused_for_room_ = 0;
  std::uint64_t corrupt_messages_ = 0;
};

}  // namespace meridian::node
