#include "node/ring_node.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/evidence.h"
#include "api/request_rules.h"
#include "base/overloaded.h"
#include "local/messages/ring_message.h"
#include "node/message_reads.h"
#include "node/status/audit_status.h"
#include "node/status/cluster_map.h"
#include "node/status/copy_json.h"
#include "node/status/hot_keys_json.h"
#include "node/status/node_status.h"
#include "node/status/plan_json.h"
#include "node/status/sizes_json.h"
#include "node/status/topology_json.h"

namespace meridian::node {
namespace {

// Checkpoints carry trees, 8 KiB a partition, so they are spread over their interval.
constexpr std::size_t kCheckpointParts = 16;

api::ClientAnswer ForGateways() {
  return Refused(api::Status::kBadRequest, "this is a node; ask a gateway of the region");
}

// These only show how things stand, or end the wait for the format.
bool IsServedWhileHeld(const api::AdminCommand& command) {
  const auto is_one_of = [&]<class... T>(const T&...) {
    return (std::holds_alternative<T>(command) || ...);
  };
  // Release 0.2 could be started again, and would accept a token that was revoked.
  if (const auto* logged = std::get_if<api::AdminLogCommand>(&command)) {
    return !std::holds_alternative<api::RevokeToken>(*logged);
  }
  return is_one_of(api::GetStatus{}, api::GetMetrics{}, api::GetTopology{}, api::GetLayout{},
                   api::GetClock{}, api::FinalizeUpgrade{}, api::AdmitClients{});
}

}  // namespace

RingNode::RingNode(RingNodeOptions options, const Storage& disk, const Signer& signer, Log& log)
    : options_(std::move(options)),
      ring_(local::ViewChange::RingAtStart(options_.topology, options_.self, disk,
                                           options_.view_change)),
      turn_(options_.self, disk),
      view_change_(ring_, turn_, log, options_.view_change),
      detector_(ring_, turn_, liveness_, options_.failure_detector),
      replica_(ring_, turn_, options_.verifying, options_.row_cache_bytes),
      hints_(ring_, turn_, options_.hints),
      disk_check_(ring_, turn_, replica_, options_.disk_check, options_.chance),
      replica_server_(ring_, turn_, replica_, hints_),
      coordinator_(ring_, turn_, replica_, hints_, liveness_, options_.coordinator),
      ordering_(ring_, turn_, log, replica_, liveness_, options_.batches),
      catch_up_(ring_, turn_, replica_, options_.catch_up),
      handoff_(ring_, turn_, replica_, hints_, liveness_, options_.handoff),
      audit_(ring_, turn_, replica_, options_.audit),
      sender_(ring_, turn_, replica_, options_.receiver.bytes_per_answer),
      receiver_(ring_, turn_, replica_, options_.receiver),
      bootstrap_(ring_, turn_, replica_, receiver_, options_.filling),
      partition_handoff_(ring_, turn_, replica_, options_.partition_handoff),
      budget_(replica_, stable_cut_, view_change_, options_.gauge, log),
      dead_nodes_(ring_, liveness_, budget_, view_change_, log, options_.dead_nodes),
      feed_(ring_, turn_, replica_),
      upgrade_(ring_, turn_, log, view_change_, options_.protocol_ceiling, options_.chance),
      loading_(ring_, turn_, log, upgrade_.gossip(), options_.loading, options_.chance),
      clients_(options_, ring_, turn_, coordinator_, ordering_, liveness_, journal_, loading_,
               signer),
      admin_log_(ring_, turn_, log, options_.chance, options_.gauge),
      log_(log) {
  const auto note = [this](const Bytes& storage_key, const crdt::Row& row) {
    loser_sweeper_.OnRow(storage_key, row);
    type_sweeper_.OnCell(storage_key);
    type_sweeper_.OnRow(now_, storage_key, row);
    timer_sweeper_.OnRow(storage_key, row);
  };
  turn_.prefetches().SetClock(&now_);
  replica_.log().SetNotedDotsMax(options_.noted_dots_max);
  replica_.summaries().Configure(options_.summaries, &now_);
  replica_.keys().Configure(options_.key_index, &now_);
  trimmer_.collector().WatchDeadlines(
      [this](const Bytes& storage_key, const crdt::Row& row, std::uint64_t due_ms) {
        if (crdt::ElementOf(storage_key).empty()) return !timer_sweeper_.OnRow(storage_key, row);
        return type_sweeper_.OnDue(now_, storage_key, row, due_ms);
      });
  audit_.WatchRows(note);
  trimmer_.collector().Watch(note);
  trimmer_.collector().OnLineWanted([this](crdt::PartitionKey key) { lines_.WantForExpiry(key); });
  lines_.WatchSettled([this](crdt::PartitionKey key) { trimmer_.LookAtExpired(now_, key); });
}

void RingNode::Start(Moment now) {
  now_ = now;
  upgrade_.Start(now, local::DiskOwner::Of(options_.topology, options_.self));
  view_change_.Start(now, options_.topology);
  view_change_.SetAbstains(true);  // until it is known that this disk remembers its votes
  admin_log_.Load();
  upgrade_.IsHeld() ? loading_.Hold(upgrade_.WhyHeld()) : Open(now);
}

void RingNode::Open(Moment now) {
  is_open_ = true;
  partition_handoff_.Load();
  replica_.trees().OpenJournal();
  replica_.Start();
  replica_.trees().EndReplay();
  journal_.Load(now);
  hints_.Load();
  clearance_.Load();
  last_words_.Load();
  ordering_.Load(now);
  next_checkpoint_ = now.monotonic + options_.checkpoint_interval / kCheckpointParts;
  disk_check_.Start(now);
  loading_.Start(now, disk_check_.has_mark());
  replica_.minter().incarnations().StartClock(now);
  BeginWhenJudged(now);
}

void RingNode::BeginWhenJudged(Moment now) {
  if (!replica_.minter().incarnations().MayBegin(now.monotonic)) return;
  if (!begun_ && loading_.AwaitsAnswers(now)) return;
  if (begun_ ? disk_check_.contradicted() : disk_check_.judged()) Begin(now);
}

void RingNode::OnLoadingAnswer(Moment now, ProcessId from, const local::LoadingAnswer& answer) {
  if (!loading_.OnAnswer(from, answer) || begun_) return;
  peer_clocks_.Add(now, from, answer.clock_ms);
  BeginWhenJudged(now);
}

void RingNode::SettleLoading() {
  if (!loading_.HasWork()) return;
  const bool has_room = options_.Room() != DiskRoom::kNone;
  if (loading_.Settle(now_, !bootstrap_.LacksOwn(), has_room)) disk_check_.LookAtOwnDots();
}

// Draws the next incarnation: at the start, and when this disk turns out late to be an old one.
// The same batch marks what partitions lack, so nothing is minted before that is durable.
void RingNode::Begin(Moment now) {
  begun_ = true;
  turn_.prefetches().AllowBlocking();
  loading_.Begin(now, disk_check_.must_fill());
  if (disk_check_.must_fill()) {
    journal_.Renew();
    for (const crdt::PartitionKey key : replica_.log().partitions()) {
      replica_.log().MarkIncomplete(key);
      ordering_.LoseVotes(key);
    }
    log_.Write(Severity::kWarning,
               std::string(disk_check_.is_empty() ? "this disk is empty" : "this disk is old") +
                   ", as peers know: all partitions are filled from them");
  }
  // An old copy may hide a start of a moment ago, of which no peer has heard.
  const bool is_old = disk_check_.must_fill() && !disk_check_.is_empty();
  const std::uint32_t used =
      std::max({disk_check_.known_incarnation(), peer_clocks_.IncarnationReached(now),
                is_old ? local::IncarnationAt(now.wall) : 0});
  replica_.minter().Begin(now, used, options_.chance);
  disk_check_.Begin(now);
  coordinator_.Start();
  clients_.Start(replica_.actor());
  broadcasts_.Start(replica_.actor());
  catch_up_.Start(now);
  audit_.Start(now);
  bootstrap_.Start(local::FirstIdOf(replica_.actor()));
  partition_handoff_.FollowView(now);
  bootstrap_.Follow(now);
  refill_.Start(replica_.actor());
  stable_cut_.Start(now);
  lines_.Start(now);
  ordering_.learner().Follow(now);
  log_.Write(Severity::kInfo, "started as " + ToString(replica_.actor()) + ", holding " +
                                  std::to_string(replica_.log().partitions().size()) +
                                  " partitions");
}

// The checkpoint spares the next start the log's tail.
void RingNode::Leave(Moment now) {
  now_ = now;
  if (!is_open_) return;
  detector_.Leave(now);
  clients_.Leave();
  if (options_.Room() != DiskRoom::kNone) replica_.log().Checkpoint();
}

void RingNode::Receive(Moment now, Message message) {
  now_ = now;
  if (upgrade_.Take(now, message) || !is_open_) return;
  if (message.from.role == Role::kNode) {
    detector_.Heard(now, {message.from.number});
    clients_.Heard(now, {message.from.number});
  }
  view_change_.Heard(now, message.from);
  loading_.Heard(message.from, message.speaks);
  Result<local::RingMessage> decoded = local::UnpackRingMessage(message.body);
  if (!decoded) {
    ++corrupt_messages_;
    log_.Write(Severity::kWarning, "message of " + ring_.topology().NameOf(message.from) +
                                       " dropped: " + decoded.error().message);
    return;
  }
  const std::size_t bytes = std::exchange(message.body, {}).size();
  Take(now, {{std::move(message), *std::move(decoded)}, {}, bytes});
}

// A message that was parked is judged anew, as if the network had delayed it.
void RingNode::Take(Moment now, ParkedWork<Arrival>::Item arrival) {
  const local::RingMessage& message = arrival.work.message;
  if (local::NeedsOf(message).room && options_.Room() == DiskRoom::kNone) {
    ++refused_for_room_;
    return;
  }
  const bool is_first_try = arrival.gate.id() == 0;
  if (IsOfThisView(now, arrival.work.envelope, message) &&
      !TryDispatch(now, arrival.work, arrival.gate)) {
    const bool is_full = turn_.prefetches().IsOverloaded() ||
                         parked_messages_.bytes() >= options_.parked_messages_bytes_max;
    const std::uint64_t id = arrival.gate.id();
    if (is_first_try && is_full) {
      turn_.prefetches().Cancel(id);
      ++dropped_for_disk_;
    } else {
      parked_messages_.Park(id, std::move(arrival));
    }
  }
  TellProgress(now);
}

bool RingNode::TryDispatch(Moment now, Arrival& arrival, ReadGate& gate) {
  const auto dispatch = [&] { Dispatch(now, arrival.envelope.from, arrival.message); };
  const DiskUse use = DiskUseOf(arrival.message);
  if (use == DiskUse::kReads) return gate.Try(turn_, dispatch);
  if (use == DiskUse::kApplies && options_.IsStalled()) {
    ++dropped_for_disk_;
    return true;
  }
  const auto rehearse = [&] {
    RehearseRows(arrival.message, {replica_, hints_, receiver_, refill_});
  };
  if (use == DiskUse::kApplies && !gate.Try(turn_, rehearse)) return false;
  dispatch();
  return true;
}

void RingNode::Take(ParkedWork<BackupRead>::Item request) {
  const auto& [tag, read] = request.work;
  if (request.gate.Try(turn_, [&] { backups_.Rehearse(request.work.read); })) {
    const api::ClientAnswer answer = backups_.ReadWithRoot(read);
    const BatchId after = answer.status == api::Status::kOk ? turn_.Barrier() : BatchId{};
    return turn_.Reply(tag, api::EncodeAnswer(answer), after);
  }
  const std::uint64_t id = request.gate.id();
  parked_backups_.Park(id, std::move(request));
}

void RingNode::Prefetched(Moment now, const std::vector<std::uint64_t>& ids) {
  now_ = now;
  for (const std::uint64_t id : ids) turn_.prefetches().End(id);
  for (auto& arrival : parked_messages_.TakeReady(ids)) Take(now, std::move(arrival));
  for (auto& request : parked_backups_.TakeReady(ids)) Take(std::move(request));
  for (local::Part* const part : parts_) part->OnPrefetched(now, ids);
}

bool RingNode::IsOfThisView(Moment now, const Message& message, const local::RingMessage& decoded) {
  if (!local::NeedsOf(decoded).same_view || view_change_.Accept(now, message.from, message.view))
    return true;
  if (const auto* forward = std::get_if<local::Forward>(&decoded)) {
    clients_.RefuseForward(message.from, *forward);
  }
  return false;
}

void RingNode::TellProgress(Moment now) {
  if (view_change_.TakeAdopted()) {
    for (local::Part* const part : parts_) part->FollowView(now);
    FollowLeftOut(now);
  }
  if (!begun_) return;
  if (partition_handoff_.TakeKept()) bootstrap_.Follow(now);
  view_change_.SetAbstains(bootstrap_.LacksOwn());
  const bool has_hints = !ring_.HasSelf() && hints_.total().rows() != 0;  // it may not be stopped
  const bool is_filled =
      bootstrap_.IsDone() && !partition_handoff_.ErasesWanted() && ordering_.learner().HasLearned();
  view_change_.SetProgress(now, is_filled, partition_handoff_.IsDone() && !has_hints);
}

// Collection went on without this node until the view that takes it back, so it may show what the
// others have deleted and forgotten. It pulls its partitions after that view, too.
void RingNode::FollowLeftOut(Moment now) {
  const bool was_left_out = std::exchange(is_left_out_, ring_.IsLeftOut({ring_.self().number}));
  if (!is_left_out_ && !was_left_out) return;
  journal_.Renew();
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    if (ring_.IsMine(key)) replica_.log().MarkIncomplete(key);
  }
  if (begun_) bootstrap_.Follow(now);
}

