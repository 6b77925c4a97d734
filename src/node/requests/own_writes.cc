#include "node/requests/own_writes.h"

#include <utility>

#include "base/check.h"

namespace meridian::node {

bool OwnWrites::HasFilledCopy(crdt::PartitionKey partition) const {
  const topology::Ring& ring = replica_.ring();
  const topology::PreferenceList* const list = ring.ListOf(partition);
  return list != nullptr && list->IsPrimary({ring.self().number}) &&
         replica_.log().Holds(partition) && !replica_.log().IsIncomplete(partition);
}

// A step has seen all that was acknowledged before it began, so this copy lacks none of that.
void OwnWrites::OnRanHere(const Request& request) {
  if (!HasFilledCopy(request.partition)) return OnAnswered(request, std::nullopt);
  if (request.is_step && needs_.Find(request.partition) != nullptr)
    OnAnswered(request, crdt::SeenVector());
}

// Replacing the dots forgets those that no copy will ever hold, because they were lost with disks.
void OwnWrites::OnAnswered(const Request& request, std::optional<crdt::SeenVector> needs) {
  const crdt::PartitionKey partition = request.partition;
  if (!needs) {
    if (request.writes) needs_.FindOrAdd(partition).unnamed_at[request.slot] = ++clock_;
    return;
  }
  if (needs_.Find(partition) == nullptr && HasFilledCopy(partition) &&
      replica_.log().Seen(partition).Covers(*needs)) {
    return;
  }
  Needs& known = needs_.FindOrAdd(partition);
  const auto unnamed = known.unnamed_at.find(request.slot);
  if (unnamed != known.unnamed_at.end() && unnamed->second <= request.began)
    known.unnamed_at.erase(unnamed);
  if (known.changed_at <= request.began) {
    known.dots = *std::move(needs);
  } else {
    known.dots.Merge(*needs);
  }
  known.changed_at = ++clock_;
  known.view = request.view;
}

bool OwnWrites::AreHeld(crdt::PartitionKey partition, std::uint16_t slot) const {
  MERIDIAN_CHECK(HasFilledCopy(partition));
  const Needs* const known = needs_.Find(partition);
  return known == nullptr ||
         (!known->unnamed_at.contains(slot) && replica_.log().Seen(partition).Covers(known->dots));
}

std::optional<crdt::SeenVector> OwnWrites::NeedsOf(crdt::PartitionKey partition,
                                                   std::uint16_t slot) const {
  const Needs* const known = needs_.Find(partition);
  const bool is_known = known != nullptr && known->view == replica_.ring().view() &&
                        !known->unnamed_at.contains(slot);
  return is_known ? std::optional(known->dots) : std::nullopt;
}

void OwnWrites::FollowView() {
  needs_.EraseIf([&](const auto& one) { return replica_.ring().ListOf(one.first) == nullptr; });
}

}  // namespace meridian::node
