#include "node/ring_node.h"

#include <algorithm>

#include "api/exchange.h"
#include "api/request_rules.h"
#include "base/overloaded.h"
#include "local/messages/ring_message.h"
#include "node/message_reads.h"
#include "node/standbys/home_logs.h"
#include "node/status/topology_json.h"

namespace meridian::node {
namespace {

// Checkpoints carry trees, 8 KiB a partition, so they are spread over their interval.
constexpr std::size_t kCheckpointParts = 16;
constexpr Duration kLazyWritesWait = std::chrono::milliseconds(50);
// A message or a page of a backup waits at most so long for an open vote.
constexpr Duration kOpenVotePatience = std::chrono::seconds(3);

}  // namespace

RingNode::RingNode(RingNodeOptions options, const Storage& disk, const Signer& signer, Log& log)
    : options_(std::move(options)),
      log_(log),
      ring_(local::ViewChange::RingAtStart(options_.topology, options_.self, disk,
                                           options_.view_change)),
      turn_(options_.self, disk),
      view_change_(ring_, turn_, log, options_.view_change),
      detector_(ring_, turn_, liveness_, options_.failure_detector),
      health_(turn_, log, options_.cpu_clock),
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
      receiver_(replica_, pages_, options_.receiver),
      bootstrap_(ring_, turn_, replica_, receiver_, ordering_.learner(), options_.filling),
      partition_handoff_(ring_, turn_, replica_, options_.partition_handoff),
      budget_(replica_, stable_cut_, view_change_, options_.gauge, log),
      dead_nodes_(ring_, liveness_, budget_, view_change_, log, options_.dead_nodes),
      feed_(ring_, turn_, replica_, options_.receiver.bytes_per_answer),
      upgrade_(ring_, turn_, log, view_change_, options_.protocol_ceiling, options_.chance),
      loading_(ring_, turn_, log, upgrade_.gossip(), liveness_, options_.loading, options_.chance),
      clients_(options_, ring_, turn_, coordinator_, ordering_, liveness_, journal_, loading_,
               disk_check_, signer, log),
      admin_log_(ring_, turn_, log, options_.chance, options_.gauge) {
  MERIDIAN_CHECK(options_.self.role == Role::kNode && options_.topology.Has(options_.self));
  upgrade_.gossip().CarryRecordsOf(admin_log_.gossip());
  loading_.lost_homes().UseRecordsOf(admin_log_.gossip());
  const auto note = [this](const Bytes& storage_key, const crdt::Row& row) {
    loser_sweeper_.OnRow(storage_key, row);
    type_sweeper_.OnCell(storage_key);
    type_sweeper_.OnRow(now_, storage_key, row);
    timer_sweeper_.OnRow(storage_key, row);
  };
  turn_.prefetches().SetClock(&now_);
  catch_up_.UsePages(refill_, options_.receiver.bytes_per_answer);
  replica_.log().note_budget() = options_.notes;
  replica_.summaries().Configure(options_.summaries, &now_);
  replica_.keys().Configure(options_.key_index, &now_);
  trimmer_.collector().WatchDeadlines(
      [this](const Bytes& storage_key, const crdt::Row& row, std::uint64_t due_ms) {
        const bool has_ended = timer_sweeper_.OnRow(storage_key, row);
        if (crdt::ElementOf(storage_key).empty()) return !has_ended;
        return type_sweeper_.OnDue(now_, storage_key, row, due_ms) && !has_ended;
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
  clients_.tracker().FollowView();
  moves_.FollowView(now);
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
  has_disk_shared_ = disk_check_.SharedIncarnationOf({ring_.self().number}) != 0;
  loading_.Start(now, disk_check_.has_mark(), disk_check_.is_empty());
  replica_.minter().incarnations().StartClock(now);
  BeginWhenJudged(now);
}

void RingNode::BeginWhenJudged(Moment now) {
  if (!replica_.minter().incarnations().MayBegin(now.monotonic)) return;
  if (!begun_ && loading_.AwaitsAnswers(now, !ordering_gateways_.empty())) return;
  if (begun_ ? disk_check_.contradicted() : disk_check_.judged()) Begin(now);
}

void RingNode::OnLoadingAnswer(Moment now, ProcessId from, const local::LoadingAnswer& answer) {
  if (!loading_.OnAnswer(now, from, answer)) return;
  if (answer.details.incarnation != 0 && !has_disk_shared_) {
    loading_.lost_homes().OnEarlierWrite(answer.details.incarnation,
                                         replica_.minter().incarnations().latest());
  }
  if (begun_) {
    disk_check_.OnUsed(answer.details.incarnation, may_have_shared_);
  } else if (loading_.IsInDoubt()) {
    peer_clocks_.Add(now, from, answer.clock_ms);
  }
  BeginWhenJudged(now);
}

// A gateway's first order precedes this start's first report to it, so it names an earlier start.
// That gateway would take the reports of the same incarnation for old ones.
void RingNode::OnFirstOrder(Moment now, const local::FeedOrder& order) {
  const auto used = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(order.incarnation, local::kIncarnationTold));
  known_to_gateways_ = std::max(known_to_gateways_, used);
  if (order.had_loaded.is_set) loading_.lost_homes().OnEarlierLife();
  if (begun_) disk_check_.OnUsed(used, false);
  BeginWhenJudged(now);
}

void RingNode::SettleLoading() {
  if (!loading_.HasWork()) return;
  const bool has_room = options_.Room() != DiskRoom::kNone;
  const auto is_empty = [this](crdt::PartitionKey key) {
    return !replica_.Lacks(key) && replica_.log().Seen(key).empty();
  };
  if (loading_.Settle(now_, !bootstrap_.LacksOwn(), has_room, is_empty))
    disk_check_.LookAtOwnDots();
  if (begun_) clients_.homes().CloseLost(now_, loading_.lost_homes().databases());
  if (begun_ && !may_have_shared_ && !loading_.withholds()) {
    disk_check_.OnUsed(disk_check_.SharedIncarnationOf({ring_.self().number}), false);
    BeginWhenJudged(now_);
  }
  may_have_shared_ = may_have_shared_ || (begun_ && !loading_.withholds());
  has_disk_shared_ = has_disk_shared_ || may_have_shared_;
  replica_.minter().HoldShared(loading_.withholds());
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
      std::max({disk_check_.known_incarnation(), known_to_gateways_,
                peer_clocks_.IncarnationReached(now), is_old ? local::IncarnationAt(now.wall) : 0});
  replica_.minter().Begin(now, used, options_.chance);
  loading_.lost_homes().OnBegun(replica_.actor().incarnation());
  may_have_shared_ = !loading_.withholds();
  replica_.minter().HoldShared(loading_.withholds());
  disk_check_.Begin(now);
  coordinator_.Start();
  coordinator_.ReadAgain(now);
  clients_.Start(replica_.actor());
  clients_.homes().CloseLost(now, loading_.lost_homes().databases());
  clients_.homes().logs().Begin(disk_check_.must_fill() ||
                                (!disk_check_.is_empty() && loading_.has_doubted()));
  broadcasts_.Start(replica_.actor());
  catch_up_.Start(now);
  audit_.Start(now);
  pages_.Start(replica_.actor());
  refill_.Start();
  bootstrap_.Start(local::FirstIdOf(replica_.actor()));
  partition_handoff_.FollowView(now);
  bootstrap_.Follow(now);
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
    disk_check_.Heard(now, {message.from.number}, message.mark);
    // A peer on an empty disk has the first view, and learns the format from the one it is told.
    if (message.view == 1 && ring_.view() > 1 &&
        (UnpackIf<local::ViewNotice>(message.body) || UnpackIf<local::ViewRequest>(message.body))) {
      admin_log_.gossip().Greet(message.from);
    }
  } else {
    clients_.HeardGateway(now, message.from);
    broadcasts_.Heard(now, message.from);
  }
  view_change_.Heard(now, message.from);
  loading_.Heard(message.from);
  Decode(now, std::move(message));
}

void RingNode::Decode(Moment now, Message message, local::Addressee addressee) {
  Result<local::RingMessage> decoded = local::UnpackRingMessage(message.body);
  if (!decoded) {
    ++corrupt_messages_;
    log_.Write(Severity::kWarning, "message of " + ring_.topology().NameOf(message.from) +
                                       " dropped: " + decoded.error().message);
    return;
  }
  const std::size_t bytes = std::exchange(message.body, {}).size();
  if (auto* const bundle = decoded->If<local::Bundle>()) {
    for (Bytes& body : bundle->bodies) {
      Decode(now, {message.from, message.to, std::move(body), message.view, message.speaks},
             bundle->addressee);
    }
    return;
  }
  const auto* const order = decoded->If<local::FeedOrder>();
  if (order != nullptr && ordering_gateways_.insert(message.from).second) OnFirstOrder(now, *order);
  const bool is_stale = !addressee.empty() && addressee.incarnation != detector_.own().incarnation;
  if (is_stale && IsOnlyForAddressee(ring_, *decoded)) return;
  Take(now, {{std::move(message), *std::move(decoded), now.monotonic}, {}, bytes});
}

// A message that was parked is judged anew, as if the network had delayed it.
void RingNode::Take(Moment now, ParkedWork<Arrival>::Item arrival) {
  local::RingMessage& message = arrival.work.message;
  if (local::NeedsOf(message).room &&
      !disk_intake_.Fit(options_.Room(), arrival.work.envelope.from, arrival.work.message)) {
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
  if (!MayAnswer(now.monotonic, arrival.message, replica_, gate)) {
    return now.monotonic - arrival.at > kOpenVotePatience;
  }
  const DiskUse use = DiskUseOf(arrival.message);
  if (use == DiskUse::kReads) return gate.Try(turn_, dispatch);
  if (use == DiskUse::kApplies && options_.IsStalled()) {
    ++dropped_for_disk_;
    return true;
  }
  const auto rehearse = [&] { RehearseRows(arrival.message, {replica_, ordering_, hints_}); };
  if (use != DiskUse::kNone && !gate.Try(turn_, rehearse)) return false;
  dispatch();
  return true;
}

// Without a majority no vote can be decided, and no copy is known to have all acknowledged writes.
void RingNode::Take(ParkedWork<BackupRead>::Item request) {
  const BackupRead& work = request.work;
  const crdt::PartitionKey partition = work.read.partition;
  const bool waits =
      coordinator_.MeetsQuorums(partition, 2, true) &&
      !replica_.open_votes().Admits(request.gate, partition, local::OpenVotes::TokenRange::All());
  if (waits && now_.monotonic - work.at > kOpenVotePatience) {
    const auto refusal =
        Refused(api::Status::kUnavailable, "a write is not decided yet; try again");
    return turn_.Reply(work.tag, api::EncodeAnswer(refusal));
  }
  if (!waits && request.gate.Try(turn_, [&] { backups_.Rehearse(work.read); })) {
    if (!work.is_rooted) turn_.prefetches().AllowBlocking();
    const api::ClientAnswer answer =
        work.is_rooted ? backups_.ReadWithRoot(work.read) : backups_.Read(work.read);
    const BatchId after = answer.status == api::Status::kOk ? turn_.Barrier() : BatchId{};
    return turn_.Reply(work.tag, api::EncodeAnswer(answer), after);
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

bool RingNode::IsOfThisView(Moment now, const Message& message, local::RingMessage& decoded) {
  if (!local::NeedsOf(decoded).same_view || view_change_.Accept(now, message.from, message.view))
    return true;
  auto* const copies = decoded.If<local::Replicate>();
  if (copies != nullptr && view_change_.KeepsRowsOf(message.view)) {
    copies->id = 0;  // It gets no answer, and so counts for no quorum.
    copies->deadline = {};
    return true;
  }
  if (const auto* forward = decoded.If<local::Forward>()) {
    clients_.RefuseForward(message.from, *forward);
  } else if (const auto* group = decoded.If<local::ForwardGroup>()) {
    clients_.RefuseForward(message.from, *group);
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
  health_.SetUnfilled(bootstrap_.LacksOwn());
  detector_.SetHealth(health());
  view_change_.SetAbstains(health().is_unfilled);
  const bool has_hints = !ring_.HasSelf() && hints_.total().rows() != 0;  // it may not be stopped
  const bool is_filled = bootstrap_.IsDone() && !partition_handoff_.ErasesWanted() &&
                         ordering_.learner().HasLearned() && !ordering_.IsHandingOver();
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

void RingNode::Serve(Moment now, Request request) {
  now_ = now;
  if (request.exchange && !request.exchange->steps.empty()) {
    if (IsHeld()) return turn_.Reply(request.tag, api::EncodeAnswer(loading_.Refusal()));
    const api::KeyCommand& first = *request.exchange->steps[0].command;
    meter_.Begin(now.monotonic, request.tag, LabelOf(first), TermsOf(first));
    return clients_.ServeSteps(now, request.tag, request.exchange);
  }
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
                   const auto* const step = api::WriteIn<api::Transact>(on_key);
                   if (step == nullptr || step->home_use != api::HomeUse::kBlocking) {
                     meter_.Begin(now.monotonic, request.tag, LabelOf(on_key), TermsOf(on_key));
                   }
                   clients_.Serve(now, request.tag, std::move(on_key), std::move(request.exchange));
                 },
                 [&](api::ManyKeysCommand& many) {
                   // Waiting for a change is not slowness, by which fills would be throttled.
                   if (!std::holds_alternative<api::ReadChanges>(many)) {
                     meter_.Begin(now.monotonic, request.tag, LabelOf(many), TermsOf(many));
                   }
                   clients_.ServeMany(now, request.tag, std::move(many));
                 },
                 [&](const api::AdminCommand& admin) { Administer(request.tag, admin); },
             },
             *command);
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
    if (ring_.ShardOf(peer) != ring_.shard()) continue;
    const bool is_well = state == local::PeerState::kAlive || state == local::PeerState::kLeft;
    log_.Write(is_well ? Severity::kInfo : Severity::kWarning,
               ring_.topology().NameOf(ring_.Process(peer)) + kSaid[static_cast<int>(state)]);
  }
}

void RingNode::FollowHealth(Moment now) {
  health_.Look(now, options_.Room());
  detector_.SetHealth(health());
  replica_.SetRoom(health().room);
  hints_.SetDiskFull(health().room != DiskRoom::kPlenty);
}

void RingNode::Tick(Moment now) {
  now_ = now;
  if (upgrade_.IsHeld()) upgrade_.Tick(now);
  if (upgrade_.IsHeld()) return;
  if (!is_open_) {
    turn_.prefetches().AllowBlocking();
    Open(now);
  }
  detector_.SetLoad(clients_.waiting());
  FollowHealth(now);
  for (local::Part* const part : parts_) {
    part->Tick(now);
    BeginWhenJudged(now);  // the disk check is the first of them: the others go on with its verdict
  }
  TellProgress(now);
  if (now.monotonic >= next_checkpoint_) {
    next_checkpoint_ = now.monotonic + options_.checkpoint_interval / kCheckpointParts;
    if (!replica_.IsReadOnly()) {
      replica_.log().Checkpoint(checkpoint_part_, kCheckpointParts);
      checkpoint_part_ = (checkpoint_part_ + 1) % kCheckpointParts;
    }
  }
}

Instant RingNode::NextDeadline() const {
  if (upgrade_.IsHeld()) return upgrade_.NextDeadline();
  if (!is_open_) return now_.monotonic;
  Instant next = std::min(
      {next_checkpoint_, sync_by_, health_.NextDeadline(), replica_.open_votes().NextDeadline()});
  for (const local::Part* const part : parts_) next = std::min(next, part->NextDeadline());
  return next;
}

void RingNode::EndTurn() {
  SettleLoading();
  const std::vector<std::uint64_t> woken = replica_.open_votes().TakeWoken(now_.monotonic);
  if (!woken.empty()) Prefetched(now_, woken);
  clients_.Settle(now_);
  for (Answer& failure : meter_.TakeOverdue(now_.monotonic)) turn_.Reply(std::move(failure));
  for (auto& [space, body, log_end] : clients_.homes().TakeNotifications())
    broadcasts_.Announce(now_, space, std::move(body), std::move(log_end));
  feed_.Push(now_, coordinator_.TakeMinted());
  feed_.Push(now_, ordering_.TakeMinted());
  TellOfPeers();
  replica_server_.SendAcks();
  for (std::string& line : audit_.TakeLines()) log_.Write(Severity::kWarning, std::move(line));
  if (bootstrap_.TakeFilled(now_)) log_.Write(Severity::kInfo, Summary(receiver_.Progress(now_)));
  for (std::string& detail : clients_.homes().logs().TakeFailovers())
    admin_log_.Note(now_, {"home failover", std::move(detail)});
  loading_.lost_homes().Announce();
  admin_log_.Flush();
  const Turn::LazyWrites lazy(turn_);  // These follow from rows, and are as urgent as those.
  replica_.summaries().Flush();
  replica_.trees().Flush();
}

Output RingNode::TakeOutput() {
  upgrade_.MarkDisk();
  if (is_open_) EndTurn();
  if (upgrade_.IsHeld()) loading_.Hold(upgrade_.WhyHeld());
  if (now_.monotonic >= sync_by_) turn_.Barrier();
  Output output = turn_.Take();
  sync_by_ =
      turn_.HasDeferredSync() ? std::min(sync_by_, now_.monotonic + kLazyWritesWait) : kNever;
  local::BundleByPeer(output.messages);
  AddressRows(ring_, liveness_, output.messages);
  disk_check_.Mark(output, ordering_.voter().changes());
  moves_.TakeAnswers(output.replies);
  admin_log_.OnReplies(output.replies);
  output.writes.needs_handover =
      std::ranges::any_of(ring_.topology().namespaces, [](const topology::Namespace& space) {
        return space.durability == topology::Durability::kOs;
      });
  for (const Answer& answer : output.replies) meter_.End(now_.monotonic, answer);
  return output;
}

}  // namespace meridian::node