// Of puts and gets, and of the copies that they leave.
auto RingNode::ForCopies(Moment now, ProcessId from) {
  const NodeId node{from.number};
  return Overloaded{
      [=, this](local::Replicate& m) {
        if (TimeLeft(from, m)) replica_server_.OnReplicate(from, std::move(m));
      },
      [=, this](const local::ReadRow& m) {
        if (TimeLeft(from, m)) replica_server_.OnReadRow(from, m, begun_);
      },
      [=, this](const local::ReadRange& m) {
        if (TimeLeft(from, m)) replica_server_.OnReadRange(from, m, begun_);
      },
      [=, this](local::RangeRead& m) { coordinator_.OnRangeRead(node, std::move(m)); },
      [=, this](const local::KeepHint& m) { replica_server_.OnKeepHint(now, from, m); },
      [=, this](const local::ReplicateAck& m) {
        for (const std::uint64_t id : m.ids) {
          if (handoff_.OnReplicateAck(now, node, id)) continue;
          if (ordering_.OnReplicateAck(node, id)) continue;
          coordinator_.OnReplicateAck(node, id);
        }
      },
      [=, this](local::RowRead& m) { coordinator_.OnRowRead(now, node, std::move(m)); },
      [=, this](local::HintRead& m) { coordinator_.OnHintRead(now, node, std::move(m)); },
      [=, this](const local::RowDigest& m) { coordinator_.OnRowDigest(now, node, m); },
      [=, this](const local::ReadRefused& m) { coordinator_.OnReadRefused(now, node, m); },
      [=, this](const local::HintRefused& m) { coordinator_.OnHintRefused(now, node, m); },
      [=, this](const local::RowElsewhere& m) { coordinator_.OnRowElsewhere(now, m); },
      [=, this](const local::OrderCall& m) { ordering_.OnCall(now, from, m); },
      [=, this](local::VoteCall& m) { ordering_.OnCall(now, from, std::move(m)); },
      [=, this](local::BarrierCall& m) {
        if (m.kind == local::BarrierCall::Kind::kConfirm && !loading_.Knows(m.partition)) return;
        const bool is_rehearsed = m.kind == local::BarrierCall::Kind::kPull;
        ordering_.OnCall(now, from, is_rehearsed ? m : std::move(m));
      },
      [=, this](const local::SeenProbe& m) {
        clients_.OnPeerIncarnation(from, m.incarnation);
        stable_cut_.OnPeerIncarnation(node, m.incarnation);
        catch_up_.OnProbe(now, node, m);
      },
      [=, this](const local::CatchUpRequest& m) { catch_up_.OnAsk(now, node, m); },
      [=, this](const local::AbridgedCatchUpRequest& m) { catch_up_.OnAsk(now, node, m); },
      [=, this](local::CatchUpRows& m) { catch_up_.OnRows(now, node, std::move(m)); },
  };
}

