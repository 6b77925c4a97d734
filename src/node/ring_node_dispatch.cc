// Which part of a node takes which message of a peer.

#include "base/check.h"
#include "base/overloaded.h"
#include "local/messages/ring_message.h"
#include "node/message_reads.h"
#include "node/ring_node.h"
#include "node/standbys/home_logs.h"

namespace meridian::node {
namespace {

// Whether the message asks for a replica's part in a read or a vote, or is that part.
bool MakesQuorum(const local::RingMessage& message) {
  return message.Is<local::ReadRow>() || message.Is<local::RowRead>() ||
         message.Is<local::RowDigest>() || message.Is<local::ReadRange>() ||
         message.Is<local::RangeRead>() || message.Is<local::VoteCall>() ||
         message.Is<local::BarrierCall>();
}

}  // namespace

// A gateway reads for another region, which merges the row with its own.
bool RingNode::MayShow(ProcessId reader, PlacementId placement) const {
  return begun_ && (reader.role == Role::kGateway || !loading_.Withholds(placement));
}

// Of puts and gets, and of the copies that they leave.
auto RingNode::ForCopies(Moment now, ProcessId from) {
  const NodeId node{from.number};
  return Overloaded{
      [=, this](const local::Replicate& m) {
        if (TimeLeft(from, m)) replica_server_.OnReplicate(from, m);
      },
      [=, this](const local::ReadRow& m) {
        if (TimeLeft(from, m)) replica_server_.OnReadRow(from, m, MayShow(from, m.key.placement));
      },
      [=, this](const local::ReadRange& m) {
        if (TimeLeft(from, m))
          replica_server_.OnReadRange(from, m, MayShow(from, m.partition.placement));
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
      [=, this](local::VoteCall& m) {
        // An offer carries a barrier, so a loading node declines it.
        if (!m.check.voters.empty() && !loading_.Knows(m.partition)) m.check.voters.clear();
        ordering_.OnCall(now, from, std::move(m));
      },
      [=, this](const local::Decided& m) { ordering_.OnDecided(m); },
      [=, this](local::BarrierCall& m) {
        // A takeover begins without a ballot. It must go on, because loading waits for open votes.
        const bool is_barrier = m.ballot.round != 0;
        const bool abstains = (is_barrier && !loading_.Knows(m.partition)) ||
                              clients_.homes().logs().Abstains(m.partition);
        if (m.kind == local::BarrierCall::Kind::kConfirm && abstains) return;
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
      [=, this](local::ForwardGroup& m) {
        if (const auto left = TimeLeft(from, m)) clients_.OnForward(now, from, std::move(m), *left);
      },
      [=, this](local::ForwardedGroup& m) { clients_.OnForwarded(now, from, std::move(m)); },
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
      [=, this](const local::SeenQuestion& m) { AnswerSeenQuestion(replica_, from, m); },
      [=, this](const local::SeenAnswer& m) { broadcasts_.OnSeen(now, {from.number}, m); },
      [=, this](const local::SubscriberCounts& m) { broadcasts_.OnCounts(now, m); },
      [=, this](const local::ResendRequest& m) { broadcasts_.OnResendRequest(now, from, m); },
      [this](const local::WritesHeard& m) { broadcasts_.OnWritesHeard(m); },
      [=, this](const local::HomeRequest& m) { clients_.homes().OnRequest(now, from, m); },
      [=, this](local::HomeAnswer& m) { clients_.homes().OnAnswer(now, from, std::move(m)); },
      [=, this](const local::HomeLogMessage& m) { clients_.homes().logs().Receive(now, from, m); },
      [=, this](const local::SuspicionCall& m) {
        clients_.homes().logs().OnSuspicionCall(from, m);
      },
      [=, this](local::Publication& m) { broadcasts_.OnPublication(now, std::move(m)); },
      [=, this](const local::KeysUsed& m) { clients_.OnKeysUsed(now, m); },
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
  wan::GatewayFeed::News news{};
  news.hinted = replica_.open_votes().CastBefore(now.monotonic - kReportPatience);
  for (const auto& [key, rows] : hints_.partitions()) news.hinted.push_back(key);
  news.p99 = meter_.RecentP99(now.monotonic);
  news.refills = refill_.Report(now);
  news.has_loaded = loading_.lost_homes().HasLoaded();
  feed_.OnOrder(now, gateway, order, news);
  // A gateway takes a node for healthy unless it has heard otherwise lately.
  if (health().fitness() > Fitness::kSlow)
    turn_.Send(gateway, Pack(local::LiveGossip{false, {detector_.own()}, true}));
}

auto RingNode::ForLiveness(Moment now, NodeId from) {
  return Overloaded{
      [=, this](const local::LiveGossip& m) { detector_.OnGossip(now, from, m); },
      [=, this](const local::Ping& m) { detector_.OnPing(from, m); },
      [=, this](const local::PingAck& m) {
        clients_.OnSignOfLife(from);
        detector_.OnPingAck(from, m);
      },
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
        std::vector<Actor> unlogged = ordering_.voter().Actors();
        for (const auto& [writer, versions] : hints_.writers()) unlogged.push_back(writer);
        disk_check_.OnAsk(node, m, unlogged, loading_.lost_homes().HasLoaded());
      },
      [=, this](const local::DiskKnown& m) {
        // The first mark says only that the node has started.
        if (m.has_loaded.is_set && m.mark > 1 && disk_check_.is_empty() && disk_check_.Awaits(node))
          loading_.lost_homes().OnEarlierLife();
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
      [=, this](local::KeyMoveCall& m) { moves_.OnCall(now, from, std::move(m)); },
      [=, this](const local::KeyMoveReport& m) { moves_.OnReport(now, m); },
      [=, this](const local::HandOn& m) { partition_handoff_.OnHandOn(node, m); },
      [=, this](const local::HeldHere& m) { partition_handoff_.OnHeldHere(node, m); },
  };
}

// Rows without an id come from a node that hands its partition on, and no pages went before them.
void RingNode::OnFillRows(Moment now, ProcessId from, local::FillRows rows) {
  if (rows.id != 0) {
    pages_.OnRows(now, from, from, rows);
    return;
  }
  refill_.OnTrimmed(now, from, {0, {{rows.key, rows.trimmed}}, from});
  receiver_.OnHandedOn(now, std::move(rows));
}

// Of what everybody holds, and of what is gone from logs since.
auto RingNode::ForCollection(Moment now, ProcessId from) {
  return Overloaded{
      [=, this](const local::CutQuestion& m) { stable_cut_.OnQuestion(now, from, m); },
      [=, this](const local::CutAnswer& m) { stable_cut_.OnAnswer(now, from, m); },
      [=, this](const local::Trimmed& m) { refill_.OnTrimmed(now, from, m); },
      [=, this](const local::FillElsewhere& m) { sender_.OnAsk(from, m); },
      [=, this](local::FilledElsewhere& m) { pages_.OnRows(now, from, m.peer, m.answer); },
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
      [=, this](const local::LoadingQuestion& m) {
        loading_.OnQuestion(now, from, m, disk_check_.SharedIncarnationOf({from.number}));
      },
      [=, this](const local::LoadingAnswer& m) { OnLoadingAnswer(now, from, m); },
      [](const local::RegionReturn&) {},  // It comes only as a part of the next one.
      [=, this](const local::RegionStanding& m) {
        region_readiness_.OnStanding(now, from, m);
        budget_.OnStanding(now, m);
      },
      // The upgrade has taken these before they are dispatched.
      [](const local::FormatNotice&) {},
      [](const local::FormatCall&) {},
      [](const local::Bundle&) {},  // Its messages come one by one.
      [=, this](const local::AdminDigests& m) { admin_log_.gossip().On(now, from, m); },
      [=, this](const local::AdminPull& m) { admin_log_.gossip().On(now, from, m); },
      [=, this](const local::AdminRecords& m) { admin_log_.gossip().On(now, from, m); },
  };
}

// A message that nobody here takes does not compile.
void RingNode::Dispatch(Moment now, ProcessId from, local::RingMessage& message) {
  const local::Needs needs = local::NeedsOf(message);
  if (!begun_ && needs.incarnation) {
    // The sender hears other messages of this node, and would go on waiting for the answer. One
    // that knows no incarnation would take the refusal for one of its view, and ask here again at
    // once.
    const auto refuse = [&](const auto* forward) {
      if (forward != nullptr && forward->incarnation != 0) {
        turn_.Send(from, Pack(local::ForwardRefused{forward->id, forward->incarnation, 0}));
      }
    };
    refuse(message.If<local::Forward>());
    refuse(message.If<local::ForwardGroup>());
    return;
  }
  const NodeId node{from.number};
  // Before it has begun, this node refuses reads and abstains anyway.
  if (begun_ && needs.checked_disk && from.role == Role::kNode && disk_check_.Awaits(node)) return;
  // No quorum is made with a peer that has yet to say what it remembers of this disk.
  MERIDIAN_CHECK(!MakesQuorum(message) || !begun_ || from.role != Role::kNode ||
                 !disk_check_.Awaits(node));
  message.Visit(Overloaded{ForCopies(now, from), ForClients(now, from), ForLiveness(now, node),
                           ForAudit(now, from), ForMoves(now, from), ForCollection(now, from),
                           ForViews(now, from)});
}

}  // namespace meridian::node
