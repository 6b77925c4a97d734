#include "node/broadcasts.h"

#include <utility>

#include "api/request_rules.h"
#include "topology/redis_nodes.h"

namespace meridian::node {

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
  timers_.Arm(now.monotonic + kPatience, id);
  if (tells_own) TellOwnServer(now, {ring_.self(), id}, command.body);
}

// No broadcast has the id 0, so the answers to these are ignored.
void Broadcasts::Announce(Moment now, NamespaceId space, const Bytes& body) {
  const topology::Namespace* const found = ring_.topology().FindNamespace(space);
  if (found != nullptr) publications_.Publish(now.monotonic, found->placement, body);
  const Bytes message = Pack(local::Notify{0, body});
  for (const ProcessId process : Listeners()) {
    process == ring_.self() ? TellOwnServer(now, {process, 0}, body) : turn_.Send(process, message);
  }
}

void Broadcasts::OnPublication(Moment now, local::Publication publication) {
  const Publications::Verdict verdict = publications_.Receive(now.monotonic, publication);
  const bool is_dropped = verdict.is_new && askers_.size() >= kWaitingMax * 4;
  if (verdict.has_gap || is_dropped) {
    ++gaps_;
    turn_.Tell({0, Bytes(api::kMissedNotice)});
  }
  if (verdict.is_new) TellOwnServer(now, {ring_.self(), 0}, *std::move(publication.body));
}

void Broadcasts::TellOwnServer(Moment now, Asker asker, Bytes body) {
  if (askers_.size() >= kWaitingMax * 4) {
    ++dropped_;
    return;
  }
  askers_.emplace(++last_notice_, asker);
  timers_.Arm(now.monotonic + kPatience, last_notice_);
  turn_.Tell({last_notice_, std::move(body)});
}

void Broadcasts::OnNotify(Moment now, ProcessId from, local::Notify message) {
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
  told->second.answer.values.push_back(std::move(answer));
  if (!told->second.awaited.empty()) return;
  turn_.Reply(told->second.tag, api::EncodeAnswer(told->second.answer));
  told_.erase(told);
}

// Numbers of broadcasts are above those of notices (FirstIdOf), so one queue does for both.
void Broadcasts::Tick(Moment now) {
  publications_.Tick(now.monotonic);
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    askers_.erase(id);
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
                 "Times that Pub/Sub messages of another region were missed, so that subscribers "
                 "were disconnected.",
                 gaps_);
}

}  // namespace meridian::node