// Of requests that are another's to answer, and of other regions.
auto RingNode::ForClients(Moment now, ProcessId from) {
  return Overloaded{
      [=, this](local::Forward& m) {
        if (const auto left = TimeLeft(from, m)) clients_.OnForward(now, from, std::move(m), *left);
      },
      [=, this](local::Forwarded& m) { clients_.OnForwarded(now, from, std::move(m)); },
      [=, this](const local::ForwardRefused& m) { clients_.OnForwardRefused(now, from, m); },
      [=, this](const local::HeldEverywhere& m) {
        coordinator_.OnHeldEverywhere(m);
        clients_.OnHeldElsewhere(m);
      },
      [=, this](const local::JournalRead& m) {
        if (const auto page = journal_.Read(m)) turn_.Send(from, Pack(*page), turn_.Barrier());
      },
      [=, this](local::JournalPage& m) {
        clients_.OnJournalPage(now, {from.number}, std::move(m));
      },
      [=, this](local::Notify& m) { broadcasts_.OnNotify(now, from, std::move(m)); },
      [=, this](local::Notified& m) { broadcasts_.OnNotified(from, std::move(m)); },
      [=, this](const local::FeedOrder& m) { OnFeedOrder(now, from, m); },
      [=, this](const local::LastWords& m) { last_words_.OnWords(m); },
      [=, this](const local::RegionMarks& m) { clients_.OnRegionMarks(now, from, m); },
      [=, this](const local::LogRead& m) { feed_.OnLogRead(from, m); },
      // These are for gateways.
      [=, this](const local::FeedRows&) { ++corrupt_messages_; },
      [=, this](const local::SeenReport&) { ++corrupt_messages_; },
      [=, this](const local::LogRows&) { ++corrupt_messages_; },
      [=, this](const local::HeldRequest&) { ++corrupt_messages_; },
      [=, this](const local::MajorityRequest&) { ++corrupt_messages_; },
      [=, this](const local::ReadElsewhere&) { ++corrupt_messages_; },
  };
}

