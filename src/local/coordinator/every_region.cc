#include "local/coordinator/every_region.h"

#include <algorithm>
#include <utility>

namespace meridian::local {
namespace {

constexpr Duration kAskGatewaysAgain = std::chrono::seconds(1);

}  // namespace

void EveryRegion::Expect(Moment now, Ticket ticket, Duration timeout) {
  const Instant deadline = now.monotonic + timeout;
  writes_[ticket.value] = {deadline, std::nullopt, false};
  timers_.Arm(std::min(now.monotonic + kAskGatewaysAgain, deadline), ticket.value);
}

void EveryRegion::Pass(Outcome outcome) {
  const auto write = writes_.find(outcome.ticket.value);
  const bool wrote = outcome.status == OutcomeStatus::kDone && outcome.dot != crdt::Dot{};
  const bool waits = write != writes_.end() && wrote && ring_.LeavesRegion(outcome.key.placement);
  if (!waits) {
    if (write != writes_.end()) writes_.erase(write);
    return outcomes_.push_back(std::move(outcome));
  }
  if (write->second.is_late) {
    outcome.status = OutcomeStatus::kNotEverywhere;
    writes_.erase(write);
    return outcomes_.push_back(std::move(outcome));
  }
  Ask(write->first, outcome);
  write->second.outcome = std::move(outcome);
}

void EveryRegion::Ask(std::uint64_t id, const Outcome& outcome) {
  const crdt::PartitionKey partition =
      ring_.PartitionOfToken(outcome.key.placement, outcome.key.token());
  const Bytes ask = Pack(HeldRequest{id, partition, outcome.dot});
  for (const topology::Gateway& gateway : ring_.region().gateways) {
    turn_.Send({ring_.self().region, Role::kGateway, gateway.id}, ask);
  }
}

void EveryRegion::OnHeldEverywhere(const HeldEverywhere& held) {
  const auto write = writes_.find(held.id);
  if (write == writes_.end() || !write->second.outcome) return;
  watch_.OnConfirmed(write->second.outcome->key.placement);
  outcomes_.push_back(std::move(*write->second.outcome));
  writes_.erase(write);
}

void EveryRegion::Tick(Moment now) {
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    const auto write = writes_.find(id);
    if (write == writes_.end()) continue;
    auto& [deadline, outcome, is_late] = write->second;
    if (now.monotonic < deadline) {
      if (outcome) Ask(id, *outcome);
      timers_.Arm(std::min(now.monotonic + kAskGatewaysAgain, deadline), id);
    } else if (outcome) {
      watch_.OnTimedOut(now.monotonic, outcome->key.placement);
      outcome->status = OutcomeStatus::kNotEverywhere;
      outcomes_.push_back(std::move(*outcome));
      writes_.erase(write);
    } else {
      is_late = true;  // this region's own end is about to come, one way or the other
    }
  }
}

}  // namespace meridian::local
