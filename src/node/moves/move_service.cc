#include "node/moves/move_service.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "api/exchange.h"

namespace meridian::node {

MoveService::MoveService(const Host& host)
    : ring_(host.ring),
      turn_(host.turn),
      clients_(host.clients),
      reporter_({host.ring, host.replica, host.hints, host.clients.tracker(), host.serves,
                 std::bind_front(&ClientService::HasRequestBefore, &host.clients),
                 [this](Moment, local::KeyMoveReport report) { SendReport(std::move(report)); }}),
      mover_({host.ring, host.turn, host.log, host.options, host.views, host.liveness, host.serves,
              std::bind_front(&MoveService::Serve, this),
              std::bind_front(&MoveService::SendCall, this)}) {}

void MoveService::OnCall(Moment now, ProcessId way, local::KeyMoveCall call) {
  if (call.to != ring_.self() || !ring_.IsKnown()) return;
  way_ = way;
  reporter_.OnCall(now, std::move(call));
}

void MoveService::SendCall(Moment now, local::KeyMoveCall call, std::size_t repeats) {
  if (call.to == ring_.self()) return own_calls_.push_back(std::move(call));
  if (call.to.region == ring_.self().region) return turn_.Send(call.to, Pack(call));
  const std::vector<ProcessId> gateways =
      clients_.homes().requests().gateways().Candidates(now.monotonic);
  if (!gateways.empty()) turn_.Send(gateways[repeats % gateways.size()], Pack(call));
}

// The mover's own report needs no sync, because its next proposal is synced behind all of that.
void MoveService::SendReport(local::KeyMoveReport report) {
  if (report.to == ring_.self()) return own_reports_.push_back(std::move(report));
  turn_.Send(way_, Pack(report), turn_.Barrier());
}

void MoveService::Serve(Moment now, RequestTag tag,
                        const std::shared_ptr<api::Exchange>& exchange) {
  if (auto* const on_key = std::get_if<api::KeyCommand>(&exchange->command))
    return clients_.Serve(now, tag, std::move(*on_key), exchange);
  if (auto* const many = std::get_if<api::ManyKeysCommand>(&exchange->command))
    return clients_.ServeMany(now, tag, std::move(*many));
  turn_.Reply(tag,
              api::EncodeAnswer(api::Refused(api::Status::kBadRequest, "a move cannot ask that")));
}

void MoveService::FollowView(Moment now) {
  view_ = ring_.view();
  reporter_.FollowView(now);
  mover_.FollowView(now);
}

// The ring may have changed earlier in this tick, of which parts are told only at its end.
void MoveService::Tick(Moment now) {
  if (view_ != ring_.view()) return;
  for (local::KeyMoveCall& call : std::exchange(own_calls_, {}))
    reporter_.OnCall(now, std::move(call));
  reporter_.Tick(now);
  for (const local::KeyMoveReport& report : std::exchange(own_reports_, {}))
    mover_.OnReport(now, report);
  mover_.Tick(now);
}

Instant MoveService::NextDeadline() const {
  if (!own_calls_.empty() || !own_reports_.empty()) return {};
  return std::min(reporter_.NextDeadline(), mover_.NextDeadline());
}

}  // namespace meridian::node