void RingNode::OnFeedOrder(Moment now, ProcessId gateway, const local::FeedOrder& order) {
  last_words_.OnOrder(gateway, order);
  if (order.incarnation == 0) admin_log_.gossip().Greet(gateway);
  wan::GatewayFeed::News news;
  for (const auto& [key, rows] : hints_.partitions()) news.hinted.push_back(key);
  news.p99 = meter_.RecentP99(now.monotonic);
  feed_.OnOrder(now, gateway, order, news);
}

auto RingNode::ForLiveness(Moment now, NodeId from) {
  return Overloaded{
      [=, this](const local::LiveGossip& m) { detector_.OnGossip(now, from, m); },
      [=, this](const local::Ping& m) { detector_.OnPing(from, m); },
      [=, this](const local::PingAck& m) { detector_.OnPingAck(from, m); },
      [=, this](const local::PingFor& m) { detector_.OnPingFor(now, from, m); },
      [=, this](const local::PingForDone& m) { detector_.OnPingForDone(m); },
  };
}

auto RingNode::ForAudit(Moment now, ProcessId process) {
  const NodeId from{process.number};
  return Overloaded{
      [=, this](const local::AuditRoots& m) { audit_.OnRoots(now, from, m); },
      [=, this](const local::AuditBranches& m) { audit_.OnBranches(now, from, m); },
      [=, this](const local::AuditLeaves& m) { audit_.peer().OnLeaves(from, m); },
      [=, this](const local::AuditDiffering& m) { audit_.OnDiffering(now, from, m); },
      [=, this](const local::AuditList& m) { audit_.peer().OnList(from, m); },
      [=, this](local::AuditRows& m) { audit_.OnRows(now, from, std::move(m)); },
      [=, this](const local::AuditMend& m) { audit_.peer().OnMend(m); },
      [=, this](const local::AuditRestore& m) { audit_.peer().OnRestore(from, m); },
      [=, this](const local::CopyRead& m) { copy_teller_.OnRead(process, m); },
      [=, this](const local::CopyMend& m) { copy_teller_.OnMend(process, m); },
      // These are for gateways.
      [=, this](const local::CopyTold&) { ++corrupt_messages_; },
      [=, this](const local::CopyMended&) { ++corrupt_messages_; },
  };
}

