// The part of ClientService that takes what peers forward, and what they answer.

#include <algorithm>
#include <utility>

#include "node/client_service.h"

namespace meridian::node {

bool ClientService::IsAddressee(ProcessId from, std::uint64_t id, std::uint64_t incarnation) {
  if (incarnation == incarnation_) return true;
  // An incarnation that does not last must not be addressed: the next start may draw the same.
  const BatchId known = coordinator_.IsReady() ? BatchId{} : turn_.Barrier();
  turn_.Send(from, Pack(local::ForwardRefused{id, incarnation, incarnation_}), known);
  return false;
}

void ClientService::TakeAcks(Moment now, ProcessId from,
                             const std::vector<local::ReceiptAck>& acks) {
  for (const local::ReceiptAck& ack : acks) {
    if (!ordering_.OnReceiptAck(ack)) forwarder_.PassOn(now, {from.number}, ack);
  }
}

void ClientService::OnForward(Moment now, ProcessId from, local::Forward forward, Duration left) {
  if (!IsAddressee(from, forward.id, forward.incarnation)) return;
  if (counter_.OnForward(from, forward)) return;
  local::ForSequencer& extras = forward.for_sequencer;
  TakeAcks(now, from, extras.acks);
  AdmitForwarded(now, {from, forward.id, 0},
                 {forward.id, std::move(forward.request), 0, std::move(extras.report),
                  extras.attempt, std::move(extras.needs)},
                 left);
}

void ClientService::OnForward(Moment now, ProcessId from, local::ForwardGroup group,
                              Duration left) {
  if (!IsAddressee(from, group.id, group.incarnation)) return;
  TakeAcks(now, from, group.acks);
  const std::uint64_t number = groups_.Open(now.monotonic, from, group, left);
  api::AcceptedStep accepted;
  for (local::ForwardGroup::Step& step : group.steps) {
    const Peer origin{from, step.id, number};
    const Duration later = std::chrono::milliseconds(step.later_ms);
    AdmitForwarded(now, origin, std::move(step), left + std::min(later, Duration::max() - left),
                   &accepted);
  }
  groups_.Close(number);
}

void ClientService::AdmitForwarded(Moment now, Peer origin, local::ForwardGroup::Step&& step,
                                   Duration left, api::AcceptedStep* accepted) {
  Result<api::Command> command = api::DecodeCommand(step.request);
  auto* const on_key = command ? std::get_if<api::KeyCommand>(&*command) : nullptr;
  // What was met before is being done: a copy of it that comes late is ignored.
  if (on_key != nullptr && forwarded_here_.WasMet(origin.process, origin.id)) return;
  if (origin.group != 0) groups_.Expect(origin.group);
  if (on_key == nullptr) {
    if (step.request == api::EncodeCommand(api::GetClock{})) {
      return AnswerTo(origin, api::EncodeAnswer(api::AnswerWithClock(now.monotonic)));
    }
    return RefuseTo(origin, api::Status::kBadRequest,
                    "the forwarded request is neither a read nor a write");
  }
  Waiting& waiting = Open(origin, std::move(*on_key));
  if (RejectIfLate(now, waiting)) return;
  forwarded_here_.Insert(origin.process, origin.id);
  waiting.terms = {std::move(step.report), ring_.view(), step.attempt};
  waiting.needs = std::move(step.needs);
  Admit(now, waiting, left, accepted);
}

void ClientService::RefuseForward(ProcessId from, const local::Forward& forward) {
  if (forwarded_here_.WasMet(from, forward.id)) return;
  turn_.Send(from, Pack(local::ForwardRefused{forward.id, incarnation_, incarnation_}));
}

void ClientService::RefuseForward(ProcessId from, const local::ForwardGroup& group) {
  const auto was_met = [&](const auto& step) { return forwarded_here_.WasMet(from, step.id); };
  if (std::ranges::any_of(group.steps, was_met)) return;
  turn_.Send(from, Pack(local::ForwardRefused{group.id, incarnation_, incarnation_}));
}

void ClientService::OnForwarded(Moment now, ProcessId from, local::Forwarded forwarded) {
  if (counter_.OnForwarded(now, forwarded)) return;
  forwarder_.OnForwarded(now, from, std::move(forwarded));
  EndForwarded(now);
}

void ClientService::OnForwarded(Moment now, ProcessId from, local::ForwardedGroup answers) {
  forwarder_.OnForwarded(now, from, std::move(answers));
  EndForwarded(now);
}

void ClientService::OnForwardRefused(Moment now, ProcessId from,
                                     const local::ForwardRefused& refused) {
  if (refused.incarnation == 0) {
    forwarder_.choice().OnStarting(now.monotonic, {from.number});
    if (refused.addressed != 0) return;  // It cannot tell what an earlier start has done.
  }
  if (counter_.OnRefused(now, refused)) return;
  forwarder_.OnRefused(now, from, refused);
  EndForwarded(now);
}

}  // namespace meridian::node
