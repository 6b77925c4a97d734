#include "node/requests/majority_waits.h"

#include <algorithm>

#include "api/request_rules.h"
#include "local/messages/each_quorum_messages.h"

namespace meridian::node {
namespace {

// A gateway may be replaced while it has the question.
constexpr Duration kAskForMajorityAgain = std::chrono::milliseconds(500);

}  // namespace

void MajorityWaits::Add(Moment now, EndedRequest request, crdt::PartitionKey key,
                        crdt::SeenVector dots, Instant deadline) {
  const std::uint64_t id = request.id;
  Bytes question = local::Pack(local::MajorityRequest{id, key, std::move(dots)});
  Ask(now, waits_[id] = {std::move(request), std::move(question), deadline, key.placement});
}

void MajorityWaits::Ask(Moment now, const Wait& wait) {
  for (const topology::Gateway& gateway : ring_.region().gateways) {
    turn_.Send({ring_.self().region, Role::kGateway, gateway.id}, wait.question);
  }
  timers_.Arm(std::min(now.monotonic + kAskForMajorityAgain, wait.deadline), wait.request.id);
}

void MajorityWaits::OnHeld(std::uint64_t id) {
  auto wait = waits_.extract(id);
  if (!wait) return;
  watch_.OnConfirmed(wait.mapped().placement);
  ended_.push_back(std::move(wait.mapped().request));
}

void MajorityWaits::Tick(Moment now) {
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    const auto wait = waits_.find(id);
    if (wait == waits_.end()) continue;
    if (now.monotonic < wait->second.deadline) {
      Ask(now, wait->second);
      continue;
    }
    watch_.OnTimedOut(now.monotonic, wait->second.placement);
    api::ClientAnswer late = Refused(api::Status::kTimeout,
                                     "this region holds the write and will replicate it, but no "
                                     "majority of the regions has confirmed it in time");
    late.maybe = true;
    late.session = std::move(wait->second.request.answer.session);
    ended_.push_back({id, std::move(late), {}});
    waits_.erase(wait);
  }
}

}  // namespace meridian::node
