// A subscriber gets every message or is disconnected. So a node's broadcasts and announcements have
// consecutive ids, and it repeats the last one every second. Its peers judge these as they judge
// the publications of other regions.

#include "node/broadcasts.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "api/notices.h"
#include "api/request_rules.h"
#include "topology/redis_nodes.h"

namespace meridian::node {
namespace {

// So far the server may lag behind the notices. Of those that nobody waits for it answers only a
// few, which show how far it has come.
constexpr std::uint64_t kNoticesAheadMax = 65'536;
constexpr std::uint64_t kNoticesPerAnswer = 64;
constexpr Duration kBetweenLossNotices = std::chrono::milliseconds(100);

// A node that has run for so long would have heard the ids that a peer repeats. A younger one takes
// what came before the first of them for older than its subscribers.
constexpr std::uint64_t kPeersHeardWithinMs = 10'000;

// The upper half of an id is the incarnation of its node. No placement has the id 0.
local::Publication RegionalPublication(ProcessId origin, std::uint64_t id,
                                       std::optional<Bytes> body) {
  return {origin, id >> 32U, PlacementId{}, id & UINT32_MAX, kPeersHeardWithinMs, std::move(body)};
}

// Held messages may take so much, and so may the counts of other regions.
std::size_t PubSubShareOf(std::uint64_t memory_bytes) {
  static constexpr std::size_t kLeast = std::size_t{16} << 20;
  return std::max<std::size_t>(memory_bytes / 32, kLeast);
}

}  // namespace

Broadcasts::Broadcasts(local::Replica& replica, const local::Liveness& liveness, HeardWrites& heard,
                       std::uint64_t start, std::uint64_t memory_bytes)
    : ring_(replica.ring()),
      turn_(replica.turn()),
      liveness_(liveness),
      heard_(heard),
      publications_(ring_, turn_, start),
      finder_(replica, liveness, start),
      held_(replica, liveness, start, PubSubShareOf(memory_bytes), HostOfHeld()),
      own_(ring_, start),
      remote_(ring_, PubSubShareOf(memory_bytes)) {}

HeldPublications::Host Broadcasts::HostOfHeld() {
  return {[this](Moment now, local::Publication due) { Deliver(now, std::move(due)); },
          [this] { TellOfGap(api::kMissedNotice); },
          [this](Moment now, const local::ResendRequest& request) {
            publications_.SendToGateway(now.monotonic, Pack(request));
          }};
}

std::vector<ProcessId> Broadcasts::Listeners() const {
  std::vector<ProcessId> listeners;
  for (const NodeId node : RedisNodesOf(ring_)) {
    const ProcessId process = ring_.Process(node);
    if (process == ring_.self() || liveness_.IsUp(node)) listeners.push_back(process);
  }
  return listeners;
}

// A script may run in a part of its database that has another placement. The restricted one counts.
PlacementId Broadcasts::ReachOf(const api::Broadcast& command) const {
  const topology::Topology& topology = ring_.topology();
  const topology::Namespace* const space = topology.FindNamespace(command.space);
  if (space == nullptr) return {};
  if (topology.FindPlacement(space->placement)->restricted) return space->placement;
  const Result<api::ChannelQuestion> question = Decode<api::ChannelQuestion>(command.body);
  const topology::Namespace* const main =
      question ? topology.FindNamespace(question->scope.space) : nullptr;
  return (main == nullptr ? space : main)->placement;
}

// A connection that has written nothing need not wait for the dots of others.
void Broadcasts::Begin(Moment now, RequestTag tag, api::Broadcast command) {
  if (last_id_ == 0 || told_.size() + finder_.size() >= kWaitingMax) {
    const bool is_starting = last_id_ == 0;
    return turn_.Reply(tag,
                       api::EncodeAnswer(api::Refused(
                           is_starting ? api::Status::kUnavailable : api::Status::kOverloaded,
                           is_starting ? "this node is starting; try again"
                                       : "too much is being published at once; try again later")));
  }
  if (!ring_.Supports(Capability::kSystemWidePubSub)) command.earlier = {};
  const PlacementId reach = ReachOf(command);
  if (command.earlier.merged.empty()) {
    local::Dependencies dependencies{.homes = std::move(command.earlier.homes)};
    return Send(now, {tag, std::move(command), reach, std::move(dependencies)});
  }
  finder_.Add(tag, std::move(command), reach);
  SendFound(now);
}

void Broadcasts::SendToPeers(const Bytes& message) {
  for (const ProcessId process : Listeners()) {
    if (process != ring_.self()) turn_.Send(process, message);
  }
}

void Broadcasts::SendFound(Moment now) {
  for (DependencyFinder::Outgoing& found : finder_.Advance(now.monotonic)) {
    if (!found.dependencies.is_cumulative) {
      Send(now, std::move(found));
    } else if (found.placement == PlacementId{}) {
      local::Publication beat = RegionalPublication(ring_.self(), last_id_, std::nullopt);
      beat.dependencies = std::move(found.dependencies);
      SendToPeers(Pack(beat));
    } else if (found.is_complete) {
      publications_.Repeat(now.monotonic, found.placement, std::move(found.dependencies));
    }
  }
}

// Other regions could not tell when a message with incomplete dependencies is due, so they miss it.
void Broadcasts::Send(Moment now, DependencyFinder::Outgoing outgoing) {
  const Bytes& body = outgoing.broadcast.body;
  Told told{outgoing.tag, {}, {}, {}};
  if (publications_.LeavesRegion(outgoing.placement)) {
    if (api::IsPublished(body)) {
      publications_.Publish(now.monotonic, outgoing.placement,
                            outgoing.is_complete ? std::optional(body) : std::nullopt,
                            outgoing.dependencies);
    }
    const Result<api::ChannelQuestion> question = Decode<api::ChannelQuestion>(body);
    if (question && outgoing.is_complete) {
      if (const auto found = remote_.Find(*question, outgoing.placement))
        told.remote_finding = Encode(*found);
    }
  }
  const std::uint64_t id = ++last_id_;
  timers_.Arm(now.monotonic + kPatience, id);
  NoteHeard(outgoing.dependencies);
  const Bytes message = Pack(local::Notify{id, body, std::move(outgoing.dependencies)});
  for (const ProcessId process : Listeners()) {
    if (process != ring_.self()) turn_.Send(process, message);
    // A suspect is told, and nobody waits for it: most likely it is gone.
    const bool is_alive = liveness_.StateOf({process.number}) == local::PeerState::kAlive;
    if (process == ring_.self() || is_alive) told.awaited.insert(process);
  }
  if (told.awaited.empty()) return Reply(std::move(told));
  const bool tells_own = told.awaited.contains(ring_.self());
  told_.emplace(id, std::move(told));
  if (tells_own) TellOwnServer(now, {ring_.self(), id}, body);
}

void Broadcasts::Reply(Told told) {
  if (!told.remote_finding.empty()) told.answer.values.push_back(std::move(told.remote_finding));
  turn_.Reply(told.tag, api::EncodeAnswer(told.answer));
}

// Nobody answers a publication, or the id 0.
void Broadcasts::Announce(Moment now, NamespaceId space, Bytes body, Bytes log_end) {
  const topology::Namespace* const found = ring_.topology().FindNamespace(space);
  local::Dependencies dependencies;
  if (found != nullptr && ring_.Supports(Capability::kSystemWidePubSub)) {
    body = api::WithScope(std::move(body), {api::ChannelScope::Kind::kEvent, found->name});
    if (!log_end.empty()) dependencies.homes.push_back({found->placement, std::move(log_end)});
  }
  if (found != nullptr) publications_.Publish(now.monotonic, found->placement, body, dependencies);
  const bool is_numbered = last_id_ != 0;
  if (is_numbered) timers_.Arm(now.monotonic + kPatience, ++last_id_);
  const Bytes message = is_numbered ? Pack(RegionalPublication(ring_.self(), last_id_, body))
                                    : Pack(local::Notify{0, body});
  for (const ProcessId process : Listeners()) {
    process == ring_.self() ? TellOwnServer(now, {process, 0}, body) : turn_.Send(process, message);
  }
}

// A peer's message never waits, because a majority has its writes. But nearest reads must know
// them.
bool Broadcasts::FollowPeer(Moment now, const local::Publication& publication) {
  const ProcessId peer = publication.origin;
  const Publications::Verdict verdict = publications_.Receive(now.monotonic, publication);
  if (verdict.has_gap) TellOfGap(api::kLostNotice);
  if (verdict.missed_until != 0) {
    auto& until = missed_of_peers_[peer];
    until = std::max(until, {publication.start, verdict.missed_until});
  }
  const local::Dependencies& dependencies = publication.dependencies;
  NoteHeard(dependencies);
  const auto missed = missed_of_peers_.find(peer);
  if (missed == missed_of_peers_.end()) return verdict.is_new;
  if (dependencies.is_cumulative &&
      std::pair(publication.start, publication.number) >= missed->second) {
    missed_of_peers_.erase(missed);
    heard_.EndDoubt(peer);
    return verdict.is_new;
  }
  const bool was_doubted = heard_.Doubts(peer);
  if (!dependencies.placements.empty()) {
    heard_.Doubt(peer);
    TellOtherShards({.are_some_unknown = true});
  }
  // Each beat repeats the request.
  if (was_doubted ? !publication.body : heard_.Doubts(peer))
    turn_.Send(peer, Pack(local::ResendRequest{peer, {}, missed->second.second}));
  return verdict.is_new;
}

void Broadcasts::OnPublication(Moment now, local::Publication publication) {
  if (publication.origin.region == ring_.self().region) {
    if (FollowPeer(now, publication)) Deliver(now, std::move(publication));
    return;
  }
  const Publications::Verdict verdict = publications_.Receive(now.monotonic, publication);
  if (verdict.has_gap) TellOfGap(api::kMissedNotice);
  if (!verdict.is_new) publication.body.reset();
  held_.Add(now, std::move(publication), verdict.missed_until);
}

void Broadcasts::Deliver(Moment now, local::Publication publication) {
  NoteHeard(publication.dependencies);
  if (publication.body) TellOwnServer(now, {ring_.self(), 0}, *std::move(publication.body));
}

void Broadcasts::NoteHeard(const local::Dependencies& dependencies) {
  heard_.Note(dependencies);
  if (ring_.running_shards() == 1 || (dependencies.dots.empty() && dependencies.homes.empty()))
    return;
  TellOtherShards({dependencies});
}

// These leave before the notices of their turn, so they arrive before a subscriber's next request.
void Broadcasts::TellOtherShards(const local::WritesHeard& heard) {
  for (const NodeId member : ring_.Nodes()) {
    if (ring_.IsLocal(member) && ring_.Process(member) != ring_.self())
      turn_.Send(ring_.Process(member), Pack(heard));
  }
}

void Broadcasts::OnWritesHeard(const local::WritesHeard& heard) {
  heard_.Note(heard.dependencies);
  if (heard.are_some_unknown) heard_.Doubt(ring_.self());
}

void Broadcasts::TellOfGap(ByteView notice) {
  ++gaps_;
  turn_.Tell({api::kUnansweredNotice, Bytes(notice)});
}

void Broadcasts::OnSeen(Moment now, NodeId from, const local::SeenAnswer& answer) {
  finder_.OnAnswer(from, answer) ? SendFound(now) : held_.OnAnswer(now, from, answer);
}

void Broadcasts::OnCounts(Moment now, const local::SubscriberCounts& counts) {
  if (const auto request = remote_.OnCounts(now.monotonic, counts))
    publications_.SendToGateway(now.monotonic, Pack(*request));
}

void Broadcasts::OnResendRequest(Moment now, ProcessId from, const local::ResendRequest& request) {
  if (from.role == Role::kGateway) {
    if (request.placement == PlacementId{}) return own_.OnResendRequest(request.number);
    if (publications_.HasJustRepeated(now.monotonic, request.placement, request.number)) return;
  }
  finder_.AddCumulative(request.placement);
  SendFound(now);
}

// When their number changes, other shards know what this node's clients have written and heard. The
// clients may come here before this shard has the view that says so.
void Broadcasts::FollowShards() {
  const unsigned serving = ring_.serving_shards();
  if (std::exchange(serving_shards_, serving) != serving || serving != ring_.region().shards)
    heard_.Doubt(ring_.self());
}

void Broadcasts::FollowView(Moment) {
  FollowShards();
  finder_.FollowView();
  held_.FollowView();
  own_.FollowView();
}

void Broadcasts::TellOfLoss(Moment now) {
  if (!has_untold_loss_ || now.monotonic < next_loss_notice_) return;
  has_untold_loss_ = false;
  next_loss_notice_ = now.monotonic + kBetweenLossNotices;
  turn_.Tell({api::kUnansweredNotice, Bytes(api::kLostNotice)});
}

void Broadcasts::TellOwnServer(Moment now, Asker asker, Bytes body) {
  const std::uint64_t oldest = askers_.empty() ? last_notice_ : askers_.begin()->first;
  if (last_notice_ - std::min(oldest, last_notice_) >= kNoticesAheadMax) {
    ++dropped_;
    has_untold_loss_ = true;
    return TellOfLoss(now);
  }
  ++last_notice_;
  if (asker.id == 0 && last_notice_ % kNoticesPerAnswer != 0)
    return turn_.Tell({api::kUnansweredNotice, std::move(body)});
  askers_.emplace(last_notice_, asker);
  timers_.Arm(now.monotonic + kPatience, last_notice_);
  turn_.Tell({last_notice_, std::move(body)});
}

void Broadcasts::OnNotify(Moment now, ProcessId from, local::Notify message) {
  local::Publication numbered = RegionalPublication(from, message.id, Bytes());
  numbered.dependencies = std::move(message.dependencies);
  FollowPeer(now, numbered);
  TellOwnServer(now, {from, message.id}, std::move(message.body));
}

void Broadcasts::OnAnswer(api::AnswerNotice answer) {
  const auto asker = askers_.extract(answer.notice);
  if (asker.empty()) return;
  const auto& [process, id] = asker.mapped();
  if (process == ring_.self()) return Take(process, id, std::move(answer.body));
  if (id != 0) turn_.Send(process, Pack(local::Notified{id, std::move(answer.body)}));
}

void Broadcasts::OnNotified(ProcessId from, local::Notified message) {
  Take(from, message.id, std::move(message.body));
}

void Broadcasts::Take(ProcessId from, std::uint64_t id, Bytes answer) {
  const auto told = told_.find(id);
  if (told == told_.end() || told->second.awaited.erase(from) == 0) return;
  std::vector<Bytes>& values = told->second.answer.values;
  values.insert(from == ring_.self() ? values.begin() : values.end(), std::move(answer));
  if (!told->second.awaited.empty()) return;
  Reply(std::move(told_.extract(told).mapped()));
}

// Numbers of broadcasts are above those of notices (FirstIdOf), so one queue does for both.
void Broadcasts::Tick(Moment now) {
  publications_.Tick(now.monotonic);
  heard_.Tick(now.monotonic);
  FollowShards();
  SendFound(now);
  held_.Tick(now);
  remote_.Tick(now.monotonic);
  for (const local::SubscriberCounts& counts : own_.TakeDue(now.monotonic))
    publications_.SendToGateway(now.monotonic, Pack(counts));
  TellOfLoss(now);
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    askers_.erase(id);
    if (id == last_id_) {
      SendToPeers(Pack(RegionalPublication(ring_.self(), id, std::nullopt)));
      timers_.Arm(now.monotonic + kPatience, id);
    }
    auto told = told_.extract(id);
    if (told.empty()) continue;
    ++unanswered_;
    Reply(std::move(told.mapped()));
  }
}

