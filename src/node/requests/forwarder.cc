#include "node/requests/forwarder.h"

#include <algorithm>
#include <iterator>

#include "api/home_program.h"
#include "api/perhaps_done.h"
#include "api/request_rules.h"
#include "base/command_limits.h"
#include "base/hash.h"
#include "local/hints/stand_ins.h"
#include "local/replica/slot_changes.h"

namespace meridian::node {
namespace {

// What a forwarded request has less time than the one that was asked: for timers, which are rounded
// up, and the way back.
constexpr Duration kMarginLeast = std::chrono::milliseconds(40);
constexpr Duration kMarginMost = std::chrono::milliseconds(100);
// What was refused for its view waits so long for the newer one, at most.
constexpr Duration kOtherViewAgain = std::chrono::milliseconds(10);
constexpr Duration kBetweenRetries = std::chrono::milliseconds(20);
// The receipts of further commands are left to expire.
constexpr std::size_t kWaitingAcksMax = 16384;
constexpr Duration kBetweenProbes = std::chrono::milliseconds(50);

// An earlier try may have done it, whatever the last one says.
Bytes WithMaybe(Bytes answer) {
  Result<api::ClientAnswer> decoded = api::DecodeAnswer(answer);
  if (!decoded) return answer;
  api::MarkPerhapsDone(*decoded);
  return api::EncodeAnswer(*decoded);
}

}  // namespace

bool Forwarder::IsSuccess(ByteView answer) {
  const api::Status status = api::StatusIn(answer);
  return status == api::Status::kOk || status == api::Status::kSiblings ||
         status == api::Status::kNotFound;
}

Instant Forwarder::AnsweredBy(Instant now, Instant deadline) {
  const Duration left = deadline - now;
  const Duration margin = std::clamp(left / 10, kMarginLeast, kMarginMost);
  return deadline - std::min(margin, left / 2);
}

void Forwarder::Start(Moment now, std::uint64_t id, KeyRequest&& request, Duration timeout,
                      Route route) {
  const bool may_gather =
      is_gathering_ && route.sender == NodeId{} && !route.attempt && IsOrdered(request.command);
  const auto may_ask = [&](NodeId node) { return MayAsk(*request.list, route, node); };
  const NodeId sequencer =
      may_gather ? choice_.Best(now.monotonic, *request.list, may_ask).value_or(Self()) : Self();
  Request& started = sequencer == Self() ? requests_[id] : Gather(sequencer, id);
  started.command = std::move(request.command);
  api::OnKeyOf(started.command).key = std::move(request.row.key);
  api::OnKeyOf(started.command).element = std::move(request.row.element);
  started.needs.dots = std::move(request.needs);
  started.view = ring_.view();
  started.partition = request.partition;
  started.deadline = now.monotonic + timeout;
  const bool sloppy = api::OnKeyOf(started.command).options.sloppy;
  const std::uint32_t tries = request.list->primaries + (sloppy ? 1 : 0);
  started.slot = local::SlotOfToken(request.token);
  if (IsOrdered(started.command)) {
    const bool has_receipt = started.writes() && request.list->primaries > 1;
    if (has_receipt && !route.attempt) {
      route.attempt = {{Self(), id}, static_cast<std::uint32_t>(Milliseconds(timeout)) + 1};
    }
    started.may_have_acted = route.attempt && route.attempt->is_retry && route.sender == NodeId{};
    started.route = route;
  } else {
    started.turn = HashOf("copy", id);
  }
  // A write that a client sends to a filled primary is done once, even if that one is unfit.
  const bool is_own = !started.route && !route.skips_self && request.list->IsPrimary(Self());
  started.is_once = api::IsOnce(started.command) || (is_own && started.writes());
  started.share = started.is_once || started.route ? timeout : timeout / tries;
  if (route.pauses) return EndTryAt(now.monotonic + kBetweenRetries, id, started);
  if (sequencer == Self()) Try(now, requests_.find(id));
}

bool Forwarder::MayAsk(const topology::PreferenceList& list, Route route, NodeId node) const {
  if (node == Self()) return !route.skips_self;
  const auto place = [&](NodeId one) { return std::ranges::find(list.nodes, one); };
  return route.sender == NodeId{} || (node != route.sender && place(node) <= place(Self()));
}

std::vector<NodeId> Forwarder::SequencersFor(Moment now, const topology::PreferenceList& list,
                                             Route route) const {
  std::vector<NodeId> nodes = choice_.Candidates(now.monotonic, list);
  std::erase_if(nodes, [&](NodeId node) { return !MayAsk(list, route, node); });
  return nodes;
}

bool Forwarder::IsSequencer(Moment now, const topology::PreferenceList& list, Route route) const {
  const auto may_ask = [&](NodeId node) { return MayAsk(list, route, node); };
  return choice_.Best(now.monotonic, list, may_ask) == Self();
}

bool Forwarder::HasFitterPrimary(const KeyRequest& request) const {
  if (liveness_.AreAllHealthy()) return false;
  const DiskRoom needed = LeastRoomFor(request.command);
  Health own = liveness_.HealthOf(Self());
  own.is_unfilled = false;  // The caller knows whether it has this partition.
  return std::ranges::any_of(request.list->Primaries(), [&](NodeId node) {
    return liveness_.StateOf(node) == local::PeerState::kAlive &&
           liveness_.HealthOf(node).FitnessFor(needed) < own.FitnessFor(needed);
  });
}

// Who may run the request, best first: primaries that are up; for a sloppy one then the fallbacks
// that are, this node perhaps among them.
std::vector<NodeId> Forwarder::CandidatesFor(Moment now, const Request& request) const {
  if (request.bound_to) return {*request.bound_to};
  if (request.route) return SequencersFor(now, *ring_.ListOf(request.partition), *request.route);
  local::Healthy healthy = local::HealthyOf(*ring_.ListOf(request.partition), liveness_, Self());
  std::erase(healthy.primaries, Self());  // It is a primary only while it is unfit.
  if (api::IsForAnyCopy(request.command) && !healthy.primaries.empty()) {
    const auto first = static_cast<std::ptrdiff_t>(request.turn % healthy.primaries.size());
    std::ranges::rotate(healthy.primaries, healthy.primaries.begin() + first);
  }
  if (!liveness_.AreAllHealthy()) {
    std::ranges::stable_sort(healthy.primaries, {}, [&](NodeId node) {
      return liveness_.HealthOf(node).FitnessFor(LeastRoomFor(request.command));
    });
  }
  const auto answers = [&](NodeId node) { return !choice_.IsSilent(now.monotonic, node); };
  if (!std::ranges::is_partitioned(healthy.primaries, answers))
    std::ranges::stable_partition(healthy.primaries, answers);
  if (api::OnKeyOf(request.command).options.sloppy) {
    std::ranges::move(healthy.fallbacks, std::back_inserter(healthy.primaries));
  }
  return std::move(healthy.primaries);
}

bool Forwarder::WasTried(const Request& request, NodeId node) {
  return std::ranges::find(request.tried, node) != request.tried.end();
}

bool Forwarder::FollowRing(RequestMap::iterator at) {
  Request& request = at->second;
  if (request.view == ring_.view()) return true;
  if (const auto objection = api::Objection(ring_, request.command)) {
    Refuse(at, objection->status, objection->message, request.may_have_run());
    return false;
  }
  request.view = ring_.view();
  request.partition = PlaceOf(ring_, api::OnKeyOf(request.command));
  return true;
}

// At the best node that was not tried yet; again from the first when all were.
void Forwarder::Try(Moment now, RequestMap::iterator at) {
  if (!FollowRing(at)) return;
  auto& [id, request] = *at;
  if (request.bound_to && !request.is_once && !request.is_bound_at(now.monotonic)) {
    request.bound_to.reset();
    request.may_have_acted = true;
  }
  const std::vector<NodeId> candidates = CandidatesFor(now, request);
  if (candidates.empty()) {
    return Refuse(at, api::Status::kUnavailable,
                  "none of the key's " +
                      std::to_string(ring_.ListOf(request.partition)->primaries) +
                      " replicas is up; allow fallback nodes (sloppy)",
                  request.may_have_run());
  }
  auto next =
      std::ranges::find_if_not(candidates, [&](NodeId node) { return WasTried(request, node); });
  if (next == candidates.end()) {
    request.tried.clear();
    next = candidates.begin();
  }
  request.may_have_acted |= request.may_act();
  request.tried.push_back(*next);
  if (*next == Self()) return End(at, std::nullopt);
  request.at = ring_.Process(*next);
  EndTryAt(request.bound_to ? request.bound_until : now.monotonic + request.share, id, request);
  Send(now, id, request);
}

void Forwarder::EndTryAt(Instant when, std::uint64_t id, Request& request) {
  request.ends = std::min(when, request.deadline);
  timers_.Arm(request.ends, id);
}

bool Forwarder::MayWriteTo(Instant now, ProcessId sequencer) {
  return peers_[sequencer].clock.IsFresh(now) && !choice_.IsQuiet(now, {sequencer.number});
}

// All messages to a bound node name the same end. If one of them is refused as late, none can run.
Bytes Forwarder::Encoded(Request& request, const Peer& peer, Instant ends) {
  if (!request.bound_to) {
    api::OnKeyOf(request.command).options.begin_by_us =
        request.writes() ? PeerClock::Told(peer.clock.AtLeast(ends)) : 0;
  }
  return api::EncodeKeyCommand(request.command);
}

void Forwarder::Send(Moment now, std::uint64_t id, Request& request) {
  Peer& peer = peers_[request.at];
  const Instant until = AnsweredBy(now.monotonic, request.deadline);
  if (!request.bound_to) request.incarnation = peer.incarnation;
  request.sent = !request.writes() || (request.route ? MayWriteTo(now.monotonic, request.at)
                                                     : peer.clock.IsFresh(now.monotonic));
  if (request.route) {
    const NodeId node{request.at.number};
    // The sender has waited for that node already, or it would not have come here.
    const bool is_doubted =
        request.route->sender != NodeId{} && choice_.IsQuiet(now.monotonic, node);
    const Duration waited =
        is_doubted ? SequencerChoice::kSilent - SequencerChoice::kQuiet : Duration{};
    choice_.Asked(now.monotonic - waited, node);
    request.look_at = now.monotonic + SequencerChoice::kQuiet;
    timers_.Arm(request.look_at, id);
  }
  if (!request.sent) return AskForClock(now, id, request.at, request.incarnation, until);
  local::Forward forward{id, Encoded(request, peer, request.ends), request.incarnation,
                         local::RequestDeadline::Until(now.monotonic, until)};
  if (request.route) {
    forward.for_sequencer = {ReportFor(now, request.at, request), request.route->attempt,
                             std::exchange(peer.acks, {}), request.needs};
  }
  turn_.Send(request.at, Pack(forward));
}

std::optional<local::ReplicaReport> Forwarder::ReportFor(Moment now, ProcessId sequencer,
                                                         const Request& request) const {
  const bool may_report =
      reporter_ && request.view == ring_.view() && !api::HasHomeTicket(request.command);
  return may_report ? reporter_(now, {sequencer.number}, request.partition, request.slot)
                    : std::nullopt;
}

void Forwarder::AcknowledgeSuccess(ProcessId sequencer, const Request& request) {
  if (!request.route || request.route->sender != NodeId{}) return;
  const std::optional<local::Attempt>& attempt = request.route->attempt;
  if (attempt && !attempt->is_retry) Acknowledge(sequencer, {request.partition, attempt->command});
}

void Forwarder::Acknowledge(ProcessId sequencer, const local::ReceiptAck& ack) {
  std::vector<local::ReceiptAck>& acks = peers_[sequencer].acks;
  if (acks.size() < kWaitingAcksMax) acks.push_back(ack);
}

void Forwarder::PassOn(Moment now, NodeId sender, const local::ReceiptAck& ack) {
  const topology::PreferenceList* const list = ring_.ListOf(ack.partition);
  if (list == nullptr) return;
  const auto may_ask = [&](NodeId node) { return MayAsk(*list, {sender}, node); };
  const std::optional<NodeId> next = choice_.Best(now.monotonic, *list, may_ask);
  if (next && next != Self()) Acknowledge(ring_.Process(*next), ack);
}

bool Forwarder::EndForRetry(RequestMap::iterator at) {
  const std::optional<Route>& route = at->second.route;
  if (!route || !route->attempt) return false;
  local::Attempt retry = *route->attempt;
  if (route->sender != NodeId{}) {
    Refuse(at, api::Status::kUnavailable, "the key's sequencer has not answered", true);
    return true;
  }
  // A failure that comes at once must not be asked for again and again without a pause.
  const bool pauses = std::exchange(retry.is_retry, true);
  at->second.may_have_acted = true;
  End(at, std::nullopt);
  ended_.back().retry = retry;
  ended_.back().pauses = pauses;
  return true;
}

void Forwarder::AskForClock(Moment now, std::uint64_t id, ProcessId at, std::uint64_t incarnation,
                            Instant deadline) {
  turn_.Send(at,
             Pack(local::Forward{ClockIdOf(id), api::EncodeCommand(api::GetClock{}), incarnation,
                                 local::RequestDeadline::Until(now.monotonic, deadline)}));
}

bool Forwarder::TakeProbe(Instant now, ProcessId peer) {
  Instant& probed_at = peers_[peer].probed_at;
  if (choice_.TakeProbeOfLink(now, {peer.number})) return true;
  if (!choice_.IsQuiet(now, {peer.number}) || probed_at > now - kBetweenProbes) return false;
  probed_at = now;
  choice_.Asked(now, {peer.number});
  return true;
}

// A peer answers the question for its clock at once, however long its commands take.
void Forwarder::LookAtSilence(Moment now, RequestMap::iterator at) {
  auto& [id, request] = *at;
  request.look_at = kNever;
  if (request.at == ProcessId{}) return;
  // A peer that has restarted may have lost the command, and need not be silent.
  const std::uint64_t incarnation = peers_[request.at].incarnation;
  if (request.sent && request.incarnation != 0 && incarnation > request.incarnation) {
    return OnRefused(now, request.at,
                     {.id = id, .addressed = request.incarnation, .incarnation = incarnation});
  }
  const NodeId node{request.at.number};
  const bool may_move = !request.writes() || !request.sent;
  // Signs of life wait behind a large command, its vote and its rows.
  const std::size_t carried = request.sent ? api::CarriedBytesOf(request.command) : 0;
  if (choice_.IsSilent(now.monotonic, node, ExtraTimeFor(carried))) {
    if (!may_move || request.bound_to) {
      if (!FollowRing(at)) return;
      const auto others = SequencersFor(now, *ring_.ListOf(request.partition), *request.route);
      if (!others.empty() && others.front() != node && EndForRetry(at)) return;
    }
    if (may_move) return Try(now, at);
  }
  if (!request.sent) return Send(now, id, request);
  if (TakeProbe(now.monotonic, request.at))
    AskForClock(now, id, request.at, request.incarnation, request.deadline);
  request.look_at = now.monotonic + SequencerChoice::kQuiet;
  timers_.Arm(request.look_at, id);
}

void Forwarder::OnPeerIncarnation(ProcessId peer, std::uint64_t incarnation) {
  if (incarnation == 0 || peers_[peer].incarnation == incarnation) return;
  peers_[peer] = {incarnation, {}};
  choice_.OnStarted({peer.number});
}

bool Forwarder::HearClock(Instant now, ProcessId peer, const Bytes& answer) {
  const Result<api::ClientAnswer> decoded = api::DecodeAnswer(answer);
  const auto clock = decoded ? api::ClockIn(*decoded) : std::nullopt;
  if (clock) peers_[peer].clock.Hear(now, *clock);
  return clock.has_value();
}

// Now the request itself can leave.
void Forwarder::OnClock(Moment now, RequestMap::iterator at, const Bytes& answer) {
  auto& [id, request] = *at;
  if (!request.sent && HearClock(now.monotonic, request.at, answer)) Send(now, id, request);
}

void Forwarder::OnForwarded(Moment now, ProcessId from, local::Forwarded forwarded) {
  choice_.Answered({from.number});
  if (const auto asker = requests_.find(ClockIdOf(forwarded.id)); asker != requests_.end()) {
    if (asker->second.at == from) OnClock(now, asker, forwarded.answer);
    return;
  }
  if (OnClockForGroup(now, from, forwarded)) return;
  const auto at = requests_.find(forwarded.id);
  if (at == requests_.end()) return;
  Request& request = at->second;
  const bool succeeded = IsSuccess(forwarded.answer);
  if (request.at != from || !request.sent) {  // an earlier try
    if (!succeeded) return;
    const bool may_run_elsewhere =
        request.may_act() || (request.bound_to && request.bound_to != NodeId{from.number});
    if (!request.writes() || !may_run_elsewhere) return End(at, std::move(forwarded.answer));
    request.answer = std::move(forwarded.answer);
    return;
  }
  if (request.answer) return End(at, std::move(request.answer));
  if (TryAnother(now, at, forwarded.answer)) return;
  if (succeeded) AcknowledgeSuccess(from, request);
  if (request.writes() && request.may_have_acted && !succeeded) {
    forwarded.answer = WithMaybe(std::move(forwarded.answer));
  }
  End(at, std::move(forwarded.answer), std::move(forwarded.needs));
}

bool Forwarder::TryAnother(Moment now, RequestMap::iterator at, const Bytes& answer) {
  if (api::StatusIn(answer) != api::Status::kUnavailable) return false;
  const Result<api::ClientAnswer> decoded = api::DecodeAnswer(answer);
  // Another replica would only take the partition over to say the same.
  if (!decoded || api::HomeRedirectIn(*decoded)) return false;
  Request& request = at->second;
  if (decoded->maybe) return EndForRetry(at);
  request.at = {};  // it has done nothing
  request.bound_to.reset();
  if (!FollowRing(at)) return true;
  if (std::ranges::all_of(CandidatesFor(now, request),
                          [&](NodeId node) { return WasTried(request, node); })) {
    return false;
  }
  Try(now, at);
  return true;
}

void Forwarder::OnRefused(Moment now, ProcessId from, const local::ForwardRefused& refused) {
  choice_.Answered({from.number});
  if (OnGroupRefused(now, from, refused)) return;
  OnPeerIncarnation(from, refused.incarnation);
  auto at = requests_.find(refused.id);
  if (at == requests_.end()) at = requests_.find(ClockIdOf(refused.id));
  if (at == requests_.end() || at->second.at != from) return;  // an earlier try
  Request& request = at->second;
  if (refused.incarnation == refused.addressed) {
    // One of the two has an older view. That says nothing about a command that was sent before or
    // after the refused question for the clock.
    if (refused.id != at->first && request.sent) return;
    // Another incarnation cannot know whether the one that was addressed has run it.
    const bool has_restarted =
        request.sent && request.incarnation != 0 && request.incarnation != refused.incarnation;
    request.may_have_acted |= has_restarted;
    if (has_restarted && request.is_once) return RefuseForRestart(at);
    if (has_restarted) {
      request.bound_to.reset();
    } else if (request.sent && request.writes() && !request.bound_to) {
      request.bound_to = NodeId{from.number};
      request.bound_until = request.is_once ? request.deadline : request.ends;
    }
    if (request.answer && !request.bound_to) return End(at, std::move(request.answer));
    request.tried.pop_back();
    request.at = {};
    return EndTryAt(now.monotonic + kOtherViewAgain, at->first, request);
  }
  if (request.incarnation != refused.addressed) return;  // sent again since
  if (refused.addressed != 0 && (request.sent || request.bound_to)) request.may_have_acted = true;
  if (!request.is_once || !request.may_have_acted) {
    request.bound_to.reset();
    return Send(now, at->first, request);
  }
  RefuseForRestart(at);
}

void Forwarder::RefuseForRestart(RequestMap::iterator at) {
  if (EndForRetry(at)) return;
  Refuse(at, api::Status::kUnavailable, "a replica of the key restarted before it answered", true);
}

void Forwarder::FollowView(Moment now) {
  std::vector<std::uint64_t> refused;
  for (const auto& [id, request] : requests_) {
    if (request.at == ProcessId{}) refused.push_back(id);
  }
  for (const std::uint64_t id : refused) Try(now, requests_.find(id));
}

// A peer that speaks while it owes an answer is probed. No command goes to an unreachable one, so
// only this finds that its link is back.
void Forwarder::Heard(Moment now, NodeId peer) {
  choice_.Heard(now.monotonic, peer);
  if (!choice_.TakeProbeOfLink(now.monotonic, peer)) return;
  const ProcessId process = ring_.Process(peer);
  AskForClock(now, 0, process, peers_[process].incarnation,
              now.monotonic + SequencerChoice::kSilent);
}

void Forwarder::Tick(Moment now) {
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    if (const auto group = groups_.find(id); group != groups_.end()) LookAtGroup(now, group);
    const auto at = requests_.find(id);
    if (at == requests_.end()) continue;
    Request& request = at->second;
    if (now.monotonic >= request.ends && !request.route && request.at != ProcessId{})
      choice_.Asked(now.monotonic, {request.at.number});
    if (now.monotonic < request.ends) {
      if (now.monotonic >= request.look_at) LookAtSilence(now, at);
    } else if (request.answer && !request.is_bound_at(now.monotonic)) {
      End(at, std::move(request.answer));
    } else if (now.monotonic < request.deadline) {
      Try(now, at);
    } else {
      Refuse(at, api::Status::kTimeout, "no replica of the key answered; try again",
             request.may_have_run());
    }
  }
}

// `maybe`: it may have been done, if it writes.
void Forwarder::Refuse(RequestMap::iterator at, api::Status status, const std::string& why,
                       bool maybe) {
  api::ClientAnswer refusal = api::Refused(status, why);
  if (maybe && at->second.writes()) api::MarkPerhapsDone(refusal);
  End(at, api::EncodeAnswer(refusal));
}

void Forwarder::End(RequestMap::iterator at, std::optional<Bytes> answer, local::NeededDots needs) {
  Request& request = at->second;
  ended_.push_back({at->first, std::move(answer), std::move(request.command),
                    request.may_have_acted, std::nullopt, std::move(needs)});
  requests_.erase(at);
}

}  // namespace meridian::node