// Of disks, and of partitions that move.
auto RingNode::ForMoves(Moment now, ProcessId from) {
  const NodeId node{from.number};
  return Overloaded{
      [=, this](const local::DiskRequest& m) {
        admin_log_.gossip().Greet(from);
        disk_check_.OnAsk(node, m);
      },
      [=, this](const local::DiskKnown& m) {
        disk_check_.OnKnown(now, node, m);
        BeginWhenJudged(now);
      },
      [=, this](const local::IncarnationMark& m) { disk_check_.OnIncarnationMark(node, m); },
      // Before it has begun, it is not known whether this disk is an old one.
      [=, this](const local::FillRequest& m) {
        sender_.OnAsk(from, m, begun_ && !replica_.log().IsIncomplete(m.key));
      },
      [=, this](local::FillRows& m) { OnFillRows(now, from, std::move(m)); },
      [=, this](const local::RootDigestRequest& m) {
        bootstrap_.OnRootDigestRequest(node, m, begun_);
      },
      [=, this](const local::RootDigest& m) { bootstrap_.OnRootDigest(now, m); },
      [=, this](const local::HandOn& m) { partition_handoff_.OnHandOn(node, m); },
      [=, this](const local::HeldHere& m) { partition_handoff_.OnHeldHere(node, m); },
  };
}

// Rows without an id come from a node that hands its partition on, and no pages went before them.
void RingNode::OnFillRows(Moment now, ProcessId from, local::FillRows rows) {
  if (refill_.OnRows(now, from, rows)) return;
  if (rows.id == 0) refill_.OnTrimmed(now, from, {0, {{rows.key, rows.trimmed}}, from});
  receiver_.OnRows(now, {from.number}, std::move(rows));
}

// Of what everybody holds, and of what is gone from logs since.
auto RingNode::ForCollection(Moment now, ProcessId from) {
  return Overloaded{
      [=, this](const local::CutQuestion& m) { stable_cut_.OnQuestion(now, from, m); },
      [=, this](const local::CutAnswer& m) { stable_cut_.OnAnswer(now, from, m); },
      [=, this](const local::Trimmed& m) { refill_.OnTrimmed(now, from, m); },
      [=, this](const local::FillElsewhere& m) { sender_.OnAsk(from, m); },
      [=, this](local::FilledElsewhere& m) { refill_.OnRows(now, m.peer, m.answer); },
      [=, this](const local::CaughtUp& m) { budget_.OnCaughtUp(now, m); },
      [=, this](const local::ClearedNodes& m) { clearance_.OnCleared(from, m); },
      [=, this](const local::LineCall& m) { lines_.OnCall(now, m); },
  };
}

auto RingNode::ForViews(Moment now, ProcessId from) {
  return Overloaded{
      [=, this](local::PaxosCall& m) { view_change_.OnCall(now, {from.number}, std::move(m)); },
      [=, this](const local::ViewNotice& m) { view_change_.OnNotice(now, from, m); },
      [=, this](const local::ViewRequest& m) {
        if (m.number == 0) admin_log_.gossip().Greet(from);
        view_change_.OnAsk(now, from, m);
      },
      [=, this](local::ViewTold& m) { view_change_.OnTold(now, std::move(m)); },
      [=, this](local::LayoutTold& m) { view_change_.OnLayout(now, std::move(m)); },
      [=, this](const local::AllHeld& m) { view_change_.OnAllHeld(now, m); },
      [=, this](const local::HandedOver& m) { view_change_.OnHandedOver(now, m); },
      [=, this](const local::LoadingQuestion& m) { loading_.OnQuestion(now, from, m); },
      [=, this](const local::LoadingAnswer& m) { OnLoadingAnswer(now, from, m); },
      [=, this](const local::RegionReturn& m) {
        loading_.OnReturn(from, m);
        region_readiness_.OnReturn(m);
      },
      [=, this](const local::RegionStanding& m) {
        loading_.OnReturn(from, m.returned);
        region_readiness_.OnStanding(now, from, m);
        budget_.OnStanding(now, m);
      },
      // The upgrade has taken these before they are dispatched.
      [](const local::FormatNotice&) {},
      [](const local::FormatCall&) {},
      [=, this](const local::AdminDigests& m) { admin_log_.gossip().On(now, from, m); },
      [=, this](const local::AdminPull& m) { admin_log_.gossip().On(now, from, m); },
      [=, this](const local::AdminRecords& m) { admin_log_.gossip().On(now, from, m); },
  };
}

// A message that nobody here takes does not compile.
void RingNode::Dispatch(Moment now, ProcessId from, local::RingMessage& message) {
  if (!begun_ && local::NeedsOf(message).incarnation) return;
  const NodeId node{from.number};
  std::visit(Overloaded{ForCopies(now, from), ForClients(now, from), ForLiveness(now, node),
                        ForAudit(now, from), ForMoves(now, from), ForCollection(now, from),
                        ForViews(now, from)},
             message);
}

