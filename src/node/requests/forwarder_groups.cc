// The part of Forwarder that sends the steps for one sequencer together.

#include <algorithm>
#include <utility>

#include "node/requests/forwarder.h"

namespace meridian::node {
namespace {

constexpr std::size_t kUsualMembers = 8;

}  // namespace

Forwarder::Request& Forwarder::Gather(NodeId sequencer, std::uint64_t id) {
  const ProcessId at = ring_.Process(sequencer);
  auto group = std::ranges::find(gathered_, at, &Group::at);
  if (group == gathered_.end()) {
    group = gathered_.insert(group, Group{at});
    group->members.reserve(kUsualMembers);
  }
  Member& member = group->members.emplace_back();
  member.id = id;
  return member.request;
}

void Forwarder::EndGathering(Moment now, Tickets& tickets) {
  is_gathering_ = false;
  for (Group& group : gathered_) {
    if (group.members.size() == 1) {
      Member& only = group.members.front();
      Try(now, requests_.emplace(only.id, std::move(only.request)).first);
      continue;
    }
    group.awaited = group.members.size();
    for (const Member& member : group.members) {
      group.writes = group.writes || member.request.writes();
      group.ends = std::min(group.ends, member.request.deadline);
    }
    const std::uint64_t id = tickets.Next();
    Send(now, id, groups_.emplace_hint(groups_.end(), id, std::move(group))->second);
  }
  gathered_.clear();
}

void Forwarder::Send(Moment now, std::uint64_t id, Group& group) {
  Peer& peer = peers_[group.at];
  const Instant until = AnsweredBy(now.monotonic, group.ends);
  group.incarnation = peer.incarnation;
  group.sent = !group.writes || MayWriteTo(now.monotonic, group.at);
  choice_.Asked(now.monotonic, {group.at.number});
  group.look_at = std::min(now.monotonic + SequencerChoice::kQuiet, group.ends);
  timers_.Arm(group.look_at, id);
  if (!group.sent) return AskForClock(now, id, group.at, group.incarnation, until);
  local::ForwardGroup message{id, group.incarnation,
                              local::RequestDeadline::Until(now.monotonic, until),
                              std::exchange(peer.acks, {})};
  message.steps.reserve(group.members.size());
  for (Member& member : group.members) {
    Request& request = member.request;
    const Duration later = AnsweredBy(now.monotonic, request.deadline) - until;
    message.steps.push_back({member.id, Encoded(request, peer, request.deadline),
                             static_cast<std::uint32_t>(Milliseconds(later)),
                             ReportFor(now, group.at, request), request.route.value().attempt,
                             request.needs});
  }
  turn_.Send(group.at, Pack(message));
}

void Forwarder::LookAtGroup(Moment now, GroupMap::iterator at) {
  auto& [id, group] = *at;
  if (now.monotonic < group.look_at) return;
  const bool has_restarted =
      group.sent && group.incarnation != 0 && peers_[group.at].incarnation > group.incarnation;
  if (has_restarted || now.monotonic >= group.ends ||
      choice_.IsSilent(now.monotonic, {group.at.number})) {
    Dissolve(at);  // Its members are due at once.
    return;
  }
  if (!group.sent) return Send(now, id, group);
  if (TakeProbe(now.monotonic, group.at))
    AskForClock(now, id, group.at, group.incarnation, group.ends);
  group.look_at = std::min(now.monotonic + SequencerChoice::kQuiet, group.ends);
  timers_.Arm(group.look_at, id);
}

void Forwarder::Detach(Group& group, Member& member) {
  member.has_left = true;
  --group.awaited;
  Request& request = requests_.emplace(member.id, std::move(member.request)).first->second;
  request.tried = {NodeId{group.at.number}};
  request.at = group.at;
  request.sent = group.sent;
  request.incarnation = group.incarnation;
  request.look_at = group.look_at;
  timers_.Arm(request.look_at, member.id);
  EndTryAt(request.deadline, member.id, request);
}

std::vector<std::uint64_t> Forwarder::Dissolve(GroupMap::iterator at) {
  std::vector<std::uint64_t> ids;
  for (Member& member : at->second.members) {
    if (member.has_left) continue;
    Detach(at->second, member);
    ids.push_back(member.id);
  }
  groups_.erase(at);
  return ids;
}

bool Forwarder::OnClockForGroup(Moment now, ProcessId from, const local::Forwarded& forwarded) {
  const auto at = groups_.find(ClockIdOf(forwarded.id));
  if (at == groups_.end()) return false;
  auto& [id, group] = *at;
  if (group.at == from && !group.sent && HearClock(now.monotonic, from, forwarded.answer))
    Send(now, id, group);
  return true;
}

bool Forwarder::OnGroupRefused(Moment now, ProcessId from, local::ForwardRefused refused) {
  auto at = groups_.find(refused.id);
  const bool is_of_clock = at == groups_.end();
  if (is_of_clock) at = groups_.find(ClockIdOf(refused.id));
  if (at == groups_.end() || at->second.at != from) return false;
  for (const std::uint64_t id : Dissolve(at)) {
    refused.id = is_of_clock ? ClockIdOf(id) : id;
    OnRefused(now, from, refused);
  }
  return true;
}

void Forwarder::OnForwarded(Moment now, ProcessId from, local::ForwardedGroup answers) {
  choice_.Answered({from.number});
  const auto at = groups_.find(answers.id);
  Group* const group = at != groups_.end() && at->second.at == from ? &at->second : nullptr;
  const auto member_of = [group](std::uint64_t id) -> Member* {
    if (group == nullptr) return nullptr;
    const auto found = std::ranges::lower_bound(group->members, id, {}, &Member::id);
    return found != group->members.end() && found->id == id && !found->has_left ? &*found : nullptr;
  };
  ended_.reserve(ended_.size() + answers.steps.size());
  for (auto& [forwarded] : answers.steps) {
    Member* const member = member_of(forwarded.id);
    if (member == nullptr || !IsSuccess(forwarded.answer)) {
      if (member != nullptr) Detach(*group, *member);
      OnForwarded(now, from, std::move(forwarded));
      continue;
    }
    member->has_left = true;
    --group->awaited;
    AcknowledgeSuccess(from, member->request);
    Ended& ended = ended_.emplace_back();
    ended.id = forwarded.id;
    ended.answer = std::move(forwarded.answer);
    ended.needs = std::move(forwarded.needs);
  }
  if (group != nullptr && group->awaited == 0) groups_.erase(at);
}

}  // namespace meridian::node
