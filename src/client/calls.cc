#include "client/calls.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "api/perhaps_done.h"
#include "api/request_rules.h"
#include "base/hash.h"

namespace meridian::client {
namespace {

using api::ClientAnswer;
using api::KeyCommand;
using api::Status;

constexpr Duration kAvoidFor = std::chrono::seconds(1);
constexpr Duration kFirstPause = std::chrono::milliseconds(10);
constexpr Duration kLongestPause = std::chrono::milliseconds(500);
// The first attempt gets this part of the timeout, but no more than this long.
constexpr int kShares = 5;
constexpr Duration kLongestFirstShare = std::chrono::seconds(1);
constexpr std::size_t kContextBytesMax = std::size_t{64} << 10;  // no node gives a longer one

bool IsSuccess(Status status) {
  return status == Status::kOk || status == Status::kSiblings || status == Status::kNotFound;
}

ClientAnswer Failed(Status status, std::string message) {
  ClientAnswer answer;
  answer.status = status;
  answer.message = std::move(message);
  return answer;
}

// Null of what is about no key.
const api::OnKey* OnKeyIn(const CallCommand& command) {
  const auto* const about_key = std::get_if<KeyCommand>(&command);
  return about_key == nullptr ? nullptr : &api::OnKeyOf(*about_key);
}

bool Writes(const CallCommand& command) {
  const auto* const about_key = std::get_if<KeyCommand>(&command);
  return about_key != nullptr && api::IsWrite(*about_key);
}

bool IsSentOnce(const CallCommand& command) {
  const auto* const about_key = std::get_if<KeyCommand>(&command);
  return about_key != nullptr && api::IsOnce(*about_key);
}

bool MayStandIn(const CallCommand& command) {
  const api::OnKey* const on = OnKeyIn(command);
  return on == nullptr || on->options.sloppy;
}

// Null of anything else.
api::Increment* IncrementIn(CallCommand& command) {
  auto* const about_key = std::get_if<KeyCommand>(&command);
  auto* const write = about_key == nullptr ? nullptr : std::get_if<api::WriteCommand>(about_key);
  return write == nullptr ? nullptr : std::get_if<api::Increment>(write);
}

Bytes EncodeCall(const CallCommand& command) {
  if (const auto* const about_key = std::get_if<KeyCommand>(&command)) {
    return api::EncodeKeyCommand(*about_key);
  }
  return api::EncodeCommand(std::get<api::ListKeys>(command));
}

// A node says the same, but of what is far too large it does not read more than the beginning: it
// ends the connection, and every other call on it.
std::optional<ClientAnswer> TooLarge(const topology::Limits& limits, const KeyCommand& command) {
  if (auto objection = api::SizeObjection(limits, command)) return objection;
  const std::size_t bytes = api::ContextOf(command).size();
  if (bytes <= kContextBytesMax) return std::nullopt;
  return Failed(Status::kBadRequest,
                "invalid context: no node issues one of " + std::to_string(bytes) + " bytes");
}

topology::PreferenceList AllNodes(const topology::Topology& topology, RegionId region) {
  topology::PreferenceList list;
  for (const topology::Node& node : topology.FindRegion(region)->nodes) {
    list.nodes.push_back(node.id);
  }
  return list;
}

}  // namespace

bool IsWorthRetrying(Status status) {
  return status == Status::kUnavailable || status == Status::kOverloaded ||
         status == Status::kTimeout || status == Status::kNotYet;
}

Calls::Calls(topology::Topology topology, RegionId region, std::size_t max_in_flight, Random random,
             Contributor contributor)
    : topology_(std::move(topology)),
      region_(region),
      table_(
          topology::PartitionTable::Build(topology_, region).ByNode(*topology_.FindRegion(region))),
      anyone_(AllNodes(topology_, region)),
      max_in_flight_(max_in_flight),
      random_(random),
      contributor_(std::move(contributor)) {}

const topology::PreferenceList* Calls::ListFor(const CallCommand& command) {
  const api::OnKey* const on = OnKeyIn(command);
  if (on == nullptr) return &anyone_;
  const topology::Namespace* space = topology_.FindNamespace(on->space);
  if (space == nullptr) return &anyone_;
  const Token token = TokenOf(space->id, on->key);
  const PartitionId partition = PartitionOf(token, topology_.partition_bits);
  const topology::PreferenceList* list = table_.ListOf(space->placement, partition);
  return list == nullptr || list->nodes.empty() ? &anyone_ : list;
}

void Calls::Follow(topology::Topology topology, topology::PartitionTable table) {
  topology_ = std::move(topology);
  table_ = std::move(table);
  anyone_ = AllNodes(topology_, region_);
  for (auto& [id, call] : calls_) call.list = ListFor(call.command);
}

std::optional<ClientAnswer> Calls::Objection(const CallCommand& command,
                                             const topology::PreferenceList& list) const {
  if (calls_.size() >= max_in_flight_) {
    return Failed(Status::kOverloaded,
                  "too many calls in flight in this client; "
                  "wait for some to finish");
  }
  if (const auto* const about_key = std::get_if<KeyCommand>(&command)) {
    auto empty = api::EmptyKeyObjection(api::OnKeyOf(*about_key).key);
    if (empty && !allows_empty_key_) return empty;
    if (auto objection = TooLarge(topology_.limits, *about_key)) return objection;
  }
  if (!list.nodes.empty()) return std::nullopt;
  return Failed(Status::kBadRequest,
                "region " + topology_.FindRegion(region_)->name + " has no nodes; ask another");
}

void Calls::Start(Instant now, CallCommand command, Duration timeout, Callback callback) {
  MERIDIAN_CHECK(timeout > Duration::zero());
  ++figures_.calls;
  if (calls_.size() >= max_in_flight_) ++figures_.refused;
  const topology::PreferenceList* list = ListFor(command);
  doubt_ = doubt_ || (list == &anyone_ && OnKeyIn(command) != nullptr);
  if (auto objection = Objection(command, *list)) {
    finished_.push_back({std::move(callback), std::move(*objection), {}});
    return;
  }
  api::Increment* const increment = IncrementIn(command);
  const bool contributes = increment != nullptr && increment->contributor.empty();
  if (contributes) {
    if (Result<Done> begun = contributor_.Begin(*increment); !begun) {
      const bool later = begun.error().code == ErrorCode::kOverloaded;
      finished_.push_back(
          {std::move(callback),
           Failed(later ? Status::kOverloaded : Status::kBadRequest, begun.error().message),
           {}});
      return;
    }
  }
  Call call;
  call.command = std::move(command);
  call.callback = std::move(callback);
  call.list = list;
  call.deadline = now + timeout;
  call.share = IsSentOnce(call.command)
                   ? timeout
                   : std::clamp(timeout / kShares, Duration(1), kLongestFirstShare);
  call.contributes = contributes;
  const auto* const about_key = std::get_if<KeyCommand>(&call.command);
  if (about_key != nullptr && api::IsForAnyCopy(*about_key) && list->primaries != 0) {
    call.preferred = list->nodes[random_.Below(list->primaries)];
  }
  Attempt(now, calls_.emplace(next_id_++, std::move(call)).first);
}

bool Calls::Avoided(Instant now, NodeId node) const {
  const auto health = health_.find(node);
  return health != health_.end() && health->second.suspect && now < health->second.avoid_until;
}

// The best node: not avoided, least tried by this call, first in the list.
NodeId Calls::Pick(Instant now, const Call& call) const {
  const auto rank = [&](NodeId node) {
    return std::tuple(Avoided(now, node), std::count(call.tried.begin(), call.tried.end(), node),
                      node != call.preferred);
  };
  return *std::min_element(call.list->nodes.begin(), call.list->nodes.end(),
                           [&](NodeId a, NodeId b) { return rank(a) < rank(b); });
}

bool Calls::HasFresh(Instant now, const Call& call) const {
  return std::ranges::any_of(call.list->nodes, [&](NodeId node) {
    return !Avoided(now, node) && std::count(call.tried.begin(), call.tried.end(), node) == 0;
  });
}

void Calls::Attempt(Instant now, CallMap::iterator at) {
  auto& [id, call] = *at;
  const NodeId to = Pick(now, call);
  Health& health = health_[to];
  if (health.suspect && now >= health.avoid_until) health.avoid_until = now + kAvoidFor;
  if (!call.tried.empty()) ++figures_.retries;
  call.tried.push_back(to);
  call.waiting = true;
  call.sent = false;
  Wait(id, call, std::min(now + call.share, call.deadline));
  if (!Writes(call.command) || clocks_[to].clock.IsFresh(now)) return SendTo(now, to, id, call);
  AskForClock(now, to, call.wake);
}

void Calls::SendTo(Instant now, NodeId to, std::uint64_t id, Call& call) {
  call.sent = true;
  const Instant until = call.wake;
  // The node gives up just before this client does, so that its own reason arrives.
  const auto timeout_ms =
      static_cast<std::uint32_t>(std::max<std::int64_t>(1, Milliseconds((until - now) * 9 / 10)));
  if (auto* const about_key = std::get_if<KeyCommand>(&call.command)) {
    api::RequestOptions& options = api::OnKeyOf(*about_key).options;
    options.timeout_ms = timeout_ms;
    if (api::IsWrite(*about_key)) {
      options.begin_by_us = PeerClock::Told(clocks_[to].clock.AtLeast(until));
    }
  } else {
    std::get<api::ListKeys>(call.command).timeout_ms = timeout_ms;
  }
  sends_.push_back({to, id, EncodeCall(call.command), until});
}

void Calls::AskForClock(Instant now, NodeId node, Instant until) {
  Clock& clock = clocks_[node];
  if (now < clock.asked_until) return;
  clock.asked_until = until;
  sends_.push_back({node, kClockId, api::EncodeCommand(api::GetClock{}), until});
}

// Writes that waited for it leave.
void Calls::OnClock(Instant now, NodeId node, ByteView body) {
  const Result<ClientAnswer> answer = api::DecodeAnswer(body);
  if (answer && answer->status == Status::kForbidden) {
    clocks_[node].asked_until = now;
    for (const std::uint64_t id : AwaitingClockOf(node)) Finish(calls_.find(id), *answer);
    return;
  }
  const auto shown = answer ? api::ClockIn(*answer) : std::nullopt;
  if (!shown) return;
  clocks_[node].clock.Hear(now, *shown);
  clocks_[node].asked_until = now;
  for (const std::uint64_t id : AwaitingClockOf(node)) SendTo(now, node, id, calls_.at(id));
}

std::vector<std::uint64_t> Calls::AwaitingClockOf(NodeId node) const {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, call] : calls_) {
    if (call.waiting && !call.sent && call.tried.back() == node) ids.push_back(id);
  }
  return ids;
}