void RingNode::Serve(Moment now, Request request) {
  now_ = now;
  Result<api::Command> command = api::TakeCommand(request);
  if (!command) {
    const std::string why = "the request cannot be read: " + command.error().message;
    const auto refusal = Refused(api::Status::kBadRequest, why);
    return turn_.Reply(request.tag, api::EncodeAnswer(refusal));
  }
  if (IsHeld() && !std::holds_alternative<api::AdminCommand>(*command)) {
    return turn_.Reply(request.tag, api::EncodeAnswer(loading_.Refusal()));
  }
  std::visit(Overloaded{
                 [&](api::KeyCommand& on_key) {
                   meter_.Begin(now.monotonic, request.tag, LabelOf(on_key));
                   clients_.Serve(now, request.tag, std::move(on_key), std::move(request.exchange));
                 },
                 [&](api::ManyKeysCommand& many) {
                   // Waiting for a change is not slowness, by which fills would be throttled.
                   if (!std::holds_alternative<api::ReadChanges>(many)) {
                     meter_.Begin(now.monotonic, request.tag, LabelOf(many));
                   }
                   clients_.ServeMany(now, request.tag, std::move(many));
                 },
                 [&](const api::AdminCommand& admin) { Administer(request.tag, admin); },
             },
             *command);
}

auto RingNode::ForBackups(RequestTag tag) {
  const auto reply = [tag, this](const api::ClientAnswer& answer) {
    turn_.Reply(tag, api::EncodeAnswer(answer),
                answer.status == api::Status::kOk ? turn_.Barrier() : BatchId{});
  };
  return Overloaded{
      [=, this](const api::ReadBackup& m) {
        turn_.prefetches().AllowBlocking();
        reply(backups_.Read(m));
      },
      [=, this](const api::ReadRootedBackup& m) {
        Take({{tag, m}, {}});
      },
      [=, this](const api::RestoreBackup& m) {
        turn_.prefetches().AllowBlocking();
        reply(backups_.Restore(m));
      },
      [=, this](const api::RestoreLayout& m) {
        reply(backups_.TakeLayout(now_, m, view_change_));
        TellProgress(now_);
      },
  };
}

// A new system of one region, and one of format 2, wait only for the format: a part of their start.
api::ClientAnswer RingNode::ServesAnswer() const {
  if (IsHeld()) return loading_.Refusal();
  api::ClientAnswer answer = ReadyAnswer(now_, ring_, replica_, detector_);
  const bool is_starting = loading_.IsLoading() &&
                           (ring_.topology().regions.size() == 1 || upgrade_.began_in_format_2());
  return answer.status == api::Status::kOk && is_starting ? loading_.Refusal() : answer;
}

api::ClientAnswer RingNode::RegionAnswer(std::optional<std::uint64_t> max_lag_ms) const {
  const std::size_t lacking = PartitionsWithoutQuorum(now_, ring_, replica_, detector_);
  api::ClientAnswer answer = region_readiness_.Answer(now_, ring_, lacking, max_lag_ms);
  return answer.status == api::Status::kOk && loading_.IsLoading() ? loading_.Refusal() : answer;
}

auto RingNode::ForVerdicts(RequestTag tag) {
  const auto reply = [tag, this](const auto& answer) {
    const char* const why_not = !ring_.IsKnown() || !ring_.HasSelf()
                                    ? "this node is not part of the ring"
                                : !replica_.HasStarted() ? "this node is starting"
                                                         : nullptr;
    turn_.Reply(
        tag, api::EncodeAnswer(why_not == nullptr ? answer()
                                                  : Refused(api::Status::kUnavailable, why_not)));
  };
  const auto evidence = [this] {
    api::Evidence own{ring_.self().region, ring_.topology().epoch};
    own.has_quorums = ReadyAnswer(now_, ring_, replica_, detector_).status == api::Status::kOk;
    own.invites_clients = RegionAnswer().status == api::Status::kOk;
    return api::ClientAnswer{.values = {api::EncodeEvidence(own)}};
  };
  return Overloaded{
      [=, this](const api::GetRegionReadiness&) { reply([&] { return RegionAnswer(); }); },
      [=, this](const api::GetRegionReadinessWithin& m) {
        reply([&] { return RegionAnswer(m.max_lag_ms); });
      },
      [=, this](const api::GetNodeReadiness&) {
        reply([&] { return NodeReadyAnswer(now_, ring_, replica_, detector_, options_.Room()); });
      },
      [=](const api::GetEvidence&) { reply(evidence); },
      [=, this](const api::AdmitClients&) {
        if (upgrade_.gossip().MeetsFormat2()) {
          return turn_.Reply(tag, api::EncodeAnswer(loading_.Refusal()));
        }
        region_readiness_.Admit();
        loading_.Force(now_, tag);
      },
  };
}

