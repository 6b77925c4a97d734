// The part of ClientService that decides where a nearest read of merged data runs.
//
//     this node's copy has its clients' writes      here
//     this node has no copy                         at the sequencer, which is told what it needs
//     anything else                                 in order, as any other read

#include <algorithm>
#include <utility>

#include "local/ordered/slot_reports.h"
#include "node/client_service.h"

namespace meridian::node {

// A disk that takes no copies falls behind for as long as it is full.
bool ClientService::MayReadOwnCopy(const Waiting& waiting, const KeyRequest& request) const {
  if (!coordinator_.IsReady() || !own_writes_.HasFilledCopy(request.partition) ||
      !coordinator_.replica().TakesCopies() || forwarder_.HasFitterPrimary(request)) {
    return false;
  }
  const crdt::SeenVector& seen = coordinator_.replica().log().Seen(request.partition);
  if (!std::holds_alternative<Peer>(waiting.origin)) {
    return own_writes_.AreHeld(request.partition, waiting.noted.value().slot) &&
           heard_writes_.AreAmong(request.partition, seen);
  }
  return waiting.needs.dots && seen.Covers(*waiting.needs.dots);
}

void ClientService::RequireHeardEntries(api::KeyCommand& command) const {
  auto* const step = std::get_if<api::Transact>(std::get_if<api::WriteCommand>(&command));
  if (step == nullptr || step->home_use == api::HomeUse::kNone || !api::IsNearestRead(*step))
    return;
  if (const topology::Namespace* const space = ring_.topology().FindNamespace(step->space))
    heard_writes_.Raise(space->placement, step->ticket.needs);
}

bool ClientService::TakeNearest(Moment now, Waiting& waiting, std::optional<Duration> left) {
  KeyRequest& request = waiting.request;
  using Outcome = NearestReads::Outcome;
  if (!request.options().session.empty()) return false;
  api::ClientAnswer answer;
  const Outcome outcome = MayReadOwnCopy(waiting, request)
                              ? nearest_.Run(now, request, waiting.nearest, answer)
                              : Outcome::kGivenUp;
  if (outcome == Outcome::kAnswered) {
    CountUse(now, request);
    Tell(waiting, std::move(answer), {}, {});
    requests_.Erase(waiting.id);
  } else if (outcome == Outcome::kLater) {
    waiting.deadline = now.monotonic + std::min(left.value_or(Duration{}), options_.timeout_max);
    nearest_.Park(now.monotonic, {waiting.id, CommandOf(std::move(request))}, waiting.nearest);
  } else if (!left) {
    ++nearest_passed_on_;
    if (!request.list->IsPrimary(Self()))
      request.needs = own_writes_.NeedsOf(request.partition, waiting.noted.value().slot);
    heard_writes_.AddTo(request.partition, request.needs);
  }
  return outcome != Outcome::kGivenUp;
}

// Each is admitted anew, because the ring or this copy may have changed.
void ClientService::ResumeNearest(Moment now) {
  while (std::optional<NearestReads::Parked> read = nearest_.TakeNext()) {
    Waiting& waiting = requests_.At(read->id);
    waiting.request = KeyRequest{std::move(read->command)};
    Renumber(waiting);
    std::optional<Duration> left;
    if (std::holds_alternative<Peer>(waiting.origin))
      left = std::max(waiting.deadline - now.monotonic, Duration{});
    Admit(now, waiting, left);
  }
}

local::NeededDots ClientService::NoteSuccess(const Waiting& waiting) {
  const OwnWrites::Request& request = waiting.noted.value();
  if (!std::holds_alternative<Peer>(waiting.origin)) {
    own_writes_.OnRanHere(request);
    return {};
  }
  if (!request.is_step || !own_writes_.HasFilledCopy(request.partition)) {
    return {};
  }
  return {local::UnsettledDots(coordinator_.replica().log(), request.partition)};
}

}  // namespace meridian::node