void Calls::Wait(std::uint64_t id, Call& call, Instant until) {
  wakes_.erase({call.wake, id});
  call.wake = until;
  wakes_.emplace(until, id);
}

void Calls::Receive(Instant now, NodeId from, std::uint64_t id, ByteView body) {
  health_.erase(from);
  if (id == kClockId) return OnClock(now, from, body);
  const auto at = calls_.find(id);
  if (at == calls_.end()) return;
  Call& call = at->second;
  Result<ClientAnswer> answer = api::DecodeAnswer(body);
  if (!answer) return;
  if (IsSuccess(answer->status)) {
    const bool another_runs = call.waiting && call.sent && call.tried.back() != from;
    if (!another_runs || !Writes(call.command)) return Finish(at, std::move(*answer));
    call.success = std::move(*answer);
    return;
  }
  doubt_ = doubt_ || answer->status == Status::kUnavailable;
  // A failure of an attempt that was already given up says nothing about the present one.
  if (!call.waiting || call.tried.back() != from) return;
  if (!IsWorthRetrying(answer->status) && !call.success) return Finish(at, std::move(*answer));
  Refused(now, at, std::move(*answer));
}

void Calls::Refused(Instant now, CallMap::iterator at, ClientAnswer answer) {
  Call& call = at->second;
  if (call.success) return Finish(at, std::move(*call.success));
  call.uncertain |= answer.maybe;
  call.refusal = std::move(answer);
  call.waiting = false;
  if (call.uncertain && IsSentOnce(call.command)) return Expire(at);
  if (call.refusal.status == Status::kUnavailable) {
    if (HasFresh(now, call)) return Attempt(now, at);
    if (!MayStandIn(call.command)) return Expire(at);
  }
  const auto doublings = std::min<std::size_t>(call.tried.size() - 1, 6);
  const Duration longest = std::min(kFirstPause * (1 << doublings), kLongestPause);
  const auto jitter = static_cast<std::uint64_t>(longest.count() / 2);
  const Duration pause = longest / 2 + Duration(static_cast<std::int64_t>(random_.Below(jitter)));
  if (now + pause >= call.deadline) return Expire(at);
  Wait(at->first, call, now + pause);
}