void RingNode::Administer(RequestTag tag, const api::AdminCommand& command) {
  const auto reply = [&](const api::ClientAnswer& answer) {
    turn_.Reply(tag, api::EncodeAnswer(answer));
  };
  if (IsHeld() && !IsServedWhileHeld(command)) return reply(loading_.Refusal());
  const auto show = [&](Bytes value) { reply({.values = {std::move(value)}}); };
  const auto if_member = [&](const auto& answer) {
    if (ring_.IsKnown() && ring_.HasSelf()) return reply(answer());
    reply(Refused(api::Status::kUnavailable, "this node is not part of the ring"));
  };
  std::visit(
      Overloaded{
          [&](const api::GetStatus&) { show(StatusJson(Describe()).dump()); },
          [&](const api::GetMetrics&) { show(api::EncodeMetrics(Describe().metrics())); },
          [&](const api::GetReadiness&) { if_member([&] { return ServesAnswer(); }); },
          [&](const api::GetCopy& m) {
            turn_.prefetches().AllowBlocking();
            if_member([&] { return CopyAnswer(ring_, replica_, m); });
          },
          [&](const api::BeginAudit& m) {
            if_member([&] { return BeginAudit(now_, replica_, audit_, m); });
          },
          [&](const api::GetTopology&) {
            show(TopologyJson(ring_, view_change_, bootstrap_.figures(), receiver_.Progress(now_),
                              partition_handoff_.partitions()));
          },
          [&](const api::GetPartitionSizes& m) {
            turn_.prefetches().AllowBlocking();
            reply(SizesAnswer(ring_, replica_.log(), turn_, options_.receiver, m.from));
          },
          [&](const api::GetLayout& m) { reply(NewerLayout(ring_, m.known_view)); },
          [&](const api::ApplyTopology& m) { view_change_.Apply(now_, tag, m); },
          [&](const api::TakeBackTopology& m) { view_change_.TakeBack(now_, tag, m); },
          [&](const api::FinalizeUpgrade&) { upgrade_.Finalize(now_, tag); },
          [&](const api::GetClock&) { reply(api::AnswerWithClock(now_.monotonic)); },
          [&](const api::BeginComparison&) { reply(ForGateways()); },
          [&](const api::GetComparison&) { reply(ForGateways()); },
          ForVerdicts(tag),
          [&](const api::RescueRegion&) { reply(ForGateways()); },
          [&](const api::Broadcast& m) { broadcasts_.Begin(now_, tag, m); },
          [&](const api::GetClusterMap& m) {
            if_member([&] { return ClusterMapAnswer(ring_, liveness_, m.space); });
          },
          [&](const api::AnswerNotice& m) {
            broadcasts_.OnAnswer(m);
            reply({});
          },
          [&](const api::PlanTopology& m) { reply(PlanAnswer(view_change_.view(), m.file)); },
          ForBackups(tag),
          [&](const api::AdminLogCommand& m) {
            admin_log_.Serve(now_, tag, m, [&](const auto& inner) { Administer(tag, inner); });
          },
          [&](const api::GetHotKeys&) {
            show(HotKeysJson(ring_.topology().NameOf(ring_.self()), ring_.topology(),
                             clients_.hot_keys(), now_.monotonic));
          },
      },
      command);
}

api::Report RingNode::Describe() const {
  api::Report report("meridian_node_");
  DescribeSelf(report);
  DescribePrefetches(report);
  if (ring_.IsKnown() && ring_.HasSelf() && replica_.HasStarted()) {
    const api::ClientAnswer verdict = RegionAnswer();
    report.Show({"region_ready"}, verdict.status == api::Status::kOk);
    if (verdict.status != api::Status::kOk) report.Show({"why_region_not_ready"}, verdict.message);
  }
  for (const local::Part* const part : parts_) part->Describe(now_, report);
  return report;
}

void RingNode::DescribeSelf(api::Report& report) const {
  const bool is_ready = replica_.HasStarted();
  const DiskRoom room = options_.Room();
  const std::uint64_t dangling =
      catch_up_.counters().dangling + feed_.dangling() + sender_.dangling();
  std::uint64_t dots = 0;
  std::size_t actors = 0;
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    dots += replica_.log().Seen(key).Count();
    actors += replica_.log().Seen(key).entries().size();
  }
  report.Gauge("seen_vector_entries",
               "Entries of all seen vectors here: one per partition and start of a writer.",
               actors);
  report.Show({"name"}, ring_.topology().NameOf(ring_.self()));
  report.Show({"role"}, "node");
  report.Show({"region"}, ring_.region().name);
  report.Show({"ready"}, is_ready);
  report.Show({"incarnation"}, replica_.actor().incarnation());
  report.Show({"partitions"}, replica_.log().partitions().size());
  report.Show({"mutations_seen"}, dots);
  report.Show({"dangling_log_rows"}, dangling);
  report.Show({"orphaned_log_rows"}, dangling);  // its deprecated name
  report.Show({"disk_room"}, NameOf(room));
  report.Show({"reads", "expired_requests_dropped"}, ages_.expired());
  report.Gauge("ready", "1 when the node has started.", is_ready ? 1 : 0);
  const api::ClientAnswer serves = ServesAnswer();
  report.Show({"serves"}, serves.status == api::Status::kOk);
  if (serves.status != api::Status::kOk) report.Show({"why_not"}, serves.message);
  report.Gauge("serves", "1 when requests at local_quorum would succeed here: what /ready says.",
               serves.status == api::Status::kOk ? 1 : 0);
  report.Gauge("disk_room",
               "0 plenty, 1 low: new values of clients are refused, 2 none: nothing is written.",
               static_cast<std::uint64_t>(room));
  const DiskSpace space = options_.Space();
  if (space.all_bytes != 0) {
    report.Show({"disk", "free_bytes"}, space.free_bytes);
    report.Show({"disk", "all_bytes"}, space.all_bytes);
    report.Gauge("disk_free_bytes", "Free space of the file system that has the data.",
                 space.free_bytes);
    report.Gauge("disk_bytes", "All space of the file system that has the data.", space.all_bytes);
  }
  report.Counter("dangling_log_rows_total", "Log rows whose data row is missing.", dangling);
  report.Counter("corrupt_messages_total", "Messages that could not be decoded.",
                 corrupt_messages_);
  report.Counter("messages_refused_for_room_total", "Rows and digests not taken: the disk is full.",
                 refused_for_room_);
  report.Counter("requests_expired_total", "Requests of peers dropped: nobody waited any more.",
                 ages_.expired());
  const local::ReplicaCounters& rows = replica_.counters();
  report.Counter("rows_applied_total", "Rows that changed what is stored.", rows.rows_applied);
  report.Counter("rows_known_total", "Rows that brought nothing new.", rows.rows_known);
  report.Counter("conflicts_total",
                 "Writes that met a concurrent one in this node's copy of a row.", rows.conflicts);
  report.Counter("rows_refused_total", "Rows of partitions not held here.", rows.rows_refused);
  report.Counter("versions_dropped_total", "Received versions already overwritten here.",
                 rows.versions_dropped);
}

