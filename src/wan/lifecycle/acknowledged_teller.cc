#include "wan/lifecycle/acknowledged_teller.h"

namespace meridian::wan {
namespace {

// An answer may be large, and requests are repeated while it is on its way.
constexpr Duration kAnswerAgainAfter = std::chrono::seconds(1);

}  // namespace

// A region has promised nothing in a placement that it is still joining, so that is left out.
void AcknowledgedTeller::OnRequest(Moment now, ProcessId from, const AcknowledgedRequest& request) {
  const auto [entry, is_first] = asked_.try_emplace(from);
  Asked& asked = entry->second;
  if (is_first || asked.id != request.id) asked = {request.id, now.monotonic, now.monotonic};
  if (now.monotonic < asked.answer_at) return;
  AcknowledgedAnswer answer{request.id, ring_.topology().epoch.value, {}};
  for (const crdt::PartitionKey key : replicas_.partitions()) {
    const topology::Placement& placement = *ring_.topology().FindPlacement(key.placement);
    if (!placement.replicas.contains(from.region) || ring_.IsJoining(placement.id)) continue;
    if (!replicas_.CoversQuorumsAt(key, asked.first)) return;
    crdt::SeenVector dots = replicas_.LiveUnion(key);
    if (!dots.empty()) answer.partitions.push_back({key, std::move(dots)});
  }
  asked.answer_at = now.monotonic + kAnswerAgainAfter;
  turn_.Send(from, Pack(answer));
}

}  // namespace meridian::wan