void Calls::Undeliverable(Instant now, NodeId to, std::uint64_t id) {
  if (id == kClockId) {
    clocks_.erase(to);
    for (const std::uint64_t waiting : AwaitingClockOf(to)) Undeliverable(now, to, waiting);
    return;
  }
  const auto at = calls_.find(id);
  if (at == calls_.end() || !at->second.waiting || at->second.tried.back() != to) return;
  health_[to] = {true, now + kAvoidFor};
  Refused(now, at,
          Failed(Status::kUnavailable, "no node of region " + topology_.FindRegion(region_)->name +
                                           " can be reached; see `meridian status`"));
}

void Calls::Lost(Instant now, NodeId node) {
  health_[node] = {true, now + kAvoidFor};
  clocks_.erase(node);
  std::vector<std::uint64_t> lost;
  for (const auto& [id, call] : calls_) {
    // One that has succeeded elsewhere is told so at this attempt's end, wherever it got to.
    if (call.waiting && call.tried.back() == node && !call.success) lost.push_back(id);
  }
  figures_.lost += lost.size();
  for (const std::uint64_t id : lost) {
    const auto at = calls_.find(id);
    at->second.uncertain |= at->second.sent;
    Refused(
        now, at,
        Failed(Status::kUnavailable, topology_.NameOf(NodeProcess(region_, node)) +
                                         " disconnected before it replied; see `meridian status`"));
  }
}