void RingNode::DescribePrefetches(api::Report& report) const {
  const Prefetches& prefetches = turn_.prefetches();
  report.Counter("prefetches_total", "Times that work was set aside while its rows were read.",
                 prefetches.ordered());
  report.Gauge("prefetches_open", "Of those, how many wait for the disk now.", prefetches.open());
  report.Gauge("disk_overloaded", "1 while requests are refused because the disk is behind.",
               prefetches.IsOverloaded() || options_.IsStalled() ? 1 : 0);
  report.Counter("messages_dropped_for_disk_total",
                 "Messages of peers that were dropped because the disk was behind.",
                 dropped_for_disk_);
}

void RingNode::Durable(Moment now, BatchId up_to) {
  now_ = now;
  turn_.MarkDurable(up_to);
  if (!is_open_) return;
  for (local::Part* const part : parts_) part->OnDurable(now, up_to);
  TellProgress(now);
  if (replica_.HasStarted() && !detector_.HasStarted()) detector_.Start(now, replica_.actor());
}

void RingNode::TellOfPeers() {
  constexpr const char* kSaid[] = {" is alive", " is suspect: silent, and no probe reached it",
                                   " is down", " has left"};
  for (const auto& [peer, state] : detector_.TakeChanges()) {
    const bool is_well = state == local::PeerState::kAlive || state == local::PeerState::kLeft;
    log_.Write(is_well ? Severity::kInfo : Severity::kWarning,
               ring_.topology().NameOf(ring_.Process(peer)) + kSaid[static_cast<int>(state)]);
  }
}

void RingNode::Tick(Moment now) {
  now_ = now;
  if (upgrade_.IsHeld()) upgrade_.Tick(now);
  if (upgrade_.IsHeld()) return;
  if (!is_open_) {
    turn_.prefetches().AllowBlocking();
    Open(now);
  }
  const DiskRoom room = options_.Room();
  detector_.SetLoad(clients_.waiting());
  detector_.SetRoom(room);
  replica_.SetReadOnly(room == DiskRoom::kNone);
  hints_.SetDiskFull(room != DiskRoom::kPlenty);
  for (local::Part* const part : parts_) {
    part->Tick(now);
    BeginWhenJudged(now);  // the disk check is the first of them: the others go on with its verdict
  }
  TellProgress(now);
  if (now.monotonic >= next_checkpoint_) {
    next_checkpoint_ = now.monotonic + options_.checkpoint_interval / kCheckpointParts;
    if (room != DiskRoom::kNone) {
      replica_.log().Checkpoint(checkpoint_part_, kCheckpointParts);
      checkpoint_part_ = (checkpoint_part_ + 1) % kCheckpointParts;
    }
  }
}

Instant RingNode::NextDeadline() const {
  if (upgrade_.IsHeld()) return upgrade_.NextDeadline();
  if (!is_open_) return now_.monotonic;
  Instant next = next_checkpoint_;
  for (const local::Part* const part : parts_) next = std::min(next, part->NextDeadline());
  return next;
}

void RingNode::EndTurn() {
  SettleLoading();
  clients_.Settle(now_);
  feed_.Push(now_, coordinator_.TakeMinted());
  feed_.Push(now_, ordering_.TakeMinted());
  TellOfPeers();
  replica_server_.SendAcks();
  for (std::string& line : audit_.TakeLines()) log_.Write(Severity::kWarning, std::move(line));
  if (bootstrap_.TakeFilled(now_)) log_.Write(Severity::kInfo, Summary(receiver_.Progress(now_)));
  replica_.summaries().Flush();
  replica_.trees().Flush();
  admin_log_.Flush();
}

Output RingNode::TakeOutput() {
  upgrade_.MarkDisk();
  if (is_open_) EndTurn();
  if (upgrade_.IsHeld()) loading_.Hold(upgrade_.WhyHeld());
  Output output = turn_.Take();
  admin_log_.OnReplies(output.replies);
  output.writes.needs_handover =
      std::ranges::any_of(ring_.topology().namespaces, [](const topology::Namespace& space) {
        return space.durability == topology::Durability::kOs;
      });
  for (const Answer& answer : output.replies) meter_.End(now_.monotonic, answer);
  return output;
}

}  // namespace meridian::node