Instant Broadcasts::NextDeadline() const {
  return std::min({timers_.Next(), publications_.NextDeadline(), finder_.NextDeadline(),
                   held_.NextDeadline(), own_.NextDeadline(), remote_.NextDeadline(),
                   has_untold_loss_ ? next_loss_notice_ : kNever});
}

void Broadcasts::Describe(Moment, api::Report& report) const {
  report.Counter("notices_dropped_total",
                 "Pub/Sub messages dropped for this node's clients because of overload.", dropped_);
  report.Counter("broadcasts_unanswered_total",
                 "Pub/Sub messages whose receiver count was not reported by every node in time.",
                 unanswered_);
  report.Counter("publication_gaps_total",
                 "Times that Pub/Sub messages of another node were missed, so that subscribers "
                 "were disconnected.",
                 gaps_);
  report.Gauge("publications_held_bytes",
               "Bytes of Pub/Sub messages of other regions that wait for earlier writes.",
               held_.bytes());
  report.Counter("publications_overdue_total",
                 "Pub/Sub messages dropped because earlier writes did not arrive in time.",
                 held_.dropped());
  report.Counter("remote_subscriptions_uncounted_total",
                 "Subscriptions in other regions that this node had no memory to count.",
                 remote_.left_out());
}

}  // namespace meridian::node