void Calls::GiveUpAttempt(Instant now, CallMap::iterator at) {
  Call& call = at->second;
  if (call.success) return Finish(at, std::move(*call.success));
  ++figures_.timeouts;
  call.uncertain |= call.sent;
  call.share *= 2;
  health_[call.tried.back()] = {true, now + kAvoidFor};
  if (now >= call.deadline) return Expire(at);
  Attempt(now, at);
}

void Calls::Tick(Instant now) {
  while (!wakes_.empty() && wakes_.begin()->first <= now) {
    const auto at = calls_.find(wakes_.begin()->second);
    if (at->second.waiting) {
      GiveUpAttempt(now, at);
    } else {
      Attempt(now, at);
    }
  }
}

// The deadline is over: the last refusal explains best; without one nobody answered.
void Calls::Expire(CallMap::iterator at) {
  Call& call = at->second;
  if (!call.refusal.message.empty()) return Finish(at, std::move(call.refusal));
  std::string names;
  for (const NodeId node : call.list->nodes) {
    if (std::count(call.tried.begin(), call.tried.end(), node) == 0) continue;
    if (!names.empty()) names += ", ";
    names += topology_.NameOf(NodeProcess(region_, node));
  }
  Finish(at, Failed(Status::kTimeout, "no answer in time from " + names +
                                          "; see `meridian status`, or allow more time"));
}

void Calls::Finish(CallMap::iterator at, ClientAnswer answer) {
  Call& call = at->second;
  const bool has_failed = Writes(call.command) && !IsSuccess(answer.status);
  if (has_failed) answer.maybe |= call.uncertain;
  if (call.contributes) contributor_.End(*IncrementIn(call.command), answer);
  if (has_failed && answer.maybe) {
    api::MarkPerhapsDone(answer);
    ++figures_.maybes;
  }
  const CallFigures figures{static_cast<std::uint32_t>(call.tried.size())};
  const bool is_held_elsewhere =
      answer.status == Status::kBadRequest && !answer.values.empty() && !answer.maybe;
  finished_.push_back({std::move(call.callback), std::move(answer), figures});
  if (is_held_elsewhere) {
    doubt_ = true;
    if (call.contributes) IncrementIn(call.command)->contributor.clear();
    finished_.back().unserved = std::move(call.command);
    finished_.back().deadline = call.deadline;
  }
  wakes_.erase({call.wake, at->first});
  calls_.erase(at);
}

void Calls::NeverSent(NodeId to, std::uint64_t id) {
  const auto at = calls_.find(id);
  if (at != calls_.end() && at->second.tried.back() == to) at->second.waiting = false;
}

void Calls::Abandon() {
  for (const Send& send : sends_) NeverSent(send.to, send.id);
  while (!calls_.empty()) {
    Call& call = calls_.begin()->second;
    call.uncertain |= call.waiting && call.sent;
    Finish(calls_.begin(), Failed(Status::kUnavailable, "the client was closed"));
  }
}

Instant Calls::NextDeadline() const {
  return wakes_.empty() ? kNever : wakes_.begin()->first;
}

std::vector<Calls::Send> Calls::TakeSends() {
  return std::exchange(sends_, {});
}

std::vector<Calls::Finished> Calls::TakeFinished() {
  return std::exchange(finished_, {});
}

}  // namespace meridian::client
