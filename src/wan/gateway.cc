#include "wan/gateway.h"

#include <algorithm>

#include "api/readiness.h"
#include "base/check.h"
#include "base/overloaded.h"
#include "local/messages/ring_message.h"

namespace meridian::wan {
namespace {

constexpr Duration kRescueLife = std::chrono::seconds(5);

HeldQuestion QuestionOf(const local::HeldRequest& ask) {
  HeldQuestion question{ask.key, {}, true};
  question.dots.Add(ask.dot);
  return question;
}

}  // namespace

// A gateway has no disk, so its Turn reads from this.
class GatewayNode::NoStorage final : public Storage {
 public:
  Result<std::optional<Bytes>> Get(Column, ByteView) const override {
    return std::optional<Bytes>{};
  }
  Result<std::vector<std::optional<Bytes>>> MultiGet(
      Column, const std::vector<Bytes>& keys) const override {
    return std::vector<std::optional<Bytes>>(keys.size());
  }
  Result<Done> Scan(Column, ByteView, ByteView,
                    const std::function<bool(const Entry&)>&) const override {
    return Done{};
  }
  Result<Done> ScanBack(Column, ByteView, ByteView,
                        const std::function<bool(const Entry&)>&) const override {
    return Done{};
  }
};

GatewayNode::GatewayNode(GatewayOptions options, Log& log)
    : options_(std::move(options)),
      ring_(ViewFollower::RingAtStart(options_.topology, options_.self)),
      no_storage_(std::make_unique<NoStorage>()),
      turn_(options_.self, *no_storage_),
      view_change_(ring_, turn_, log),
      formats_(ring_, turn_, log, options_.protocol_ceiling),
      admin_log_(ring_, turn_, log, options_.boot_id),
      view_(ring_),
      life_(ring_, view_, turn_),
      writer_(ring_, turn_, options_.boot_id),
      reader_(ring_, turn_, options_.boot_id),
      copies_(ring_, turn_, options_.boot_id),
      audit_peer_(turn_, copies_),
      audit_(ring_, copies_, options_.boot_id, options_.audit,
             [this](Moment now, RegionId region, const WanMessage& message) {
               const auto remote = remotes_.find(region);
               if (remote != remotes_.end()) remote->second.Ask(now, message);
             }),
      log_(log) {
  MERIDIAN_CHECK(options_.self.role == Role::kGateway && options_.topology.Has(options_.self));
  formats_.CarryRecordsOf(admin_log_.gossip());
  FollowRegions();
}

void GatewayNode::FollowRegions() {
  const topology::Topology& topology = ring_.topology();
  std::erase_if(remotes_, [&](const auto& remote) {
    return topology.FindRegion(remote.first) == nullptr || topology.IsRemoved(remote.first);
  });
  for (const topology::Region& region : topology.regions) {
    if (region.id == options_.self.region || region.gateways.empty()) continue;
    if (region.state == topology::RegionState::kRemoved) continue;
    remotes_.try_emplace(region.id, ring_, region.id, view_, turn_, options_.boot_id,
                         options_.outbox);
  }
}

GatewayNode::~GatewayNode() = default;

void GatewayNode::Start(Moment now) {
  now_ = now;
  next_beat_ = next_order_ = now.monotonic;
  log_.Write(Severity::kInfo, "started; " + std::to_string(remotes_.size()) + " other regions");
}

std::optional<Message> GatewayNode::Unwrap(Moment now, Message message, Instant& began) {
  std::optional<Message> for_here = relay_.Receive(now, std::move(message));
  const std::optional<Fragment> fragment =
      for_here ? UnpackIf<Fragment>(for_here->body) : std::nullopt;
  if (!fragment) return for_here;
  auto joined = large_.Join(now.monotonic, for_here->from, *fragment);
  if (!joined) return std::nullopt;
  began = joined->began;
  for_here->body = std::move(joined->body);
  return for_here;
}

void GatewayNode::Receive(Moment now, Message message) {
  now_ = now;
  Instant began = now.monotonic;
  if (message.from.region != options_.self.region) {
    std::optional<Message> for_here = Unwrap(now, std::move(message), began);
    if (!for_here) return;
    message = std::move(*for_here);
  }
  if (formats_.Take(now, message) || admin_log_.gossip().Take(now, message)) return;
  const auto refuse = [&](const Error& error) {
    ++corrupt_messages_;
    log_.Write(Severity::kWarning, "message of " + ring_.topology().NameOf(message.from) +
                                       " dropped: " + error.message);
  };
  if (message.from.region == options_.self.region) {
    if (TakePage(message)) return;
    Result<local::RingMessage> decoded = local::UnpackRingMessage(message.body);
    if (!decoded) return refuse(decoded.error());
    FromNode(now, message, std::move(*decoded));
    if (view_change_.TakeAdopted()) FollowView();
  } else {
    Result<WanMessage> decoded = UnpackWanMessage(message.body);
    if (!decoded) return refuse(decoded.error());
    if (!ring_.IsKnown()) return TakeBeforeView(message.from, *decoded);
    loading_.Heard(now, message.from);
    if (decoded->Is<Batch>() || decoded->Is<BatchPiece>() || decoded->Is<RegionFillRows>()) {
      loading_.HeardRows(now, message.from.region, message.body.size());
    }
    FromGateway(now, message.from, std::move(*decoded), began);
  }
}

// Reads under way were meant for the primaries of another view; who wants them asks again.
void GatewayNode::FollowView() {
  FollowRegions();
  life_.FollowView();
  exits_.FollowView();
  for (auto& [id, remote] : remotes_) remote.DropReleased(now_);
  proof_.Reset();
  source_.Reset();
  writer_.FollowView();
  reader_.Forget();
  view_.FollowRing();
  audit_.FollowView(now_);
  copies_.Forget(now_);
  if (const std::optional<LayoutAnswer> layout = view_change_.UrgentLayout()) {
    for (auto& [id, remote] : remotes_) remote.Ask(now_, *layout);
  }
}

// Only what may bring the first view: to the nodes of a region that joins.
void GatewayNode::TakeBeforeView(ProcessId from, const WanMessage& message) {
  if (const auto* beat = message.If<wan::Heartbeat>()) {
    view_change_.OnHeartbeat(from, *beat);
  } else {
    view_change_.Take(message, from);
  }
}

void GatewayNode::OnHandedOver(Moment now, const local::HandedOver& word) {
  TellHandedOver(now, {word.epoch, word.placement});
}

void GatewayNode::OnLastWords(const local::LastWords& told) {
  for (const local::LastWord& word : told.words) {
    const auto remote = remotes_.find(word.origin);
    if (remote != remotes_.end()) remote->second.lag().Remember(word);
  }
}

void GatewayNode::FromNode(Moment now, const Message& envelope, local::RingMessage message) {
  const ProcessId from = envelope.from;
  const std::uint64_t view = envelope.view;
  const NodeId node{from.number};
  heard_[node] = now.monotonic;
  copies_.OnHeard(node);
  // A node without stored state needs the revocations before a view tells it the format.
  const auto* const request = message.If<local::ViewRequest>();
  if (request != nullptr && request->number <= 1) admin_log_.gossip().Greet(from);
  if (view_change_.Take(message, from) || !ring_.IsKnown()) return;
  const auto ask = [&](RegionId region, const WanMessage& question) {
    AskRegion(now, region, question);
  };
  message.Visit(Overloaded{
      [&](const local::FeedRows& m) { OnFeed(m); },
      [&](const local::SeenReport& m) {
        clocks_.OnReport(now, from, m);
        if (view > ring_.view()) return;  // other nodes may make the quorums by now
        view_.OnReport(node, m, view);
        FollowShares(now);
      },
      [&](const local::ReplicateAck& m) {
        for (const std::uint64_t id : m.ids) writer_.OnAck(node, id);
      },
      [&](const local::LogRows& m) {
        dangling_ += m.dangling;
        for (auto& [id, remote] : remotes_) remote.OnLogRows(m);
      },
      [&](const local::Trimmed& m) {
        for (auto& [id, remote] : remotes_) remote.OnTrimmed(now, m);
      },
      [&](const local::CutQuestion& m) { cuts_.OnQuestion(from, m, ask); },
      [&](const local::ClearedNodes& m) { view_.possible_holders().Merge(m); },
      [&](const local::LineCall& m) { ask(m.to.region, RegionLineCall{m}); },
      [&](local::FillElsewhere& m) {
        ask(m.peer.region, RegionFillRequest{node, {m.peer.number}, std::move(m.request)});
      },
      [&](const local::HeldRequest& m) { OnHeldRequest(now, from, m.id, QuestionOf(m)); },
      [&](local::MajorityRequest& m) {
        if (view <= ring_.view()) OnHeldRequest(now, from, m.id, {m.key, std::move(m.dots)});
      },
      [&](const local::ReadElsewhere& m) { OnReadElsewhere(now, from, m, false); },
      [&](const local::ReadCompleteElsewhere& m) { OnReadElsewhere(now, from, m, true); },
      [&](local::RowRead& m) { reader_.OnRowRead(node, std::move(m)); },
      [&](const local::LastWords& m) { OnLastWords(m); },
      [&](const local::LiveGossip& m) {
        if (!m.entries.empty()) ailments_[node] = {now.monotonic, m.entries.front().health};
      },
      [&](const local::LoadingQuestion& m) { OnLoadingQuestion(now, envelope, m); },
      [&](local::CopyTold& m) { copies_.OnTold(now, node, std::move(m)); },
      [&](const local::CopyMended& m) { copies_.OnMended(now, node, m); },
      [&](const local::HandedOver& m) { OnHandedOver(now, m); },
      homes_.Outbound(now),
      // All primaries are asked anyway.
      [&](const local::ReadRefused&) {},
      [&](const auto&) { ++corrupt_messages_; },
  });
}

// A removed region is asked only while it is being rescued.
void GatewayNode::AskRegion(Moment now, RegionId region, const WanMessage& question) {
  const auto remote = remotes_.find(region);
  if (remote != remotes_.end()) return remote->second.Ask(now, question);
  const auto rescue = rescues_.find(region);
  if (rescue == rescues_.end() || now.monotonic >= rescue->second.until) return;
  turn_.Send(rescue->second.gateway, Pack(question));
}

bool GatewayNode::TakePage(const Message& message) {
  auto page = UnpackIf<local::OpaqueFilledElsewhere>(message.body);
  if (!page) return false;
  const auto remote = remotes_.find(page->peer.region);
  if (remote != remotes_.end() && ring_.IsKnown()) {
    remote->second.OfferPage({{message.from.number}, {page->peer.number}, std::move(page->answer)});
  }
  return true;
}

void GatewayNode::OnFeed(const local::FeedRows& rows) {
  rows_fed_ += rows.rows.size();
  for (const crdt::EncodedRow row : rows.rows) {
    const auto key = ring_.PartitionOfToken(row.placement(), row.token());
    for (auto& [id, remote] : remotes_) remote.Offer({key, row});
  }
}

void GatewayNode::OnHeldRequest(Moment now, ProcessId from, std::uint64_t id,
                                HeldQuestion question) {
  const std::optional<std::size_t> share = Share();
  const bool ships = !share || question.key.partition.value % sharing() == *share;
  held_questions_.Ask(now, from, id, std::move(question), ships);
}

bool GatewayNode::IsHeld(const HeldQuestion& question) const {
  const auto holds = [&](RegionId region) {
    const auto remote = remotes_.find(region);
    return remote != remotes_.end() &&
           remote->second.outbox().HoldsAll(question.key, question.dots);
  };
  if (!question.needs_all) return reports_.IsMajority(question.key.placement, holds);
  return std::ranges::all_of(remotes_, [&](const auto& remote) {
    return !remote.second.Concerns(question.key) || holds(remote.first);
  });
}

// These are on their way from a node of that region to one of this.
auto GatewayNode::ForNodes(Moment now, RegionId from) {
  return Overloaded{
      [=, this](const RegionCutAnswer& m) { cuts_.OnRegionAnswer(from, m); },
      [=, this](const RegionTrimmed& m) { cuts_.OnRegionTrimmed(from, m); },
      [=, this](RegionFillRequest& m) { cuts_.OnRegionFill(from, std::move(m)); },
      [=, this](RegionFillRows& m) { cuts_.OnRegionFill(from, std::move(m)); },
      [=, this](const RegionCaughtUp& m) { cuts_.OnRegionCaughtUp(from, m); },
      [=, this](const RegionHandedOver& m) { cuts_.OnRegionHandedOver(from, m); },
      [=, this](const RegionLineCall& m) { cuts_.OnRegionLine(from, m.call); },
      homes_.Inbound(now, from),
  };
}

void GatewayNode::FromGateway(Moment now, ProcessId from, WanMessage message, Instant began) {
  MERIDIAN_CHECK(ring_.IsKnown());  // Without a view, rows would have no primaries.
  const auto at = remotes_.find(from.region);
  if (at == remotes_.end()) {
    if (ring_.topology().IsRemoved(from.region)) FromRemovedRegion(now, from, std::move(message));
    return;
  }
  RemoteRegion& remote = at->second;
  remote.OnHeard(now, from);
  if (view_change_.Take(message, from)) return;
  if (!message.Is<Batch>()) held_questions_.MarkChanged();
  message.Visit(Overloaded{
      [&](const Batch& m) {
        writer_.Write(now, {from, m.boot_id, m.number}, m.rows);
      },
      [&](const BatchAck& m) { remote.OnAck(now, m); },
      [&](const HeldDotsRequest& m) {
        if (view_.ready() && !IsChoosingSource()) remote.SendHeldDots({m.origin}, from);
      },
      [&](const HeldDots& m) {
        if (view_.ready()) remote.OnHeldDots(m);
      },
      [&](const wan::Heartbeat& m) {
        view_change_.OnHeartbeat(from, m);
        remote.OnHeartbeat(now, from, m);
        clocks_.OnHeartbeat(now, from, m);
      },
      [&](const RowRequest& m) { OnRowRequest(now, from, m, false); },
      [&](const CompleteRowRequest& m) { OnRowRequest(now, from, m, true); },
      [&](const RegionReport& m) { OnReport(now, from.region, m); },
      [&](const LinkState&) {},  // Unwrap has taken these three.
      [&](const Fragment&) {},
      [&](const Relayed&) {},
      [&](RowAnswer& m) { OnRowAnswer(from.region, std::move(m)); },
      [&](const BatchPiece& m) { OnPiece(now, from, m); },
      [&](const PiecesWanted& m) { remote.OnPiecesWanted(m); },
      [&](const Credit& m) { remote.OnCredit(from, m); },
      [&](const RootsRequest& m) { audit_peer_.OnRoots(now, from, m); },
      [&](const SumsRequest& m) { audit_peer_.OnSums(now, from, m); },
      [&](CopiesRequest& m) { audit_peer_.OnCopies(now, from, std::move(m)); },
      [&](const RootsAnswer&) { audit_.OnAnswer(now, from.region, message); },
      [&](const SumsAnswer&) { audit_.OnAnswer(now, from.region, message); },
      [&](const CopiesAnswer&) { audit_.OnAnswer(now, from.region, message); },
      [&](const LayoutRequest&) {},
      [&](const LayoutAnswer&) {},
      [&](const HoldingsRequest& m) { OnHoldingsRequest(now, from, m); },
      [&](const HoldingsAnswer& m) { OnHoldings(now, from, m, began); },
      [&](const AcknowledgedRequest& m) { acknowledged_.OnRequest(now, from, m); },
      [&](const AcknowledgedAnswer& m) { loading_.OnAnswer(now, from.region, m); },
      [&](const RescueNotice&) {},  // it has not been removed, as this region knows
      [&](const FillNotice& m) { remote.OnFillNotice(now, m); },
      [&](const RegionCutQuestion& m) { cuts_.OnRegionQuestion(from, m); },
      ForNodes(now, from.region),
  });
}

void GatewayNode::OnReport(Moment now, RegionId from, const RegionReport& report) {
  reports_.OnReport(now, from, report);
  remotes_.at(from).SetBootstraps(now, !report.joining.empty());
}

void GatewayNode::OnHoldingsRequest(Moment now, ProcessId from, const HoldingsRequest& ask) {
  remotes_.at(from.region).SetBootstraps(now, ask.is_joining);
  if (view_.ready()) turn_.Send(from, Pack(life_.Holdings(from.region)));
}

void GatewayNode::OnHoldings(Moment now, ProcessId from, const HoldingsAnswer& answer,
                             Instant began) {
  life_.OnHoldings(now, from.region, answer, now.monotonic - began);
  exits_.OnHoldings(now, from.region, answer);
}

// Clients wait, so what is missing is asked for at once instead of at the next exchange.
void GatewayNode::OnLoadingQuestion(Moment now, const Message& envelope,
                                    const local::LoadingQuestion& question) {
  // The node may know of regions that this gateway would not ask.
  if (envelope.view > ring_.view()) return;
  loading_.OnQuestion(now, envelope.from, std::min(envelope.speaks, formats_.speaks()), question);
  if (loading_.TakeHasFoundMissing() && IsFirst()) ExchangeHeldDots(now);
}

void GatewayNode::OnPiece(Moment now, ProcessId from, const BatchPiece& piece) {
  PieceGatherer::Outcome outcome = pieces_.Take(now.monotonic, from, piece);
  if (const auto* wanted = std::get_if<PiecesWanted>(&outcome)) turn_.Send(from, Pack(*wanted));
  if (const auto* batch = std::get_if<Batch>(&outcome)) {
    writer_.Write(now, {from, batch->boot_id, batch->number}, batch->rows);
  }
}

// It is told that it was removed, and nothing is taken from it unless it is being rescued.
void GatewayNode::FromRemovedRegion(Moment now, ProcessId from, WanMessage message) {
  MERIDIAN_CHECK(!remotes_.contains(from.region));  // No rows are shipped to it.
  if (message.Is<wan::Heartbeat>()) return view_change_.OnRemoved(from);
  if (message.Is<RescueNotice>()) {
    rescues_[from.region] = {from, now.monotonic + kRescueLife};
    return;
  }
  const auto rescued = rescues_.find(from.region);
  if (rescued == rescues_.end() || now.monotonic >= rescued->second.until || !view_.ready()) return;
  if (const auto* batch = message.If<Batch>()) {
    writer_.Write(now, {from, batch->boot_id, batch->number}, batch->rows);
  } else if (const auto* piece = message.If<BatchPiece>()) {
    OnPiece(now, from, *piece);
  } else if (const auto* trimmed = message.If<RegionTrimmed>()) {
    cuts_.OnRegionTrimmed(from.region, *trimmed);
  } else if (auto* page = message.If<RegionFillRows>()) {
    cuts_.OnRegionFill(from.region, std::move(*page));
  } else if (message.Is<HoldingsRequest>()) {
    turn_.Send(from, Pack(life_.Holdings(from.region)));
  } else if (message.Is<HeldDotsRequest>()) {
    HeldDots held{{}, life_.Holdings(from.region).partitions};
    for (const topology::Region& region : ring_.topology().regions)
      held.origins.push_back(region.id);
    turn_.Send(from, Pack(held));
  }
}

void GatewayNode::OnReadElsewhere(Moment now, ProcessId from, const local::ReadElsewhere& ask,
                                  bool needs_complete) {
  for (const RegionId region : ask.regions) {
    const auto remote = remotes_.find(region);
    if (remote == remotes_.end()) continue;
    const RowRequest request{{from.number}, ask.id, ask.key, ask.timeout_ms};
    remote->second.Ask(now, needs_complete ? WanMessage(CompleteRowRequest{request}) : request);
  }
}

void GatewayNode::OnRowRequest(Moment now, ProcessId from, const RowRequest& ask,
                               bool needs_complete) {
  const topology::Topology& topology = ring_.topology();
  // A row that was collected here would not take back what a region that is away still shows.
  if (topology.IsAway(from.region) || !topology.MayEnter(ask.key.placement, from.region)) return;
  const bool is_complete = !ring_.IsJoining(ask.key.placement) && ring_.removed() == Epoch{} &&
                           !topology.IsAway(ring_.self().region);
  if (is_complete || !needs_complete) reader_.Read(now, from, ask);
}

// Whichever gateway the answer comes to: it says itself who had asked.
void GatewayNode::OnRowAnswer(RegionId from, RowAnswer answer) {
  const std::vector<NodeId>& nodes = ring_.Nodes();
  if (std::ranges::find(nodes, answer.node) == nodes.end()) return;
  turn_.Send(ring_.Process(answer.node),
             local::Pack(local::RowElsewhere{answer.id, from, std::move(answer.row)}));
}

void GatewayNode::AckWritten(Moment now) {
  // A gateway that has started anew counts from 1 again: what is of its former life is not an
  // answer to the present one.
  std::map<std::pair<ProcessId, std::uint64_t>, BatchAck> acks;
  for (const QuorumWriter::Written& written : writer_.TakeWritten()) {
    BatchAck& ack = acks[{written.ticket.from, written.ticket.boot_id}];
    ack.boot_id = written.ticket.boot_id;
    if (written.left.empty()) {
      ack.numbers.push_back(written.ticket.number);
    } else {
      MERIDIAN_CHECK(std::ranges::is_sorted(written.left));  // Its sender ignores any other.
      ack.parts.push_back({written.ticket.number, written.left});
    }
    for (const QuorumWriter::Newest& newest : written.newest) {
      const auto origin = remotes_.find(newest.origin);
      if (origin != remotes_.end()) origin->second.lag().OnHeld(now, newest.stamp);
    }
  }
  for (const auto& [asked, ack] : acks) turn_.Send(asked.first, Pack(ack));
}

void GatewayNode::Tick(Moment now) {
  now_ = now;
  formats_.Tick(now);
  if (formats_.MeetsRetiredFormat()) return;
  admin_log_.Tick(now);
  writer_.Tick(now);
  reader_.Tick(now);
  copies_.Tick(now);
  audit_.Tick(now);
  if (now.monotonic >= next_beat_) {
    next_beat_ = now.monotonic + options_.beat;
    Beat(now);
  }
  if (now.monotonic >= next_order_) Order(now);
}

Instant GatewayNode::NextDeadline() const {
  if (formats_.MeetsRetiredFormat()) return formats_.NextDeadline();
  Instant next = std::min({next_beat_, next_order_, writer_.NextDeadline(), reader_.NextDeadline(),
                           copies_.NextDeadline(), audit_.NextDeadline(), formats_.NextDeadline(),
                           relay_.NextDeadline(), client_traffic_.NextDeadline(),
                           large_.NextDeadline(), admin_log_.NextDeadline()});
  for (const auto& [id, remote] : remotes_) next = std::min(next, remote.NextDeadline());
  return next;
}

Output GatewayNode::TakeOutput() {
  AckWritten(now_);
  held_questions_.Answer(now_);
  for (const RegionId region : relay_.TakeRerouted()) {
    const auto remote = remotes_.find(region);
    if (remote != remotes_.end()) remote->second.OnRerouted();
  }
  if (Ships() && !formats_.MeetsRetiredFormat()) {
    for (auto& [id, remote] : remotes_) remote.Pump(now_, &relay_);
  }
  for (std::string& line : audit_.TakeLines()) log_.Write(Severity::kWarning, std::move(line));
  admin_log_.Flush();
  Output output = turn_.Take();
  admin_log_.OnReplies(output.replies);
  client_traffic_.Pace(now_.monotonic, relay_, output.messages);
  large_.Split(now_.monotonic, relay_, output.messages);
  relay_.Route(now_, output.messages);
  return output;
}

}  // namespace meridian::wan
