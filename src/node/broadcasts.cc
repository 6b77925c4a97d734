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

}  // namespace

std::vector<ProcessId> Broadcasts::Listeners() const {
  std::vector<ProcessId> listeners;
  for (const NodeId node : RedisNodesOf(ring_)) {
    const ProcessId process = ring_.Process(node);
    if (process == ring_.self() || liveness_.IsUp(node)) listeners.push_back(process);
  }
  return listeners;
}

void Broadcasts::Begin(Moment now, RequestTag tag, const api::Broadcast& command) {
  if (last_id_ == 0 || told_.size() >= kWaitingMax) {
    const bool is_starting = last_id_ == 0;
    return turn_.Reply(tag,
                       api::EncodeAnswer(api::Refused(
                           is_starting ? api::Status::kUnavailable : api::Status::kOverloaded,
                           is_starting ? "this node is starting; try again"
                                       : "too much is being published at once; try again later")));
  }
  if (const topology::Namespace* const space = ring_.topology().FindNamespace(command.space)) {
    publications_.Publish(now.monotonic, space->placement, command.body);
  }
  const std::uint64_t id = ++last_id_;
  timers_.Arm(now.monotonic + kPatience, id);
  Told told{tag, {}, {}};
  const Bytes message = Pack(local::Notify{id, command.body});
  for (const ProcessId process : Listeners()) {
    if (process != ring_.self()) turn_.Send(process, message);
    // A suspect is told, and nobody waits for it: most likely it is gone.
    const bool is_alive = liveness_.StateOf({process.number}) == local::PeerState::kAlive;
    if (process == ring_.self() || is_alive) told.awaited.insert(process);
  }
  if (told.awaited.empty()) return turn_.Reply(tag, api::EncodeAnswer({}));
  const bool tells_own = told.awaited.contains(ring_.self());
  told_.emplace(id, std::move(told));
  if (tells_own) TellOwnServer(now, {ring_.self(), id}, command.body);
}

// Nobody answers a publication, or the id 0.
void Broadcasts::Announce(Moment now, NamespaceId space, const Bytes& body) {
  const topology::Namespace* const found = ring_.topology().FindNamespace(space);
  if (found != nullptr) publications_.Publish(now.monotonic, found->placement, body);
  const bool is_numbered = last_id_ != 0;
  if (is_numbered) timers_.Arm(now.monotonic + kPatience, ++last_id_);
  const Bytes message = is_numbered ? Pack(RegionalPublication(ring_.self(), last_id_, body))
                                    : Pack(local::Notify{0, body});
  for (const ProcessId process : Listeners()) {
    process == ring_.self() ? TellOwnServer(now, {process, 0}, body) : turn_.Send(process, message);
  }
}

void Broadcasts::OnPublication(Moment now, local::Publication publication) {
  const Publications::Verdict verdict = publications_.Receive(now.monotonic, publication);
  if (verdict.has_gap) {
    ++gaps_;
    const bool is_regional = publication.origin.region == ring_.self().region;
    turn_.Tell(
        {api::kUnansweredNotice, Bytes(is_regional ? api::kLostNotice : api::kMissedNotice)});
  }
  if (verdict.is_new) TellOwnServer(now, {ring_.self(), 0}, *std::move(publication.body));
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
  const local::Publication numbered = RegionalPublication(from, message.id, Bytes());
  if (publications_.Receive(now.monotonic, numbered).has_gap) {
    ++gaps_;
    turn_.Tell({api::kUnansweredNotice, Bytes(api::kLostNotice)});
  }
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
  turn_.Reply(told->second.tag, api::EncodeAnswer(told->second.answer));
  told_.erase(told);
}

// Numbers of broadcasts are above those of notices (FirstIdOf), so one queue does for both.
void Broadcasts::Tick(Moment now) {
  publications_.Tick(now.monotonic);
  TellOfLoss(now);
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    askers_.erase(id);
    if (id == last_id_) {
      const Bytes beat = Pack(RegionalPublication(ring_.self(), id, std::nullopt));
      for (const ProcessId process : Listeners()) {
        if (process != ring_.self()) turn_.Send(process, beat);
      }
      timers_.Arm(now.monotonic + kPatience, id);
    }
    const auto told = told_.extract(id);
    if (told.empty()) continue;
    ++unanswered_;
    turn_.Reply(told.mapped().tag, api::EncodeAnswer(told.mapped().answer));
  }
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
}

}  // namespace meridian::node
